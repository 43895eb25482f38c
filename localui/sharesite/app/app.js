// A list or the figures on an agency's phone. Only the token is stored; persons live in `list`.
const CHECK = 30e3, LOCK = 600e3, STEP = 100;
const $ = (id) => document.getElementById(id);
const words = $('app').dataset, lang = document.documentElement.lang, KEY = 'chia-se:' + words.list;
let token = '', scope = null, list = null, drawn = STEP;
let asking = new AbortController(), confirmed = 0, touched = Date.now();

const say = (text, values) => text.replace(/\{(\w+)\}/g, (_, name) => values[name]);
const number = (n, digits = 0) => n.toLocaleString(lang, {minimumFractionDigits: digits, maximumFractionDigits: digits});
const date = (iso) => iso.split('-').reverse().join('/');
const fold = (s) => s.toLowerCase().normalize('NFD').replace(/\p{M}/gu, '').replace(/đ/g, 'd');
function element(tag, className, ...children) {
  const e = Object.assign(document.createElement(tag), {className});
  e.append(...children);
  return e;
}
const pair = (name, ...value) => element('div', '', element('dt', '', name), element('dd', '', ...value));
function tell(id, text) {
  $(id).textContent = text;
  $(id).hidden = !text;
}
function stored(use) {
  try { return use(localStorage); } catch { return null; } // a private window asks each time
}

async function ask(path, signal = asking.signal) {
  const res = await fetch('/chia-se/api/v1/' + path, {signal, cache: 'no-store', credentials: 'omit', headers: {Authorization: 'Bearer ' + token, 'Accept-Language': lang}});
  const body = await res.json();
  if (signal.aborted) throw new DOMException('', 'AbortError');
  if (res.status === 401) leave();
  if (!res.ok) throw Object.assign(new Error(body.detail), {status: res.status});
  confirmed = Date.now();
  return body;
}

// act runs what the user asked for, and says what went wrong.
const act = (step) => async (event) => {
  event?.preventDefault();
  tell('fault', '');
  try {
    await step();
  } catch (e) {
    if (e.name === 'AbortError') return;
    tell('found', '');
    tell('fault', e.status ? e.message : words.offline);
  }
  $('again').hidden = !token || $('fault').hidden;
};

// forget drops the persons, also those that are on their way.
function forget() {
  asking.abort();
  asking = new AbortController();
  list = null;
  $('rows').replaceChildren();
  $('search').value = '';
  $('finder').hidden = $('more').hidden = $('names').hidden = true;
  for (const id of ['count', 'lacks', 'found']) tell(id, '');
}

function leave() {
  forget();
  stored((s) => s.getItem(KEY) === token && s.removeItem(KEY));
  token = '';
  scope = null;
  $('inside').hidden = $('again').hidden = true;
  $('door').hidden = false;
}

async function enter(text) {
  forget();
  const typed = text.replace(/\s/g, '').toUpperCase().match(/TXA1-(\w{8}-\w{26})/)?.[1] ?? '';
  token = 'txa1-' + typed.replace(/[018]/g, (digit) => ({0: 'O', 1: 'I', 8: 'B'})[digit]); // read from paper
  scope = await ask('token');
  if (words.list && !scope.grant.lists?.includes(words.list)) {
    leave();
    return tell('fault', words.other);
  }
  stored((s) => s.setItem(KEY, token));
  $('secret').value = '';
  $('door').hidden = true;
  $('inside').hidden = false;
  tell('holder', say(words.holder, {...scope.grant, until: date(scope.grant.until)}));
  const options = scope.communes.map((c) => new Option(c.name, c.code));
  $('commune').replaceChildren(...options.length === 1 ? [] : [new Option(words.list ? words.choose : words.all, '')], ...options);
  return show();
}

async function show() {
  forget();
  if (words.list && !$('commune').value) return;
  tell('found', words.wait);
  await (words.list ? count() : figures());
  tell('found', '');
}

async function figures() {
  const [all, page] = await Promise.all([ask('indicators'), ask(`figures?limit=1&period=${$('period').value}&commune=${$('commune').value}`)]);
  tell('count', say(words.cover, {...page.cover.states, communes: page.cover.communes}));
  if (Object.values(page.total).some((f) => f.hidden && !f.known)) tell('lacks', words.hidden);
  $('rows').append(element('dl', 'card shared-figures', ...all.map((i) => {
    const f = page.total[i.code], n = (v = 0) => number(v, i.decimals);
    const doubt = f.small && f.high ? say(words.small, {low: n(f.low), high: n(f.high)}) : '';
    return pair(i.name[lang], f.known ? `${n(f.value)} ${i.unit[lang]}` : f.hidden ? '×' : '–', element('small', 'soft', doubt));
  })));
}

async function count() {
  const c = await ask(`lists/${words.list}/${$('commune').value}`);
  tell('count', say(words.count, {n: c.total < 0 ? '×' : number(c.total), day: date(c.day)}));
  const unsure = c.unsure ? say(words.unsure, {n: c.unsure < 0 ? '×' : number(c.unsure)}) : '';
  tell('lacks', [c.complete ? '' : words.behind, unsure, c.hidden ? words.withheld : ''].join(' ').trim());
  $('names').hidden = !scope.grant.persons || !c.total;
}

async function names() {
  $('names').hidden = true;
  let page = {next: ''};
  const rows = [];
  do {
    tell('found', words.wait + (rows.length ? ' ' + number(rows.length) : ''));
    page = await ask(`lists/${words.list}/${$('commune').value}/persons?limit=1000&after=${page.next}`);
    rows.push(...page.rows.map((cells) => ({cells, text: fold(cells.join(' '))})));
  } while (page.next);
  list = {columns: page.columns, rows};
  $('finder').hidden = false;
  draw(STEP);
}

// draw shows the first rows that fit the search. Every list has the name in its second column.
function draw(most) {
  const wanted = fold($('search').value).split(/\s+/), rows = list.rows.filter((r) => wanted.every((w) => r.text.includes(w)));
  drawn = most;
  $('rows').replaceChildren(...rows.slice(0, most).map(({cells}) => element('article', 'card', element('h2', '', cells[1]),
    element('dl', '', ...cells.flatMap((cell, i) => cell && i !== 1 ? pair(list.columns[i], cell) : [])))));
  $('more').hidden = rows.length <= most;
  tell('found', say(words.found, {n: number(Math.min(most, rows.length)), all: number(rows.length)}));
}

function check() {
  if (list && Date.now() - Math.min(confirmed, touched) > LOCK) act(() => { forget(); tell('fault', words.locked); })();
  if (scope && (list || !document.hidden)) ask('token').catch((e) => e.status === 401 && tell('fault', e.message));
}

function start() {
  const given = location.hash.includes('txa1-') ? location.hash : stored((s) => s.getItem(KEY));
  history.replaceState(null, '', location.pathname);
  return given ? enter(given) : leave();
}

const again = act(() => scope ? show() : token && enter(token));
$('door').onsubmit = act(() => enter($('secret').value));
$('choice').onchange = act(show);
$('again').onclick = again;
$('names').onclick = act(names);
$('leave').onclick = act(leave);
$('search').oninput = () => draw(STEP);
$('more').onclick = () => draw(drawn + STEP);
for (const name of ['pointerdown', 'keydown', 'wheel']) addEventListener(name, () => { touched = Date.now(); }, {passive: true});
for (const name of ['visibilitychange', 'online']) addEventListener(name, check);
addEventListener('pagehide', forget);
addEventListener('pageshow', (e) => e.persisted && again());
addEventListener('hashchange', act(start));
addEventListener('beforeinstallprompt', (e) => {
  $('install').hidden = false;
  $('install').onclick = () => { $('install').hidden = true; e.prompt(); };
});
setInterval(check, CHECK);
navigator.serviceWorker?.register('/chia-se/sw.js').catch(() => {}); // without a trusted certificate it is a plain page
act(start)();

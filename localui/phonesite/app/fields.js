// The fields of a form, made from forms.json. Each is {el, get, set, wants}: wants says
// what is wrong with what stands there, '' nothing.
import {age, ageText, asDate, dateCell, h, isDayOrYear, previousMonth, readDate, showDate} from './dom.js';
import {fits} from './home.js';
import {fillButton, insertSlashes, readNewDate, withSlashes} from './keypad.js';
import {cellOf, everyone, isID, memberOf, splitPersons, T} from './overlay.js';
import {valueText} from './rows.js';
import {spouse} from './spouse.js';

let made = 0;
const label = (col) => [col.label, !col.must && h('small', {}, ' (nếu biết)')];

// line is a field of one input with its label.
function line(col, input, ...below) {
  input.id = `f${++made}`;
  return h('div.field', {}, h('label', {htmlFor: input.id}, label(col)), input, below);
}

function text(col, {digits} = {}) {
  const input = h('input', {type: 'text', autocomplete: 'off', inputMode: digits ? 'numeric' : 'text', autocapitalize: /name/.test(col.name) ? 'words' : 'sentences'});
  return {
    el: line(col, input), get: () => input.value.normalize('NFC').trim(), set: (v) => { input.value = v; },
    wants: () => (digits && input.value && !/^[\d\s.]+$/.test(input.value) ? 'Chỉ gõ chữ số' : ''),
  };
}

const weekdays = ['Chủ Nhật', 'Thứ Hai', 'Thứ Ba', 'Thứ Tư', 'Thứ Năm', 'Thứ Sáu', 'Thứ Bảy'];
function dateInWords({d, m, y}) {
  if (d) return `${weekdays[new Date(y, m - 1, d).getDay()]}, ngày ${d} tháng ${m} năm ${y}`;
  return m ? `Tháng ${m} năm ${y}` : `Năm ${y}`;
}

const FULL_DATE = 'Gõ đủ ngày, tháng và năm';

// day takes a date as people write it, and shows how it was understood.
function day(col, ctx) {
  const input = h('input', {type: 'text', inputMode: 'numeric', autocomplete: 'off', placeholder: 'ngày/tháng/năm'}), read = h('p.soft', {role: 'status'});
  const born = /^member\./.test(col.name), quick = h('div.quick', {});
  let today, present, doubt;
  // A day without a month is the latest such day: on the 2nd, "28" is of last month.
  const completed = () => readDate(input.value, /^\d\d?$/.test(input.value.trim()) && input.value > today.d ? previousMonth(present) : present, today, col.name);
  const lacksYear = () => doubt && completed()?.d > 0 && /^\s*\d\d?\D*\d{0,2}\D*$/.test(input.value);
  const value = () => (lacksYear() ? null : completed());
  const meanings = h('div.quick', {});
  const offer = (d) => fillButton(input, dateInWords(d), () => dateCell(d, col.name));
  const echo = () => {
    const typed = input.value.trim(), d = value();
    read.textContent = d ? dateInWords(d) : doubt ? FULL_DATE : '';
    meanings.replaceChildren();
    if (!isDayOrYear(typed, col.name)) return;
    read.textContent = 'Ngày hay năm?';
    if (!doubt) meanings.append(offer(readDate(withSlashes(typed), present, today, col.name)));
    if (ctx.table) meanings.append(offer({d: 0, m: 0, y: Number(typed)})); // a round takes only whole dates
  };
  const daysAgo = (n) => () => showDate(asDate(new Date(today.y, today.m - 1, today.d - n)));
  insertSlashes(input, (digits) => readNewDate(digits, present, today, col.name, ctx.table?.no)?.d > 0);
  input.addEventListener('input', echo);
  // An exchange may end while the form is open, and change the verdict on the clock.
  const readClock = () => {
    [today, present, doubt] = [ctx.work.today(), ctx.work.thisMonth(), ctx.work.clockWrong];
    const proposes = !born && col.name !== 'due' && !doubt;
    quick.replaceChildren(...proposes ? [fillButton(input, 'Hôm nay', daysAgo(0)), fillButton(input, 'Hôm qua', daysAgo(1))] : []);
    echo();
  };
  input.addEventListener('clock', readClock);
  readClock();
  // The question mark keeps the station from completing the date with the month of the slip.
  const unread = () => input.value.trim() + (lacksYear() ? '/?' : '');
  return {
    el: line(col, input, read, meanings, quick), get: () => { const d = value(); return d ? dateCell(d, col.name) : unread(); }, set: (v) => { input.value = v; echo(); },
    wants: () => {
      if (!input.value) return '';
      if (isDayOrYear(input.value, col.name)) return 'Chọn ngày hay năm';
      if (lacksYear()) return FULL_DATE;
      const d = value();
      if (!d) return 'Không đọc được ngày này. Ví dụ: 5/12/2026, 12/2026 hoặc 1950';
      const later = d.y * 10000 + d.m * 100 + d.d > today.y * 10000 + today.m * 100 + today.d;
      return !later || col.name === 'due' ? '' : doubt ? 'Ngày này có thể chưa đến: xem lại lịch' : 'Ngày này chưa đến';
    },
  };
}

// tiles are choices as large buttons; many selects several.
export function tiles(col, choices, {many, less = [], aside, unlisted} = {}) {
  const name = `r${++made}`, box = h('div.tiles', {});
  const tile = ([value, words, small]) => h('label.tile', {}, h('input', {type: many ? 'checkbox' : 'radio', name, value}), h('span', {}, words, small && h('small', {}, small)));
  box.append(...choices.map(tile));
  if (less.length) box.append(h('details', {open: !choices.length}, h('summary.plain', {}, 'Người khác trong hộ'), less.map(tile)));
  if (aside) box.append(aside);
  const all = () => [...box.querySelectorAll(`input[name=${name}]`)];
  const el = h('fieldset.field', {}, h('legend', {}, label(col)), box);
  el.addEventListener('click', (e) => { // a radio button that she touches twice is let go; one touch confirms a proposed one
    const radio = e.target.closest('input[type=radio]');
    if (!radio || col.must) return;
    if (radio.dataset.on) { radio.checked = false; delete radio.dataset.on; radio.dispatchEvent(new Event('input', {bubbles: true})); return; }
    for (const r of all()) delete r.dataset.on;
    radio.dataset.on = '1';
  });
  return {
    el, all, get: () => all().filter((i) => i.checked).map((i) => i.value).join(','), wants: () => '',
    set: (v) => {
      const list = many ? v.split(',') : [v];
      if (unlisted) box.prepend(...list.filter((x) => !all().some((i) => i.value === x)).map((x) => tile([x, unlisted(x)])));
      for (const i of all()) {
        i.checked = list.includes(i.value);
        if (i.checked && i.closest('details')) i.closest('details').open = true;
      }
    },
  };
}

function choice(col, ctx) {
  const list = ctx.work.forms.choices[col.choices];
  if (list.length <= 12) return tiles(col, list);
  const select = h('select', {}, h('option', {value: ''}, '—'), list.map(([value, words]) => h('option', {value}, words)));
  return {el: line(col, select), get: () => select.value, set: (v) => { select.value = v; }, wants: () => ''};
}

// A saved row may name a person who has left the book since, or who was waiting and has an id by now.
const unlisted = (work) => (value) => valueText(work, {kind: 'person'}, value);
const current = (home, value) => cellOf(memberOf(home, value) || {id: value});
const personTile = (p, today) => [cellOf(p), p.name, [ageText(p.born, today), p.added && p.waiting].filter(Boolean).join(', ')];

// person is somebody of the household; who fits comes first.
function person(col, ctx) {
  const {work, table, home} = ctx, today = work.today(), about = (p) => personTile(p, today);
  const members = home ? home.members : [], head = col.name !== 'nguoi';
  const likely = members.filter((p) => (head ? (age(p.born, today) ?? 99) >= 18 : fits(table, p, today)));
  const other = table.no === 1 && h('input', {type: 'text', autocomplete: 'off', autocapitalize: 'words'});
  const aside = other && h('details', {}, h('summary.plain', {}, 'Mẹ không có trong sổ'), line({label: 'Họ tên mẹ', must: true}, other));
  const f = tiles(col, likely.map(about), {less: everyone(home).filter((p) => !likely.includes(p)).map(about), aside, unlisted: unlisted(work)});
  const was = {...f};
  return {
    ...f, get: () => (other && other.value.normalize('NFC').trim()) || was.get(),
    set: (v) => { if (other && !isID(v) && !memberOf(home, v)) { other.value = v; other.closest('details').open = true; } else was.set(current(home, v)); },
    one: likely.length === 1 && !head ? likely[0].id : '',
  };
}

function persons(col, {work, table, home}) {
  const whole = table.no === T.split ? [] : [['*', 'Cả hộ chuyển đi']];
  const f = tiles(col, [...whole, ...(home ? home.members : []).map((p) => personTile(p, work.today()))], {many: true, unlisted: unlisted(work)});
  const get = () => {
    const list = splitPersons(f.get());
    if (list.includes('*')) return '*';
    return list.every(isID) ? list.join(' ') : list.map((v) => work.nameOf(v) ?? v).join(','); // the station reads ids or names, not both
  };
  return {...f, get, set: (v) => f.set(splitPersons(v).map((x) => current(home, x)).join(','))};
}

// anew is the new value of table 6: how it is typed depends on what has changed.
function anew(col, ctx) {
  const box = h('div', {});
  let inner = null, what = null;
  const become = (now) => {
    if (now === what) return;
    what = now;
    const how = col.by[what], c = {...how, name: 'member.' + what, label: col.label, must: true};
    if (what === 'ket-hon') inner = spouse((...parts) => line({...c, label: 'Vợ hoặc chồng là ai'}, ...parts), ctx);
    else inner = how ? field(c, ctx) : null;
    box.replaceChildren(...(inner ? [inner.el] : []));
  };
  return {el: box, become, elsewhere: () => inner?.elsewhere, get: () => (inner ? inner.get() : ''), set: (v) => { if (inner) inner.set(v); }, wants: () => (inner ? inner.wants() || (inner.get() ? '' : 'Chưa ghi thông tin mới') : '')};
}

// field makes the field of a column. ctx: work, table, home.
export function field(col, ctx) {
  if (col.by) return anew(col, ctx);
  switch (col.kind) {
    case 'number': return text(col, {digits: true});
    case 'date': return day(col, ctx);
    case 'choice': return choice(col, ctx);
    case 'person': return person(col, ctx);
    case 'persons': return persons(col, ctx);
  }
  return text(col);
}

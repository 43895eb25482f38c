// The way to the province's mailbox. It tells nobody more than which mailbox writes, and
// how much. Nothing here runs while the app is closed.
import {b64, random, read32, read64, sha256, unb64, utf8} from './bytes.js';
import {openCode, readInvitation} from './letter.js';

// Refused is an answer that waiting does not change, or not soon.
class Refused extends Error {
  constructor({status, headers}) {
    super(`status ${status}`);
    Object.assign(this, {status, wait: Number(headers.get('Retry-After')) || 0, highest: Number(headers.get('Tx-Number')) || 0});
  }
}

// Foreign is a response that the hub did not write, such as a proxy's page. It only means "try later".
class Foreign extends Error {
  get name() { return 'Foreign'; }
}

// asForm wraps bytes as appliance/lib/formbody does, so that they pass a web application firewall.
const FORM = 'multipart/form-data; boundary=tramxa.1';
const asForm = (bytes) => `--tramxa.1\r\nContent-Disposition: form-data; name="f"; filename="f"\r\n\r\n1${b64(bytes)}\r\n--tramxa.1--\r\n`;

// used counts what was sent and received, as the browser tells it: she pays for it.
let used = 0;
export function usage() { try { return JSON.parse(localStorage.getItem('used')) || {}; } catch { return {}; } }
const takeUsed = () => { const n = used; used = 0; return n; };

async function ask(path, {ok, headers, send}) {
  const mark = b64(random(6)), options = {headers: {...headers, 'Tx-Mark': mark, ...send && {'Content-Type': FORM}}, ...send && {method: 'POST', body: asForm(send)}};
  const timeout = new AbortController(), late = setTimeout(() => timeout.abort(), 120000);
  try {
    const res = await fetch('/hop/' + path, {cache: 'no-store', credentials: 'omit', signal: timeout.signal, ...options});
    const body = new Uint8Array(await res.arrayBuffer());
    used += 400 + body.length + (options.body ? options.body.length : 0); // heads of both: about 400
    if (res.headers.get('Tx-Hub') !== mark) throw new Foreign();
    if (!ok.includes(res.status)) throw new Refused(res);
    return {body, highest: res.headers.get('Tx-Number')};
  } finally { clearTimeout(late); }
}
const bearer = (box, access) => ({Authorization: `Bearer ${box}.${access}`});

function letters(body) {
  const out = [];
  for (let at = 0; at < body.length;) {
    const n = at + 12 > body.length ? 0 : read32(body, at + 8);
    if (!n || at + 12 + n > body.length) throw new Foreign(); // a proxy has cut or replaced the body
    out.push({number: read64(body, at), letter: body.slice(at + 12, at + 12 + n)});
    at += 12 + n;
  }
  return out;
}

// fetchInvitation gets the invitation that waits under a typed code; null: there is none.
export async function fetchInvitation(code) {
  const {body} = await ask('letters?after=0', {ok: [200, 204], headers: bearer(b64(code.box), b64(code.access))});
  const [first] = letters(body);
  return first ? readInvitation(await openCode(code, first.letter)) : null;
}

export class Hop {
  constructor(phone) {
    this.phone = phone;
    this.state = {is: 'idle'}; // idle, busy, done, offline, later, closed, taken, over, full
    this.last = Number(localStorage.getItem('hop')) || 0; // when all went well the last time
  }

  // now sends what waits and looks for letters; called twice it runs once.
  now() {
    if (!this.running) this.running = this.run().finally(() => { this.running = null; });
    return this.running;
  }
  // ended reports whether the mailbox is gone for good, so that only a new invitation helps.
  ended() { return this.phone.id.closed || ['closed', 'taken', 'over'].includes(this.state.is); }
  say(state) { this.state = {...state, at: performance.now()}; if (this.phone.changed) this.phone.changed('hop'); }

  async run() {
    if (this.phone.id.closed) return this.say({is: 'closed'});
    if (navigator.onLine === false) return this.say({is: 'offline'});
    this.say({is: 'busy'});
    try {
      if (this.phone.overdue()) await this.phone.reseal();
      await this.exchange().catch((e) => this.mend(e));
      this.last = Date.now();
      this.pause = 0;
      localStorage.setItem('hop', this.last);
      this.say({is: 'done'});
    } catch (e) {
      if (e.status === 410) await this.phone.close().catch(() => {}); // if that fails, the next opening tries again
      if (e instanceof Foreign) {
        this.pause = Math.min(2 * this.pause || 50, 15 * 60); // seconds; she pays for each foreign page
        this.say({is: 'later', wait: this.pause});
      } else if (e instanceof Refused) this.say({is: {403: 'over', 409: !e.highest && 'taken', 410: 'closed', 429: e.wait > 60 && 'full'}[e.status] || 'later', wait: e.wait});
      else if (e.name === 'TypeError' || e.name === 'AbortError') this.say({is: 'offline'}); // no way, or it died
      else { this.say({is: 'fault'}); throw e; }
    }
    this.count();
  }
  // count adds what was used to the month's sum.
  count() {
    const month = new Date().toISOString().slice(0, 7), was = usage();
    localStorage.setItem('used', JSON.stringify({month, bytes: (was.month === month ? was.bytes : 0) + takeUsed()}));
  }

  async join() {
    if (localStorage.getItem('joined') === this.phone.id.box) return;
    const access = b64(await sha256(unb64(this.phone.id.access)));
    await ask('join', {ok: [200, 201], send: utf8(JSON.stringify({token: this.phone.id.token, access}))});
    localStorage.setItem('joined', this.phone.id.box);
  }

  // exchange ends when nothing waits in either direction; she may save while it runs.
  async exchange() {
    await this.join();
    const p = this.phone, headers = bearer(p.id.box, p.id.access);
    for (let more = true; more || p.unsent().length;) {
      for (const [id, out] of p.unsent()) {
        await ask('letter?number=' + out.number, {ok: [200, 201], headers, send: out.letter});
        await p.sent(id, out.number, out.last);
      }
      const after = await p.after(), cursor = Number.isSafeInteger(after) && after >= 0 ? after : Number.MAX_SAFE_INTEGER;
      const {body, highest} = await ask('letters?after=' + cursor, {ok: [200, 204], headers});
      if (highest !== null) await p.rewind(Number(highest));
      more = body.length > 0;
      for (const l of letters(body)) await p.take(l.letter, l.number);
    }
  }
  // mend tries once more when the hub has lost the mailbox, or wants higher numbers.
  async mend(e) {
    if (e.status === 404) localStorage.removeItem('joined');
    else if (!e.highest) throw e;
    await this.phone.reseal(e.highest);
    await this.exchange();
  }
}

// keepGoing sends on opening, when the line comes back, when she looks at the app again,
// and each minute while something waits. Looking for news costs data: every quarter of an hour.
export function keepGoing(hop) {
  const go = () => {
    if (document.visibilityState !== 'visible') return;
    const wait = hop.state.wait ? hop.state.wait * 1000 : 0, since = performance.now() - (hop.state.at || 0);
    if (since < wait || hop.ended()) return;
    if (hop.phone.unsent().length || !hop.phone.book || hop.state.is === 'later' || Math.abs(Date.now() - hop.last) > 15 * 60000) hop.now();
  };
  addEventListener('online', go);
  document.addEventListener('visibilitychange', go);
  setInterval(go, 60000);
  if (!hop.phone.book) for (const s of [4, 10, 25]) setTimeout(go, s * 1000); // a station on the line answers within seconds
  hop.now();
}

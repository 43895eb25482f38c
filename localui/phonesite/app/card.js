// Fills a form from the QR code of a citizen card, read by the camera, typed by a scanner or pasted.
import {asDate, h, monthOf, readDate, showDate} from './dom.js';
import {camera, canScan} from './scan.js';

const cardStart = /\d{12}\|/;

/**
 * parseCard reads "number|former number|name|ddmmyyyy|sex|address|…" as the station's formpages.parseCard does.
 * @param {string} text
 * @returns {Record<string, string> | null}
 */
export function parseCard(text) {
  const [number, ...fields] = text.slice(0, 1000).normalize('NFC').split('|').map((field) => field.trim());
  if (/^\d*$/.test(fields[0])) fields.shift();
  const [name, day, word] = fields, date = /^(\d\d)\/?(\d\d)\/?(\d{4})$/.exec(day), today = asDate(new Date());
  if (!/^\d{12}$/.test(number) || word === undefined || !/\p{L}/u.test(name) || !date) return null;
  const born = readDate(date.slice(1).join('/').replace(/^(00\/)+/, ''), monthOf(today), today, 'member.born');
  // A scanner may drop the diacritics of "Nữ"; the number also encodes the sex.
  const male = word.toLowerCase() === 'nam' || word.toLowerCase() !== 'nữ' && Number(number[3]) % 2 === 0;
  return born ? {number, name, born: showDate(born), sex: male ? 'male' : 'female'} : null;
}

/**
 * cardReader returns the part of a form that takes a card. The form passes its key and input events to listen.
 * @param {(facts: Record<string, string>) => void} fill
 */
export function cardReader(fill) {
  const status = h('p.soft', {role: 'status'}), view = h('div', {});
  const input = h('input', {id: 'card', type: 'text', autocomplete: 'off'});
  /** @type {ReturnType<typeof camera> | undefined} */
  let running;
  const stop = () => {
    running?.stop();
    view.replaceChildren();
  };
  const read = (/** @type {string} */ text) => {
    const facts = parseCard(text);
    status.textContent = facts ? `✓ Đã đọc thẻ của ${facts.name}. Xem lại rồi ghi tiếp.` : 'Không đọc được thẻ. Quét lại, hoặc gõ từng ô.';
    if (!facts) return;
    stop();
    panel.open = false;
    fill(facts);
  };
  const toggled = () => {
    stop();
    if (!panel.open) return;
    if (!canScan()) {
      input.focus();
      return;
    }
    running = camera(read, status);
    view.append(running.video);
    running.start();
  };
  const panel = h('details', {ontoggle: toggled}, h('summary.button.wide', {}, 'Quét thẻ căn cước'), view,
    h('div.field', {}, h('label', {htmlFor: 'card'}, 'Dùng máy quét, hoặc dán nội dung mã QR'), input));

  // A scanner types into whichever field has the focus, and its Enter must not save the form.
  const listen = (/** @type {KeyboardEvent & InputEvent} */ event) => {
    const field = event.target, complete = event.key === 'Enter' || event.type === 'change' || Number(event.data?.length) > 12;
    if (!complete || !(field instanceof HTMLInputElement)) return;
    const text = field.value, at = field === input && text ? 0 : text.search(cardStart);
    if (at < 0) return;
    event.preventDefault();
    field.value = text.slice(0, at);
    read(text.slice(at));
  };
  return {el: h('div', {}, panel, status), listen, stop};
}

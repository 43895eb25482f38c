// Dates and numbers for a keypad that has only digits, as an iPhone's does.
import {h, isDayOrYear, monthOf, previousMonth, readDate} from './dom.js';
import {T} from './overlay.js';

/** @typedef {{d: number, m: number, y: number}} Day */

/** @param {string} digits */
export const withSlashes = (digits) => digits.replace(/^(\d\d)((?:19|20)\d*|\d\d)(\d*)$/, '$1/$2/$3').replace(/\/$/, '');

/**
 * readNewDate is like readDate for text that the user has just typed. As the station's Form.CompleteDay does, it
 * reads 2012 as a day if that day is recent and the table's events are reported promptly.
 * @type {(text: string, month: string, today: Day, column: string, table: number) => Day | null}
 */
export function readNewDate(text, month, today, column, table) {
  if (!isDayOrYear(text, column)) return readDate(text, month, today, column);
  const day = readDate(withSlashes(text.trim()), month, today, column);
  return day && [T.birth, T.death, T.arrival, T.departure].includes(table) && monthOf(day) >= previousMonth(month, 2) ? day : null;
}

/**
 * insertSlashes separates the digits of a date while the user types them, unless she types separators herself.
 * @param {HTMLInputElement} input
 * @param {(digits: string) => boolean} isDay reports whether four digits are a day and a month
 */
export function insertSlashes(input, isDay) {
  let shown = ''; // the last text that this function has formatted
  input.addEventListener('input', (event) => {
    const text = input.value, digits = text.replace(/\//g, '');
    const appended = text.startsWith(shown) && /^\d+$/.test(text.slice(shown.length));
    const ours = appended || shown.startsWith(text) || /^\d+$/.test(text);
    shown = '';
    if (!ours || /** @type {InputEvent} */ (event).isComposing || input.selectionStart !== text.length) return;
    // More than eight digits come from a card scanner; see card.js.
    shown = digits.length > 8 || digits.length === 4 && !isDay(digits) ? digits : withSlashes(digits);
    if (shown !== text) input.value = shown;
  });
}

/** @type {(input: HTMLInputElement, label: string, text: () => string) => HTMLElement} fillButton returns a button that replaces the input's text. */
export function fillButton(input, label, text) {
  const onclick = () => {
    input.value = text();
    input.dispatchEvent(new Event('input', {bubbles: true}));
  };
  return h('button.button', {type: 'button', onclick}, label);
}

/** @param {HTMLInputElement} input a number's field, whose keypad has no minus sign */
export function addSignButton(input) {
  const button = fillButton(input, '±', () => (input.value.startsWith('-') ? input.value.slice(1) : '-' + input.value));
  button.setAttribute('aria-label', 'Đổi dấu âm, dương');
  button.tabIndex = -1; // a keyboard has the sign
  const row = h('div.signed', {});
  input.replaceWith(row);
  row.append(input, button);
}

// The questions of a round for one subject, as fields that follow the form's conditions.
import {dateText, h, parseDate} from './dom.js';
import {field, tiles} from './fields.js';
import {Interview, isQuestion} from './interview.js';
import {addSignButton} from './keypad.js';

/** @typedef {import('./interview.js').Item} Item */
/** @typedef {{el: HTMLElement, get: () => string, set: (value: string) => void, offer?: (choices: import('./interview.js').Choice[]) => void}} Input */

/** @param {{d: number, m: number, y: number}} date */
export const isoDate = ({d, m, y}) => [y, m, d].map((n) => String(n).padStart(2, '0')).join('-');

/** @type {(item: Item, list: import('./interview.js').Choice[]) => Input} */
function selection(item, list) {
  const many = item.type === 'select_multiple', {el, all} = tiles({}, list.map((c) => [c.name, c.label]), /** @type {any} */ ({many}));
  /** @type {HTMLInputElement[]} */
  const boxes = all();
  return {
    el, get: () => boxes.filter((box) => box.checked).map((box) => box.value).join(' '),
    set: (value) => boxes.forEach((box) => { box.checked = (many ? value.split(' ') : [value]).includes(box.value); }),
    offer(choices) {
      const offered = new Set(choices), chosen = new Set(boxes.filter((box) => box.checked).map((box) => box.value)); // filtered choices may share a name
      boxes.forEach((box, i) => {
        /** @type {HTMLElement} */ (box.parentElement).hidden = !offered.has(list[i]);
        box.checked = offered.has(list[i]) && chosen.has(box.value);
      });
    },
  };
}

// These expressions are those of package cellvalue, so that a phone and the station read a number alike.
const COMMA_NUMBER = /^-?(\d*|[1-9]\d{0,2}([. ]\d{3})+)(,\d+)?$/;
const POINT_NUMBER = /^-?(\d*|[1-9]\d{0,2}([, ]\d{3})+)(\.\d+)?$/;
const ROUND_THOUSANDS = /\.000$|\d\d\.\d\d0$/;

/** @type {(type: string, s: string) => string} numberText returns a number without thousands separators and with a decimal point, or s if it is unclear. */
export function numberText(type, s) {
  const point = POINT_NUMBER.test(s);
  let comma = COMMA_NUMBER.test(s);
  if (!comma && !point) return s;
  if (comma && point && type === 'decimal') {
    if (s.endsWith(',000')) return s;
    comma = !s.includes('.') || ROUND_THOUSANDS.test(s);
  }
  const plain = comma ? s.replace(/[. ]/g, '').replace(',', '.') : s.replace(/[, ]/g, '');
  return type === 'integer' && plain.includes('.') ? s : plain;
}

/** @type {(work: any, item: Item) => Input} typed returns a field that converts Vietnamese dates and numbers, as Form.Parse does. */
function typed(work, {type}) {
  const f = field({name: '', kind: type}, {work}), numeric = type === 'integer' || type === 'decimal';
  if (numeric) {
    const input = f.el.querySelector('input');
    input.inputMode = 'decimal';
    addSignButton(input);
  }
  const get = () => {
    const s = f.get(), date = type === 'date' && parseDate(s);
    if (!numeric) return date && date.d ? isoDate(date) : s;
    return numberText(type, s);
  };
  return {el: f.el, get, set: (s) => f.set(type === 'date' ? dateText(s) : type === 'decimal' ? s.replace(/\.0$/, '').replace('.', ',') : s)};
}

export class Questions {
  /**
   * @param {any} work
   * @param {import('./interview.js').Form} form
   * @param {import('./interview.js').Facts} facts
   * @param {Record<string, string>} [values] if absent, the form's defaults
   */
  constructor(work, form, facts, values) {
    this.form = form;
    this.facts = facts;
    this.checked = false; // problems appear only after an attempt to save
    const given = values && new Map(Object.entries(values));
    this.rows = form.items.map((item) => {
      const list = item.list && form.lists?.[item.list];
      const input = isQuestion(item) && !item.calculate ? (list ? selection(item, list) : typed(work, item)) : undefined;
      const el = input?.el ?? h('div', {}, h(item.type === 'group' ? 'p.place' : 'p', {})), why = h('p.why', {role: 'alert'});
      input?.set((given ? given.get(item.name) : item.default) ?? '');
      el.append(why);
      return {item, input, el, why};
    });
    this.el = h('div', {oninput: () => this.update()}, this.rows.map((row) => row.el));
    this.update();
  }

  /** inputs returns the content of all fields, even of hidden or invalid ones. */
  inputs() { return Object.fromEntries(this.rows.flatMap(({item, input}) => (input?.get() ? [[item.name, input.get()]] : []))); }

  /** update shows the relevant questions and their problems, and returns the interview. */
  update() {
    let interview = new Interview(this.form, this.inputs(), this.facts);
    for (const {item, input} of this.rows) if (item.filter) input?.offer?.(interview.offered(item));
    interview = new Interview(this.form, this.inputs(), this.facts); // without the choices that are no longer offered
    for (const {item, input, el, why} of this.rows) {
      const {shown, value} = interview.state(item), problem = (this.checked && interview.problems(item)[0]?.text) || '';
      const label = item.type === 'calculate' ? '' : interview.expand(item.label) || (input ? item.name : '');
      el.hidden = !shown || !(label || problem);
      el.firstChild.replaceChildren(label, !input && label && value ? `: ${value}` : '', h('small', {}, interview.expand(item.hint)));
      if (why.textContent !== problem) why.textContent = problem;
    }
    return interview;
  }

  /** check returns the answers to save, or else moves to the first problem and returns null. */
  check() {
    this.checked = true;
    const interview = this.update(), wrong = this.rows.find((row) => row.why.textContent);
    wrong?.el.querySelector('input')?.focus();
    wrong?.el.scrollIntoView({block: 'center'});
    return wrong ? null : interview.values();
  }
}

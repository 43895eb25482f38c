// The input row of a paper slip: one text field for each column, and the keys that move between them.
import {codes, memberTexts, Reading} from './deskcells.js';
import {h} from './dom.js';

/** @typedef {{ref: string, no: number, typed: import('./deskcells.js').Texts}} Input a row as typed; no is its table */

/** @type {Record<string, string>} */
const hints = {
  person: 'Gõ số thứ tự trong hộ, hoặc tên.',
  persons: 'Gõ các số thứ tự (1 3), hoặc * nếu cả hộ.',
  spouse: 'Gõ hộ số/số thứ tự (15/2; ở địa bàn 3: 3-15/2), hoặc họ tên.',
  date: 'Gõ ngày trong tháng của phiếu (5), ngày/tháng (28/1) hoặc đủ ngày/tháng/năm.',
};

export class InputRow {
  /**
   * @param {import('./deskcells.js').Paper} paper
   * @param {Input} input
   * @param {{typed: () => void, save: () => void}} on
   */
  constructor(paper, input, on) {
    this.paper = paper;
    this.input = input;
    this.saved = paper.work.row(input.ref)?.row.values;
    this.members = h('p.members', {role: 'status'});
    this.hint = h('p.codes', {id: 'hint'});
    this.button = h('button.button.main', {type: 'button', onclick: on.save}, this.saved ? 'Lưu bản sửa' : 'Lưu dòng');
    const columns = this.reading().columns();
    this.fields = columns.map(({name}) => h('input', {type: 'text', name, autocomplete: 'off', 'aria-describedby': 'hint'}));
    this.fields.forEach((field, i) => {
      field.spellcheck = false;
      field.onfocus = () => {
        this.draw();
        field.select();
      };
      field.oninput = () => {
        input.typed[field.name] = field.value;
        this.draw(field);
        on.typed();
      };
      field.onkeydown = (/** @type {KeyboardEvent} */ e) => {
        if (e.key === 'Enter' && !e.isComposing && !e.ctrlKey && !e.defaultPrevented) {
          e.preventDefault();
          (this.fields[i + 1] || this.button).focus();
        }
      };
    });
    const cells = columns.map((column, i) => h('label.cell', {'data-kind': column.kind}, h('span', {}), this.fields[i]));
    this.el = h('div', {}, h('div.cells', {}, cells, this.button), this.members, this.hint);
    this.draw();
  }

  reading() { return new Reading(this.paper, this.paper.work.table(this.input.no), this.input.typed, this.saved); }

  hasInput() { return Object.values(this.input.typed).some((text) => this.saved || text.trim()); }

  /** update follows a change of the book. A new proposal is selected, so that typing replaces it. */
  update() {
    const field = this.fields.find((f) => f === document.activeElement), before = field?.value;
    this.draw(field?.name in this.input.typed ? field : undefined);
    if (field?.value !== before) field.select();
  }

  /**
   * draw shows how the row is understood.
   * @param {HTMLInputElement} [typing] a field to leave alone, because an input method may be composing in it
   */
  draw(typing) {
    const {work} = this.paper, reading = this.reading(), {home} = reading;
    for (const field of this.fields) {
      const column = reading.column(field.name), cell = reading.cell(field.name);
      field.previousSibling.textContent = column.label;
      field.setAttribute('aria-invalid', Boolean(field !== typing && cell.value && cell.problem));
      if (field !== typing && field.value !== cell.text) field.value = cell.text;
      if (field !== document.activeElement) continue;
      const hint = field.name === 'member.born' ? 'Gõ ngày/tháng/năm, hoặc chỉ năm.' : hints[column.kind] || '';
      this.hint.replaceChildren(hint, ...codes(work, column).map(({code, word}) => h('span', {}, h('b', {}, code), ' ', word)));
    }
    const number = reading.cell('ho').text;
    const rivals = reading.rivals.map((one) => `${one.area.number}-${one.no} ${work.nameOf(one.head) ?? ''}`).join(' hay ');
    const unknown = rivals ? `Hộ nào: ${rivals}? Gõ kèm số địa bàn, hoặc để trạm chọn.` : `Địa bàn này chưa có hộ ${number}.`;
    const title = home ? [`Hộ ${home.no}`, home.address].filter(Boolean).join(' · ') : number && unknown;
    const lines = [h('b', {}, title), ...memberTexts(work, home).map((text) => h('span', {}, text))];
    // A screen reader would repeat the household after each key.
    if (this.members.textContent !== lines.map((el) => el.textContent).join('')) this.members.replaceChildren(...lines);
  }
}

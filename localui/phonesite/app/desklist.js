// The typed rows of a paper slip, newest first, with their warnings.
import {Reading} from './deskcells.js';
import {h} from './dom.js';
import {ACCEPT} from './refusal.js';
import {findingText, stateTag} from './rows.js';
import {told} from './work.js';

/** @typedef {import('./deskcells.js').Paper} Paper */

/**
 * rowText gives persons with their age, and choices without their code.
 * @param {Reading} reading
 */
export const rowText = (reading) => reading.columns().filter((column) => column.name !== 'ho')
  .map((column) => reading.cell(column.name).text.replace(column.kind === 'choice' ? /^\d+ · / : '', '')).filter(Boolean).join(' | ');

/** @type {(paper: Paper, row: any) => Reading} */
export const readSaved = (paper, row) => new Reading(paper, paper.work.table(row.table), {}, row.values);

/**
 * review returns a saved row's warnings, and whether the rules have yet to check it.
 * @param {Paper} paper
 * @param {any} row
 * @returns {{warnings: string[], unchecked?: boolean}}
 */
export function review(paper, row) {
  const {work, area, month} = paper, stand = work.stand(work.slip(area.id, month), row);
  const warnings = stand.note ? [`Trạm: ${stand.note}`] : [];
  if (stand.settled || ['booked', 'read', 'annulled'].includes(stand.is)) return {warnings};
  const reading = readSaved(paper, row), unreadable = reading.columns().filter((column) => reading.cell(column.name).problem);
  warnings.push(...unreadable.map((column) => `✕ ${column.label}: ${reading.cell(column.name).problem}`));
  /** @type {{waits?: boolean, column?: string}[] | undefined} */
  const found = work.found.get(told(row));
  warnings.push(...(found || []).filter((f) => !f.waits && !unreadable.some((column) => column.name === f.column)).map(findingText));
  return {warnings, unchecked: !found && !work.recorded(work.slip(area.id, month), row.ref)};
}

/**
 * rowList returns the table. Its buttons name their action and row in data attributes.
 * @param {Paper} paper
 * @param {import('./deskqueue.js').Unsaved[]} unsaved
 */
export function rowList(paper, unsaved) {
  const {work} = paper, slip = work.slip(paper.area.id, paper.month);
  /** @type {(ref: string, reading: Reading, notes: unknown, tag: unknown, actions: Record<string, string>) => HTMLElement} */
  const line = (ref, reading, notes, tag, actions) => h('tr', {},
    h('td', {}, `${reading.table.no}. ${reading.table.label}`), h('td', {}, reading.cell('ho').text), h('td', {}, rowText(reading), notes), h('td', {}, tag),
    h('td', {}, Object.entries(actions).map(([action, text]) => h('button.link', {type: 'button', 'data-action': action, 'data-ref': ref}, text))));

  const saved = [...slip.rows.values()].map((row) => {
    const {warnings, unchecked} = review(paper, row), stand = work.stand(slip, row);
    const notes = [warnings.map((text) => h('small.finding', {}, text)), unchecked && h('small.unchecked', {}, 'chưa kiểm tra')];
    return line(row.ref, readSaved(paper, row), notes, stateTag(stand), {...stand.kept && {accept: ACCEPT}, edit: 'Sửa', remove: 'Bỏ'});
  });
  const open = unsaved.map(({ref, no, typed, state}) => {
    const reading = new Reading(paper, work.table(no), typed, slip.rows.get(ref)?.values);
    if (state === 'saving') return line(ref, reading, null, h('span.tag.unsaved', {}, 'đang lưu …'), {});
    const tag = state ? h('span.tag.bad.unsaved', {}, 'CHƯA LƯU') : h('span.tag.wait.unsaved', {}, 'nháp, chưa lưu');
    return line(ref, reading, null, tag, {edit: 'Gõ tiếp', discard: 'Bỏ nháp'});
  });
  if (!saved.length && !open.length) return h('p.empty', {}, 'Máy này chưa gõ dòng nào cho phiếu.');
  return h('table.grid.typed', {},
    h('thead', {}, h('tr', {}, ['Bảng', 'Hộ', 'Nội dung', 'Tình trạng', 'Thao tác'].map((text) => h('th', {}, text)))),
    h('tbody', {}, [...saved, ...open].reverse()));
}

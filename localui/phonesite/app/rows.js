// A row of a slip in words: for lists, the sheet and what is sent.
import {h} from './dom.js';
import {isID, splitPersons} from './overlay.js';

const named = (work, value) => work.nameOf(value) ?? (isID(value) ? '(không còn trong sổ)' : value);

// valueText is a value as people read it: names for persons, words for codes.
export function valueText(work, col, value) {
  if (!value) return '';
  if (col.kind === 'persons') return value === '*' ? 'cả hộ' : splitPersons(value).map((id) => named(work, id)).join(', ');
  if (work.nameOf(value) || ['home', 'person'].includes(col.kind)) return named(work, value);
  return work.word(col.choices, value) || value;
}
const of = (row, name) => (row.values[name] || [])[0] || '';

// subject is whom a row is about.
export function subject(work, row) {
  const table = work.table(row.table), name = of(row, 'child.name') || of(row, 'member.name');
  if (name) return name;
  const col = table.columns.find((c) => c.kind === 'persons') || table.columns.find((c) => c.name === 'nguoi');
  return col ? valueText(work, col, of(row, col.name)) : '';
}
export const rowTitle = (work, row) => [work.table(row.table).label, subject(work, row)].filter(Boolean).join(': ');

// rowFacts is the rest of it in one line.
export function rowFacts(work, row) {
  const table = work.table(row.table);
  return table.columns.filter((c) => !['ho', 'nguoi', 'persons', 'child.name', 'member.name'].includes(c.name))
    .map((c) => valueText(work, c.by ? c.by[of(row, 'what')] || c : c, of(row, c.name))).filter(Boolean).join(' · ');
}

// findingText is what the rules say of a row, with its sign and whom it is about.
export const findingText = (f) => (f.waits ? '' : f.hard ? '✕ ' : '⚠ ') + f.text + (f.about ? ` (${f.about.join(', ')})` : '');

const tags = {
  kept: ['good', '✓ đã lưu'], read: ['good', '✓✓ trạm đã đọc'], annulled: ['bad', '✕ trạm đã hủy'],
  waits: ['wait', '● chờ gửi'], sent: ['sent', '✓ đã gửi'], got: ['sent', '✓✓ trạm đã nhận'], booked: ['good', '✓✓ đã vào sổ'], returned: ['bad', '✕ cần sửa'],
};
export function stateTag(stand) {
  const [kind, words] = stand.kept ? ['bad', '✕ trạm không nhận'] : tags[stand.is];
  return h('span.tag.' + kind, {}, words);
}

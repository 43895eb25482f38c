// Decides what a phone erases when it is closed or loses an area or a household. Of an area
// that it no longer serves, it keeps only the changes that the station has not acknowledged.
// A closed phone also keeps its recent messages, which it cannot read, in case the station's PC was stolen.
import {erasedAnswers} from './answers.js';
import {previousMonth} from './dom.js';
import {rowFacts, rowTitle} from './rows.js';
import {slipID} from './work.js';

/** @typedef {{title: string, facts: string}} Label a row in words, for use without the book */
/** @typedef {{areas: {id: string, households: {id: string}[]}[]}} Book */

// After a forgotten PIN the whole outbox becomes one file. MAX_SETTLED limits the messages of approved
// slips in it, so that the station accepts the file of a post that has worked for years.
const MAX_SETTLED = 200;

/** @param {Book | null} book */
const householdsOf = (book) => new Set(book?.areas.flatMap((area) => area.households.map((home) => home.id)));

/**
 * servesForm reports whether a form is about a household or row that the phone still serves.
 * @param {any} work the phone, or a view of it with another book
 * @param {{ho?: string, ref?: string, area?: string}} query the query of the form's address
 */
export function servesForm(work, query) {
  if (!work.book?.areas.length) return false;
  if (query.ref) return work.book.areas.some((/** @type {{id: string}} */ area) => area.id === work.row(query.ref)?.slip.area);
  const id = query.area || (query.ho?.includes('~') && query.ho.split('~')[0]); // a waiting household is AREA~NUMBER~REF
  if (id) return work.book.areas.some((/** @type {{id: string}} */ area) => area.id === id);
  return !query.ho || householdsOf(work.book).has(query.ho);
}

/**
 * erasure plans the change from the phone's current state to a new book and new fates.
 * @param {any} phone
 * @param {Book | null} book null for a closed phone
 * @param {Record<string, any>} fates
 * @param {Record<string, import('./answers.js').Receipt>} receipts
 * @returns {{deleted: [string, IDBValidKey][], fates: Record<string, any>, marks: any, labels: Record<string, Label>}}
 */
export function erasure(phone, book, fates, receipts) {
  const next = Object.assign(Object.create(phone), {book, fates, receipts});
  const areas = new Set(book?.areas.map((area) => area.id)), homes = householdsOf(book);
  /** @type {[string, IDBValidKey][]} */
  const deleted = erasedAnswers(next);
  /** @type {Record<string, Label>} */
  const labels = {};
  const pending = new Set(); // slips of other areas that still have changes here

  for (const {key, n, change} of phone.changes) {
    if (areas.has(change.area)) continue;
    const slip = phone.slip(change.area, change.month), row = slip.rows.get(change.ref);
    const keep = change.gone
      ? slip.gone.get(change.ref) === n && n > (next.fate(slip.area, slip.month).last || 0)
      : row?.n === n && ['waits', 'sent'].includes(next.stand(slip, row).is);
    if (!keep) deleted.push(['changes', key]);
    else pending.add(slipID(slip.area, slip.month));
    if (keep && row) labels[row.ref] = phone.labels[row.ref] || labelOf(phone, row);
  }
  const unanswered = new Set(next.unanswered().map((/** @type {[string]} */ [id]) => id));
  const oldest = phone.book ? previousMonth(phone.book.month, 3) : ''; // the station takes no older slip
  /** @param {string} id */
  const recent = (id) => !book && id in phone.outbox && id.split(' ')[1] >= oldest;
  /** @param {string} id a slip's id, or the name of another letter */
  const wanted = (id) => unanswered.has(id) || (id.includes(' ') ? areas.has(id.split(' ')[0]) || pending.has(id) || recent(id) : !phone.outbox[id].former);
  const settled = Object.keys(phone.outbox).filter((id) => fates[id]?.state === 'approved' && !unanswered.has(id));
  const surplus = new Set(settled.sort((a, b) => phone.outbox[b].number - phone.outbox[a].number).slice(MAX_SETTLED));
  for (const id of Object.keys(phone.outbox)) if (!phone.outbox[id].part && (!wanted(id) || surplus.has(id))) deleted.push(['outbox', id]);
  for (const draft of phone.drafts.values()) if (!servesForm(next, draft.q)) deleted.push(['draft', draft.name]);

  // The officer's notes and the questions of the visiting list may name persons.
  const kept = Object.entries(fates).filter(([id]) => wanted(id))
    .map(([id, fate]) => [id, areas.has(fate.area) ? fate : {area: fate.area, month: fate.month, last: fate.last, letter: fate.letter}]);
  const marks = {
    done: Object.fromEntries(Object.entries(phone.marks.done).filter(([id]) => wanted(id))),
    answered: Object.fromEntries(Object.entries(phone.marks.answered || {}).filter(([id]) => areas.has(id.split(' ')[0]))),
    asked: Object.fromEntries(Object.entries(phone.marks.asked).map(([month, keys]) => [month, keys.filter((/** @type {string} */ key) => homes.has(key.split(' ')[0]))])),
  };
  return {deleted, fates: Object.fromEntries(kept), marks, labels};
}

/**
 * @param {any} phone
 * @param {any} row
 * @returns {Label}
 */
export function labelOf(phone, row) {
  // The column has the id of a household, or the number of a new one. An id means nothing to her.
  const home = row.values.ho?.[0], number = phone.homes.get(home)?.no ?? (/^\d+-\d+-/.test(home) ? '' : home);
  return {title: rowTitle(phone, row), facts: [number && `hộ ${number}`, rowFacts(phone, row)].filter(Boolean).join(' · ')};
}

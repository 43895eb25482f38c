// Stores typed rows in order and in the background, so that the typist never waits. The queue
// outlives a page: a row that could not be stored is still there when the user returns.
import {Reading} from './deskcells.js';
import {dependents} from './family.js';

/** @typedef {import('./deskcells.js').Paper} Paper */
/** @typedef {import('./deskrow.js').Input} Input */
/** @typedef {Input & {q: {area: string}, month: string, state?: 'saving' | 'failed'}} Unsaved */

/** @type {Map<string, Unsaved>} the rows that are only in memory, by ref */
const inMemory = new Map();
let last = Promise.resolve();

/** @param {string} ref */
const draftName = (ref) => `desk ${ref}`;

/** idle resolves when the queued writes have ended. */
export const idle = () => last;

/** atRisk reports whether closing the page would lose input. */
export const atRisk = () => inMemory.size > 0;

/**
 * enqueue runs a write after the earlier ones, and reports whether it succeeded.
 * @param {() => Promise<unknown>} write
 */
export function enqueue(write) {
  const result = last.then(write).then(() => true, (e) => {
    if (e.name !== 'QuotaExceededError') console.error(e);
    return false;
  });
  last = result.then(() => {});
  return result;
}

/**
 * unsaved lists the drafts, and the rows that are being saved or could not be.
 * @param {any} work
 * @returns {Unsaved[]}
 */
export const unsaved = (work) => [...[...work.drafts.values()].filter((d) => d.typed && !inMemory.has(d.ref)), ...inMemory.values()];

/**
 * hold keeps a row in memory until write has stored it.
 * @param {Paper} paper
 * @param {Input} input
 * @param {(row: Unsaved) => Promise<unknown>} write
 * @param {'saving'} [state]
 */
async function hold(paper, {ref, no, typed}, write, state) {
  /** @type {Unsaved} */
  const row = {ref, no, typed: {...typed}, q: {area: paper.area.id}, month: paper.month, state};
  inMemory.set(ref, row);
  const stored = await enqueue(() => write(row));
  if (!stored) row.state = 'failed';
  else if (inMemory.get(ref) === row) inMemory.delete(ref);
  return stored;
}

/** @type {(paper: Paper, input: Input) => Promise<boolean>} */
export const keepDraft = (paper, input) => hold(paper, input, (row) => paper.work.keepDraft(draftName(row.ref), row));

/** @type {(paper: Paper, ref: string) => Promise<boolean>} */
export function dropDraft({work}, ref) {
  inMemory.delete(ref);
  return enqueue(async () => work.drafts.has(draftName(ref)) && work.dropDraft(draftName(ref)));
}

/**
 * change stores a row or its removal, and deletes its draft in the same transaction.
 * @param {Paper} paper
 * @param {{ref: string, table?: number, values?: object, gone?: boolean}} row
 */
export const change = ({work, area, month}, row) => work.save({...row, area: area.id, month, at: new Date().toISOString()}, draftName(row.ref));

/**
 * saveRow reads the cells only at the row's turn, because they may name a newborn of the row before.
 * @param {Paper} paper
 * @param {Input} input
 */
export function saveRow(paper, input) {
  return hold(paper, input, async ({ref, no, typed}) => {
    const {work} = paper, old = work.row(ref)?.row;
    const row = {ref, table: no, values: new Reading(paper, work.table(no), typed, old?.values).values()};
    for (const other of old ? dependents(work, paper.area.id, old, {...old, ...row}) : []) await work.save(other);
    await change(paper, row);
  }, 'saving');
}

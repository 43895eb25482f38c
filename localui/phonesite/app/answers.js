// A device's answers to rounds, in parts (appliance/fieldwork/phonemsg/rounds.go). A part has the same key in the
// store "book", where the PIN opens it, and in the outbox, where only the station can.
import {newRef} from './work.js';

/** @typedef {{subject: string, state: number, day: string, values?: Record<string, string>}} Input */
/** @typedef {Input & {n: number}} Answer */
/** @typedef {{part: string, round: string, area: string, last: number, at: number, list: Answer[]}} Part */
/** @typedef {{last: number, waiting?: string[], rejected?: Record<string, string[]>}} Receipt */

export const OPEN = 0, ANSWERED = 1, ABSENT = 2, REFUSED = 3;
/** ANSWERS starts the key of a part. */
export const ANSWERS = 'answers-';
// A part of FULL characters takes no new subject, which leaves space in its message for longer corrections.
const MAX_ANSWERS = 50, FULL = 12000;
// An acknowledged part stays for RETENTION even if its round is closed, in case the station's PC is restored or stolen.
const RETENTION = 90 * 864e5;

/** @type {(parts: Part[], round: string, area: string, inputs: Input[]) => Part[]} changedParts returns copies of the parts that take the inputs. */
export function changedParts(parts, round, area, inputs) {
  const all = parts.filter((p) => p.round === round).map((p) => ({...p})), changed = new Set();
  for (const input of inputs) {
    let part = all.find((p) => p.list.some((a) => a.subject === input.subject))
      ?? all.find((p) => p.area === area && p.list.length < MAX_ANSWERS && JSON.stringify(p.list).length < FULL);
    if (!part) all.push(part = {part: newRef(), round, area, last: 0, at: 0, list: []});
    part.list = [...part.list.filter((a) => a.subject !== input.subject), {...input, n: ++part.last}];
    part.at = Date.now();
    changed.add(part);
  }
  return [...changed];
}

/** @type {(receipts: Record<string, Receipt>, part: {part: string, last: number}) => boolean} */
export const acknowledged = (receipts, {part, last}) => receipts[part]?.last >= last;

/** @type {(work: any, part: Part, answer: Answer, receipts?: Record<string, Receipt>) => {is: string, note?: string}} statusOf is Work.stand for an answer. */
export function statusOf(work, {part}, {n, subject}, receipts = work.receipts) {
  const receipt = receipts[part];
  if (!(receipt?.last >= n)) return {is: work.outbox[ANSWERS + part]?.posted >= n ? 'sent' : 'waits'};
  const note = Object.entries(receipt.rejected ?? {}).find(([, subjects]) => subjects.includes(subject))?.[0];
  if (note) return {is: 'returned', note};
  return {is: receipt.waiting?.includes(subject) ? 'got' : 'booked'};
}

/** @type {(work: any, ...statuses: string[]) => number} */
export const countAnswers = (work, ...statuses) => work.answers.flatMap((/** @type {Part} */ part) =>
  part.list.filter((answer) => statuses.includes(statusOf(work, part, answer).is))).length;

/** @type {(phone: any) => [string, string][]} erasedAnswers lists the records of acknowledged parts that are old, or of an area that the phone has lost. */
export function erasedAnswers({outbox, answers, receipts, book}) {
  /** @type {(list: {id: string}[] | undefined, id: string) => boolean} */
  const has = (list, id) => Boolean(list?.some((x) => x.id === id));
  return Object.entries(outbox).filter(([, out]) => out.part && acknowledged(receipts, out)).flatMap(([key, out]) => {
    if (book && !has(book.rounds, out.round) && Date.now() - out.saved > RETENTION && !receipts[out.part].waiting) return [['book', key], ['outbox', key]];
    return answers.some((/** @type {Part} */ p) => p.part === out.part && !has(book?.areas, p.area)) ? [['book', key]] : [];
  });
}

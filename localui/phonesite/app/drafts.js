// Unfinished forms. A draft belongs to the person in its values, whatever name it is stored
// under, so the drafts of earlier releases need no conversion.
import {h, when} from './dom.js';
import {route} from './lists.js';
import {memberOf, subjectsOf} from './overlay.js';
import {rowTitle} from './rows.js';

/** @typedef {{name: string, table: number, q: Record<string, string>, values: Record<string, string[]>, at: number, title?: string, href?: string}} Draft */

/**
 * draftFor returns the draft that a form continues, if any.
 * @param {any} work
 * @param {number} table
 * @param {Record<string, string>} query
 * @returns {Draft | undefined}
 */
export function draftFor(work, table, query) {
  if (query.nhap) return work.drafts.get(query.nhap);
  const home = work.home(query.ho);
  return [...work.drafts.values()].find((/** @type {Draft} */ draft) => {
    if (draft.table !== table || work.home(draft.q.ho) !== home || ['ref', 'what', 'cung'].some((key) => draft.q[key] !== query[key])) return false;
    if (!query.nguoi) return !draft.q.nguoi;
    const subjects = subjectsOf(home, draft);
    return subjects.length === 1 && subjects[0] === memberOf(home, query.nguoi);
  });
}

/** @param {{table: number, q: Draft['q'], name: string}} draft */
export const draftRoute = (draft) => route(`ghi/${draft.table}`, {...draft.q, nhap: draft.name});

/**
 * unfinished lists the drafts of the phone's forms.
 * @param {any} app
 */
export function unfinished(app) {
  const {work} = app;
  return [...work.drafts.values()].filter((draft) => draft.href || work.table(draft.table)).map((/** @type {Draft} */ draft) =>
    h('p.note.warn', {}, `Đang ghi dở: ${draft.title ?? rowTitle(work, draft)}, lúc ${when(draft.at)} `,
      h('a.button', {href: draft.href ?? draftRoute(draft)}, 'Ghi tiếp'), ' ',
      h('button.link', {type: 'button', onclick: () => work.dropDraft(draft.name).then(() => app.show())}, 'Bỏ')));
}

// Parts of pages that keep a health post's long lists short.
import {h} from './dom.js';

/** @typedef {import('./overlay.js').Area} Area */
/** @typedef {Record<string, string>} Query */

/** @param {Area} area */
export const areaTitle = (area) => (area.name.startsWith('Địa bàn') ? area.name : `Địa bàn ${area.number} · ${area.name}`);

/** @type {(path: string, query: Query) => string} */
export const route = (path, query) => `#/${path}?${new URLSearchParams(Object.entries(query).filter(([, value]) => value))}`;

/**
 * chosenAreas returns the area that a page's address names, or else all.
 * @param {any} work
 * @param {Query} query
 * @returns {Area[]}
 */
export function chosenAreas(work, query) {
  const area = work.overlay.areas.get(query.diaban);
  return area ? [area] : work.book.areas;
}

/**
 * areaFilter lets a user with several areas restrict a page to one.
 * @param {any} work
 * @param {string} path
 * @param {Query} query
 */
export function areaFilter(work, path, query) {
  if (work.book.areas.length < 2) return false;
  const chosen = chosenAreas(work, query), all = 'Tất cả địa bàn';
  const link = (/** @type {string} */ diaban, /** @type {string} */ words) => h('a.row', {href: route(path, {...query, diaban})}, words);
  return h('details.filter', {}, h('summary.plain', {}, chosen.length > 1 ? all : areaTitle(chosen[0])),
    link('', all), work.book.areas.map((/** @type {Area} */ area) => link(area.id, areaTitle(area))));
}

/** @type {Map<string, number>} the lengths of extended lists, so that she returns from a household to the same place */
const lengths = new Map();

/**
 * capped draws the start of a list, and a button that extends it.
 * @template Item
 * @param {{name: string, step: number, redraw: () => void}} list
 * @param {Item[]} items
 * @param {(item: Item) => unknown} draw
 */
export function capped({name, step, redraw}, items, draw) {
  const length = lengths.get(name) ?? step;
  const extend = () => {
    lengths.set(name, length + step);
    redraw();
  };
  const more = items.length > length && h('button.button.wide.more', {type: 'button', onclick: extend}, `Xem thêm (còn ${items.length - length})`);
  return [...items.slice(0, length).flatMap((item) => draw(item)), more].filter(Boolean);
}

// Helpers that the site's scripts share.

export const lang = document.documentElement.lang;

/** @param {string} id */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * @param {string} tag
 * @param {string} className
 * @param {(Node | string)[]} children
 */
export function element(tag, className, ...children) {
  const e = Object.assign(document.createElement(tag), { className });
  e.append(...children);
  return e;
}

/**
 * Returns text with each {name} replaced from values.
 * @param {string} text
 * @param {Record<string, unknown>} values
 */
export const fill = (text, values) => text.replace(/\{(\w+)\}/g, (_, name) => String(values[name]));

/**
 * Returns text in lower case and without diacritics, for searching.
 * @param {string} text
 */
export const fold = (text) => text.toLowerCase().normalize("NFD").replace(/\p{M}/gu, "").replace(/đ/g, "d");

/** @param {number} n */
export const formatNumber = (n, digits = 0) => n.toLocaleString(lang, { minimumFractionDigits: digits, maximumFractionDigits: digits });

/** @param {string} iso a day or month */
export const formatDate = (iso) => iso.split("-").reverse().join("/");

/**
 * Returns a time in Vietnam, such as 2026-07-10T09:30.
 * @param {number} time in milliseconds since 1970
 */
export const inVietnam = (time) => new Date(time + 7 * 3600e3).toISOString().slice(0, 16);

/** @param {number} time in milliseconds since 1970 */
export const formatTime = (time) => `${inVietnam(time).slice(11)} ${formatDate(inVietnam(time).slice(0, 10))}`;

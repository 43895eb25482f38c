// Stores the agencies' tokens and their last totals. Persons never pass through this module.
//
// The key "chia-se:LIST" holds the token of a page, and "chia-se-totals:ID" the Account of the token
// with that id. An account is removed with the last page that has its token.

/** @typedef {{agency: string, purpose: string, until: string, lists: string[], persons: boolean}} Grant */
/** @typedef {{list: string, commune: string, period: string}} Choice */
/** @typedef {Choice & {time: number, totals: import("./totals.js").Totals}} Stored */
/** @typedef {{grant: Grant, communes: {code: string, name: string}[], stored: Stored[]}} Account */

const TOKEN = "chia-se:", ACCOUNT = "chia-se-totals:";
const MAX_STORED = 40; // totals per token

/** @param {string} token */
const accountKey = (token) => ACCOUNT + token.split("-")[1];

/**
 * @template T
 * @param {(storage: Storage) => T} use
 */
function withStorage(use) {
  try {
    return use(localStorage);
  } catch {
    return undefined; // storage is blocked or full, so the page works only online
  }
}

/** Returns the keys and tokens of all pages. */
const tokens = () => withStorage((s) => Object.entries(s).filter(([key]) => key.startsWith(TOKEN))) ?? [];

function removeUnusedAccounts() {
  const used = tokens().map(([, token]) => accountKey(token));
  withStorage((s) => Object.keys(s).filter((key) => key.startsWith(ACCOUNT) && !used.includes(key)).forEach((key) => s.removeItem(key)));
}

/** @param {string} text a token as typed, or a link that contains one */
export function parseToken(text) {
  const typed = text.replace(/\s/g, "").toUpperCase().match(/TXA1-(\w{8}-\w{26})/)?.[1] ?? "";
  return "txa1-" + typed.replace(/0/g, "O").replace(/1/g, "I").replace(/8/g, "B"); // base32 has no such digits
}

/**
 * Reports whether the hub has refused the token. A proxy's own 401 has another content type.
 * @param {Response} response
 */
export const refusesToken = (response) => response.status === 401 && (response.headers.get("Content-Type") ?? "").includes("problem+json");

/**
 * Returns the token of a page. A page without one takes another page's, if that grants its list.
 * @param {string} list "" for the figures
 * @returns {string}
 */
export function tokenFor(list) {
  const found = tokens().find(([key]) => key === TOKEN + list) ?? tokens().find(([, token]) => !list || account(token)?.grant.lists.includes(list));
  return found?.[1] ?? "";
}

/**
 * @param {string} list
 * @param {string} token
 */
export function setToken(list, token) {
  withStorage((s) => s.setItem(TOKEN + list, token));
  removeUnusedAccounts();
}

/** @param {string} token */
export const hasToken = (token) => tokens().some(([, stored]) => stored === token);

/**
 * Removes a token from all pages, with its totals.
 * @param {string} token
 */
export function removeToken(token) {
  for (const [key, stored] of tokens()) if (stored === token) withStorage((s) => s.removeItem(key));
  removeUnusedAccounts();
}

/**
 * @param {string} token
 * @returns {Account | undefined}
 */
export const account = (token) => withStorage((s) => (hasToken(token) && JSON.parse(s.getItem(accountKey(token)) ?? "null")) || undefined);

/**
 * Stores the account of a token, or removes it. It does nothing if the user has signed out in another tab.
 * @param {string} token
 * @param {Account | undefined} value
 */
export function setAccount(token, value) {
  if (!value) withStorage((s) => s.removeItem(accountKey(token)));
  else if (hasToken(token)) withStorage((s) => s.setItem(accountKey(token), JSON.stringify({ ...value, stored: value.stored.slice(0, MAX_STORED) })));
}

/**
 * @param {Choice} a
 * @param {Choice} b
 */
export const sameChoice = (a, b) => a.list === b.list && a.commune === b.commune && a.period === b.period;

// The page of an agency: the figures, or one list. Totals are stored for use offline; persons exist only in
// the variable persons and in the open page.

import { byId, element, fill, fold, formatDate, formatNumber, formatTime, inVietnam, lang } from "./dom.js";
import * as storage from "./storage.js";
import { drawTotals, fetchTotals } from "./totals.js";

const CHECK_EVERY = 30e3, CLOSE_AFTER = 600e3, ROWS_AT_ONCE = 100;

const texts = /** @type {Record<string, string>} */ (byId("app").dataset);
const input = (/** @type {string} */ id) => /** @type {HTMLInputElement} */ (byId(id));
const list = texts.list;

let token = "";
/** @type {storage.Account | undefined} */
let account;
/** @type {{columns: string[], rows: {cells: string[], text: string}[], shown: number} | undefined} */
let persons;
let requests = new AbortController();
let lastResponse = 0, lastInput = Date.now();
let stale = false; // the hub could not be reached for the totals of the current choice

/** An error whose message is for the user. */
class UserError extends Error {}

/**
 * @param {string} id
 * @param {string} text "" hides the element
 */
function tell(id, text) {
  byId(id).textContent = text;
  byId(id).hidden = !text;
}

/** @type {import("./totals.js").Get} */
async function get(path) {
  const { signal } = requests;
  const response = await fetch("/chia-se/api/v1/" + path, { signal, cache: "no-store", credentials: "omit", headers: { Authorization: "Bearer " + token, "Accept-Language": lang } });
  const body = await response.json();
  if (signal.aborted) throw new DOMException("", "AbortError");
  if (storage.refusesToken(response)) signOut();
  if (!response.ok) throw typeof body.detail === "string" ? new UserError(body.detail) : new Error(response.statusText);
  lastResponse = Date.now();
  return body;
}

/**
 * Returns an event handler that runs action and shows its error.
 * @param {() => unknown} action
 */
const handler = (action) => async (/** @type {Event | void} */ event) => {
  if (event) event.preventDefault();
  tell("fault", "");
  try {
    await action();
  } catch (error) {
    if (error instanceof DOMException && error.name === "AbortError") return;
    tell("found", "");
    tell("fault", error instanceof UserError ? error.message : texts.offline);
    if (stale && !findStored()) tell("dated", texts.notStored);
  }
  byId("again").hidden = !token || byId("fault").hidden;
};

/** Discards the persons, and cancels all requests so that none arrives later. */
function closeList() {
  requests.abort();
  requests = new AbortController();
  persons = undefined;
  byId("rows").replaceChildren();
  input("search").value = "";
  byId("finder").hidden = byId("more").hidden = byId("names").hidden = true;
  tell("found", "");
}

/** Empties the page and shows the form for a token. */
function closeAccount() {
  closeList();
  account = undefined;
  stale = false;
  for (const id of ["totals", "dated", "holder", "commune"]) byId(id).replaceChildren();
  byId("inside").hidden = true;
  byId("door").hidden = false;
}

function signOut() {
  storage.removeToken(token);
  token = "";
  closeAccount();
}

/** @returns {storage.Choice} */
const choice = () => ({ list, commune: input("commune").value, period: list ? "" : input("period").value });

const findStored = () => account?.stored.find((s) => storage.sameChoice(s, choice()));

/**
 * Shows an account, and selects the commune that the page showed last.
 * @param {storage.Account} a
 */
function openAccount(a) {
  account = a;
  byId("door").hidden = true;
  byId("inside").hidden = false;
  tell("holder", fill(texts.holder, { ...a.grant, until: formatDate(a.grant.until) }));
  const last = byId("commune").hasChildNodes() ? input("commune").value : a.stored.find((s) => s.list === list)?.commune;
  const options = [...(a.communes.length === 1 ? [] : [{ code: "", name: texts.all }]), ...a.communes];
  byId("commune").replaceChildren(...options.map((c) => new Option(c.name, c.code, false, c.code === last)));
}

/** Shows the stored totals of the current choice, if any, with their time. */
function showStored() {
  const stored = findStored();
  byId("totals").replaceChildren(...(stored ? drawTotals(stored.totals) : []));
  byId("dated").className = stale && stored ? "note warn" : "soft small";
  tell("dated", stored ? fill(stale ? texts.stored : texts.fresh, { time: formatTime(stored.time) }) : texts.wait);
}

/** Removes the totals of a token whose last day has passed, and reports whether it did. The token stays, because the province may renew it. */
function expire() {
  if (!account || account.grant.until >= inVietnam(Date.now()).slice(0, 10)) return false;
  storage.setAccount(token, undefined);
  closeAccount();
  return true;
}

/** Opens the page with the current token: first from the phone, then from the hub. */
async function open() {
  closeList();
  account = storage.account(token);
  const expired = expire();
  if (account && (!list || account.grant.lists.includes(list))) {
    openAccount(account);
    stale = true;
    showStored();
  }
  try {
    await fetchAccount();
  } catch (error) {
    if (expired && !(error instanceof UserError)) throw new UserError(texts.expired);
    const last = account?.stored.find((s) => s.list === list);
    if (!list && last && !findStored()) { // a new month has begun since the phone was last online
      input("period").value = last.period;
      showStored();
    }
    throw error;
  }
  await refresh();
}

async function fetchAccount() {
  const { grant: { agency, purpose, until, lists = [], persons }, communes } = await get("token");
  const known = communes.map((/** @type {{code: string, name: string}} */ { code, name }) => ({ code, name }));
  if (list && !lists.includes(list)) {
    token = "";
    closeAccount();
    throw new UserError(texts.other);
  }
  storage.setToken(list, token);
  input("secret").value = "";
  openAccount({ grant: { agency, purpose, until, lists, persons }, communes: known, stored: storage.account(token)?.stored ?? [] });
  storage.setAccount(token, account);
}

/** Fetches, stores and shows the totals of the current choice. */
async function refresh() {
  closeList();
  stale = true;
  showStored();
  const chosen = choice(), totals = await fetchTotals(get, chosen);
  if (!account) return;
  const others = (storage.account(token) ?? account).stored.filter((s) => !storage.sameChoice(s, chosen));
  account.stored = [{ ...chosen, time: Date.now(), totals }, ...others];
  storage.setAccount(token, account);
  stale = false;
  showStored();
  byId("names").hidden = !account.grant.persons || !chosen.commune || !("total" in totals) || !totals.total.value;
}

async function openList() {
  byId("names").hidden = true;
  let page = { next: "", columns: [], rows: /** @type {string[][]} */ ([]) };
  const rows = [];
  do {
    tell("found", texts.wait + (rows.length ? " " + formatNumber(rows.length) : ""));
    page = await get(`lists/${list}/${choice().commune}/persons?limit=1000&after=${page.next}`);
    rows.push(...page.rows.map((cells) => ({ cells, text: fold(cells.join(" ")) })));
  } while (page.next);
  persons = { columns: page.columns, rows, shown: 0 };
  byId("finder").hidden = false;
  drawList(ROWS_AT_ONCE);
}

/**
 * Shows the first persons who match the search. Every list has the name in its second column.
 * @param {number} most
 */
function drawList(most) {
  if (!persons) return;
  const { columns } = persons, words = fold(input("search").value).split(/\s+/);
  const rows = persons.rows.filter((r) => words.every((w) => r.text.includes(w)));
  persons.shown = most;
  /** @type {(cell: string, i: number) => HTMLElement | []} */
  const pair = (cell, i) => (cell && i !== 1 ? element("div", "", element("dt", "", columns[i]), element("dd", "", cell)) : []);
  byId("rows").replaceChildren(...rows.slice(0, most).map(({ cells }) => element("article", "card", element("h2", "", cells[1]), element("dl", "", ...cells.flatMap(pair)))));
  byId("more").hidden = rows.length <= most;
  tell("found", fill(texts.found, { n: formatNumber(Math.min(most, rows.length)), all: formatNumber(rows.length) }));
}

/** @param {string} text */
const fail = (text) => handler(() => { throw new UserError(text); })();

/** Closes an idle list, and notices a revoked or expired token. */
async function check() {
  if (persons && Date.now() - Math.min(lastResponse, lastInput) > CLOSE_AFTER) {
    closeList();
    fail(texts.locked);
  }
  if (!account || (document.hidden && !persons)) return;
  try {
    await get("token");
  } catch (error) {
    if (!token && error instanceof UserError) fail(error.message);
    else if (expire()) fail(texts.expired);
  }
}

function start() {
  const given = location.hash.includes("txa1-") ? storage.parseToken(location.hash) : storage.tokenFor(list);
  history.replaceState(null, "", location.pathname);
  return signIn(given);
}

/** @param {string} given a token, or "" */
async function signIn(given) {
  closeAccount();
  token = given;
  if (token) await open();
}

const reopen = handler(() => token && open());
byId("door").onsubmit = handler(() => signIn(storage.parseToken(input("secret").value)));
byId("choice").onchange = handler(refresh);
byId("again").onclick = reopen;
byId("names").onclick = handler(openList);
byId("leave").onclick = handler(signOut);
byId("search").oninput = () => drawList(ROWS_AT_ONCE);
byId("more").onclick = () => drawList((persons?.shown ?? 0) + ROWS_AT_ONCE);
for (const name of ["pointerdown", "keydown", "wheel"]) addEventListener(name, () => { lastInput = Date.now(); }, { passive: true });
addEventListener("visibilitychange", check);
addEventListener("online", () => (stale ? reopen() : check()));
addEventListener("storage", () => account && !storage.hasToken(token) && handler(signOut)()); // in another tab
addEventListener("pagehide", closeList);
addEventListener("pageshow", (event) => event.persisted && reopen());
addEventListener("hashchange", () => location.hash.includes("txa1-") && handler(start)());
setInterval(check, CHECK_EVERY);
handler(start)();

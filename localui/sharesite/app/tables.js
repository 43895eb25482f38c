// Shows the tables that the province has published. It shares the stored token with the page of figures.

import * as storage from "./storage.js";

/** @typedef {{key: string, name: Record<string, string>}} Label */
/** @typedef {{count: number | null, hidden?: boolean}} Count */
/** @typedef {{values: Label[], cells: Count[], total: Count}} Row */
/** @typedef {{id: string, title: string, from: string, to: string, published: string, question: Record<string, string>, coverage: Record<string, string>}} Info */
/** @typedef {Info & {row_fields: Label[], column_field?: Label, columns: Label[], rows: Row[], total?: Row}} Table */

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
const select = /** @type {HTMLSelectElement} */ (byId("tables"));
const secret = /** @type {HTMLInputElement} */ (byId("secret"));
const texts = /** @type {Record<string, string>} */ (byId("app").dataset);
const lang = document.documentElement.lang;
let token = "";

/** An error whose message comes from the server. */
class ServerError extends Error {}

/** @param {string} iso a day or month */
const formatDate = (iso) => iso.split("-").reverse().join("/");

/** @param {string} path */
async function get(path) {
  const response = await fetch("/chia-se/api/v1/" + path, { cache: "no-store", credentials: "omit", headers: { Authorization: "Bearer " + token, "Accept-Language": lang } });
  if (storage.refusesToken(response)) logOut();
  if (!response.ok) throw new ServerError((await response.json()).detail);
  return response;
}

/**
 * Returns an event handler that runs action and shows its error.
 * @param {() => Promise<void> | void} action
 */
const handler = (action) => async (/** @type {Event | undefined} */ event) => {
  event?.preventDefault();
  byId("fault").hidden = true;
  try {
    await action();
  } catch (error) {
    byId("fault").textContent = error instanceof ServerError ? error.message : texts.offline;
    byId("fault").hidden = false;
  }
};

function logOut() {
  storage.removeToken(token);
  token = "";
  byId("inside").hidden = true;
  byId("door").hidden = false;
}

/** @param {string} text a token, or a link that contains one */
async function logIn(text) {
  token = storage.parseToken(text);
  /** @type {Info[]} */
  const list = await (await get("tables")).json();
  storage.setToken("", token);
  secret.value = "";
  byId("door").hidden = true;
  byId("inside").hidden = false;
  const options = list.map((t) => new Option(`${t.title} · ${[...new Set([t.from, t.to])].map(formatDate).join(" – ")}`, t.id));
  select.replaceChildren(...(options.length ? options : [new Option(texts.none, "")]));
  await showTable();
}

/**
 * @param {HTMLTableRowElement} row
 * @param {string} text
 * @param {"col" | "row"} scope
 */
const addHeading = (row, text, scope) => row.appendChild(Object.assign(document.createElement("th"), { textContent: text, scope }));

/**
 * @param {HTMLTableRowElement} row
 * @param {Row} counts
 */
function addCounts(row, counts) {
  for (const c of [...counts.cells, counts.total]) row.insertCell().textContent = c.hidden ? "x" : c.count?.toLocaleString(lang) ?? "–";
}

async function showTable() {
  const id = select.value;
  byId("shown").hidden = byId("download").hidden = true;
  if (!id) return;
  /** @type {Table} */
  const table = await (await get("tables/" + id)).json();
  if (select.value !== id) return;
  const grid = /** @type {HTMLTableElement} */ (byId("grid"));
  grid.replaceChildren();
  if (table.column_field) {
    const above = Object.assign(grid.createTHead().insertRow(), { className: "across" });
    table.row_fields.forEach(() => above.insertCell());
    addHeading(above, table.column_field.name[lang], "col").colSpan = table.columns.length;
    above.insertCell();
  }
  const head = grid.createTHead().insertRow(), body = grid.createTBody();
  for (const field of table.row_fields) addHeading(head, field.name[lang], "col");
  for (const name of [...table.columns.map((c) => c.name[lang]), texts.total]) addHeading(head, name, "col").className = "num";
  for (const counts of table.rows) {
    const row = body.insertRow();
    for (const value of counts.values) addHeading(row, value.name[lang], "row");
    addCounts(row, counts);
  }
  if (table.total) {
    const row = Object.assign(body.insertRow(), { className: "total" });
    if (table.row_fields.length) addHeading(row, texts.total, "row").colSpan = table.row_fields.length;
    addCounts(row, table.total);
  }
  byId("question").textContent = table.question[lang];
  byId("coverage").textContent = table.coverage[lang] + " " + texts.counted.replace("{day}", formatDate(table.published));
  byId("shown").hidden = byId("download").hidden = false;
}

async function download() {
  const id = select.value, href = URL.createObjectURL(await (await get(`tables/${id}/xlsx`)).blob());
  Object.assign(document.createElement("a"), { href, download: `bang-${id}.xlsx` }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

function start() {
  const given = location.hash.includes("txa1-") ? location.hash : storage.tokenFor("");
  history.replaceState(null, "", location.pathname);
  return given ? logIn(given) : logOut();
}

byId("door").onsubmit = handler(() => logIn(secret.value));
select.onchange = handler(showTable);
byId("download").onclick = handler(download);
byId("leave").onclick = handler(logOut);
handler(start)(undefined);

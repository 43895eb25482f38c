// A slip typed heads-down: as in a form, Enter moves on and Ctrl+Enter saves the row.
// Without script each row is a form. Written for Chrome 109 and Firefox 115.
const $ = (sel, root = document) => root.querySelector(sel);
const all = (sel, root = document) => [...root.querySelectorAll(sel)];
const slip = $(".slip"), at = slip.dataset.at;
const fields = (form) => [...form.elements].filter((el) => el.matches("input:not([type=hidden]), select"));
const rows = all("form[data-row]");
let lines = Number(slip.dataset.lines), queue = Promise.resolve(), made = 0, waiting = 0;
let approvals = 0; // those that wait for the queue
/** @param {() => Promise<void>} request Runs after the earlier requests. */
function enqueue(request) {
  waiting++;
  queue = queue.then(request).catch(console.error).then(() => { waiting--; });
}

// --- what the book says of a household --------------------------------------
const homes = new Map(); // form → what was answered, or will be
function ask(form) {
  const no = form.elements.bang.value, so = form.elements.ho.value.trim(), who = form.elements.nguoi;
  // An erased person is sent as a dash, because an empty one gets the likely person's values.
  const q = new URLSearchParams({ bang: no, so, ai: who && who.dataset.typed ? who.value.trim() || "-" : "" });
  const turn = so ? fetch(at + "/ho?" + q).then((res) => res.ok && !res.redirected ? res.json() : null).catch(() => null) : Promise.resolve(null);
  homes.set(form, turn);
  turn.then((said) => { if (homes.get(form) === turn) show(form, said); });
}
function show(form, said) {
  const el = $("#h" + form.elements.bang.value);
  el.replaceChildren();
  if (!said) return;
  el.append(Object.assign(document.createElement("b"), { textContent: said.says }));
  for (const m of said.members || []) el.append(" ", Object.assign(document.createElement("span"), { textContent: m }));
  for (const f of fields(form)) {
    if (!f.dataset.typed) f.value = said.fill[f.name] || "";
    if (f !== document.activeElement) named(f, said);
    else if (!f.dataset.typed && f.select) f.select();
  }
}
// A number on the sheet gets its name, so that a slip of the finger is seen.
function named(f, said) {
  const name = f.dataset.kind === "person" && said && (said.members || []).find((m) => m.startsWith(f.value.trim() + " ·"));
  if (name) f.value = name;
}

// --- a row goes out ----------------------------------------------------------
function send(form) {
  const data = new FormData(form), home = homes.get(form), tr = document.createElement("tr");
  const names = fields(form).map((f) => f.name), typed = new Set(fields(form).filter((f) => f.dataset.typed).map((f) => f.name));
  tr.append(document.createElement("td"));
  for (const f of fields(form)) tr.append(Object.assign(document.createElement("td"), { textContent: f.selectedOptions ? f.selectedOptions[0].text.replace(/^\d+ /, "") : f.value }));
  tr.append(Object.assign(document.createElement("td"), { className: "done", textContent: slip.dataset.saving }));
  form.closest("table").querySelector(".pending").append(tr);
  clear(form);
  enqueue(async () => {
    const said = await home;
    if (said) for (const n of names) if (!typed.has(n)) data.set(n, said.fill[n] || "");
    data.set("du", 1); // whole: kept as it is, however little it says
    await post(form, data, tr);
  });
}
function clear(form) {
  for (const f of fields(form)) { f.value = ""; delete f.dataset.typed; }
  form.elements.ten.value = Date.now().toString(36) + "-" + (++made) + Math.random().toString(36).slice(2, 8);
  form.elements.thay.value = 0;
  homes.delete(form);
  show(form, null);
  form.elements.ho.focus();
}
async function post(form, data, tr) {
  const last = tr.lastChild;
  last.textContent = slip.dataset.saving;
  const res = await fetch(at, { method: "POST", body: new URLSearchParams(data) }).catch(() => null);
  const page = res && res.headers.get("Content-Type").startsWith("text/html") ? new DOMParser().parseFromString(await res.text(), "text/html") : null;
  if (res && res.ok && page && $(".slip", page)) { tr.remove(); return showSaved(page, data.get("ten")); }
  // Nothing is shown as saved that is not: the row waits here with what was typed.
  const why = page && $("#s-message", page) ? $("#s-message", page).textContent : "";
  const button = (text, fn) => Object.assign(document.createElement("button"), { type: "button", className: "linkish", textContent: text, onclick: fn });
  last.replaceChildren("✕ " + (why || slip.dataset.lost) + " ", button(slip.dataset.again, () => enqueue(() => post(form, data, tr))), " ",
    button(slip.dataset.fix, () => { for (const f of [...form.elements]) if (data.has(f.name)) f.value = data.get(f.name); tr.remove(); form.elements.ho.focus(); }));
  tr.className = "lost";
  $("#s-approved")?.replaceChildren();
  if (res?.status === 401) dispatchEvent(new Event("login-ended"));
}

/** @param {Document} page Its digest is the slip's version, which a count raises, followed by those of the rows. */
const rowDigests = (page) => $("[name=da-xem]", page)?.value.split(".").slice(1) ?? [];
/**
 * Shows the response to the user's input. An approval that waits for it must not cover what others changed.
 * @param {Document} page
 * @param {string} [ref] The row that the user saved.
 */
function showSaved(page, ref) {
  const before = rowDigests(document), after = rowDigests(page);
  const changed = [...before, ...after].filter((digest) => before.includes(digest) !== after.includes(digest));
  const saved = [document, page].map((root) => all("tr[data-ref]", root).find((tr) => tr.dataset.ref === ref)?.dataset.digest);
  renew(page, !approvals || changed.every((digest) => saved.includes(digest)));
}
/** @param {HTMLFormElement} form A table's count of rows on paper. */
function saveTotal(form) {
  const field = form.elements.giay, body = new URLSearchParams(new FormData(form));
  delete field.dataset.unsent;
  enqueue(async () => {
    // The click that left the field may also leave the page.
    const res = await fetch(at, { method: "POST", body, keepalive: true }).catch(() => null);
    // A button that is replaced while it is pressed gets no click.
    for (let i = 0; i < 40 && $(":is(a, button, summary):active", slip); i++) {
      await new Promise((resolve) => { setTimeout(resolve, 50); });
    }
    if (!res?.ok) {
      field.dataset.unsent = "1";
      Object.assign($("#s-message"), { textContent: slip.dataset.lost, hidden: false });
    }
    if (res?.status === 401) dispatchEvent(new Event("login-ended"));
    else if (res && res.headers.get("Content-Type").startsWith("text/html")) {
      showSaved(new DOMParser().parseFromString(await res.text(), "text/html"));
    }
  });
}
for (const field of all("[data-total] [name=giay]")) {
  field.addEventListener("input", () => { field.dataset.unsent = "1"; });
  field.addEventListener("blur", () => { if (field.dataset.unsent) saveTotal(field.form); });
}

// --- what others typed, and what was saved -----------------------------------
/**
 * Shows the rows and warnings of a newer page. Only the response to the user's own input renews
 * the digest that approval sends, so the station refuses to approve what arrived in the background.
 * @param {Document} page
 * @param {boolean} [own]
 */
function renew(page, own) {
  if (!$(".slip", page)) return;
  lines = Number($(".slip", page).dataset.lines);
  for (const name of own ? ["#ly-do"] : ["#ly-do", "[name=da-xem]"]) if ($(name, page)) $(name, page).value = $(name)?.value ?? "";
  const year = $("[name=nam]:checked")?.value;
  if (year) for (const radio of all("[name=nam]", page)) radio.checked = radio.value === year;
  $("#s-end .more", page).open = $("#s-end .more").open;
  const atEnd = own && $("#s-end").contains(document.activeElement);
  if (atEnd) document.activeElement.blur();
  for (const part of all("tbody[id], span[id^=n], .jump b, #s-state, #s-message, #s-end, #s-approved, #s-reports", page)) {
    const old = document.getElementById(part.id);
    if (old && !old.contains(document.activeElement)) old.replaceWith(document.adoptNode(part));
  }
  for (const form of rows) if (inUse(form)) form.closest("section").hidden = false;
  if (atEnd && $("#s-end .more").open) $("#s-end .more summary").focus();
  else if (atEnd) focusEnd();
  else if (own) revealInput();
}
async function load() {
  const res = await fetch(at).catch(() => null);
  if (res && res.ok && !res.redirected) renew(new DOMParser().parseFromString(await res.text(), "text/html"));
}
let woke = Date.now();
for (const ev of ["keydown", "pointerdown"]) addEventListener(ev, () => { woke = Date.now(); }, { passive: true });
setInterval(async () => {
  if (Date.now() - woke > 120000) return; // a page left alone asks nothing: its login runs out
  const res = await fetch(at + "/ai").catch(() => null);
  if (!res || !res.ok || res.redirected) return;
  const said = await res.json(), who = $("#s-who");
  who.textContent = said.who;
  who.hidden = !said.who;
  if (said.lines > lines) queue = queue.then(load).catch(console.error); // approval does not wait for it
}, 5000);

// --- the tables in use, and the footer ---------------------------------------
/** @param {HTMLFormElement} form A table's input row. */
const hasInput = (form) => fields(form).some((f) => f.value && (f.dataset.typed || f.name === "ho"));
/** @param {HTMLFormElement} form */
const hasRows = (form) => !!$("tbody[id] tr, .pending tr", form.closest("section"));
/** @param {HTMLFormElement} form */
const inUse = (form) => hasRows(form) || hasInput(form) || Number($("#g" + form.elements.bang.value).value) > 0;
/** @param {HTMLFormElement} form The input row to focus. The tables that are not in use are hidden. */
function openTable(form) {
  for (const other of rows) other.closest("section").hidden = other !== form && !inUse(other);
  form.elements.ho.focus();
  revealInput();
}
/** Focuses the approval, or its warnings if there are any, so that one Enter cannot confirm them. */
function focusEnd() { ($("#ly-do") || $("#s-warnings") || $("#s-end .btn")).focus(); }
/** Scrolls the first flagged row and its warnings into view while the user is about to confirm them. */
function revealWarning() {
  const link = $("#s-warnings a");
  if (!link || !document.activeElement.matches("#ly-do, #s-warnings") || getComputedStyle($(".slip-foot")).position !== "sticky") return;
  const row = $(link.hash);
  let last = row;
  while (last.nextElementSibling?.matches(".doubts")) last = last.nextElementSibling;
  scrollBy(0, Math.max(0, last.getBoundingClientRect().bottom - $(".slip-foot").getBoundingClientRect().top + 8));
  row.scrollIntoView({ block: "nearest" });
}
// The browser's own scrolling to the focus comes after the event.
for (const name of ["focusin", "pageshow"]) addEventListener(name, () => requestAnimationFrame(revealWarning));
// The fields of table 4 have their own labels, so only its rows need the headings.
if ($("#f4")) {
  const table = $("#b4 table");
  new MutationObserver(() => { table.tHead.hidden = !hasRows($("#f4")); }).observe(table, { childList: true, subtree: true });
}
const jumps = all(".jump a");
rows.forEach((form, i) => {
  jumps[i].addEventListener("click", (e) => { e.preventDefault(); openTable(form); });
  form.closest("section").addEventListener("focusin", () => jumps.forEach((a, j) => i === j ? a.setAttribute("aria-current", "true") : a.removeAttribute("aria-current")));
});
/** @param {HTMLFormElement} form The input row that must be saved or emptied first. */
function showUnsaved(form) {
  Object.assign($("#s-message"), { textContent: slip.dataset.unsaved, hidden: false });
  $("#s-approved").replaceChildren();
  openTable(form);
}
// A saved row's links and buttons load another page, which would lose a new row that is being typed.
slip.addEventListener("click", (e) => {
  const unsaved = rows.find((form) => hasInput(form) && form.elements.thay.value === "0");
  if (!unsaved || !e.target.closest("tbody[id] a, tbody[id] button")) return;
  e.preventDefault();
  showUnsaved(unsaved);
});
slip.addEventListener("submit", async (e) => {
  if (e.target.id !== "s-approve") return;
  for (const field of all("[data-unsent]", slip)) saveTotal(field.form);
  const unsaved = rows.find((form) => hasInput(form) || $(".lost", form.closest("section")));
  if (!unsaved && !waiting) return;
  e.preventDefault();
  if (unsaved) return showUnsaved(unsaved);
  approvals++;
  await queue; // the last row may bring a warning, a question or an error
  approvals--;
  if (!$("#s-warnings, #s-approve .note, [name=nam]") && $("#s-message").hidden) $("#s-approve button")?.click();
});
/** Makes scrolling stop between the jump bar and the footer. */
function setScrollPadding() {
  const foot = $(".slip-foot"), style = getComputedStyle(foot), below = style.position === "sticky" ? foot.offsetHeight + parseInt(style.bottom) : 56;
  document.documentElement.style.scrollPadding = `${$(".jump").offsetHeight}px 0 ${below + 8}px`;
}
/** Scrolls the focused input row and its household's members into view. */
function revealInput() {
  setScrollPadding();
  document.activeElement.closest("tbody.new")?.querySelector(".home").scrollIntoView({ block: "nearest" });
}
new ResizeObserver(setScrollPadding).observe($(".slip-foot"));
// autofocus would scroll the area's name out of view.
if (document.activeElement === document.body) $("[data-start]")?.focus({ preventScroll: true });

// --- keys --------------------------------------------------------------------
/**
 * Lets the user type an option's whole name. Browsers match only the label's start, which is its number.
 * @param {HTMLSelectElement} select
 */
function acceptNames(select) {
  const names = [...select.options].map((o) => o.text.match(/^\d+ (\D.*)/)?.[1].toLowerCase());
  let typed = "", lastKey = 0;
  select.addEventListener("blur", () => { typed = ""; });
  // UniKey adds an accent by erasing the letter and typing another.
  select.addEventListener("keydown", (e) => { if (e.key === "Backspace") typed = typed.slice(0, -1); });
  select.addEventListener("keypress", (e) => {
    if (e.key.length > 1 || e.ctrlKey) return;
    if (e.timeStamp - lastKey > 2000) typed = "";
    lastKey = e.timeStamp;
    const matched = names.includes(typed.trim());
    typed = (typed + e.key).normalize("NFC").toLowerCase();
    if (names.some((name) => name?.startsWith(typed))) e.preventDefault(); // a space would open the list
    const i = names.indexOf(typed.trim());
    if (i < 0 && !matched) return;
    select.selectedIndex = Math.max(i, 0); // a longer text must not keep the option that its start named
    select.dataset.typed = "1";
  });
}
for (const form of rows) {
  for (const f of fields(form)) {
    if (f.options) acceptNames(f);
    f.addEventListener("input", () => { f.dataset.typed = "1"; });
    f.addEventListener("change", () => { if (f.name === "ho" || f.name === "nguoi") ask(form); });
    f.addEventListener("blur", async () => named(f, await homes.get(form)));
  }
  if (form.elements.thay.value !== "0") fields(form).forEach((f) => { f.dataset.typed = "1"; });
  form.addEventListener("submit", (e) => { e.preventDefault(); if (fields(form).some((f) => f.value)) send(form); });
}
document.addEventListener("keydown", (e) => {
  const form = e.target.form;
  if (e.key === "Enter" && !e.isComposing && (e.target.id === "s-warnings" || e.target.id === "ly-do" && !e.target.value)) {
    e.preventDefault();
    return $("#s-end .btn").focus();
  }
  if (e.key !== "Enter" || e.isComposing || !form || e.target.type === "submit" && !(e.ctrlKey && form.dataset.row !== undefined)) return;
  const no = form.elements.bang && form.elements.bang.value;
  const nextTable = () => {
    const next = rows[rows.findIndex((r) => r.elements.bang.value === no) + 1];
    if (next) openTable(next); else focusEnd();
  };
  if (form.dataset.row !== undefined) {
    e.preventDefault();
    const empty = !hasInput(form);
    const next = fields(form)[fields(form).indexOf(e.target) + 1] || $("button[form=f" + no + "]");
    if (empty && e.ctrlKey) focusEnd();
    else if (empty && e.target.name === "ho" && !hasRows(form)) nextTable();
    else if (empty && e.target.name === "ho") $("#g" + no).select(); // the table is done: what does the paper say?
    else if (!e.ctrlKey) { next.focus(); if (next.select) next.select(); }
    else { if (e.target.name === "ho" || e.target.name === "nguoi") ask(form); send(form); }
  } else if (form.dataset.total !== undefined) {
    e.preventDefault();
    saveTotal(form);
    if (e.ctrlKey) focusEnd(); else nextTable();
  }
});
addEventListener("beforeunload", (e) => { if ($(".pending tr")) e.preventDefault(); });

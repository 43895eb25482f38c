// A form worked by keys, with a draft and with what the rules say of it. Without
// script it posts as it is. Written for Chrome 109 and Firefox 115.
const $ = (sel, root = document) => root.querySelector(sel);
const all = (sel, root = document) => [...root.querySelectorAll(sel)];
const user = document.body.dataset.user;
const form = $("#form");

{
  const quiet = new Set(["key", "base", "_stamp", "_tap", "_rows"]);
  const about = ["ho", "nguoi", "diaban"].map((n) => form.elements[n] ? form.elements[n].value : "").join(",");
  const report = form.elements.tin ? form.elements.key.value : ""; // a draft must not carry one report's key into another form
  const slot = ["nhap", user, form.dataset.form, form.dataset.target || (form.elements.giay ? form.elements.giay.value : report), about].join("|");
  const note = $("#draft");
  const touched = new Set();
  const shownWithFindings = !!$("#summary");

  // The draft lies in the tab's own storage: it outlives a reload, an ended
  // login and a lost line, and goes with the tab. It is read before the first
  // write, so an empty form never replaces it. A page that answers a form sent
  // shows all that was sent, which is newer than any draft.
  const values = () => [...new FormData(form)].filter(([n, v]) => !quiet.has(n) && typeof v === "string" && n !== "then" && n !== "_more");
  const control = (n) => form.elements.namedItem(n);
  const rows = () => Number(control("_rows") ? control("_rows").value : 0);
  const empty = JSON.stringify(values());
  const again = form.dataset.again !== undefined, asked = new URLSearchParams(location.search);
  const draft = !again && drafts.has(slot) && await drafts.read(slot);
  if (draft && draft.rows > rows() && !asked.has("_rows")) {
    asked.set("_rows", draft.rows); // as many lines as there were
    location.replace(location.pathname + "?" + asked);
  } else if (draft && JSON.stringify(draft.v) !== empty) {
    restore(draft);
    note.textContent = note.dataset.restored.replace("{at}", draft.at) + " ";
    const drop = Object.assign(document.createElement("button"), { type: "button", className: "linkish", textContent: note.dataset.drop });
    drop.onclick = () => { drafts.remove(slot); location.reload(); };
    note.append(drop);
  }
  function restore(old) {
    const by = new Map();
    for (const [n, v] of old.v) by.set(n, [...(by.get(n) || []), v]);
    for (const el of form.elements) {
      if (!el.name || quiet.has(el.name) || el.type === "submit" || el.type === "button") continue;
      const has = by.get(el.name);
      if (el.type === "checkbox" || el.type === "radio") el.checked = !!has && has.includes(el.value);
      else if (el.type !== "hidden" && has) el.value = has[0];
    }
    // It may have been sent, and the answer lost: under its own key it is
    // recorded once even so.
    for (const n of ["key", "base"]) if (old[n] && control(n)) control(n).value = old[n];
    if (control("whole") && control("whole").checked) for (const el of all(".members input[type=checkbox]", form)) el.checked = true;
    form.dispatchEvent(new Event("restored"));
  }
  let timer;
  async function write() {
    clearTimeout(timer);
    const at = new Date().toTimeString().slice(0, 5), of = (n) => control(n) ? control(n).value : "";
    if (!await drafts.write(slot, { at, v: values(), rows: rows(), key: of("key"), base: of("base") })) return;
    note.textContent = note.dataset.saved.replace("{at}", at);
  }
  if (again) write();
  form.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(write, 400);
  });
  form.addEventListener("submit", (e) => {
    write();
    if (e.submitter && e.submitter.name === "_more") return;
    // The draft stays until a page shows that the form was recorded.
    sessionStorage.setItem("gui|" + user, slot);
  });

  // What rules say of the fields left behind; never while typing.
  let asking = 0;
  form.addEventListener("focusout", async (e) => {
    const box = e.target.closest("[data-field]");
    if (!box || e.target.name.startsWith("reason.")) return;
    touched.add(box.dataset.field);
    const mine = ++asking, q = new URLSearchParams(new FormData(form));
    q.set("_form", form.dataset.form);
    if (form.dataset.target) q.set("_target", form.dataset.target);
    const res = await fetch("/kiem-tra", { method: "POST", body: q }).catch(() => null);
    if (!res || !res.ok || res.redirected || mine !== asking) return;
    show(await res.json());
  });
  function show(list) {
    for (const box of all("[data-field]", form)) {
      if (!touched.has(box.dataset.field) || box.contains(document.activeElement) && $(".reason", box)) continue;
      const old = all(":scope > .finding", box), kept = new Map(all("input[name^='reason.']", box).map((i) => [i.name, i.closest(".reason")]));
      const mine = list.filter((f) => f.name === box.dataset.field || f.name.startsWith(box.dataset.field + ".") || f.name.startsWith(box.dataset.field + "["));
      old.forEach((el) => el.remove());
      box.classList.remove("has-hard", "has-soft");
      for (const f of mine) {
        box.classList.add("has-" + f.level);
        const el = Object.assign(document.createElement("div"), { className: "finding " + f.level });
        el.append(Object.assign(document.createElement("span"), { textContent: f.text }));
        for (const r of f.returns || []) el.append(Object.assign(document.createElement("button"), { className: "btn returns", name: r.name, value: r.value, textContent: r.label }));
        if (f.asks && kept.has("reason." + f.rule)) el.append(kept.get("reason." + f.rule));
        box.append(el);
      }
    }
  }

  // Enter moves on, as on the numeric pad; saving is Ctrl+Enter.
  const stops = () => [...form.elements].filter((el) => el.offsetParent && !el.disabled && el.type !== "hidden" && el.tabIndex >= 0 && el.matches("input, select, textarea, button:not(.returns)"));
  // In a list of people only that is a stop which must be said of one chosen.
  const asks = (el) => el.matches(".needed select") && !el.value && $("input:checked", el.closest(".member"));
  function goOn(from) {
    const list = stops(), group = from.closest(".members");
    const same = (el) => el.type === "radio" && el.name === from.name || group && group.contains(el) && !asks(el);
    go(list.slice(list.indexOf(from) + 1).find((el) => !same(el)));
  }
  function go(el) {
    if (!el) return;
    const on = el.type === "radio" && form.querySelector("[name='" + el.name + "']:checked");
    (on || el).focus();
    if (el.select && el.type === "text") el.select(); // what is typed replaces what is there
  }
  form.addEventListener("keydown", (e) => {
    const el = e.target;
    if (e.isComposing || e.ctrlKey || e.altKey || e.metaKey || !el.matches("input:not([type=submit]), select")) return;
    if (e.key === "Enter") { e.preventDefault(); goOn(el); }
    else if (e.key === "+" && el.closest(".row")) { e.preventDefault(); nextRow(el.closest(".row")); }
    else if (/^\d$/.test(e.key) && (el.type === "radio" || el.type === "checkbox")) { e.preventDefault(); choose(el, Number(e.key), e.timeStamp); }
  });

  // A digit chooses: the first, second … of the answers, the person on that line of
  // the sheet; 0 is the whole household.
  let lastDigit = null;
  function choose(el, n, at) {
    // A second digit that follows at once names a line from 10 on, if there is one.
    const first = lastDigit && lastDigit.n > 0 && lastDigit.focus === el && at - lastDigit.at < 1500 ? lastDigit : null;
    const line = first && choiceOf(el, first.n * 10 + n), to = line || choiceOf(el, n);
    if (line && first.to && first.to.type === "checkbox") first.to.click();
    if (to) { to.focus(); to.click(); }
    lastDigit = line ? null : { n, to, at, focus: document.activeElement };
  }
  function choiceOf(el, n) {
    const group = el.closest(".members"), whole = $("[name=whole]", form);
    let to = el.type === "radio" ? all("[name='" + el.name + "']", form)[n - 1] : null;
    if (n === 0 && whole) to = whole;
    else if (group || el === whole) to = all(".members input[type=checkbox]", group ? group.parentNode : form).find((box) => $(".soft", box.parentNode).textContent === n + ".");
    return to;
  }

  // The next person of a household: "+" of the numeric pad; a new line when there
  // is none.
  function nextRow(row) {
    const list = all(".row", form), next = list[list.indexOf(row) + 1];
    if (next) go($("input[type=text]", next));
    else { const more = $("[name=_more]", form); if (more) more.click(); }
  }

  // "Cả hộ" is one tick: it shows all ticked, and goes when one of them does.
  const whole = $("[name=whole]", form);
  form.addEventListener("change", (e) => {
    if (!whole) return;
    const list = all(".members input[type=checkbox]", form);
    if (e.target === whole) for (const el of list) el.checked = whole.checked;
    else if (list.includes(e.target) && !e.target.checked) whole.checked = false;
  });

  form.addEventListener("formdata", ({ formData }) => {
    if (whole && whole.checked) for (const n of new Set(formData.keys())) if (n === "persons" || n.startsWith("hc.")) formData.delete(n);
  });

  // Who follows the head is asked when the head is among those who go.
  const after = all("[data-field^='hc.']", form), head = $(".members input[type=checkbox][value='" + form.dataset.head + "']", form);
  const asksHead = () => {
    const yes = !head || head.checked || after.some((el) => $(".finding", el));
    for (const el of after) {
      el.hidden = !yes;
      if (el.previousElementSibling.matches("h2")) el.previousElementSibling.hidden = !yes;
    }
  };
  if (after.length) { form.addEventListener("change", asksHead); asksHead(); }

  // A line of the summary leads into its field: what it points to may be a group.
  if (shownWithFindings) $("#summary").addEventListener("click", (e) => {
    const to = e.target.closest("a") && document.getElementById(decodeURIComponent(e.target.closest("a").hash.slice(1)));
    const field = to && [to, ...all("input, select, textarea", to)].find((el) => stops().includes(el));
    if (field) { e.preventDefault(); go(field); }
  });
  const guess = $(".proposed [autofocus]", form); // to be typed over
  if (shownWithFindings) ($(".reason [type=checkbox]", form) || $("#summary")).focus();
  else if (guess) { // the browser gives it the focus, now or a little later
    guess.addEventListener("focus", () => guess.select(), { once: true });
    if (document.activeElement === guess) guess.select();
  }
  else {
    const fits = (el) => el.offsetParent && (el.type === "checkbox" || el.type === "radio" ? !form.querySelector("[name='" + el.name + "']:checked") : !el.value);
    const first = [...all("[autofocus]", form), ...all("input:not([type=hidden]), select, textarea", form)].find((el) => el.name !== "whole" && fits(el) && (!el.matches(".member select") || asks(el)));
    if (form.dataset.target) go(stops()[0]); // what is corrected may be any field
    else if (first && !first.autofocus) first.focus(); // the browser does it by itself, a little later
  }
}

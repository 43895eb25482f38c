// The picker of persons and households: one box that finds by name without tones
// and shows names (the ARIA combobox pattern). It takes the place of the list and
// the box that a page without script has, and sends what they send.
const form = document.querySelector("#form");
let pickers = 0;
for (const pair of form.querySelectorAll("[data-pick]")) picker(pair);

function make(tag, attributes, ...inside) {
  const el = document.createElement(tag);
  for (const [n, v] of Object.entries(attributes)) el.setAttribute(n, v);
  el.append(...inside);
  return el;
}

function picker(pair) {
  const list = pair.querySelector("select"), text = pair.querySelector("input"); // list: persons only
  const id = (list || text).id, options = make("ul", { role: "listbox", id: "ds-" + ++pickers, class: "picker-list", hidden: "" });
  const input = make("input", { type: "text", role: "combobox", "aria-expanded": "false", "aria-autocomplete": "list", "aria-controls": options.id,
    autocomplete: "off", spellcheck: "false", placeholder: pair.dataset.hint });
  const says = make("span", { class: "sr", role: "status" });
  const help = (list || text).getAttribute("aria-describedby");
  if (help) input.setAttribute("aria-describedby", help);
  (list || text).removeAttribute("id");
  input.id = id;
  for (const el of [list, text]) if (el) el.hidden = true;
  pair.className = "picker";
  pair.append(input, options, says);

  let found = [], at = -1, turn = 0, timer, waiting = false, eager = false;
  const free = "free" in pair.dataset; // the field takes any text, and an option only completes it
  const label = (v) => v.replace(/^\d+-\d+(-\w+)? /, "");
  function show() {
    const on = list && list.selectedOptions[0];
    input.value = text.value ? label(text.value) : on && on.value ? on.textContent : "";
  }
  show();
  form.addEventListener("restored", show);

  function keep(value) { // what the form sends
    if (list) list.value = "";
    text.value = value;
    text.dispatchEvent(new Event("input", { bubbles: true })); // for the draft
  }
  function mark(n) {
    at = n;
    [...options.children].forEach((el, i) => el.setAttribute("aria-selected", i === at));
    if (at >= 0) { input.setAttribute("aria-activedescendant", options.children[at].id); options.children[at].scrollIntoView({ block: "nearest" }); }
    else input.removeAttribute("aria-activedescendant");
  }
  function open(yes) {
    options.hidden = !yes;
    input.setAttribute("aria-expanded", yes);
    if (!yes) mark(-1);
  }
  function take(n) {
    const o = found[n];
    input.value = free ? o.v : o.t + (o.s ? " · " + o.s : "");
    keep(free ? o.v : o.v + " " + input.value);
    open(false);
  }
  async function ask() {
    const mine = ++turn, q = new URLSearchParams(new FormData(form));
    q.set("_q", input.value.trim());
    q.set("_loai", pair.dataset.pick);
    q.set("_o", pair.dataset.name);
    q.set("_form", form.dataset.form);
    waiting = true;
    const res = await fetch("/goi-y", { method: "POST", body: q }).catch(() => null);
    const got = res && res.ok && !res.redirected ? await res.json() : [];
    if (mine !== turn) return;
    waiting = false;
    found = got;
    options.replaceChildren(...found.map((o, i) => {
      const el = make("li", { role: "option", id: options.id + "-" + i }, make("b", {}, o.t), " ", make("span", { class: "soft" }, o.s));
      el.addEventListener("pointerdown", (e) => e.preventDefault()); // the box keeps the focus
      el.addEventListener("click", () => take(i));
      return el;
    }));
    says.textContent = input.value ? pair.dataset.found.replace("{n}", found.length) : "";
    open(found.length > 0 && document.activeElement === input);
    mark(found.length && input.value && found[0].sure ? 0 : -1); // an empty box is left empty by Enter
    if (eager && free) next();
    else if (eager && found.length === 1 && found[0].sure) { take(0); next(); }
    eager = false;
  }
  const next = () => input.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true }));

  function typed() {
    keep(input.value);
    clearTimeout(timer);
    waiting = true;
    timer = setTimeout(ask, 120);
  }
  input.addEventListener("input", typed); // also during composition: Android keyboards compose whole words
  input.addEventListener("focus", () => { if (!input.value || list && text.value && label(text.value) === text.value) ask(); }); // nobody is chosen yet
  input.addEventListener("blur", () => { turn++; clearTimeout(timer); waiting = eager = false; open(false); });
  input.addEventListener("keydown", (e) => {
    if (e.isComposing) return;
    if (e.ctrlKey) { if (e.key === "Enter" && at >= 0) take(at); return; } // and the form is saved
    const n = found.length;
    if (e.key === "ArrowDown" || e.key === "ArrowUp") {
      e.preventDefault();
      if (options.hidden) ask();
      else mark((at + (e.key === "ArrowDown" ? 1 : at < 0 ? 0 : -1) + n) % n);
    } else if (e.key === "Enter" && waiting && input.value) { // typed faster than it was found
      e.preventDefault();
      e.stopPropagation();
      eager = true;
    } else if (e.key === "Enter" && at >= 0) take(at); // and on to the next field
    else if (e.key === "Tab" && at >= 0 && !options.hidden) take(at);
    else if (e.key === "Escape" && !options.hidden) { e.stopPropagation(); open(false); }
  });
}

// What makes the pages quicker where script runs. Without it everything works:
// forms post, links lead on. Written for Chrome 109 and Firefox 115.
const $ = (sel, root = document) => root.querySelector(sel);
const all = (sel, root = document) => [...root.querySelectorAll(sel)];
const body = document.body;
const user = body.dataset.user;
const form = $("#form"); // form.js works it

// style.css hides an earlier "saved" beside a refusal. It needs classes, because Firefox 115 lacks :has().
function markRefusals() {
  body.classList.toggle("input-refused", !!$("#form .finding.hard, [data-too-large]:not([hidden])"));
  body.classList.toggle("shows-error", !!$(".finding.hard, .note.bad[role=alert]:not([hidden])"));
}
markRefusals();
new MutationObserver(markRefusals).observe(body, { subtree: true, childList: true, attributeFilter: ["hidden"] });

// --- the pill, kept live ---------------------------------------------------
function live(wait) {
  const ws = new WebSocket((location.protocol === "https:" ? "wss://" : "ws://") + location.host + body.dataset.live);
  ws.onmessage = (m) => {
    const p = JSON.parse(m.data), el = $("#pill");
    wait = 2000;
    if (!el) return;
    el.className = "pill " + p.class;
    el.replaceChildren(Object.assign(document.createElement("span"), { textContent: p.sign, ariaHidden: "true" }), " " + p.text);
    for (const n of all("[data-now]")) if (p[n.dataset.now]) n.textContent = p[n.dataset.now]; // the page "Đồng bộ" says the same
    for (const n of all("[data-all]")) n.dataset.all.split(" ").forEach((c, i) => n.classList.toggle(c, p.all === !i));
  };
  ws.onclose = () => { if (wait < 600000) setTimeout(() => live(wait * 2), wait); };
}
if (body.dataset.live && user !== "0") live(2000);

// --- search while typing ---------------------------------------------------
const hits = $("[data-live-search]");
function liveSearch(input) {
  let timer, turn = 0;
  input.addEventListener("input", () => { // also during composition: Android keyboards compose whole words
    clearTimeout(timer);
    timer = setTimeout(async () => {
      const mine = ++turn, q = new URLSearchParams(new FormData(input.form));
      history.replaceState(null, "", "/tim?" + q);
      q.set("phan", "1");
      const res = await fetch("/tim?" + q, { headers: { Accept: "text/html" } });
      if (mine === turn && res.ok && !res.redirected) hits.innerHTML = await res.text();
    }, 180);
  });
}
if (hits) all("input[type=search]").forEach(liveSearch);
// From the box into the list, and through it, by the arrows.
addEventListener("keydown", (e) => {
  const step = { ArrowDown: 1, ArrowUp: -1 }[e.key], links = hits ? all("a:not(.events:not([open]) a)", hits) : [], at = links.indexOf(e.target);
  if (!step || e.isComposing || at < 0 && e.target.type !== "search") return;
  const next = at + step < 0 ? $("#q2") || $("#q") : links[at + step];
  if (next) { e.preventDefault(); next.focus(); }
});

// A page that says "saved" came after a form was sent: its draft is done with.
{
  const mark = "gui|" + user, sent = sessionStorage.getItem(mark);
  if (sent && (location.pathname.startsWith("/da-luu/") || new URLSearchParams(location.search).has("saved"))) sessionStorage.removeItem(sent);
  if (!$(".door, [data-confirm]")) sessionStorage.removeItem(mark); // an ended login or a confirmation is between the form and its answer
}

// --- keys ------------------------------------------------------------------
// Enter held down a moment too long after one page must not go through the next:
// there too something has the focus.
addEventListener("keydown", (e) => { if (e.key === "Enter" && e.repeat && !e.target.matches("textarea")) { e.preventDefault(); e.stopPropagation(); } }, { capture: true });
// A form has the same digit on every page that leads to it.
const digits = ["ho-den", "sinh", "chet", "chuyen-den", "chuyen-di", "ket-hon", "doi-thong-tin", "ly-hon", "tach-ho", "chuyen-trong-xa"];
const numbered = [];
for (const a of all(".quick a, .acts a")) {
  const n = digits.indexOf((a.getAttribute("href").match(/^\/ghi\/([a-z-]+)/) || [])[1]);
  if (n < 0 || numbered[n]) continue;
  numbered[n] = a;
  a.append(" ", Object.assign(document.createElement("kbd"), { textContent: $("#keys").dataset.digit + " " + n }));
  a.setAttribute("aria-keyshortcuts", n);
}
function press(sel) { const el = $(sel); if (el) el.click(); return !!el; }
document.addEventListener("keydown", (e) => {
  if (e.isComposing || e.altKey || e.metaKey) return;
  const typing = e.target.matches("input:not([type=file]), textarea, select");
  if (e.key === "/" && !typing) { const q = $("#q2") || $("#q"); if (q) { e.preventDefault(); q.focus(); q.select(); } }
  else if (/^\d$/.test(e.key) && numbered[e.key] && !typing && !e.ctrlKey) { e.preventDefault(); numbered[e.key].click(); }
  else if (e.key.toLowerCase() === "p" && e.ctrlKey && press("#print")) e.preventDefault();
  else if (e.key === "Enter" && e.ctrlKey && form) { e.preventDefault(); press("button[name=then][value='']"); }
  else if (e.key === "F8" && form) { if (press("button[name=then][value=next]")) e.preventDefault(); }
  else if (e.key === "Escape") {
    const sheet = $("dialog[open]");
    if (sheet) return;
    if (typing && e.target.type === "search") { e.target.blur(); return; }
    press("#back");
  } else if (e.key === "?" && !typing) { const keys = $("#keys"); if (keys) { e.preventDefault(); keys.showModal(); } }
});

// A household is printed from a page of its own, which has the numbers in full;
// Enter leads back.
if ($("#printed")) addEventListener("load", () => { $("#printed").focus(); print(); });

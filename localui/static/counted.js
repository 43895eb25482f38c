// Asks the station whether another commune counts the persons in the form, and shows its hints.
// Saving does not wait for the answer.
/** @typedef {{text: string, advice?: string, action?: string, href?: string, pick?: string}} Hint */
const box = document.getElementById("counted");
const form = box?.closest("form");
let asked = "";
let request = new AbortController();

/** @param {Hint} hint */
function render(hint) {
  const note = Object.assign(document.createElement("p"), { className: "note warn" });
  note.append(Object.assign(document.createElement("b"), { textContent: hint.text }), " ", hint.advice ?? "", " ");
  const action = { className: "btn returns", textContent: hint.action };
  if (hint.href) note.append(Object.assign(document.createElement("a"), action, { href: hint.href }));
  if (hint.pick) note.append(Object.assign(document.createElement("button"), action, { name: "_pick", value: hint.pick }));
  return note;
}

async function ask() {
  if (!box || !form) return;
  const body = new URLSearchParams({ _form: form.dataset.form ?? "" });
  new FormData(form).forEach((value, name) => {
    if (typeof value === "string" && /\.(name|born|number)$|^(from|ho|giay|_place|_rows)$/.test(name)) body.append(name, value);
  });
  if (body.toString() === asked) return;
  asked = body.toString();
  request.abort();
  const mine = request = new AbortController();
  try {
    const response = await fetch("/noi-khac", { method: "POST", body, signal: mine.signal });
    /** @type {Hint[]} */
    const hints = await response.json();
    const notes = hints.map(render);
    if (notes.map((note) => note.textContent).join("") === box.textContent) return;
    box.replaceChildren(...notes);
    box.scrollIntoView({ block: "nearest" });
  } catch {
    if (!mine.signal.aborted) asked = ""; // ask again after the next field
  }
}

form?.addEventListener("focusout", ask);
// The number is often the last field before saving, so a complete one is asked about at once.
form?.addEventListener("input", (event) => {
  const input = event.target;
  if (input instanceof HTMLInputElement && input.name.endsWith(".number") && input.value.replace(/\D/g, "").length === 12) void ask();
});
void ask();
form?.addEventListener("restored", ask);

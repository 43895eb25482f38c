// Posts a form as soon as an identity card's QR text has been scanned or pasted into it. The
// server fills in the person and shows the form again without saving it.
const cardText = /\d{12}\|/;
let posted = false;

/** @param {Event} event */
function postIfCard(event) {
  const input = event.target;
  if (!(input instanceof HTMLInputElement) || input.form?.id !== "form" || !input.name || input.name.endsWith("~") || !cardText.test(input.value)) return;
  event.preventDefault();
  event.stopPropagation();
  if (!posted) input.form.requestSubmit();
  posted = true;
}

// A scanner ends its text with Enter or Tab.
addEventListener("keydown", (event) => { if (event.key === "Enter" || event.key === "Tab") postIfCard(event); }, { capture: true });
addEventListener("input", (event) => { if (event instanceof InputEvent && event.inputType === "insertFromPaste") postIfCard(event); });
addEventListener("change", postIfCard);
addEventListener("pageshow", () => { posted = false; });
addEventListener("form-unsent", () => { posted = false; });

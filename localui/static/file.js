// Works the file inputs of the template "file". Without it they are the browser's own.

/**
 * Reports whether the user drags files. Dragged text is left to the browser, because the page may have fields for it.
 * @param {Event} event
 */
const hasFiles = (event) => event instanceof DragEvent && Boolean(event.dataTransfer?.types.includes("Files"));

/**
 * Sets up one input's zone.
 * @param {HTMLElement} zone
 * @param {EventTarget} target takes dropped files
 */
function setUp(zone, target) {
  const input = zone.querySelector("input");
  const label = zone.querySelector("label");
  /** @type {HTMLElement | null} */
  const refusal = zone.querySelector("[data-too-large]");
  const form = input?.form;
  if (!input || !label || !refusal || !form) return;
  const prompt = label.textContent;
  const sends = "send" in zone.dataset;

  // A browser that is still uploading may show a connection error instead of the server's refusal.
  const chosen = () => {
    const files = Array.from(input.files ?? []);
    refusal.hidden = files.every((file) => file.size <= Number(input.dataset.limit));
    if (!refusal.hidden || files.length === 0) {
      input.value = "";
      label.textContent = prompt;
      return;
    }
    label.textContent = files[0].name + (files.length > 1 ? ` +${files.length - 1}` : "");
    if (sends) {
      zone.classList.add("sending");
      form.requestSubmit();
    }
  };

  refusal.setAttribute("role", "alert"); // in the markup, it would make every page with an input read as a refusal
  zone.classList.add("quick"); // the label is the button, in the page's language
  input.addEventListener("change", chosen);
  addEventListener("form-unsent", () => zone.classList.remove("sending", "quick")); // shows the file with its button
  addEventListener("pageshow", () => zone.classList.remove("sending"));
  target.addEventListener("dragover", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    zone.classList.add("over");
  });
  target.addEventListener("dragleave", () => zone.classList.remove("over"));
  target.addEventListener("drop", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    zone.classList.remove("over");
    const files = event instanceof DragEvent ? event.dataTransfer?.files : undefined;
    if (!files || files.length === 0) return;
    if (files.length > 1 && !input.multiple) { // the server would read only the first
      input.setCustomValidity(zone.dataset.one ?? "");
      input.reportValidity();
      input.setCustomValidity("");
      return;
    }
    input.files = files;
    chosen();
  });
}

/** @type {NodeListOf<HTMLElement>} */
const zones = document.querySelectorAll("[data-file]");
for (const zone of zones) setUp(zone, zones.length === 1 && !zone.closest("details") ? window : zone);

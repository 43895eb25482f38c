// A file that was chosen, or dropped on the page, is sent at once; without script
// the button does it.
const form = document.querySelector("[data-hand-in]"), input = form && form.querySelector("input[type=file]");
if (form) {
  const label = form.querySelector("label");
  form.classList.add("quick"); // the label is the button then, in the language of the page
  const send = () => {
    if (!input.files.length) return;
    label.textContent = input.files[0].name + " …";
    form.classList.add("sending");
    form.requestSubmit();
  };
  input.addEventListener("change", send);
  addEventListener("form-unsent", () => form.classList.remove("sending", "quick")); // shows the file with its button
  addEventListener("dragover", (e) => { e.preventDefault(); form.classList.add("over"); });
  addEventListener("dragleave", () => form.classList.remove("over"));
  addEventListener("drop", (e) => {
    e.preventDefault();
    form.classList.remove("over");
    if (e.dataTransfer.files.length) { input.files = e.dataTransfer.files; send(); }
  });
}

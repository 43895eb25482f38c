// What was typed into the letter waits in the tab: to look at a number, or to log in
// again, loses no word. Parts nobody touched follow the report. Written for Chrome 109
// and Firefox 115.
const form = document.querySelector("form.letter");
const slot = ["cong-van", document.body.dataset.user, form.elements.ky.value].join("|");
const typed = drafts.has(slot) && await drafts.read(slot) || {};
for (const box of form.querySelectorAll("textarea")) {
  if (box.name in typed) box.value = typed[box.name];
  box.addEventListener("input", () => {
    if (box.value === box.defaultValue) delete typed[box.name]; else typed[box.name] = box.value;
    drafts.write(slot, typed);
  });
}
document.querySelector("button[value=bo]")?.addEventListener("click", () => {
  drafts.remove(slot);
});

// Makes typed digits choose the option whose label starts with that code. A browser's own search
// takes the next label that starts with the digits, so from "1 Kinh" a typed 1 leads to "10 Gia Rai".

/** Digits that follow each other within this many milliseconds form one code. */
const pause = 1500;

let typed = "", typedAt = 0;

/**
 * Returns the option with the given code, if there is one.
 * @param {HTMLSelectElement} select
 * @param {string} digits
 */
function optionOf(select, digits) {
  return Array.from(select.options).find((o) => !o.disabled && Number(/^(\d+)\.? /.exec(o.text)?.[1]) === Number(digits));
}

document.addEventListener("focusin", () => { typed = ""; });
document.addEventListener("keydown", (event) => {
  const select = event.target;
  if (!(select instanceof HTMLSelectElement) || !/^\d$/.test(event.key) || event.ctrlKey || event.altKey || event.metaKey) return;
  if (!Array.from(select.options).some((o) => /^\d+\.? /.test(o.text))) return;
  event.preventDefault();
  typed = event.timeStamp - typedAt < pause ? typed + event.key : event.key;
  typedAt = event.timeStamp;
  if (!Array.from(select.options).some((o) => o.text.replace(/^0+/, "").startsWith(String(Number(typed))))) typed = event.key;
  const option = optionOf(select, typed);
  if (!option) return;
  const changed = !option.selected;
  option.selected = true;
  select.dispatchEvent(new Event("input", { bubbles: true }));
  if (changed) select.dispatchEvent(new Event("change", { bubbles: true }));
});

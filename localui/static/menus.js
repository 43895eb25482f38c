// Closes an open <details data-menu> on a click outside it. Escape closes a confirmation too.

/** @type {(selector: string) => NodeListOf<HTMLDetailsElement>} */
const all = (selector) => document.querySelectorAll(selector);

addEventListener("click", (event) => {
  for (const menu of all("[data-menu][open]")) {
    if (event.target instanceof Node && !menu.contains(event.target)) menu.open = false;
  }
});

// app.js leaves the page on Escape, so this listener comes first.
addEventListener("keydown", (event) => {
  if (event.key !== "Escape") return;
  for (const menu of all("[data-menu][open], .confirm[open]")) {
    menu.open = false;
    menu.querySelector("summary")?.focus();
    event.stopPropagation();
  }
}, { capture: true });

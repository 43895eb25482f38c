// Marks the form of columns while it has unsent changes, so that import.css hides the outdated preview.
// A stylesheet alone would need :has(), which Firefox 115 lacks.

/** @param {Element} field */
function isChanged(field) {
  if (field instanceof HTMLSelectElement) {
    const options = Array.from(field.options);
    const initial = options.find((o) => o.defaultSelected) ?? options.find((o) => !o.disabled);
    return field.value !== (initial?.value ?? "");
  }
  if (!(field instanceof HTMLInputElement)) return false;
  return ["checkbox", "radio"].includes(field.type) ? field.checked !== field.defaultChecked : field.value !== field.defaultValue;
}

function mark() {
  for (const form of document.querySelectorAll("form.reading")) {
    form.classList.toggle("changed", Array.from(form.querySelectorAll("input, select")).some(isChanged));
  }
}

// The browser restores the fields after Back without a change event.
for (const name of ["input", "change", "pageshow"]) addEventListener(name, mark, { capture: true });

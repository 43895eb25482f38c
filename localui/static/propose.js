// What is likely is filled in while somebody types, and looks like a proposal
// until it is touched: never over what was typed.
const form = document.querySelector("#form");
const control = (n) => form.elements.namedItem(n);
const box = (name) => form.querySelector("[data-field='" + name + "']");

function propose(name, value) {
  const el = control(name), at = box(name);
  if (!el || !at || el.value && !at.classList.contains("proposed") || el.value === value) return;
  el.value = value;
  at.classList.toggle("proposed", value !== "");
}
form.addEventListener("input", (e) => {
  const at = e.target.closest("[data-field]");
  if (at && e.isTrusted) at.classList.remove("proposed");
});

// Thị is a woman's, Văn a man's, and who has no name yet is written Gái or Trai; a name
// with neither says nothing.
const sexOf = (name) => /\sthị\s|^gái$/i.test(name) ? "female" : /\svăn\s|^trai$/i.test(name) ? "male" : "";

// yearsOld reads the year alone: near enough for who is a child.
function yearsOld(text) {
  const year = (text.match(/(\d{4})$/) || [])[1];
  return year ? Number(form.dataset.year) - year : -1;
}

form.addEventListener("change", (e) => {
  const m = (e.target.name || "").match(/^(.*?)(name|born|relation|ethnicity)$/);
  if (!m || !control(m[1] + "sex") || form.dataset.target) return;
  const at = m[1], rows = at.match(/^(.*\[)(\d+)\]\.$/);
  if (m[2] === "name") propose(at + "sex", sexOf(e.target.value.normalize("NFC")));
  if (m[2] === "born" && control(at + "marital")) propose(at + "marital", yearsOld(e.target.value.trim()) >= 0 && yearsOld(e.target.value.trim()) < 13 ? "1" : "");
  if (!rows) return;
  if (m[2] === "relation" && e.target.value === "2") for (const n of [at, rows[1] + "0]."]) propose(n + "marital", "2");
  if (m[2] === "ethnicity" && rows[2] === "0") for (let i = 1; control(rows[1] + i + "].ethnicity"); i++) propose(rows[1] + i + "].ethnicity", e.target.value);
});

// The birth order, the father and the relation were proposed for one mother. They are erased as soon
// as she changes, so that a quick save cannot record them, and then read from the new mother's form.
if (form.dataset.form === "sinh" && !form.dataset.target) {
  const names = ["order", "child.father", "child.relation"], initial = names.map((n) => control(n).value);
  const follow = (from, member) => {
    for (const name of names) {
      const el = control(name), theirs = from?.elements.namedItem(name), search = box(name).querySelector("[role=combobox]");
      if (control(name + "~")?.value) continue; // the user chose the father
      // Her relation to the head says nothing if she lives in another household.
      const value = !theirs || name === "child.relation" && !member ? "" : theirs.value;
      if (search && value && ![...el.options].some((o) => o.value === value)) el.append(new Option(theirs.selectedOptions[0].text, value));
      propose(name, value);
      if (search) search.value = el.selectedOptions[0]?.text || "";
    }
  };
  const mother = control("child.mother~");
  mother.addEventListener("input", async () => {
    const text = mother.value, id = text.match(/^(\d+-\d+(-\w+)?) /)?.[1];
    follow(null);
    if (!id) return;
    const res = await fetch("/ghi/sinh?nguoi=" + id).catch(() => null);
    const from = res?.ok && new DOMParser().parseFromString(await res.text(), "text/html").querySelector("#form");
    // That form names another woman if this one is an unlikely mother.
    if (!from || mother.value !== text || from.elements.namedItem("child.mother").value !== id) return;
    follow(from, from.elements.ho.value === control("ho").value);
    form.dispatchEvent(new Event("input")); // for the draft
  });
  form.addEventListener("restored", () => names.forEach((n, i) => { if (control(n).value !== initial[i]) box(n).classList.remove("proposed"); }));
}

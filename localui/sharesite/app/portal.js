// Dates a stored copy of the portal, and shortens and filters its table of places.

import { byId, fold, formatTime } from "./dom.js";

const stored = Number(document.querySelector("meta[name=tramxa-offline]")?.getAttribute("content"));
if (stored) {
  byId("stored").textContent = (byId("stored").dataset.text ?? "").replace("%s", formatTime(stored));
  byId("stored").hidden = false;
}

const search = /** @type {HTMLInputElement | null} */ (document.getElementById("search"));
if (search) {
  const rows = [...byId("cac-noi").querySelectorAll("tbody tr")];
  let most = 12;
  const filter = () => {
    const words = fold(search.value).split(/\s+/);
    const found = rows.filter((row) => words.every((w) => fold(row.querySelector("a")?.text ?? "").includes(w)));
    for (const row of rows) row.toggleAttribute("hidden", !found.slice(0, most).includes(row));
    byId("no-match").hidden = found.length > 0;
    byId("show-all").hidden = found.length <= most;
  };
  search.oninput = filter;
  byId("show-all").onclick = () => {
    most = rows.length;
    search.value = "";
    filter();
  };
  byId("finder").hidden = false;
  filter();
}

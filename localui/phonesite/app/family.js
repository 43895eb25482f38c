// Rows that belong together: the members of a family that arrives, and rows about a waiting person.
import {cell, founderOf, isID, newcomerFact, opensHome, splitPersons} from './overlay.js';

/** @typedef {import('./overlay.js').Row} Row */

/** The columns that a family is asked only once. */
export const familyColumns = ['date', 'from', 'origin'];

/**
 * withFounder returns a row's values, with the founder if its household is waiting.
 * @param {number} table
 * @param {Row['values']} values
 * @param {import('./overlay.js').Home} [home]
 * @returns {Row['values']}
 */
export function withFounder(table, values, home) {
  const {founder: saved, ...rest} = values, row = {ref: '', n: 0, table, values: rest};
  const founder = home && !home.added ? saved : founderOf(row) ?? home?.founder ?? saved;
  return founder && !isID(cell(row, 'ho')) ? {...rest, founder} : rest;
}

/**
 * nextNumber proposes the number of a new household.
 * @param {any} work
 * @param {string} area
 */
export function nextNumber(work, area) {
  let highest = 0;
  for (const home of work.homes.values()) if (home.area.id === area) highest = Math.max(highest, parseInt(home.no, 10) || 0);
  return String(highest + 1);
}

/**
 * dependents returns the changes that keep other waiting rows in step with an edited one. They refer to
 * its person by name and to its household by number, and its family shares its date.
 * @param {any} work
 * @param {string} area
 * @param {Row} old
 * @param {Row} edited
 */
export function dependents(work, area, old, edited) {
  const oldName = newcomerFact(old, 'name'), name = newcomerFact(edited, 'name'), changes = [];
  for (const {slip, row} of oldName && name ? work.rowsOf(work.homeOf(area, old)) : []) {
    if (row.ref === old.ref || work.stand(slip, row).is === 'booked') continue;
    const values = {...row.values};
    for (const column of ['nguoi', 'persons', 'hc.head', 'newhead', 'value']) {
      const names = splitPersons(cell(row, column));
      if (names.includes(oldName)) values[column] = [names.map((other) => (other === oldName ? name : other)).join(',')];
    }
    for (const column of opensHome(old) ? ['ho', ...row.table === old.table ? familyColumns : []] : []) {
      if (cell(row, column) === cell(old, column) && cell(edited, column)) values[column] = edited.values[column];
    }
    if (opensHome(old) && values.founder && edited.values.founder) values.founder = edited.values.founder;
    if (JSON.stringify(values) !== JSON.stringify(row.values)) changes.push({ref: row.ref, area, month: slip.month, table: row.table, values, at: row.at});
  }
  return changes;
}

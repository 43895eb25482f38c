// The field for a wedding's spouse. A name alone never picks a person: the collaborator touches one of those
// whom the phone offers, or says that the spouse is from another commune. Otherwise the station asks the officer.
import {age, ageText, h} from './dom.js';
import {headOf} from './home.js';
import {matcher, searchKey} from './names.js';
import {cellOf} from './overlay.js';

/** @typedef {import('./overlay.js').Person} Person */

/** The hidden column that marks a spouse from another commune; the station's colSpouseElsewhere. */
export const ELSEWHERE = 'spouse_elsewhere';

const MAX_OFFERED = 8;
/** entail.MinSpouseAge */
const MIN_AGE = 13;

/**
 * describe tells namesakes apart, as in "Nguyễn Thị Lan, 24 tuổi, hộ 15 (Nguyễn Văn An)".
 * @param {any} work
 * @param {Person} person
 */
function describe(work, person) {
  const head = headOf(person.home);
  return `${person.name}, ${ageText(person.born, work.today())}, hộ ${person.home.no} (${head === person ? 'chủ hộ' : head.name})`;
}

/**
 * candidates returns the persons whom a name, or a household and line such as 15/2, may mean.
 * @param {any} work
 * @param {string | undefined} area in which a household's number counts
 * @param {string} text
 * @returns {Person[]}
 */
function candidates(work, area, text) {
  const [no, line] = text.split('/').map((part) => part.trim());
  if (line) return work.home(`${area}~${no}`)?.members.filter((/** @type {Person} */ p) => String(p.order) === line) ?? [];
  if (text.length < 3) return [];

  const matches = matcher(text), matchesWhole = matcher(text, true);
  /** @type {Person[]} */
  const members = work.find(text).slice(0, 200).flatMap((/** @type {any} */ home) => home.members);
  const found = members.filter((p) => matches(searchKey(p.name)) && (age(p.born, work.today()) ?? MIN_AGE) >= MIN_AGE);
  const whole = found.filter((p) => matchesWhole(searchKey(p.name)));
  return [...new Set([...whole, ...found])].slice(0, MAX_OFFERED);
}

/**
 * spouse returns the field. Besides its own value, it has that of the column ELSEWHERE.
 * @param {(input: HTMLInputElement, ...below: Node[]) => HTMLElement} labelled lays out the input
 * @param {{work: any, home?: import('./overlay.js').Home}} ctx
 */
export function spouse(labelled, {work, home}) {
  const input = h('input', {type: 'text', autocomplete: 'off', autocapitalize: 'words'});
  const offered = h('div.quick', {});
  const elsewhere = h('input', {type: 'checkbox'});
  const tile = h('div.quick', {}, h('label.tile', {}, elsewhere, h('span', {}, 'Người xã khác')));
  /** @type {Person | undefined} */
  let chosen;

  const pick = (/** @type {Person} */ person) => {
    chosen = person;
    input.value = person.name;
    elsewhere.checked = false;
    offered.replaceChildren(h('p.soft', {}, `✓ ${describe(work, person)}`));
    input.dispatchEvent(new Event('change', {bubbles: true}));
  };
  const offer = () => {
    chosen = undefined;
    const list = elsewhere.checked ? [] : candidates(work, home?.area.id, input.value.trim());
    offered.replaceChildren(...list.map((p) => h('button.button', {type: 'button', onclick: () => pick(p)}, describe(work, p))));
  };
  input.addEventListener('input', offer);
  elsewhere.addEventListener('change', offer);

  return {
    el: labelled(input, offered, tile),
    wants: () => '',
    get: () => (chosen ? cellOf(chosen) : input.value.normalize('NFC').trim()),
    set: (/** @type {string} */ value) => {
      const person = work.people.get(value);
      if (person) pick(person);
      else input.value = value;
    },
    elsewhere,
  };
}

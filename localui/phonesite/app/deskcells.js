// Converts between the cells of a paper slip (household numbers, line numbers, codes and short
// dates) and a row's values. The notation is that of the station's slip page.
import {age, ageText, dateCell, fold, isDayOrYear, parseDate, readDate} from './dom.js';
import {withFounder} from './family.js';
import {readNewDate, withSlashes} from './keypad.js';
import {matcher, searchKey, spacedKey} from './names.js';
import {cellOf, everyone, isID, joins, MARRIED, memberOf, splitPersons, T} from './overlay.js';
import {valueText} from './rows.js';
import {ELSEWHERE} from './spouse.js';

/** @typedef {{name: string, kind: string, label: string, must?: boolean, choices?: string, by?: Record<string, object>, labels?: any}} Column */
/** @typedef {{value: string, text: string, problem?: string}} Cell the stored value, and its text on the screen */
/** @typedef {Record<string, string>} Texts by column name */
/** @typedef {{work: any, area: any, month: string}} Paper the slip that is being typed */

/** @param {Column} column a date; the only one that table 6 changes is that of birth */
const dateName = (column) => (column.by ? 'member.born' : column.name);

/**
 * personText includes the name and age, so that the typist notices a wrong line number.
 * @param {any} work
 * @param {any} person
 */
const personText = (work, person) => [person.order, person.name, ageText(person.born, work.today())].filter(Boolean).join(' · ');

/**
 * memberTexts lists a household's members. A dormitory's would fill the screen.
 * @param {any} work
 * @param {any} home
 */
export function memberTexts(work, home) {
  const all = everyone(home), texts = all.slice(0, 20).map((p) => personText(work, p));
  return all.length > texts.length ? [...texts, `và ${all.length - texts.length} người nữa`] : texts;
}

/** @param {string} text a cell's text, in which "·" separates the input from its explanation */
const inputOf = (text) => text.split('·')[0].trim();

/** @param {any[]} list */
const only = (list) => (list.length === 1 ? list[0] : undefined);

/**
 * codes lists a column's choices with the numbers that the station's page gives them.
 * @param {any} work
 * @param {Column} column
 * @returns {{code: string, value: string, word: string}[]}
 */
export function codes(work, column) {
  /** @type {string[][]} */
  const choices = work.forms.choices[column.choices || ''] || [];
  return choices.map(([value, word], i) => ({code: String(Math.max(i + 1, Number(value) || 0)), value, word}));
}

/**
 * findMember returns the only member with this line number or name.
 * @param {any} home
 * @param {string} text
 */
function findMember(home, text) {
  const members = everyone(home), input = inputOf(text);
  if (/^\d+$/.test(input)) return members.find((p) => p.order === Number(input));
  const words = spacedKey(input).split(' '), matches = matcher(input, true);
  return only(members.filter((p) => p.name === input)) || only(members.filter((p) => words.every((word) => spacedKey(p.name).split(' ').includes(word))))
    || only(members.filter((p) => matches(searchKey(p.name))));
}

/** Reading interprets one typed row. */
export class Reading {
  /**
   * @param {Paper} paper
   * @param {any} table
   * @param {Texts} typed the cells that the user changed
   * @param {Record<string, string[]>} [saved] the values of the row that is being edited
   */
  constructor(paper, table, typed, saved) {
    this.paper = paper;
    this.work = paper.work;
    this.table = table;
    this.typed = typed;
    this.saved = saved;
    const number = (typed.ho ?? saved?.ho?.[0] ?? '').trim();
    const key = `${paper.area.id}~${number.replace(new RegExp(`^(${paper.area.number}-)?0*`), '')}`;
    // A new book may give a waiting family's number to another household while its members are being typed.
    this.home = number === saved?.ho?.[0] ? this.work.homeOf(paper.area.id, {table: table.no, values: saved})
      : joins.includes(table.no) && this.work.overlay.waitingHomes(key).pop() || this.work.home(key);
    const named = this.home?.added ? [] : this.registered(number);
    this.rivals = named.length > 1 ? named : [];
    if (this.rivals.length) this.home = undefined; // the number is sent as typed, and the station asks the officer
    else if (number.includes('-') && named[0]?.area.id === paper.area.id) this.home ??= named[0];
  }

  /**
   * registered returns the register's households that a number on the paper may mean.
   * @param {string} number
   * @returns {any[]}
   */
  registered(number) {
    return this.work.overlay.named(number, this.paper.area).filter((/** @type {any} */ home) => !home.added);
  }

  /** @returns {Column[]} */
  columns() { return this.work.columns(this.table).map((/** @type {Column} */ column) => this.column(column.name)); }

  /**
   * column returns a column with the kind and label that the row's other cells give it.
   * @param {string} name
   * @returns {Column}
   */
  column(name) {
    const column = this.table.columns.find((/** @type {Column} */ c) => c.name === name);
    if (column.labels) return {...column, label: column.labels.is[this.cell(column.labels.by).value] || column.label};
    if (!column.by) return column;
    const what = this.cell('what').value;
    return what === 'ket-hon' ? {...column, kind: 'spouse', label: 'Vợ hoặc chồng'} : {...column, ...column.by[what]};
  }

  /**
   * cell returns the typed, saved or proposed cell. Lines and names count within a household, so
   * a saved person is dropped when the household changes.
   * @param {string} name
   * @returns {Cell}
   */
  cell(name) {
    const column = this.column(name);
    const moved = column.kind.startsWith('person') && this.cell('ho').value !== this.saved?.ho?.[0];
    const saved = this.saved && (moved ? '' : this.saved[name]?.join(' ') || '');
    const value = name in this.typed ? this.parse(column, this.typed[name].normalize('NFC').trim()) : saved ?? String(this.propose(name) || '');
    return value ? {value, ...this.describe(column, value)} : {value, text: '', problem: column.must ? 'chưa ghi' : ''};
  }

  /** values keeps the saved columns that this release does not know. */
  values() {
    const values = {...this.saved};
    for (const {name} of this.columns()) {
      const {value} = this.cell(name);
      if (value) values[name] = [value];
      else delete values[name];
    }
    if (values.ho?.[0] !== this.saved?.ho?.[0]) delete values.founder;
    if (values.value?.[0] !== this.saved?.value?.[0]) delete values[ELSEWHERE];
    return withFounder(this.table.no, values, this.home);
  }

  /**
   * parse returns the text itself if it is unreadable, so that the officer sees what the paper says.
   * @param {Column} column
   * @param {string} text
   * @returns {string}
   */
  parse(column, text) {
    if (!text) return '';
    const named = (/** @type {any} */ found) => (found ? cellOf(found) : text);
    switch (column.kind) {
      case 'home': return named(this.home);
      case 'person': return named(findMember(this.home, text));
      case 'spouse': {
        if (this.registered(text.split('/')[0]).length > 1) return text;
        const [, number = this.paper.area.number, home, line] = /^(?:(\d+)-)?([\d.]+)\/(.+)/.exec(text) || [];
        const area = this.work.book.areas.find((/** @type {any} */ a) => a.number === Number(number));
        return named(area && line && findMember(this.work.home(`${area.id}~${home}`), line));
      }
      case 'persons': {
        if (/^(\*|ca|ca ho|ca nha|tat ca)$/.test(fold(inputOf(text)))) return '*';
        const parts = text.split(/^[\d\s,;+]+$/.test(text) ? /\D+/ : /[,;+]/).filter(Boolean);
        const found = [...new Set(parts.map((part) => findMember(this.home, part)))];
        if (found.includes(undefined)) return text;
        return found.some((p) => p.added) ? found.map((p) => p.name).join(', ') : found.map((p) => p.id).join(' ');
      }
      case 'choice': {
        const all = codes(this.work, column), input = fold(inputOf(text));
        return (all.find((c) => c.code === input || fold(c.word) === input) || only(all.filter((c) => fold(c.word).startsWith(input))))?.value ?? text;
      }
      case 'date': {
        const date = readNewDate(text, this.paper.month, this.work.today(), dateName(column), this.table.no);
        return date ? dateCell(date, dateName(column)) : text;
      }
    }
    return text;
  }

  /** @param {string} value an id, or the name of a person whom the station does not have yet */
  person(value) { return this.work.people.get(value) || memberOf(this.home, value); }

  /**
   * @param {Column} column
   * @param {string} value
   * @returns {{text: string, problem?: string}}
   */
  describe(column, value) {
    const {work} = this;
    switch (column.kind) {
      case 'home':
        if (this.rivals.length) return {text: value, problem: 'trùng số cũ của hộ khác'};
        return {text: valueText(work, column, value), problem: this.home || isID(value) || joins.includes(this.table.no) ? '' : 'địa bàn không có hộ này'};
      case 'person': case 'persons': {
        if (value === '*') return {text: ['* · cả hộ', ...memberTexts(work, this.home)].join(', ')};
        const found = splitPersons(value).map((one) => this.person(one));
        if (!found.includes(undefined)) return {text: found.map((p) => personText(work, p)).join(', ')};
        // The book omits a person whose death is recorded, and a mother may live elsewhere.
        const absent = splitPersons(value).every(isID) || this.table.no === T.birth && !/\d/.test(value);
        return {text: valueText(work, column, value), problem: absent ? '' : 'không rõ là ai trong hộ'};
      }
      case 'spouse': {
        const p = work.people.get(value);
        return {text: p ? `${p.home.area.number}-${p.home.no}/${personText(work, p)}` : valueText(work, column, value)};
      }
      case 'choice': {
        const choice = codes(work, column).find((c) => c.value === value);
        return choice ? {text: `${choice.code} · ${choice.word}`} : {text: value, problem: 'không có mã này'};
      }
      case 'date':
        if (isDayOrYear(value, dateName(column))) return {text: value, problem: `ngày thì ghi ${withSlashes(value)}, năm thì ghi 00/00/${value}`};
        return {text: value, problem: readDate(value, this.paper.month, work.today(), dateName(column)) ? '' : 'không đọc được ngày'};
    }
    return {text: value};
  }

  /**
   * propose returns the value of a cell that the user skips. A date must come from the paper.
   * @param {string} name
   * @returns {string | number | false | undefined}
   */
  propose(name) {
    const {home, table, work} = this;
    if (!home) return '';
    const subject = () => this.person(this.cell('nguoi').value);
    switch (name) {
      case 'nguoi': case 'persons': {
        const person = only(home.members.filter((/** @type {any} */ p) => isLikely(table.no, p, work.today())));
        return person && cellOf(person);
      }
      case 'child.ethnicity': case 'member.ethnicity': return work.people.get(home.head)?.ethnicity;
      case 'order': return table.no === T.birth && subject()?.next_order;
      case 'method': return table.no === T.methodStop && subject()?.method;
    }
    return '';
  }
}

/**
 * isLikely reports whether a table is usually about such a person. It is narrower than the phone's
 * list of candidates, because the typist accepts a proposal without choosing.
 * @param {number} table
 * @param {any} person
 * @param {any} today
 */
function isLikely(table, person, today) {
  const years = age(person.born, today) ?? NaN, married = person.marital === MARRIED;
  const fertile = person.sex === 'female' && !(years < 15 || years > 49); // or of unknown age
  switch (table) {
    case T.birth: case T.methodStart: case T.methodStop: return fertile && married;
    case T.pregnancy: case T.prenatalScreening: return fertile && (married || years >= 18);
    case T.newbornScreening: return years < 1;
    case T.elderlyCheck: return today.y - (parseDate(person.born)?.y ?? NaN) >= 60;
    case 12: return !married && years >= 17 && years < 50; // the check before marriage
  }
  return true;
}

// The page "Số liệu": the residents of her areas, their recorded events of a month, and the rows that she wrote.
import {age, dateText, h, monthOf, monthText, previousMonth} from './dom.js';
import {areaFilter, areaTitle, chosenAreas, route} from './lists.js';
import {cell, eventDate, MARRIED, splitPersons, T} from './overlay.js';

/** @typedef {import('./overlay.js').Area} Area */
/** @typedef {import('./overlay.js').Home} Home */
/** @typedef {import('./overlay.js').Row} Row */

const numbers = new Intl.NumberFormat('vi');
/** The tables of the counts in Area.events, in order. */
const counted = [T.birth, T.death, T.arrival, T.departure];

/** @param {Home} home */
const residentsOf = (home) => home.members.filter((p) => !p.visitor);

/**
 * @param {string} caption
 * @param {string[]} heads
 * @param {unknown[][]} lines
 */
function table(caption, heads, lines) {
  const figure = (/** @type {unknown} */ value) => h('td', {}, typeof value === 'number' ? numbers.format(value) : value);
  return h('table.figures', {}, h('caption', {}, caption),
    h('thead', {}, h('tr', {}, heads.map((head) => h('th', {scope: 'col'}, head)))),
    h('tbody', {}, lines.map(([head, ...values]) => h('tr', {}, h('th', {scope: 'row'}, head), values.map(figure)))));
}

/**
 * residents omits visitors, as the station's reports do. Ages are today's.
 * @param {any} work
 * @param {Home[]} homes
 * @returns {Record<string, number>}
 */
function residents(work, homes) {
  const today = work.today(), all = homes.flatMap(residentsOf).map((p) => ({p, years: age(p.born, today) ?? NaN}));
  const women = all.filter(({p, years}) => p.sex === 'female' && years >= 15 && years <= 49), wives = women.filter(({p}) => p.marital === MARRIED);
  return {
    'Số hộ': homes.filter((home) => residentsOf(home).length).length,
    'Số người': all.length,
    'Nữ 15–49 tuổi': women.length,
    'Nữ 15–49 có chồng': wives.length,
    ...work.book.health && {
      'Trong đó đang tránh thai': wives.filter(({p}) => p.method).length,
      'Đang mang thai': all.filter(({p}) => p.pregnant).length,
    },
    'Từ 60 tuổi': all.filter(({years}) => years >= 60).length,
    'Chưa rõ tuổi hoặc giới tính': all.filter(({p, years}) => !p.sex || Number.isNaN(years)).length,
    ...work.book.level && {'Tạm trú, không tính ở trên': homes.flatMap((home) => home.members).length - all.length},
  };
}

/**
 * recordedEvents shows the station's counts, which include the rows of other users.
 * @param {any} work
 * @param {Area[]} areas
 * @param {string} month
 */
function recordedEvents(work, areas, month) {
  const counts = areas.flatMap(({events}) => (events?.[month] ? [events[month]] : []));
  if (counts.length < areas.length) return h('p.note', {}, `Sổ trên máy chưa có số sinh, chết, đến, đi của cả địa bàn trong ${monthText(month)}. Hỏi trạm.`);
  return table(`Cả địa bàn, ${monthText(month)}`, ['Việc', `Vào sổ đến ${dateText(work.book.made)}`],
    counted.map((no, i) => [work.table(no).label, counts.reduce((sum, list) => sum + list[i], 0)]));
}

/**
 * events returns the rows whose event is in a month, whichever slip has them.
 * @param {any} work
 * @param {string} month
 */
function events(work, month) {
  /** @type {{area: string, row: Row, state: string}[]} */
  const list = [];
  for (const slip of work.slips.values()) {
    for (const row of slip.rows.values()) {
      const date = eventDate(row), stand = work.stand(slip, row);
      if ((date ? monthOf(date) : slip.month) !== month || stand.is === 'annulled') continue;
      const unsure = stand.settled || stand.is === 'returned'; // the register may have another version
      list.push({area: slip.area, row, state: unsure ? 'unsure' : stand.is === 'booked' ? 'booked' : 'waiting'});
    }
  }
  return list;
}

/**
 * persons counts the persons of rows. A household that left as a whole is counted apart,
 * because the book does not keep its size.
 * @param {{row: Row}[]} list
 */
function persons(list) {
  const cells = list.map(({row}) => cell(row, 'persons')), homes = cells.filter((value) => value === '*').length;
  const count = cells.reduce((sum, value) => sum + (splitPersons(value).length || 1), 0) - homes;
  return homes ? `${count ? `${count} người và ` : ''}${homes} hộ` : count;
}

/**
 * @param {any} app
 * @param {Record<string, string>} query
 */
export function figuresPage(app, query) {
  const {work} = app, areas = chosenAreas(work, query), months = [work.thisMonth(), previousMonth(work.thisMonth())];
  const [month, other] = query.thang === months[1] ? months.reverse() : months;
  /** @type {Home[]} */
  const homes = [...work.homes.values()].filter((home) => areas.includes(home.area));
  const recorded = residents(work, areas.flatMap((area) => area.households)), current = residents(work, homes);
  const written = events(work, month).filter((event) => areas.some((area) => area.id === event.area));
  const unsure = written.filter((event) => event.state === 'unsure').length;
  const eventLine = (/** @type {{no: number, label: string}} */ {no, label}) => {
    const list = written.filter(({row}) => row.table === no);
    if (!list.length && !counted.includes(no)) return [];
    return [[label, ...['booked', 'waiting'].map((state) => persons(list.filter((event) => event.state === state)))]];
  };
  const areaLine = (/** @type {Area} */ area) => {
    const own = homes.filter((home) => home.area === area && residentsOf(home).length);
    const link = h('a', {href: route('so-lieu', {...query, diaban: area.id})}, areaTitle(area));
    return [link, own.length, own.reduce((sum, home) => sum + residentsOf(home).length, 0)];
  };
  return {
    tab: 'so-lieu', title: 'Số liệu', live: true,
    body: [
      areaFilter(work, 'so-lieu', query),
      table(`Theo sổ ngày ${dateText(work.book.made)}`, ['Mục', 'Trong sổ', 'Kể cả dòng chờ'],
        Object.keys(recorded).map((label) => [label, recorded[label], current[label]])),
      !work.book.level && h('p.soft', {}, 'Tính cả người tạm trú, nên có thể khác báo cáo của trạm.'),
      recordedEvents(work, areas, month),
      table(`Riêng máy này ghi, ${monthText(month)}`, ['Việc', 'Đã vào sổ', 'Đang chờ'],
        work.tables().filter((/** @type {{no: number}} */ {no}) => no !== T.note).flatMap(eventLine)),
      unsure > 0 && h('p.note.warn', {}, `Chưa tính ${unsure} dòng bị trả lại, bị trùng hoặc có sửa đổi: xem ở Phiếu.`),
      h('a.button.wide', {href: route('so-lieu', {...query, thang: other})}, `Xem ${monthText(other)}`),
      areas.length > 1 && table('Từng địa bàn, kể cả dòng chờ', ['Địa bàn', 'Hộ', 'Người'],
        [...areas.map(areaLine), ['Cộng', current['Số hộ'], current['Số người']]]),
    ],
  };
}

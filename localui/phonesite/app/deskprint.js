// A household's sheet on paper. Like the screen, it masks personal numbers. It omits health data,
// because the paper leaves the post.
import {dateText, h} from './dom.js';
import {areaTitle} from './lists.js';
import {everyone} from './overlay.js';

const headings = ['TT', 'Họ và tên', 'Quan hệ', 'Giới tính', 'Ngày sinh', 'Dân tộc', 'Học vấn', 'Hôn nhân', 'Số định danh', 'Ghi chú'];

/**
 * printedSheet returns an element that only the printer shows.
 * @param {any} work
 * @param {any} home
 */
export function printedSheet(work, home) {
  const {book} = work;
  /** @param {any} p */
  const cells = (p) => [
    p.order, p.name, p.id === home.head ? 'Chủ hộ' : work.word('relation', p.relation), work.word('sex', p.sex), p.born,
    work.word('ethnicity', p.ethnicity), work.word('education', p.education), work.word('marital', p.marital), p.number,
    (p.left || p.added) && `${p.left || 'mới ghi'}, ${p.waiting}`,
  ];
  const persons = everyone(home).sort((a, b) => (a.order || Infinity) - (b.order || Infinity));
  return h('section.printed', {},
    h('p', {}, `${book.commune} · ${book.post}`),
    h('h2', {}, `Hộ số ${home.no}`),
    h('p', {}, [areaTitle(home.area), home.address, `${home.members.length} người`].filter(Boolean).join(' · ')),
    h('table', {},
      h('thead', {}, h('tr', {}, headings.map((text) => h('th', {}, text)))),
      h('tbody', {}, persons.map((p) => h('tr', {}, cells(p).map((text) => h('td', {}, text)))))),
    h('p', {}, `Theo sổ của trạm ngày ${dateText(book.made)} và các dòng đã ghi ở điểm trạm. Người in: ${book.who}.`));
}

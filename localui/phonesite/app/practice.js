// An invented household to practise with. All of it is in memory: nothing can get into a
// real slip or to the station, and closing ends it.
import {asDate, monthOf, showDate} from './dom.js';
import {told, Work} from './work.js';

function inventedBook(today) {
  const born = (years, more = '') => `${more}${today.y - years}`, yesterday = showDate(today), A = 'tap-1', id = (n) => `tap-${n}`;
  const area = {
    id: A, number: 1, name: 'Thôn Tập (không có thật)', households: [
      {id: id(2), no: '1', address: 'cạnh cây đa', head: id(3), members: [
        {id: id(3), order: 1, name: 'Nguyễn Văn Tập', sex: 'male', born: born(34, '12/3/'), relation: 1, marital: 2, ethnicity: 1, education: 4},
        {id: id(4), order: 2, name: 'Trần Thị Thử', sex: 'female', born: born(31, '2/9/'), relation: 2, marital: 2, ethnicity: 1, education: 4},
        {id: id(5), order: 3, name: 'Nguyễn Thị Bà', sex: 'female', born: born(72), relation: 5, marital: 4, ethnicity: 1, education: 2}]},
      {id: id(6), no: '2', address: 'đầu ngõ', head: id(7), members: [
        {id: id(7), order: 1, name: 'Lê Văn Mẫu', sex: 'male', born: born(45), relation: 1, marital: 2, ethnicity: 1, education: 3},
        {id: id(8), order: 2, name: 'Phạm Thị Ví Dụ', sex: 'female', born: born(43), relation: 2, marital: 2, ethnicity: 1, education: 3}]}],
  };
  return {
    made: yesterday, month: monthOf(today), commune: 'Xã Tập', who: '', health: true, level: 7, areas: [area],
    visits: [{household: id(2), person: id(4), why: 'đang mang thai: đã sinh chưa?'}, {household: id(2), person: id(5), why: 'năm nay chưa khám sức khỏe'}],
  };
}

const tasks = [
  {say: 'Bài 1. Chị Trần Thị Thử (hộ 1) hôm qua sinh một bé gái tên Na. Mở hộ 1, bấm “Ghi việc mới”, chọn “Trẻ sinh ra”.', done: (w) => w.has(1)},
  {say: 'Bài 2. Cả hộ 2 hôm nay chuyển đi Đà Nẵng. Mở hộ 2 và ghi “Chuyển đi”.', done: (w) => w.has(5)},
  {say: 'Bài 3. Cán bộ trả lại dòng bé Na: phải là bé trai. Mở “Phiếu”, chạm dòng cần sửa, sửa rồi lưu.', begin: (w) => w.giveBack(), done: (w) => w.fixed()},
  {say: 'Xong cả ba bài! Việc thật cũng làm như vậy. Bấm “Thôi tập”.', done: () => false},
];

export class Practice extends Work {
  constructor(forms) {
    super(forms);
    this.setBook(inventedBook(asDate(new Date())));
    this.task = 0;
    this.outbox = {};
  }
  rows() { return [...this.slips.values()].flatMap((s) => [...s.rows.values()]); }
  has(no) { return this.rows().some((r) => r.table === no); }
  giveBack() {
    const row = this.rows().find((r) => r.table === 1), slip = this.row(row.ref).slip;
    this.fates = {[`${slip.area} ${slip.month}`]: {state: 'returned', last: this.n, rows: [{ref: row.ref, state: 'returned', note: 'mẹ nói là bé trai'}]}};
  }
  fixed() { return this.rows().some((r) => r.table === 1 && r.values['child.sex']?.[0] === 'male'); }
  waiting() { return 0; }
  stand(slip, row) { const stand = super.stand(slip, row); return stand.is === 'returned' ? stand : {is: 'kept'}; }
  async save(c) {
    const n = await super.save(c);
    if (!c.gone) this.found.set(told(c), []);
    this.outbox[`${c.area} ${c.month}`] = {last: n, posted: n};
    while (tasks[this.task].done(this)) {
      this.task++;
      if (tasks[this.task].begin) tasks[this.task].begin(this);
    }
    return n;
  }
  async mark(change) { change(this.marks); }
  says() { return tasks[this.task].say; }
}

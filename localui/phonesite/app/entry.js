// The form of one row of the slip. What is typed is kept at once as a draft; it is "đã
// lưu" when the phone has it for good.
import {cardReader} from './card.js';
import {ageText, h, monthText, when} from './dom.js';
import {draftFor, draftRoute} from './drafts.js';
import {servesForm} from './erase.js';
import {dependents, familyColumns, nextNumber, withFounder} from './family.js';
import {field} from './fields.js';
import {headOf} from './home.js';
import {areaTitle, route} from './lists.js';
import {cellOf, eventDate, everyone, HEAD, isID, joins, leaves, memberOf, opensHome, subjectsOf, T} from './overlay.js';
import {acceptButton} from './refusal.js';
import {findingText, rowTitle, subject} from './rows.js';
import {ELSEWHERE} from './spouse.js';
import {newRef} from './work.js';

const one = (values, name) => (values[name] || [])[0] || '';

export function entry(app, q, no) {
  const {work} = app, table = work.table(no), had = q.ref && work.row(q.ref);
  if (!table || (q.ref && !servesForm(work, q))) return {tab: 'phieu', title: 'Không có dòng này', back: '#/phieu', body: []};
  const home = had ? !opensHome(had.row) && work.homeOf(had.slip.area, had.row) || undefined : work.home(q.ho);
  if (!had && !work.accepts(table)) return {tab: 'phieu', title: 'Trạm chưa nhận loại việc này', back: '#/phieu', body: []};
  if (!home && !had && ![...joins, T.note].includes(table.no)) { location.replace(`#/?bang=${no}`); return {body: []}; }
  const form = new Entry(app, q, table, had, home);
  return {
    tab: 'phieu', title: had ? 'Sửa: ' + table.label : q.what === 'ket-hon' ? 'Kết hôn' : table.label, back: home ? `#/ho/${home.id}` : '#/phieu', form: true, served: () => servesForm(work, q), body: form.body(), leave: () => form.leave(), ready: () => form.ready(),
    resume: () => draftRoute({table: table.no, q, name: form.name}),
  };
}

class Entry {
  constructor(app, q, table, had, home) {
    const {work} = app, draft = draftFor(work, table.no, q);
    Object.assign(this, {app, q, table, had, home, work, draft, name: draft?.name || q.nhap || newRef(), fields: new Map()});
    this.area = had?.slip.area || (home?.area || work.overlay.areas.get(draft?.area) || work.book.areas[0]).id;
    this.opens = !home && joins.includes(table.no) && !(had && isID(one(had.row.values, 'ho')));
    this.relative = work.row(q.cung)?.row; // the member of the same family whom she has just saved
  }
  // month is the slip that the row goes to: by the day it happened on.
  month() {
    if (this.had) return this.had.slip.month;
    return this.work.monthFor(this.area, eventDate({values: this.values()})); // a relative's date has no field
  }

  body() {
    const {work, table, home} = this, ctx = {work, table, home};
    this.errors = h('div', {role: 'alert'});
    this.kept = h('p.soft', {role: 'status'});
    this.into = h('p.soft', {});
    this.button = h('button.button.main.wide', {type: 'submit'}, 'Lưu');
    this.another = !this.had && joins.includes(table.no) && h('button.button.wide', {type: 'button', onclick: () => this.save(true)}, 'Lưu và thêm người cùng hộ');
    this.card = joins.includes(table.no) && cardReader((facts) => {
      for (const [name, value] of Object.entries(facts)) this.fields.get('member.' + name)?.set(value);
      this.typed({target: {}});
    });
    // A new household comes before its head, and the kind of an event before the date that it names.
    const columns = work.columns(table), main = [], more = [];
    const place = (c) => (this.opens && !c.name.startsWith('member.') ? -1 : Math.max(columns.indexOf(c), columns.findIndex((by) => by.name === c.labels?.by) + 0.5));
    for (const col of [...columns].sort((a, b) => place(a) - place(b))) {
      if (!this.opens && (col.name === 'ho' || joins.includes(table.no) && ['type', 'address'].includes(col.name))) continue;
      if (familyColumns.includes(col.name) && this.relative) continue;
      if (col.name === 'member.name') main.push(this.opens && h('h2', {}, 'Người đầu tiên: chủ hộ'), this.card.el);
      const f = col.name === 'ho' ? field({...col, kind: 'text', label: 'Số hộ mới'}, ctx) : field(col, ctx);
      f.col = col;
      f.why = h('p.why', {});
      f.el.append(f.why);
      this.fields.set(col.name, f);
      if (col.name === 'what' && this.q.what) continue;
      (/^results\.\d/.test(col.name) && this.fields.has('results.all') ? more : main).push(f.el);
      if (col.name === 'results.all') main.push(more);
    }
    const parts = main.map((el) => (el === more ? h('details', {}, h('summary.plain', {}, 'Kết quả từng bệnh'), more) : el));
    this.el = h('form.entry', {noValidate: true, autocomplete: 'off'},
      h('p.place', {}, home ? `Hộ ${home.no} · ${(headOf(home) || {name: ''}).name}` : this.opens && 'Hộ chưa có trong sổ'),
      this.relative ? h('p', {}, `Người tiếp theo, cùng với ${subject(work, this.relative)}`, this.relative.values.date && `, đến ngày ${this.relative.values.date}`) : this.steer(),
      this.had && work.stand(this.had.slip, this.had.row).is === 'booked' && h('p.note', {}, 'Dòng này đã vào sổ. Sửa hay bỏ thì cán bộ phải duyệt lại.'),
      this.had && work.stand(this.had.slip, this.had.row).is === 'returned' && h('p.note.bad', {}, 'Cán bộ trả lại: ', work.stand(this.had.slip, this.had.row).note || 'xem lại dòng này'),
      this.had && acceptButton(this.app, this.had.slip, this.had.row, this.name),
      !home && !this.had && work.book.areas.length > 1 && this.areas(), parts, this.errors, this.button, this.another, this.into, this.kept,
      this.had && h('button.button.wide', {type: 'button', onclick: () => this.remove()}, 'Bỏ dòng này'));
    if (this.card) for (const kind of ['keydown', 'input', 'change']) this.el.addEventListener(kind, this.card.listen);
    for (const kind of ['input', 'change']) this.el.addEventListener(kind, (e) => this.typed(e));
    this.el.addEventListener('submit', (e) => { e.preventDefault(); this.save(this.warned && this.continues); });
    return [this.el];
  }
  // steer keeps a move within the commune out of the tables that count as migration.
  steer() {
    const within = this.work.table({[T.arrival]: T.movedHere, [T.departure]: T.movedAway}[this.table.no]);
    if (!within || this.had) return false;
    if (!this.work.accepts(within)) return h('p.note', {}, 'Chuyển trong xã, tách hộ hay bị bỏ sót thì đừng ghi ở đây: báo cán bộ.');
    const link = (t) => h('a', {href: route(`ghi/${t.no}`, {ho: this.q.ho, nguoi: this.q.nguoi})}, t.label);
    return h('div.note.steer', {}, 'Vẫn ở trong xã thì chọn:', link(within), link(this.work.table(this.table.no === T.arrival ? T.missed : T.split)));
  }
  areas() {
    const select = h('select', {id: 'area'}, this.work.book.areas.map((a) => h('option', {value: a.id, selected: a.id === this.area}, areaTitle(a))));
    select.addEventListener('change', () => {
      const number = this.fields.get('ho');
      if (number?.get() === nextNumber(this.work, this.area)) number.set(nextNumber(this.work, select.value));
      this.area = select.value;
    });
    return h('div.field', {}, h('label', {htmlFor: 'area'}, 'Địa bàn'), select);
  }

  // ready fills the form: with the draft before anything can be typed over it.
  ready() {
    const {draft} = this;
    if (draft) {
      this.put(draft.values);
      this.kept.textContent = `Đã lấy lại phần đang ghi dở lúc ${when(draft.at)}`;
    } else if (this.had) this.put(this.had.row.values);
    else this.propose();
    this.shape();
  }
  put(values) {
    this.rest = Object.fromEntries(Object.entries(values).filter(([name]) => !this.fields.has(name) && name !== ELSEWHERE)); // of another release: kept
    for (const [name, f] of this.fields) {
      if (name === 'value') f.become(one(values, 'what'));
      if (one(values, name)) f.set(one(values, name));
      if (f.elsewhere?.()) f.elsewhere().checked = ELSEWHERE in values;
    }
  }
  propose() {
    if (this.opens) this.put({ho: [nextNumber(this.work, this.area)], 'member.relation': [String(HEAD)]});
    if (this.relative) this.put(Object.fromEntries(Object.entries(this.relative.values).filter(([name]) => [...familyColumns, 'member.residence'].includes(name))));
    const who = this.fields.get('nguoi') || this.fields.get('persons');
    if (!who) return;
    if (memberOf(this.home, this.q.nguoi || '')) who.set(this.q.nguoi); else if (who.one && !this.q.nguoi) who.set(who.one);
    if (this.q.what) this.fields.get('what')?.set(this.q.what);
    this.inherit();
  }
  proposeOrder() {
    if (this.table.no !== 1 || this.had) return;
    const order = this.fields.get('order'), mother = this.work.people.get(this.fields.get('nguoi').get());
    if (order.get() && order.get() !== this.order) return;
    const bore = mother?.rows?.some((row) => row.table === 1); // since the book was sent
    this.order = mother?.next_order && !bore ? String(mother.next_order) : '';
    order.set(this.order);
  }
  // inherit gives a child its mother's ethnic group, while nobody chose another.
  inherit() {
    this.proposeOrder();
    const group = this.fields.get('child.ethnicity'), mother = group && memberOf(this.home, this.fields.get('nguoi').get());
    if (!mother || !mother.ethnicity || (group.get() && group.get() !== this.given)) return;
    this.given = String(mother.ethnicity);
    group.set(this.given);
  }

  values() {
    const out = {...this.rest};
    if (this.home && !this.had) out.ho = [cellOf(this.home)];
    for (const [name, f] of this.fields) {
      const v = f.el.hidden ? '' : f.get();
      if (v) out[name] = [v];
      if (f.elsewhere?.()?.checked) out[ELSEWHERE] = ['1'];
    }
    return withFounder(this.table.no, out, this.had ? this.work.homeOf(this.area, this.had.row) : this.home);
  }

  // shape shows only what can be said: a new head where the head goes, a due date of who
  // is pregnant.
  shape() {
    const get = (name) => (this.fields.has(name) ? this.fields.get(name).get() : ''), head = this.fields.get('hc.head');
    if (head) {
      const gone = get('persons') || get('nguoi');
      const unchanged = this.had && get('hc.head') && gone === (one(this.had.row.values, 'persons') || one(this.had.row.values, 'nguoi')); // the book shows the new head
      const headGoes = subjectsOf(this.home, {values: {persons: [gone]}}).some((p) => p.id === this.home.head || p.relation === HEAD);
      head.el.hidden = !unchanged && (everyone(this.home).length < 2 || gone === '*' || !headGoes);
      const leavers = subjectsOf(this.home, {values: {persons: [gone]}}).map(cellOf);
      for (const radio of head.all()) {
        const hidden = leavers.includes(radio.value);
        radio.closest('label').hidden = hidden;
        if (hidden) radio.checked = false;
      }
    }
    if (this.fields.has('value')) this.fields.get('value').become(get('what'));
    if (this.table.no === 6) for (const name of ['kin', 'counselled']) this.fields.get(name).el.hidden = get('what') !== 'ket-hon';
    if (this.table.no === 9) this.fields.get('due').el.hidden = get('outcome') !== 'mang-thai';
    const date = this.fields.get('date'), labels = date?.col.labels;
    if (labels) {
      const label = labels.is[get(labels.by)] || 'Ngày';
      if (this.table.no === T.pregnancy && this.dateLabel && label !== this.dateLabel) date.set(''); // it was the day of another event
      this.dateLabel = labels.is[get(labels.by)];
      date.col = {...date.col, label};
      date.el.querySelector('label').textContent = label;
    }
    this.into.textContent = this.work.clockWrong && !eventDate({values: this.values()}) ? '' : `Ghi vào phiếu ${monthText(this.month())}`;
  }
  typed(e) {
    if (e.target.type === 'radio') this.inherit(); else if (this.table.no === 1 && !this.work.people.has(this.fields.get('nguoi').get())) this.proposeOrder();
    this.shape();
    this.warned = false;
    this.errors.querySelector('.confirm')?.remove();
    if (e.type === 'input') this.clearWarning(e.target);
    this.button.textContent = 'Lưu';
    clearTimeout(this.late);
    this.late = setTimeout(() => this.keep(), 400);
  }
  /**
   * clearWarning removes the warning about a field's earlier value. The next save checks the new one.
   * @param {Node} input
   */
  clearWarning(input) {
    const why = [...this.fields.values()].find((f) => f.el.contains(input))?.why;
    if (!why?.textContent) return;
    [...this.errors.querySelectorAll('li')].find((li) => li.textContent === why.textContent)?.remove();
    if (!this.errors.querySelector('li')) this.errors.querySelector('.warn')?.remove();
    why.textContent = '';
  }
  // keep writes the draft, one after the other: a save must not be followed by an old one.
  keep() {
    clearTimeout(this.late);
    this.late = 0;
    this.keeping = Promise.resolve(this.keeping).then(() => this.writeDraft());
  }
  async writeDraft() {
    if (this.over) return true;
    const at = Date.now();
    try {
      await this.work.keepDraft(this.name, {table: this.table.no, q: this.q, area: this.area, values: this.values(), at});
      this.kept.textContent = `Bản nháp giữ lúc ${when(at)}, chưa lưu vào phiếu`;
      return true;
    } catch { this.kept.textContent = 'Máy đầy: chưa giữ được bản nháp'; return false; }
  }
  // leave resolves to false if the draft could not be kept.
  leave() {
    if (this.card) this.card.stop();
    if (this.late) this.keep();
    return this.keeping;
  }

  // wants lists what is missing or cannot be, by field.
  async wants(values) {
    const out = [];
    for (const [name, f] of this.fields) {
      if (f.el.hidden) continue;
      const why = f.wants() || (f.col.must && !values[name] ? `Chưa ghi: ${f.col.label}` : '');
      if (why) out.push([f, '✕ ' + why]);
    }
    const taken = this.opens && one(values, 'ho') !== this.had?.row?.values.ho?.[0] && this.work.home(`${this.area}~${one(values, 'ho')}`);
    if (taken) out.push([this.fields.get('ho'), `✕ Đã có hộ số ${taken.no} (${headOf(taken)?.name}). Số còn trống: ${nextNumber(this.work, this.area)}`]);
    if (out.length) return out;
    for (const f of await this.app.judge(this.slipWith(values))) if (!f.waits) out.push([this.fields.get(f.column), findingText(f)]);
    return out;
  }
  change(values) { return {ref: this.ref, area: this.area, month: this.month(), table: this.table.no, values, at: new Date().toISOString()}; }
  slipWith(values) {
    this.ref = this.had ? this.had.row.ref : this.ref || newRef();
    return this.change(values);
  }

  // confirmation names those whom the row removes from the book, with their ages.
  confirmation(values) {
    const whole = one(values, 'persons') === '*' && !this.had, today = this.work.today();
    const persons = leaves[this.table.no] ? subjectsOf(this.home, {values}).filter((p) => !(whole && p.left)) : [];
    return persons.length > 0 && h('div.note.warn.confirm', {}, 'Có đúng người không?',
      h('ul', {}, persons.map((p) => h('li', {}, h('b', {}, `${p.name}, ${ageText(p.born, today)}`)))), leaves[this.table.no], values.date && ` ngày ${values.date}`);
  }

  async save(continues) {
    if (this.busy) return;
    this.busy = true;
    this.continues = continues;
    try {
      const values = this.values(), wants = await this.wants(values);
      const confirmation = this.confirmation(values);
      if ((wants.length || confirmation) && !this.warned) return this.warn(wants, confirmation);
      this.button.textContent = 'Đang lưu …';
      clearTimeout(this.late);
      this.late = 0;
      await this.keeping;
      const change = this.slipWith(values);
      for (const other of this.had ? dependents(this.work, this.area, this.had.row, change) : []) await this.work.save(other);
      await this.work.save(change, this.name);
      this.over = true;
      this.app.saved(change);
      const row = this.work.row(change.ref);
      this.app.tell(`✓ Đã lưu trên máy: ${rowTitle(this.work, row.row)}`);
      const home = this.work.homeOf(this.area, change);
      location.replace(!home ? `#/phieu?thang=${change.month}` : continues ? route(`ghi/${change.table}`, {ho: home.id, cung: change.ref}) : `#/ho/${home.id}`);
    } catch (e) {
      this.button.textContent = 'Lưu lại';
      this.keep(); // the last draft may lack the latest input
      const full = e.name === 'QuotaExceededError';
      this.errors.replaceChildren(h('p.note.bad', {}, h('b', {}, 'CHƯA LƯU. '), full ? 'Máy hết chỗ. Xóa bớt ảnh hoặc video rồi bấm Lưu lại; phần đã gõ vẫn còn ở đây.' : 'Bấm Lưu lại. Nếu vẫn vậy, chụp màn hình này đưa cho cán bộ.'));
      if (!full) throw e;
    } finally { this.busy = false; }
  }
  warn(wants, confirmation) {
    this.warned = true;
    this.button.textContent = wants.length ? 'Vẫn lưu, bổ sung sau' : 'Đúng người. Vẫn lưu';
    for (const f of this.fields.values()) f.why.textContent = '';
    for (const [f, why] of wants) if (f && !f.why.textContent) f.why.textContent = why;
    this.errors.replaceChildren(h('div.note.warn', {}, h('b', {}, 'Xem lại trước khi lưu:'), h('ul', {}, wants.map(([, why]) => h('li', {}, why)))));
    if (!wants.length) this.errors.replaceChildren();
    if (confirmation) this.errors.append(confirmation);
    const first = wants.find(([f]) => f);
    (first ? first[0].el : this.errors).scrollIntoView({block: 'center'});
  }

  async remove() {
    const {row, slip} = this.had;
    await this.keeping;
    await this.work.save({ref: row.ref, area: slip.area, month: slip.month, gone: true, at: new Date().toISOString()}, this.name);
    this.over = true;
    this.app.tell(`Đã bỏ: ${rowTitle(this.work, row)}`, ['Lấy lại', () => this.work.save({ref: row.ref, area: slip.area, month: slip.month, table: row.table, values: row.values, at: row.at}).then(() => this.app.show())]);
    location.replace(route('phieu', {thang: slip.month, diaban: slip.area}));
  }
}

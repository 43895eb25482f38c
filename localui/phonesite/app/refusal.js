// Accepting the officer's refusal of a correction. The app sends the station's version back, so both have the same row again.
import {h} from './dom.js';
import {route} from './lists.js';

export const ACCEPT = 'Đồng ý, giữ như sổ';

/**
 * acceptButton returns the button for a row whose correction was refused, and otherwise undefined.
 * @param {any} app
 * @param {{area: string, month: string}} slip
 * @param {import('./overlay.js').Row} row
 * @param {string} [draft] the name of the open form's draft
 */
export function acceptButton(app, slip, row, draft) {
  const {kept} = app.work.stand(slip, row), {area, month} = slip;
  const onclick = async () => {
    try {
      await app.page.leave?.(); // otherwise the draft could be written after its deletion
      await app.work.save({ref: row.ref, area, month, table: row.table, values: kept, at: new Date().toISOString()}, draft);
    } catch {
      app.say('CHƯA LƯU. Xem máy còn chỗ không, rồi bấm lại.');
      return;
    }
    app.tell('✓ Đã giữ như sổ.');
    history.replaceState(null, '', route('phieu', {thang: month, diaban: area}));
    app.show();
    app.send();
  };
  return kept && h('button.button.wide', {type: 'button', onclick}, ACCEPT);
}

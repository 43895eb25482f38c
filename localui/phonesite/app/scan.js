// The phone's camera reads QR codes: an invitation, or letters that the station shows.
import {h} from './dom.js';
import {sha256, unbase45} from './bytes.js';
import {readInvitation, unbundle} from './letter.js';

export const canScan = () => 'BarcodeDetector' in self && Boolean(navigator.mediaDevices);

// Parts puts the codes of one bundle of letters together, in whatever order they come.
class Parts {
  constructor() { this.of = new Map(); }
  // add returns the letters once all is there, before that how many codes are missing.
  async add(text) {
    const m = /^TXQ(\d)(\d)([0-9A-F]{6})(.+)$/s.exec(text);
    if (!m) return null;
    const [, part, parts, sum, body] = m;
    if (this.sum !== sum) { this.sum = sum; this.of.clear(); }
    this.of.set(part, body);
    if (this.of.size < parts) return parts - this.of.size;
    const all = unbase45(Array.from({length: Number(parts)}, (_, i) => this.of.get(String(i + 1))));
    const own = Array.from((await sha256(all)).slice(0, 3), (b) => b.toString(16).padStart(2, '0')).join('').toUpperCase();
    if (own !== sum) { this.of.clear(); return Number(parts); }
    return unbundle(all);
  }
}

// camera passes each QR code that it sees to read, and reports errors in the element says.
export function camera(read, says) {
  const video = h('video.scan', {muted: true, playsInline: true, 'aria-label': 'Hình từ máy ảnh'});
  let stream = null, gone = false;
  const stop = () => { gone = true; if (stream) for (const track of stream.getTracks()) track.stop(); };
  const start = async () => {
    try { stream = await navigator.mediaDevices.getUserMedia({video: {facingMode: 'environment'}}); } catch { says.textContent = 'Chưa dùng được máy ảnh: cho phép trong Cài đặt, hoặc dùng cách khác.'; return; }
    if (gone) { stop(); return; }
    video.srcObject = stream;
    await video.play().catch(() => {}); // fails if she has closed the camera
    const eye = new BarcodeDetector({formats: ['qr_code']});
    while (!gone) {
      for (const code of await eye.detect(video).catch(() => [])) {
        try { await read(code.rawValue); } catch { says.textContent = 'Mã này không dành cho máy này'; }
      }
      await new Promise((ok) => setTimeout(ok, 150));
    }
  };
  return {video, start, stop};
}

export function scan(app) {
  const says = h('p.count', {role: 'status'}, 'Đưa mã QR vào giữa khung'), parts = new Parts();
  const read = async (text) => {
    const invitation = /#([0-9A-Za-z_-]{200,})$/.exec(text);
    if (invitation && !app.phone) { stop(); await app.invited(readInvitation(invitation[1])); return; }
    const letters = app.phone && await parts.add(text);
    if (!letters) says.textContent = app.phone ? 'Mã này không phải thư của trạm' : 'Mã này không phải giấy mời';
    else if (!Array.isArray(letters)) says.textContent = `Còn ${letters} mã nữa`;
    else {
      stop();
      for (const letter of letters) await app.phone.take(letter, 0);
      app.tell('✓ Đã nhận thư của trạm.');
      app.go('#/gui');
    }
  };
  const {video, start: ready, stop} = camera(read, says);
  return {tab: 'gui', title: 'Quét mã QR', back: app.phone ? '#/gui' : '#/', body: [video, says], ready, leave: stop};
}

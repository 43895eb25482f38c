// Printing an invitation, and reading QR codes with the camera. Without script the codes
// are pasted, or read by a scanner that types. Written for Chrome 109 and Firefox 115.
const $ = (id) => document.getElementById(id);
if ($("in")) $("in").onclick = () => print();

const form = $("quet"), open = $("quet-mo"), video = $("quet-hinh");
if (form && navigator.mediaDevices) {
  open.hidden = false;
  open.onclick = watch;
}

async function watch() {
  const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment", width: { ideal: 1920 } } }).catch(() => null);
  if (!stream) { $("quet-con").textContent = form.dataset.none; return; }
  open.hidden = true;
  video.hidden = false;
  video.srcObject = stream;
  await video.play();
  const read = await reader(), parts = new Map();
  const stop = () => { for (const t of stream.getTracks()) t.stop(); };
  addEventListener("pagehide", stop);
  while (!document.hidden) {
    for (const text of await read().catch(() => [])) {
      if (!/^TXQ[1-9][1-9]/.test(text)) continue;
      const [no, of, id] = [text[3], Number(text[4]), text.slice(4, 11)];
      if (parts.size && ![...parts.values()][0].startsWith(id, 4)) parts.clear(); // another letter
      parts.set(no, text);
      const left = Array.from({ length: of }, (_, i) => String(i + 1)).filter((n) => !parts.has(n));
      $("quet-con").textContent = form.dataset.left.replace("{parts}", left.join(", "));
      $("ma").value = [...parts.values()].join("\n");
      if (!left.length) { stop(); form.requestSubmit(); return; }
    }
    await new Promise((done) => setTimeout(done, 150));
  }
  stop();
  open.hidden = false;
  video.hidden = true;
}

// reader returns what reads the codes before the camera. Browsers on Windows and Linux have
// nothing for it: there the station reads the picture, and does not keep it.
async function reader() {
  if ("BarcodeDetector" in window && (await BarcodeDetector.getSupportedFormats()).includes("qr_code")) {
    const own = new BarcodeDetector({ formats: ["qr_code"] });
    return async () => (await own.detect(video)).map((code) => code.rawValue);
  }
  const canvas = document.createElement("canvas");
  return async () => {
    Object.assign(canvas, { width: video.videoWidth, height: video.videoHeight });
    canvas.getContext("2d").drawImage(video, 0, 0);
    const body = new FormData();
    body.append("anh", await new Promise((done) => canvas.toBlob(done, "image/jpeg", 0.85)));
    return [await (await fetch("/doc-ma", { method: "POST", body })).text()];
  };
}

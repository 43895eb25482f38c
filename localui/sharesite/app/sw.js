// The worker keeps nothing, so no person can stay on a phone. It only says when there is no line.
const OFFLINE = `<!doctype html><html lang="vi"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>Không có mạng</title><body style="font: 1.1rem/1.5 system-ui; margin: 2rem"><h1>Không có mạng</h1>
<p>Danh sách không lưu trên điện thoại. Hãy bật mạng rồi mở lại.</p><p lang="en">No line. Lists are not kept on the phone.</p>
<p><a href="">Thử lại / Try again</a></p></html>`;

self.addEventListener('install', () => self.skipWaiting());
self.addEventListener('activate', (e) => e.waitUntil(self.clients.claim()));
self.addEventListener('fetch', (e) => {
  if (e.request.mode !== 'navigate') return;
  e.respondWith(fetch(e.request).catch(() => new Response(OFFLINE, {headers: {'Content-Type': 'text/html; charset=utf-8'}})));
});

// Service worker: one release is one cache, whole or not at all, so the files of a page
// are always of one release. What has not changed is taken over, not fetched again.
const RELEASE = '%RELEASE%', FILES = '%FILES%', LATER = '%LATER%'; // files by path, each with its tag

const tagged = (res, tag) => res && res.ok && (res.headers.get('ETag') || '').includes(tag);
async function held(path, tag) {
  for (const name of await caches.keys()) {
    const res = await (await caches.open(name)).match(path);
    if (tagged(res, tag)) return res;
  }
  return null;
}
async function get(path, tag) {
  const res = await fetch(path, {cache: 'no-cache'});
  if (!tagged(res, tag)) throw new Error(`${path} is of another release`); // a server that is just being updated
  return res;
}

self.addEventListener('install', (e) => e.waitUntil((async () => {
  const cache = await caches.open(RELEASE);
  await Promise.all(Object.entries(FILES).map(async ([path, tag]) => cache.put(path, await held(path, tag) || await get(path, tag))));
  for (const [path, tag] of Object.entries(LATER)) {
    const res = await held(path, tag);
    if (res) await cache.put(path, res);
  }
})()));
self.addEventListener('activate', (e) => e.waitUntil((async () => {
  for (const name of await caches.keys()) if (name !== RELEASE && name !== 'chia-se') await caches.delete(name);
  await self.clients.claim();
})()));
self.addEventListener('message', (e) => e.waitUntil((async () => { // alone, or another tab may have a form open
  if (e.data === 'claim') await self.clients.claim();
  if (e.data === 'go' && (await self.clients.matchAll({type: 'window', includeUncontrolled: true})).length < 2) await self.skipWaiting();
})()));

self.addEventListener('fetch', (e) => {
  const url = new URL(e.request.url);
  if (e.request.method !== 'GET' || url.origin !== location.origin || url.pathname.startsWith('/hop/')) return; // the mailbox
  if (url.pathname.startsWith('/chia-se')) return; // the pages for agencies
  e.respondWith((async () => {
    const cache = await caches.open(RELEASE), path = e.request.mode === 'navigate' ? '/' : url.pathname;
    const res = await cache.match(path);
    if (res || !LATER[path]) return res || fetch(e.request);
    const fresh = await get(path, LATER[path]);
    await cache.put(path, fresh.clone());
    return fresh;
  })());
});

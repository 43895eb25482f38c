// The service worker stores the pages that ask for it, with their scripts and styles, and shows a stored page if
// the hub does not answer. Such pages need no token and name no person. It never handles requests to the API.

/** @typedef {Event & {waitUntil(done: Promise<unknown>): void}} WorkerEvent */
/** @typedef {WorkerEvent & {request: Request, respondWith(response: Promise<Response>): void}} FetchEvent */
/** @typedef {{skipWaiting(): Promise<void>, clients: {claim(): Promise<void>}, addEventListener(type: string, listener: (event: any) => void): void}} WorkerScope */

const worker = /** @type {WorkerScope} */ (/** @type {unknown} */ (self));

const CACHE = "chia-se"; // the collaborators' worker, on the same origin, spares this name
const ASSETS = "/chia-se/static/", ASSET_URLS = /(?<=(?:href|src)=")\/chia-se\/static\/[^"]+/g;
const MARK = /(<meta name="tramxa-offline" content=")(keep|drop)/; // see keepPage in install.go
const NOT_PAGES = /^\/chia-se\/(api|fhir)(\/|$)|\.(csv|json|webmanifest|png|js)$/;
const MAX_PLACES = 40; // stored pages that are not the start of an app
const TIMEOUT = 5e3; // after which a stored page is shown

const OFFLINE = `<!doctype html><html lang="vi"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>Không có mạng</title><body style="font: 1.1rem/1.5 system-ui; margin: 2rem"><h1>Không có mạng</h1>
<p>Máy chưa lưu trang này. Hãy bật mạng rồi mở lại.</p><p lang="en">You are offline, and this page is not stored.</p>
<p><a href="">Thử lại / Try again</a></p><p><a href="javascript:history.back()">Quay lại / Back</a></p></html>`;

/**
 * Returns the key of a page in the cache. Other parameters, such as the language or those that chat apps add, are dropped.
 * @param {URL} url
 */
function pageKey(url) {
  const query = String(new URLSearchParams([...url.searchParams].filter(([name]) => name === "nam" || name === "ban-do")));
  return url.pathname + (query && "?" + query);
}

/**
 * Returns a script, style sheet or icon, and stores it. Its URL has a hash, so it never changes.
 * @param {string} url
 */
async function asset(url) {
  const cache = await caches.open(CACHE), stored = await cache.match(url, { ignoreVary: true });
  if (stored) return stored;
  const response = await fetch(url);
  if (response.ok && !response.headers.get("Content-Type")?.includes("html")) await cache.put(url, response.clone());
  return response;
}

/**
 * Stores a page, or drops its stored copy, as the page asks. The stored mark is the time, which the page shows.
 * @param {string} key
 * @param {string} html
 * @param {Headers} received
 */
async function store(key, html, received) {
  const cache = await caches.open(CACHE), wish = html.match(MARK)?.[2];
  if (wish === "drop") {
    const below = (/** @type {string} */ stored) => stored === key || stored.startsWith(key + "/") || stored.startsWith(key + "?");
    for (const request of await cache.keys()) if (below(pageKey(new URL(request.url)))) await cache.delete(request);
  }
  if (wish !== "keep") return;
  for (const url of html.match(ASSET_URLS) ?? []) {
    await asset(url);
    if (!(await cache.match(url, { ignoreVary: true }))) return; // the previous copy has all its files
  }
  const headers = [...received].filter(([name]) => !["content-encoding", "content-length", "vary"].includes(name));
  await cache.put(key, new Response(html.replace(MARK, (_, start) => start + Date.now()), { headers }));
  await prune(cache);
}

/**
 * Removes the oldest pages of places, and the assets that no stored page uses.
 * @param {Cache} cache
 */
async function prune(cache) {
  const urls = (await cache.keys()).map((request) => new URL(request.url)); // oldest first
  const assets = urls.filter((url) => url.pathname.startsWith(ASSETS)), pages = urls.filter((url) => !assets.includes(url));
  for (const url of pages.filter((url) => url.search || url.pathname.includes("/noi/")).slice(0, -MAX_PLACES)) await cache.delete(url);
  const used = new Set();
  for (const url of pages) for (const path of (await (await cache.match(url))?.text())?.match(ASSET_URLS) ?? []) used.add(path);
  for (const url of assets) if (!used.has(url.pathname)) await cache.delete(url, { ignoreVary: true });
}

let storing = Promise.resolve(); // one page at a time, or pruning could remove the assets of a page that is being stored

/**
 * Fetches a page. ours is false for an error or another server's page.
 * @param {Request | string} request
 * @param {string} key
 */
async function fetchPage(request, key) {
  const response = await fetch(request), html = await response.clone().text();
  storing = storing.then(() => store(key, html, response.headers)).catch(() => {}); // a full phone still shows pages online
  return { response, ours: MARK.test(html) };
}

/** @param {FetchEvent} event */
async function page(event) {
  const key = pageKey(new URL(event.request.url)), fetched = fetchPage(event.request, key).catch(() => undefined);
  event.waitUntil(fetched.then(() => storing));
  const stored = await caches.match(key, { cacheName: CACHE }).catch(() => undefined);
  if (!stored) return (await fetched)?.response ?? new Response(OFFLINE, { status: 503, headers: { "Content-Type": "text/html; charset=utf-8" } });
  /** @type {Promise<undefined>} */
  const timeout = new Promise((resolve) => setTimeout(resolve, TIMEOUT));
  const result = await Promise.race([fetched, timeout]);
  return result?.ours || result?.response.type === "opaqueredirect" ? result.response : stored;
}

worker.addEventListener("install", () => worker.skipWaiting());
worker.addEventListener("activate", (/** @type {WorkerEvent} */ event) => event.waitUntil(worker.clients.claim()));
worker.addEventListener("message", (/** @type {WorkerEvent & {data: string}} */ event) => {
  event.waitUntil(fetchPage(event.data, pageKey(new URL(event.data, location.href))).then(() => storing, () => {}));
});
worker.addEventListener("fetch", (/** @type {FetchEvent} */ event) => {
  const { request } = event, url = new URL(request.url);
  if (request.method !== "GET" || url.origin !== location.origin) return;
  if (url.pathname.startsWith(ASSETS)) event.respondWith(asset(url.pathname).catch(() => fetch(request)));
  else if (request.mode === "navigate" && !NOT_PAGES.test(url.pathname)) event.respondWith(page(event));
});

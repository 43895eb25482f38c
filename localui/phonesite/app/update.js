// The service worker: it makes the app open without network. A new release is fetched
// while she works and comes in at the next opening, before anything is shown.
export async function adopt() {
  const reg = 'serviceWorker' in navigator && await navigator.serviceWorker.getRegistration();
  if (!reg || !reg.waiting) return false;
  return new Promise((ok) => {
    navigator.serviceWorker.addEventListener('controllerchange', () => ok(true));
    setTimeout(() => ok(false), 3000); // another tab is open: it may have a form
    reg.waiting.postMessage('go');
  });
}

export async function install() {
  if (!('serviceWorker' in navigator)) return null;
  const reg = await navigator.serviceWorker.register('/sw.js', {updateViaCache: 'none'});
  // A page that was loading while the worker became active, or after a forced reload, has no
  // controller and would never get the rules. The worker claims it if both are of one release.
  if (reg.active && !navigator.serviceWorker.controller) {
    reg.update().then(() => reg.installing || reg.waiting || reg.active.postMessage('claim')).catch(() => {});
  }
  return reg;
}

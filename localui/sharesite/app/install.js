// Offers to install a page, and has the service worker store it.

const button = document.getElementById("install"), help = document.getElementById("install-help");

if (button && help) {
  help.hidden = matchMedia("(display-mode: standalone)").matches;
  addEventListener("beforeinstallprompt", (event) => {
    button.hidden = false;
    help.hidden = true;
    button.onclick = () => {
      button.hidden = true;
      /** @type {Event & {prompt(): void}} */ (event).prompt();
    };
  });
}

// A page that the worker has not served, such as the first one, is not stored yet.
const workers = navigator.serviceWorker, served = workers?.controller?.scriptURL.endsWith("/chia-se/sw.js");
workers?.register("/chia-se/sw.js").then((registration) => {
  const worker = registration.installing ?? registration.waiting ?? (served ? null : registration.active);
  worker?.postMessage(location.pathname + location.search);
}, () => {}); // without a trusted certificate the page works only online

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

// A worker that takes over an open page, as on the first visit, has not stored it yet.
const workers = navigator.serviceWorker;
workers?.addEventListener("controllerchange", () => workers.controller?.postMessage(location.pathname + location.search));
workers?.register("/chia-se/sw.js").catch(() => {}); // without a trusted certificate the page works only online

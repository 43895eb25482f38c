// The lock button. Reloading is the only way to drop the keys and the book from every timer and worker.
import {atRisk, idle} from './deskqueue.js';
import {h, icon} from './dom.js';

const tabs = 'BroadcastChannel' in self ? new BroadcastChannel('tramxa-lock') : null;

/** @param {BeforeUnloadEvent} e */
function confirmClosing(e) {
  if (!atRisk()) return;
  e.preventDefault();
  e.returnValue = true; // Chrome before 119 ignores preventDefault here
}
addEventListener('beforeunload', confirmClosing);

/**
 * lock keeps the open form as a draft and reloads. If the draft or a typed row cannot be stored, it warns once.
 * @param {any} app
 * @param {boolean} force
 */
export async function lock(app, force) {
  const kept = await app.page.leave?.();
  await idle();
  if ((kept === false || atRisk()) && !force) {
    app.say('Máy đầy: khóa bây giờ thì mất phần đang ghi dở.', ['Vẫn khóa', () => lock(app, true)]);
    return;
  }
  await navigator.locks?.request('tramxa', () => {}); // waits for a save in progress
  if (app.page.resume) history.replaceState(null, '', app.page.resume());
  document.body.hidden = true;
  removeEventListener('beforeunload', confirmClosing); // its dialog could leave the page blank and unlocked
  location.reload();
}

/** @param {any} app */
export function lockButton(app) {
  if (tabs) tabs.onmessage = () => lock(app, true);
  const onclick = () => {
    tabs?.postMessage('lock');
    lock(app, false);
  };
  return h('button.link.lock', {type: 'button', onclick}, icon('lock'), 'Khóa');
}

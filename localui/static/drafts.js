// Keeps drafts in the tab's storage. A browser writes that storage to its disk, so the drafts are encrypted
// with a key that only the pages of their logged-in user have.
const nonceSize = 12;

const keyBytes = Uint8Array.from(document.getElementById("drafts")?.dataset.key?.match(/../g) ?? [], (pair) => parseInt(pair, 16));
// Over plain HTTP, a browser has no crypto.subtle unless the host is localhost. No draft is kept then.
const key = crypto.subtle?.importKey("raw", keyBytes, "AES-GCM", false, ["encrypt", "decrypt"]);

/** @type {Map<string, object>} The newest write to each slot. An older one must not finish after it. */
const newest = new Map();

const drafts = {
  /** @param {string} slot */
  has(slot) {
    try {
      return sessionStorage.getItem(slot) !== null;
    } catch {
      return false; // the browser allows no storage
    }
  },

  /**
   * Returns the draft in a slot, or null if it has none that this user can read.
   * @param {string} slot
   * @returns {Promise<unknown>}
   */
  async read(slot) {
    try {
      const stored = sessionStorage.getItem(slot) ?? "";
      if (stored.startsWith("{")) { // releases up to 0.5.0 stored it in clear
        const draft = JSON.parse(stored);
        await drafts.write(slot, draft);
        return draft;
      }
      const bytes = Uint8Array.from(atob(stored), (c) => c.charCodeAt(0));
      const text = await crypto.subtle.decrypt({ name: "AES-GCM", iv: bytes.slice(0, nonceSize) }, await key, bytes.slice(nonceSize));
      return JSON.parse(new TextDecoder().decode(text));
    } catch {
      return null;
    }
  },

  /**
   * Stores a draft, and reports whether it did.
   * @param {string} slot
   * @param {object} draft
   */
  async write(slot, draft) {
    const iv = crypto.getRandomValues(new Uint8Array(nonceSize)), text = new TextEncoder().encode(JSON.stringify(draft));
    newest.set(slot, iv);
    try {
      const encrypted = new Uint8Array(await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await key, text));
      if (newest.get(slot) !== iv) return false;
      sessionStorage.setItem(slot, btoa([...iv, ...encrypted].map((b) => String.fromCharCode(b)).join("")));
      return true;
    } catch {
      return false; // the storage is full
    }
  },

  /** @param {string} slot */
  remove(slot) {
    newest.delete(slot);
    if (this.has(slot)) sessionStorage.removeItem(slot);
  },
};

// Other scripts cannot import this one, because its URL has a hash.
Object.assign(globalThis, { drafts });

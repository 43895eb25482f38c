// The connection to IndexedDB. Phones close it while the app is in the background, so it is
// reopened on demand.

const FLUSH = 'tramxa-flush'; // the name of a lock
const hasDurability = () => 'durability' in IDBTransaction.prototype;

/**
 * complete resolves when the transaction has ended, which is later than its requests.
 * @param {IDBTransaction} tx
 * @param {(tx: IDBTransaction) => void} fill
 * @returns {Promise<void>}
 */
const complete = (tx, fill) => new Promise((resolve, reject) => {
  tx.oncomplete = () => resolve();
  tx.onabort = () => reject(tx.error || new Error('aborted')); // a full phone: QuotaExceededError
  try {
    fill(tx);
  } catch (e) {
    reject(e);
    tx.abort();
  }
});

export class Connection {
  /**
   * @param {string} name
   * @param {string[]} stores the object stores of version 1
   */
  constructor(name, stores) {
    this.name = name;
    this.stores = stores;
    /** @type {Promise<IDBDatabase> | null} */
    this.opening = null;
    this.existed = false;
  }

  /** @returns {Promise<IDBDatabase>} */
  connect() {
    return new Promise((resolve, reject) => {
      const request = indexedDB.open(this.name, 1);
      request.onupgradeneeded = () => {
        // If the database was deleted under a running app, its keys are gone. A row written
        // to a new database would be reported as saved and never be readable.
        if (this.existed) request.transaction?.abort();
        else for (const store of this.stores) request.result.createObjectStore(store);
      };
      request.onsuccess = () => {
        this.existed = true;
        request.result.onversionchange = () => request.result.close(); // or an upgrade in another tab would wait forever
        resolve(request.result);
      };
      request.onerror = () => reject(request.error);
    });
  }

  /** @returns {Promise<IDBDatabase>} */
  open() {
    this.opening ??= this.connect().catch((e) => {
      this.opening = null;
      throw e;
    });
    return this.opening;
  }

  /**
   * use runs an operation that only reads.
   * @template T
   * @param {(db: IDBDatabase) => Promise<T>} operation
   * @returns {Promise<T>}
   */
  async use(operation) {
    return hasDurability() ? this.attempt(operation) : navigator.locks.request(FLUSH, {mode: 'shared'}, () => this.attempt(operation));
  }

  /**
   * commit runs an idempotent transaction on all stores, and resolves when it is on the disk.
   * @param {(tx: IDBTransaction) => void} fill
   * @returns {Promise<void>}
   */
  async commit(fill) {
    /** @type {(db: IDBDatabase) => Promise<void>} */
    const write = (db) => complete(db.transaction(this.stores, 'readwrite', {durability: 'strict'}), fill);
    if (hasDurability()) return this.attempt(write);

    // Firefox before 126 does not flush a commit. But closing any connection to an idle database closes its SQLite
    // file, which flushes it, and the next transaction waits for that. The lock keeps the database idle.
    return navigator.locks.request(FLUSH, () => this.attempt(async (db) => {
      const spare = await this.connect();
      await write(db).finally(() => spare.close());
      await complete(db.transaction(this.stores[0]), (tx) => tx.objectStore(this.stores[0]).count());
    }));
  }

  /**
   * attempt runs an idempotent operation. If it fails for any reason but a full disk, attempt runs
   * it once more on a new connection: browsers report a lost connection under several names.
   * @template T
   * @param {(db: IDBDatabase) => Promise<T>} operation
   * @returns {Promise<T>}
   */
  async attempt(operation) {
    const opening = this.open();
    try {
      return await operation(await opening);
    } catch (e) {
      if (e instanceof Error && e.name === 'QuotaExceededError') throw e;
      if (this.opening === opening) this.opening = null;
      opening.then((db) => db.close(), () => {});
      return operation(await this.open());
    }
  }
}

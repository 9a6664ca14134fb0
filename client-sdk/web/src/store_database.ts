/**
 * The connection of a store to IndexedDB. Browsers close it, delete the data, and run out of space, and all of this can
 * be over a second later: the connection opens again, makes room, and writes what the database lacks.
 */
import { asError } from "./errors.ts";
import { hex, randomBytes } from "./ids.ts";
import { STORE_FULL_PAUSE_MS, STORE_RETRY_MS, STORE_SHARES } from "./limits.ts";

const VERSION = 1;
/** Key in `state` of a random text. Another one shows that the browser has deleted the database. */
const INSTANCE = "instance";
/** Names of the errors with which browsers report a broken connection. Safari sends no event `close` before them. */
const BROKEN = new Set(["InvalidStateError", "UnknownError", "AbortError"]);

export const result = <T>(request: IDBRequest<T>): Promise<T> => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  // If an earlier request has aborted the transaction, only the transaction has the reason.
  request.onerror = () => reject(request.transaction?.error ?? request.error);
});
export const done = (transaction: IDBTransaction): Promise<void> => new Promise((resolve, reject) => {
  transaction.oncomplete = () => resolve();
  transaction.onabort = () => reject(transaction.error ?? new DOMException("the transaction was aborted", "AbortError"));
});

/** The store cannot be used, and another attempt would not change this. */
export class Unusable extends Error {}

const nameOf = (error: unknown): string => (error as Error | null)?.name ?? "";
/** Some errors of browsers have a name and no message. */
const failed = (error: unknown): string => `the browser's store failed: ${asError(error).message || nameOf(error)}`;

function openDatabase(name: string): Promise<IDBDatabase> {
  const request = indexedDB.open(name, VERSION);
  request.onupgradeneeded = () => {
    const db = request.result;
    db.createObjectStore("state");
    db.createObjectStore("outbox", { keyPath: "id" });
    const entries = db.createObjectStore("entries", { keyPath: ["group", "seq"] });
    entries.createIndex("time", "time");
    entries.createIndex("target", ["group", "target"]);
  };
  return result(request);
}

async function instanceOf(db: IDBDatabase): Promise<string> {
  const transaction = db.transaction("state", "readwrite");
  const table = transaction.objectStore("state");
  const known = await result<string | undefined>(table.get(INSTANCE));
  const instance = known ?? hex(randomBytes(8));
  if (known === undefined) table.put(instance, INSTANCE);
  await done(transaction);
  return instance;
}

/** Deletes this share of the entries, the oldest ones. Returns false if there were none. */
export async function deleteShare(db: IDBDatabase, share: number): Promise<boolean> {
  const transaction = db.transaction("entries", "readwrite");
  const table = transaction.objectStore("entries");
  const count = await result(table.count());
  if (count === 0) return false;
  for (const key of await result(table.index("time").getAllKeys(null, Math.ceil(count * share)))) table.delete(key);
  await done(transaction);
  return true;
}

/** A change of the database. It may run several times. */
export interface Write {
  run(db: IDBDatabase): Promise<void>;
  /** Names what it changes. The latest write of each name is repeated until it succeeds. Without a name, it is given up. */
  readonly name?: string;
  /** No server has what it writes, so all stored entries make room for it if necessary. */
  readonly isOnlyCopy?: boolean;
  /** It only deletes, so an empty database does not need it. */
  readonly deletes?: boolean;
}

export class Database {
  readonly #name: string;
  readonly #check: (db: IDBDatabase) => Promise<void>;
  readonly #ended: () => void;
  #connection: Promise<IDBDatabase> | undefined;
  #instance: string | undefined;
  #isEnded = false;
  #problem: string | undefined;
  /** Writes happen one after the other. */
  #queue: Promise<void> = Promise.resolve();
  /** What an empty database needs, by name. */
  readonly #latest = new Map<string, Write>();
  /** What the database lacks, by name. */
  readonly #missing = new Map<string, Write>();
  #retry: ReturnType<typeof setTimeout> | undefined;
  /** When deleting entries last made no room. */
  #fullAt = -Infinity;

  /** `check` runs for each new connection, and may throw `Unusable`. `ended` is called when no further one follows. */
  constructor(name: string, check: (db: IDBDatabase) => Promise<void>, ended: () => void) {
    this.#name = name;
    this.#check = check;
    this.#ended = ended;
  }

  /** Why the last operation failed, until the database has everything again. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Resolves when the writes until now have ended. */
  get written(): Promise<void> {
    return this.#queue;
  }

  /** Returns the result of `work`, or `otherwise` if it fails. */
  async read<T>(work: (db: IDBDatabase) => Promise<T>, otherwise: T): Promise<T> {
    try {
      return await this.#connected(work);
    } catch (error) {
      this.#failed(error);
      return otherwise;
    }
  }

  /** Resolves when the write has succeeded or failed. */
  write(write: Write): Promise<void> {
    return this.#enqueue(async () => {
      if (write.name !== undefined) {
        this.#missing.set(write.name, write);
        if (write.deletes === true) this.#latest.delete(write.name);
        else this.#latest.set(write.name, write);
      }
      if (await this.#run(write)) await this.#catchUp();
    });
  }

  /** Notes a value that this page has read, to write it again if the browser deletes the database. */
  holds(write: Write): void {
    const { name } = write;
    if (name !== undefined && !this.#latest.has(name) && !this.#missing.has(name)) this.#latest.set(name, write);
  }

  /** Closes the database for good. */
  end(problem: string): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#problem = problem;
    clearTimeout(this.#retry);
    this.#latest.clear();
    this.#missing.clear();
    this.#disconnect(this.#connection);
    this.#ended();
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    return (this.#queue = this.#queue.then(() => (this.#isEnded ? undefined : work())));
  }

  /** Writes what the database lacks, first what no server has. */
  async #catchUp(): Promise<void> {
    const writes = [...this.#missing.values()].sort((a, b) => Number(b.isOnlyCopy ?? false) - Number(a.isOnlyCopy ?? false));
    for (const write of writes) if (!(await this.#run(write))) return;
    if (!this.#isEnded && this.#missing.size === 0) this.#problem = undefined;
  }

  /** Connects without waiting for the next write: the page may be closed before it. */
  #recover(): void {
    void this.#enqueue(async () => {
      if (await this.read(async () => true, false)) await this.#catchUp();
    });
  }

  /** Returns whether the write succeeded. */
  async #run(write: Write): Promise<boolean> {
    try {
      await this.#connected((db) => this.#withRoom(db, write));
    } catch (error) {
      this.#failed(error);
      return false;
    }
    if (write.name !== undefined) this.#missing.delete(write.name);
    return true;
  }

  /** Deletes more and more of the oldest entries until the write fits. */
  async #withRoom(db: IDBDatabase, write: Write): Promise<void> {
    // Browsers give some space back only later. Until then, each new entry would delete further old ones.
    const isPaused = performance.now() < this.#fullAt + STORE_FULL_PAUSE_MS;
    const shares = write.isOnlyCopy === true ? STORE_SHARES : STORE_SHARES.slice(0, isPaused ? 0 : 2);
    for (let round = 0; ; round++) {
      try {
        return await write.run(db);
      } catch (error) {
        if (nameOf(error) !== "QuotaExceededError") throw error;
        const share = shares[round];
        if (share === undefined || !(await deleteShare(db, share))) {
          if (round > 0) this.#fullAt = performance.now();
          throw error;
        }
        await new Promise((resolve) => setTimeout(resolve, 100)); // the browser deletes its files in the background
      }
    }
  }

  /** Runs `work`, and once more with a new connection if this one is broken. */
  async #connected<T>(work: (db: IDBDatabase) => Promise<T>): Promise<T> {
    for (let isLast = false; ; isLast = true) {
      if (this.#isEnded) throw new Unusable("it is closed");
      const connection = (this.#connection ??= this.#connect());
      let db: IDBDatabase | undefined;
      try {
        db = await connection;
        return await work(db);
      } catch (error) {
        const isBroken = BROKEN.has(nameOf(error));
        if (isBroken || db === undefined) this.#disconnect(connection);
        if (!isBroken || isLast) throw error;
      }
    }
  }

  async #connect(): Promise<IDBDatabase> {
    if (!("indexedDB" in globalThis)) {
      throw new Unusable("this platform has no IndexedDB. BrowserStore works only in browsers: in Node.js, leave out `store`, and the client keeps everything in memory");
    }
    const db = await openDatabase(this.#name);
    const connection = this.#connection;
    // Another tab has a newer version, or deletes the database because the user signs out: it must not come back.
    db.onversionchange = () => this.end("another tab has deleted or upgraded the store");
    db.onclose = () => {
      this.#disconnect(connection);
      this.#recover();
    };
    try {
      await this.#check(db);
    } catch (error) {
      db.close();
      throw error;
    }
    // A full database can still be read.
    const instance = await instanceOf(db).catch(() => undefined);
    if (instance === undefined || instance !== this.#instance) {
      for (const [name, write] of this.#latest) this.#missing.set(name, write);
    }
    this.#instance = instance;
    if (this.#missing.size > 0) this.#recoverLater();
    if (this.#isEnded) this.#ended(); // `check` may have taken something since
    return db;
  }

  #disconnect(connection: Promise<IDBDatabase> | undefined): void {
    if (this.#connection === connection) this.#connection = undefined;
    connection?.then((db) => db.close(), () => {});
  }

  #failed(error: unknown): void {
    if (this.#isEnded) return;
    if (error instanceof Unusable || ["VersionError", "SecurityError"].includes(nameOf(error))) return this.end(failed(error));
    this.#problem = failed(error);
    if (this.#missing.size > 0 || this.#connection === undefined) this.#recoverLater();
  }

  #recoverLater(): void {
    this.#retry ??= setTimeout(() => {
      this.#retry = undefined;
      this.#recover();
    }, STORE_RETRY_MS);
  }
}

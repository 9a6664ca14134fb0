/**
 * Keeps messages that wait for an upload, with their files, in the browser's store. A reload or a closed page then loses
 * nothing. They belong to the client's store: only its owner reaches them, its key seals them, and they are deleted with it.
 */
import type { Store } from "../sdk.ts";
import type { Format, KeptMessage, Row, StoredRow } from "./kept_types.ts";

/** Size of all kept files together, in bytes. */
const KEPT_MOST = 500_000_000;

const unchanged = async <T>(value: unknown): Promise<T> => value as T;
const PLAIN: Format = { writeRow: unchanged, readRow: unchanged, writeFile: unchanged, readFile: unchanged };

const result = <T>(request: IDBRequest<T>): Promise<T> => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

function rowOf({ id, group, post, unchosen, time, files }: KeptMessage): Row {
  const size = files.reduce((sum, { file }) => sum + file.size, 0);
  return { id, group, post, unchosen, time, size, files: files.map(({ about, begun }) => ({ about, begun })) };
}

const filesOf = (id: string): IDBKeyRange => IDBKeyRange.bound([id], [id, Infinity]);

/** Works on both tables in one transaction. */
async function transact<T>(db: IDBDatabase, work: (messages: IDBObjectStore, files: IDBObjectStore) => Promise<T> | T): Promise<T> {
  const transaction = db.transaction(["messages", "files"], "readwrite");
  const ended = new Promise<void>((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = () => reject(transaction.error);
  });
  const [found] = await Promise.all([work(transaction.objectStore("messages"), transaction.objectStore("files")), ended]);
  return found;
}

export class KeptMessages {
  readonly #store: Store;
  readonly #name: string;
  #db: Promise<IDBDatabase> | undefined;
  /** Resolves when the changes until now have ended. */
  #last: Promise<unknown> = Promise.resolve();
  /** The messages of this page, and those of others that it waits for. */
  readonly #known = new Set<string>();
  /** The messages that were written on this page. */
  readonly #own = new Set<string>();
  readonly #held = new Map<string, () => void>();
  #isClosed = false;

  /** `name` is the store's `filesName`. */
  constructor(store: Store, name: string) {
    this.#store = store;
    this.#name = name;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  #open(): Promise<IDBDatabase> {
    return (this.#db ??= (async () => {
      const request = indexedDB.open(this.#name, 1);
      request.onupgradeneeded = () => {
        request.result.createObjectStore("messages", { keyPath: "id" });
        request.result.createObjectStore("files");
      };
      const db = await result(request);
      db.onversionchange = () => db.close(); // the user signs out
      return db;
    })());
  }

  /** Runs `work` after the earlier changes. Returns undefined if the browser or the store refuses it. */
  async #change<T>(work: (db: IDBDatabase, format: Format) => Promise<T>): Promise<T | undefined> {
    if (this.#isClosed) return undefined;
    const changed = this.#store.withFiles(async (cipher) => {
      const db = await this.#open();
      return work(db, cipher === undefined ? PLAIN : (await import("./sealed_format.ts")).sealedFormat(cipher));
    });
    this.#last = changed;
    return changed;
  }

  /** Waits until no other page has this message. */
  #hold(id: string): Promise<void> {
    return new Promise((resolve) => {
      void navigator.locks.request(`${this.#name} ${id}`, () => {
        resolve();
        return this.#isClosed ? undefined : new Promise<void>((release) => this.#held.set(id, release));
      });
    });
  }

  /** Returns false if the files are too large, or the browser refuses them. */
  async keep(message: KeptMessage): Promise<boolean> {
    // Without locks, two pages could send the same message.
    if (!("locks" in navigator)) return false;
    this.#known.add(message.id);
    this.#own.add(message.id);
    const isKept = await this.#change(async (db, format) => {
      if (rowOf(message).size > KEPT_MOST) return false; // sealing would read it all into memory
      await this.#hold(message.id);
      const contents = await Promise.all(message.files.map(({ file }) => format.writeFile(file)));
      const row = await format.writeRow(rowOf(message));
      return transact(db, async (messages, files) => {
        const others = await result<StoredRow[]>(messages.getAll());
        if (others.reduce((sum, { size }) => sum + size, row.size) > KEPT_MOST) return false;
        messages.put(row);
        contents.forEach((file, at) => files.put(file, [row.id, at]));
        return true;
      });
    });
    return isKept === true;
  }

  /** Notes how far the uploads of a kept message are. */
  async note(message: KeptMessage): Promise<void> {
    await this.#change(async (db, format) => {
      const row = await format.writeRow(rowOf(message));
      await transact(db, async (messages) => {
        if ((await result(messages.getKey(row.id))) !== undefined) messages.put(row);
      });
    });
  }

  async delete(id: string): Promise<void> {
    if (this.#isClosed) return;
    await this.#change((db) => transact(db, (messages, files) => {
      messages.delete(id);
      files.delete(filesOf(id));
    }));
    this.#own.delete(id);
    this.#held.get(id)?.();
  }

  /** Deletes what was written on this page, because the owner of the store would send it in their name. */
  deleteOwn(): void {
    for (const id of this.#own) void this.delete(id);
  }

  /**
   * Calls `resume` for the messages of closed pages, in each conversation in their order. For those of open pages, calls it
   * when they are closed.
   */
  async adopt(resume: (message: KeptMessage) => Promise<void>): Promise<void> {
    if (!("locks" in navigator)) return;
    const rows = await this.#change(async (db, format) => {
      const stored = await transact(db, (messages) => result<StoredRow[]>(messages.getAll()));
      return Promise.all(stored.map((row) => format.readRow(row)));
    });
    const { held = [] } = await navigator.locks.query();
    const turns = new Map<string, Promise<void>>();
    for (const { id, group } of (rows ?? []).filter((row) => !this.#known.has(row.id))) {
      this.#known.add(id);
      // A page that stays open must not hold up the messages of one that is closed.
      const queue = `${group} ${held.find(({ name }) => name === `${this.#name} ${id}`)?.clientId}`;
      turns.set(queue, (turns.get(queue) ?? Promise.resolve()).then(async () => {
        await this.#hold(id);
        const message = await this.#read(id);
        if (message === undefined) this.#held.get(id)?.(); // the other page has sent it
        else await resume(message);
      }));
    }
  }

  #read(id: string): Promise<KeptMessage | undefined> {
    return this.#change(async (db, format) => {
      const [stored, contents] = await transact(db, (messages, files) => Promise.all([
        result<StoredRow | undefined>(messages.get(id)), result<object[]>(files.getAll(filesOf(id))),
      ]));
      if (stored === undefined) return undefined;
      const row = await format.readRow(stored);
      const files = await Promise.all(contents.map((file) => format.readFile(file)));
      return { ...row, files: files.map((file, at) => ({ about: undefined, begun: undefined, ...row.files[at], file })) };
    });
  }

  /** Finishes the changes until now, and leaves the messages to the next client. */
  close(): void {
    this.#isClosed = true;
    void this.#last.then(async () => {
      (await this.#db?.catch(() => undefined))?.close();
      for (const release of this.#held.values()) release();
    });
  }
}

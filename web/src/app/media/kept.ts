/**
 * Keeps messages that wait for an upload, with their files, in the browser's store. A reload or a closed page then loses
 * nothing.
 */
import type { TypedNames } from "../composer/typed_names.ts";
import type { Post } from "../sdk.ts";

/** Size of all kept files together, in bytes. */
const KEPT_MOST = 500_000_000;

export interface KeptFile {
  readonly file: File;
  /** What the app knew of the file. */
  readonly about: object | undefined;
  /** Address of the upload at the server, if it has begun. */
  readonly begun: string | undefined;
}

export interface KeptMessage {
  readonly id: string;
  readonly group: string;
  readonly post: Post;
  /** Set until the server has found the members whom it mentions. */
  readonly unchosen?: TypedNames | undefined;
  readonly time: number;
  readonly files: readonly KeptFile[];
}

/** A message without the bytes of its files, which have a table of their own: an address changes often. */
type Row = Omit<KeptMessage, "files"> & { readonly size: number; readonly files: readonly Omit<KeptFile, "file">[] };

const result = <T>(request: IDBRequest<T>): Promise<T> => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

const rowOf = ({ id, group, post, unchosen, time, files }: KeptMessage): Row => ({
  id, group, post, unchosen, time, size: files.reduce((sum, { file }) => sum + file.size, 0), files: files.map(({ about, begun }) => ({ about, begun })),
});

export class KeptMessages {
  readonly #name: string;
  #db: Promise<IDBDatabase> | undefined;
  /** Changes happen one after the other. */
  #last: Promise<unknown> = Promise.resolve();
  /** The messages of this page, and those of others that it waits for. */
  readonly #known = new Set<string>();
  readonly #held = new Map<string, () => void>();

  /** `name` says whose messages they are. */
  constructor(name: string) {
    this.#name = `${name} files`;
  }

  #open(): Promise<IDBDatabase> {
    return (this.#db ??= (async () => {
      const request = indexedDB.open(this.#name, 1);
      request.onupgradeneeded = () => {
        request.result.createObjectStore("messages", { keyPath: "id" });
        request.result.createObjectStore("files");
      };
      const db = await result(request);
      db.onversionchange = () => db.close(); // the user signs out in another tab
      return db;
    })());
  }

  /** Works on both tables. Returns undefined if the browser refuses it. */
  #change<T>(work: (messages: IDBObjectStore, files: IDBObjectStore) => Promise<T> | T): Promise<T | undefined> {
    const changed = this.#last.then(async () => {
      const transaction = (await this.#open()).transaction(["messages", "files"], "readwrite");
      const ended = new Promise<void>((resolve, reject) => {
        transaction.oncomplete = () => resolve();
        transaction.onabort = () => reject(transaction.error);
      });
      const [found] = await Promise.all([work(transaction.objectStore("messages"), transaction.objectStore("files")), ended]);
      return found;
    }).catch(() => undefined);
    this.#last = changed;
    return changed;
  }

  /** Waits until no other page has this message. */
  #hold(id: string): Promise<void> {
    this.#known.add(id);
    return new Promise((resolve) => {
      void navigator.locks.request(`${this.#name} ${id}`, () => {
        resolve();
        return new Promise<void>((release) => this.#held.set(id, release));
      });
    });
  }

  /** Returns false if the files are too large, or the browser refuses them. */
  async keep(message: KeptMessage): Promise<boolean> {
    // Without locks, two pages could send the same message.
    if (!("locks" in navigator)) return false;
    await this.#hold(message.id);
    const isKept = await this.#change(async (messages, files) => {
      const row = rowOf(message);
      const others = await result<Row[]>(messages.getAll());
      if (others.reduce((sum, { size }) => sum + size, row.size) > KEPT_MOST) return false;
      messages.put(row);
      message.files.forEach(({ file }, at) => files.put(file, [row.id, at]));
      return true;
    });
    return isKept === true;
  }

  /** Notes how far the uploads of a kept message are. */
  async note(message: KeptMessage): Promise<void> {
    await this.#change(async (messages) => {
      if ((await result(messages.getKey(message.id))) !== undefined) messages.put(rowOf(message));
    });
  }

  async delete(id: string): Promise<void> {
    await this.#change((messages, files) => {
      messages.delete(id);
      files.delete(IDBKeyRange.bound([id], [id, Infinity]));
    });
    this.#held.get(id)?.();
  }

  /**
   * Calls `resume` for the messages of closed pages, in each conversation in their order. For those of open pages, calls it
   * when they are closed.
   */
  async adopt(resume: (message: KeptMessage) => Promise<void>): Promise<void> {
    if (!("locks" in navigator)) return;
    const rows = (await this.#change((messages) => result<Row[]>(messages.getAll()))) ?? [];
    const { held = [] } = await navigator.locks.query();
    const turns = new Map<string, Promise<void>>();
    for (const { id, group } of rows.filter((row) => !this.#known.has(row.id))) {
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
    return this.#change(async (messages, files) => {
      const [row, bytes] = await Promise.all([
        result<Row | undefined>(messages.get(id)), result<File[]>(files.getAll(IDBKeyRange.bound([id], [id, Infinity]))),
      ]);
      return row && { ...row, files: bytes.map((file, at) => ({ about: undefined, begun: undefined, ...row.files[at], file })) };
    });
  }

  /** Deletes everything, unless `keepsUnsent` is set and messages wait: the user's next sign-in adopts those. */
  async close(keepsUnsent: boolean): Promise<void> {
    const stays = keepsUnsent && (await this.#change((messages) => result(messages.count()))) !== 0;
    await this.#last;
    (await this.#db?.catch(() => undefined))?.close();
    for (const release of this.#held.values()) release();
    if (!stays) await result(indexedDB.deleteDatabase(this.#name)).catch(() => undefined);
  }
}

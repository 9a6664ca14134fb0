/** The store of browsers: IndexedDB, which all tabs share. */
import { hex, randomBytes } from "../ids.ts";
import { STORE_SCAN } from "../limits.ts";
import { livingTabs, liveAs } from "../platform/browser.ts";
import { done, openExisting, result } from "./indexed_db.ts";
import { Store, UNSENT_VALUES, type StoreLimits } from "./store.ts";
import { ALL_TABS, SECRET, Unusable, type ConnectionEvents, type Driver, type EntryRow, type MessageRow, type Tables } from "./tables.ts";

export interface StoreOptions extends StoreLimits {
  /**
   * Name of the database. Use another one for each user who signs in on this device. A store serves one user until
   * `client.signOut`. Without a name, it never opens before a token or a node has shown that this user is back.
   */
  name?: string;
  /** Seals texts and names with this key of 32 bytes. Always open the store with the same key. */
  key?: Uint8Array;
  /** @internal Whether no other user ever gets this name. Waiting files then outlive the store's main database. */
  isPersonal?: boolean;
}

export class BrowserStore extends Store {
  readonly name: string;
  readonly #isShared: boolean;

  constructor(options: StoreOptions = {}) {
    const name = options.name ?? "folkmoot";
    super(indexedDbDriver(name, options.isPersonal === true, () => this.tab), options, options.key);
    this.name = name;
    this.#isShared = options.name === undefined;
  }

  /**
   * Closes the store, and deletes all but the keys of encrypted conversations: for a session that has ended while this
   * device may have the user's last keys. The next client with a store of this name is the same device.
   */
  async closeKeepingKeys(): Promise<void> {
    await this.#closeAndClear(false);
  }

  /**
   * The same, but unsent messages, their files and the drafts stay too, for the next client of this user. Of a note, only the
   * text of unsent edits stays, which `Notebook.resume` adds to the group's draft. Resolves with whether there are any.
   */
  async closeKeepingUnsent(): Promise<boolean> {
    await this.close();
    return this.#closeAndClear(true);
  }

  async #closeAndClear(keepsUnsent: boolean): Promise<boolean> {
    this.abandon();
    const [hasFiles, hasOthers] = await Promise.all([this.#clearFiles(keepsUnsent), this.#clearTables(keepsUnsent)]);
    return hasFiles || hasOthers;
  }

  /** Resolves with whether files of unsent messages remain, or messages that earlier versions kept beside them. */
  async #clearFiles(keepsUnsent: boolean): Promise<boolean> {
    const db = keepsUnsent ? await openExisting(this.filesName) : undefined;
    const counts = db && ["files", "messages"].map((table) => result(db.transaction(table).objectStore(table).count()));
    db?.close(); // after the transaction
    if ((await Promise.all(counts ?? [])).some((count) => count > 0)) return true;
    await deleteDatabase(this.filesName);
    return false;
  }

  /** Resolves with whether something unsent remains. */
  async #clearTables(keepsUnsent: boolean): Promise<boolean> {
    const db = await openExisting(this.name);
    if (db === undefined) return false;
    const transaction = db.transaction(["state", "outbox", "entries"], "readwrite");
    db.close(); // after the transaction
    const outbox = transaction.objectStore("outbox");
    if (!keepsUnsent) outbox.clear();
    transaction.objectStore("entries").clear();
    const state = transaction.objectStore("state");
    const [messages, keys] = await Promise.all([result(outbox.count()), result(state.getAllKeys())]);
    // Read marks are no reason to keep anything of a user whose session has ended.
    const isUnsent = (key: string): boolean => keepsUnsent && !/^change (mark|threadMark|mentionMark) /.test(key) && UNSENT_VALUES.some((start) => key.startsWith(start));
    for (const key of keys.map(String)) if (!belongsToKeys(key) && !isUnsent(key)) state.delete(key);
    await done(transaction);
    return messages > 0 || keys.map(String).some(isUnsent);
  }

  /** @internal */
  override get isShared(): boolean {
    return this.#isShared;
  }

  /** @internal */
  override get filesName(): string {
    return filesNameOf(this.name);
  }

  /** @internal */
  override get channel(): string {
    return `folkmoot ${this.name}`;
  }
}

const VERSION = 1;
const INSTANCE = "instance";
/** The checked page of a conversation is a secret too, but has texts. */
const belongsToKeys = (key: string): boolean =>
  key.startsWith(SECRET) ? !key.endsWith(".page") : [INSTANCE, "key", "device", "owner", "claim"].includes(key);
/** By the name of the error. Safari sends no event `close` before it reports a broken connection. */
const FAULTS: Readonly<Record<string, ReturnType<Driver["faultOf"]>>> = {
  QuotaExceededError: "full",
  InvalidStateError: "broken", UnknownError: "broken", AbortError: "broken",
  VersionError: "final", SecurityError: "final",
};

const seqs = (group: string, from = 0, to = Infinity): IDBKeyRange => IDBKeyRange.bound([group, from], [group, to]);
const filesNameOf = (name: string): string => `${name} files`;

const deleteDatabase = (name: string): Promise<void> => new Promise((resolve, reject) => {
  const request = indexedDB.deleteDatabase(name);
  // If a frozen tab blocks the deletion, the browser completes it before it opens the database again.
  request.onsuccess = request.onblocked = () => resolve();
  request.onerror = () => reject(request.error);
});

function indexedDbDriver(name: string, isPersonal: boolean, tab: () => string): Driver {
  /** Each living tab holds a lock with this name. */
  const lockOf = (tab: string): string => `folkmoot ${name} tab ${tab}`;
  let releases: (() => void)[] | undefined;
  return {
    title: "the browser's store",
    async open(events, isClosing) {
      const db = await openDatabase(name, isPersonal, events, isClosing);
      releases ??= [tab(), ALL_TABS].map((one) => liveAs(lockOf(one)));
      return tablesOf(db, lockOf);
    },
    async erase() {
      if ("indexedDB" in globalThis) await Promise.all([filesNameOf(name), name].map(deleteDatabase));
    },
    faultOf: (error) => FAULTS[(error as Error | null)?.name ?? ""],
    release: () => releases?.forEach((release) => release()),
  };
}

async function openDatabase(name: string, isPersonal: boolean, events: ConnectionEvents, isClosing: boolean): Promise<IDBDatabase> {
  if (!("indexedDB" in globalThis)) {
    throw new Unusable("this platform has no IndexedDB. BrowserStore works only in browsers: on phones, use SqliteStore; in Node.js, leave out `store`, and the client keeps everything in memory");
  }
  const request = indexedDB.open(name, VERSION);
  request.onupgradeneeded = () => {
    if (isClosing) return request.transaction?.abort(); // the last writes must not bring a deleted database back
    // If an application has deleted only this database, the next owner must not inherit the files.
    if (!isPersonal) indexedDB.deleteDatabase(filesNameOf(name));
    const db = request.result;
    db.createObjectStore("state");
    db.createObjectStore("outbox", { keyPath: "id" });
    const entries = db.createObjectStore("entries", { keyPath: ["group", "seq"] });
    entries.createIndex("time", "time");
    entries.createIndex("target", ["group", "target"]);
  };
  const db = await result(request);
  // Another tab has a newer version, or deletes the database because the user signs out: it must not come back.
  db.onversionchange = () => events.ended("another tab has deleted or upgraded the store");
  db.onclose = events.closed;
  return db;
}

function tablesOf(db: IDBDatabase, lockOf: (tab: string) => string): Tables {
  const read = (name: string): IDBObjectStore => db.transaction(name).objectStore(name);
  /** Runs `work` in one transaction. */
  const write = async <T>(name: string, work: (table: IDBObjectStore) => T | Promise<T>, durability: IDBTransactionDurability = "default"): Promise<T> => {
    const transaction = db.transaction(name, "readwrite", { durability });
    const [outcome] = await Promise.all([work(transaction.objectStore(name)), done(transaction)]);
    return outcome;
  };
  const outermostSeq = async (group: string, direction: IDBCursorDirection): Promise<number> => {
    const cursor = await result(read("entries").openKeyCursor(seqs(group), direction));
    return (cursor?.primaryKey as [string, number] | undefined)?.[1] ?? 0;
  };
  return {
    instance: () => write("state", async (table) => {
      const known = await result<string | undefined>(table.get(INSTANCE));
      const instance = known ?? hex(randomBytes(8));
      if (known === undefined) table.put(instance, INSTANCE);
      return instance;
    }),
    value: (key) => result(read("state").get(key)),
    setValue: (key, value) => write("state", (table) => void (value === undefined ? table.delete(key) : table.put(value, key)), key.startsWith(SECRET) ? "strict" : "default"),
    async values(prefix) {
      const [table, range] = [read("state"), IDBKeyRange.bound(prefix, `${prefix}\uffff`)];
      const [keys, values] = await Promise.all([result(table.getAllKeys(range)), result<Uint8Array[]>(table.getAll(range))]);
      return values.map((value, at) => [String(keys[at]), value]);
    },

    entries: (group, from, to) => result(read("entries").getAll(seqs(group, from, to))),
    changes: (group, from, to) => result(read("entries").index("target").getAll(seqs(group, from, to))),
    firstSeq: (group) => outermostSeq(group, "next"),
    lastSeq: (group) => outermostSeq(group, "prev"),
    newest: (before, count) => new Promise((resolve, reject) => {
      const rows: EntryRow[] = [];
      const request = read("entries").index("time").openCursor(IDBKeyRange.upperBound(before ?? Infinity, true), "prev");
      request.onerror = () => reject(request.error);
      request.onsuccess = () => {
        const cursor = request.result;
        const row = cursor?.value as EntryRow | undefined;
        if (row === undefined || (rows.length >= count && row.time !== rows.at(-1)?.time)) return resolve(rows);
        rows.push(row);
        cursor?.continue();
      };
    }),
    async size() {
      const index = read("entries").index("time");
      const [count, sample] = await Promise.all([result(index.count()), result<EntryRow[]>(index.getAll(null, STORE_SCAN))]);
      return (sample.reduce((sum, row) => sum + row.bytes.length + 100, 0) / Math.max(1, sample.length)) * count;
    },
    putEntries: (rows) => write("entries", (table) => rows.forEach((row) => table.put(row))),
    deleteEntries: (group, to) => write("entries", (table) => void table.delete(seqs(group, 0, to))),
    deleteBefore: (time) => write("entries", (table) => {
      const request = table.index("time").openCursor(IDBKeyRange.upperBound(time, true));
      request.onsuccess = () => {
        request.result?.delete();
        request.result?.continue();
      };
    }),
    deleteShare: (share) => write("entries", async (table) => {
      const count = await result(table.count());
      if (count === 0) return false;
      for (const key of await result(table.index("time").getAllKeys(null, Math.ceil(count * share)))) table.delete(key);
      return true;
    }),

    messages: (id) => result(read("outbox").getAll(id)),
    putMessage: (row) => write("outbox", async (table) => {
      const known = await result<MessageRow | undefined>(table.get(row.id));
      table.put({ ...row, order: known?.order ?? row.order });
    }),
    deleteMessage: (id) => write("outbox", (table) => void table.delete(id)),
    async adopt(tab) {
      const living = new Set(await livingTabs());
      return write("outbox", async (table) => {
        const rows = await result<MessageRow[]>(table.getAll());
        const orphans = rows.filter((row) => row.tab !== tab && !living.has(lockOf(row.tab)));
        for (const row of orphans) table.put({ ...row, tab });
      });
    },

    close: () => db.close(),
  };
}

/**
 * Keeps in the browser's IndexedDB what the user has seen and what the user has written. A store never rejects: if the
 * browser refuses it, the client works from memory, and `problem` says why.
 */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { NO_EXTRAS } from "./attachments.ts";
import { bodyHash, follows, readEntry, type Entry } from "./entry.ts";
import { asError } from "./errors.ts";
import { SealedEntrySchema, type SealedEntry } from "./gen/folkmoot/v1/entry_pb.ts";
import { hex, randomBytes, sameBytes } from "./ids.ts";
import { STORE_AGE_MS, STORE_BYTES, STORE_CHECK_EVERY, STORE_SCAN } from "./limits.ts";
import type { KeptMessage } from "./outbox.ts";
import { isHidden, type Kept } from "./own_values.ts";
import { livingTabs, liveAs } from "./platform.ts";
import { contains, searchForm } from "./search.ts";
import { Database, Unusable, deleteShare, done, result, type Write } from "./store_database.ts";
import { View, type Message } from "./view.ts";

export interface StoreOptions {
  /** Name of the database. Use another one for each user who signs in on this device. Default: `folkmoot`. */
  name?: string;
  /** Seals texts and names with this key of 32 bytes. Always open the store with the same key. */
  key?: Uint8Array;
  /** Size above which the store deletes the oldest messages. Default: 500 MB. */
  maxBytes?: number;
  /** Age in milliseconds above which the store deletes messages. Default: a year. */
  maxAge?: number;
}

/** Whose store it is. */
export interface Owner {
  readonly cluster: string;
  readonly user: string;
}

interface EntryRow {
  group: string;
  seq: number;
  time: number;
  /** The message that this entry edits or recalls. Rows without it are not in the index. */
  target?: number;
  recalls?: boolean;
  bytes: Uint8Array;
}
interface MessageRow {
  id: string;
  order: number;
  /** The tab that sends the message. */
  tab: string;
  group: string;
  bytes: Uint8Array;
}

/** Start of the keys of drafts in the object store `state`. The group's id follows. */
const DRAFT = "draft ";
/** The same for reactions. */
const RESPONSES = "responses ";
const IV = 12;
const KEY_CHECK = new TextEncoder().encode("folkmoot");

/** The same entry without its text. The chain still proves the others. */
function erased(sealed: SealedEntry): SealedEntry {
  if (sealed.bodyHash.length > 0) return sealed;
  const hash = bodyHash(sealed.salt, sealed.body);
  return create(SealedEntrySchema, { header: sealed.header, bodyHash: hash, chain: sealed.chain });
}

/** Restores the bytes in a kept message. */
const withBytes = (_: string, value: { bytes?: number[] } | null): unknown =>
  Array.isArray(value?.bytes) ? Uint8Array.from(value.bytes) : value;

/** Start of the names of writes to the outbox. The id of the message follows. */
const UNSENT = "unsent ";

const entriesOf = (group: string): IDBKeyRange => IDBKeyRange.bound([group, 0], [group, Infinity]);
const value = <T>(db: IDBDatabase, key: string): Promise<T | undefined> => result(db.transaction("state").objectStore("state").get(key));

/** Without a value, it deletes the key. */
async function setValue(db: IDBDatabase, key: string, to: unknown): Promise<void> {
  const transaction = db.transaction("state", "readwrite");
  if (to === undefined) transaction.objectStore("state").delete(key);
  else transaction.objectStore("state").put(to, key);
  await done(transaction);
}

export class BrowserStore {
  readonly name: string;
  /** Identifies this tab. */
  readonly tab: string = hex(randomBytes(8));
  readonly #options: StoreOptions;
  readonly #database: Database;
  #key: CryptoKey | undefined;
  /** The user of this page's client. */
  #owner: Owner | undefined;
  #order = 0;
  /** The places of this tab's unsent messages, by id. A new state of a message keeps its place. */
  readonly #orders = new Map<string, number>();
  #kept = 0;
  #release: (() => void) | undefined;

  constructor(options: StoreOptions = {}) {
    this.#options = options;
    this.name = options.name ?? "folkmoot";
    this.#database = new Database(this.name, (db) => this.#check(db), () => this.#release?.());
  }

  /** Why the client works without this store, or why the store lacks something. Undefined again when this is over. */
  get problem(): string | undefined {
    return this.#database.problem;
  }

  /** @internal Opens the database. */
  open(): Promise<void> {
    return this.#database.read(async () => {}, undefined);
  }

  /** Checks that a new connection leads to a database with this key and of this user. */
  async #check(db: IDBDatabase): Promise<void> {
    const { key } = this.#options;
    try {
      this.#key ??= key && await crypto.subtle.importKey("raw", key as BufferSource, "AES-GCM", false, ["encrypt", "decrypt"]);
    } catch (error) {
      throw new Unusable(`it cannot use the key: ${asError(error).message}`);
    }
    const check = await value<Uint8Array>(db, "key");
    if (check === undefined) await setValue(db, "key", await this.#seal(KEY_CHECK));
    const opened = check === undefined ? KEY_CHECK : await this.#unseal(check).catch(() => undefined);
    if (opened === undefined || !sameBytes(opened, KEY_CHECK)) throw new Unusable("it was sealed with another key, or without one");
    await this.#checkOwner(db);
    const unsent = await result<MessageRow[]>(db.transaction("outbox").objectStore("outbox").getAll());
    this.#order = unsent.reduce((last, row) => Math.max(last, row.order), this.#order);
    this.#release ??= liveAs(this.#lock(this.tab));
  }

  /** The client checks this too, but not if the database failed when it started. */
  async #checkOwner(db: IDBDatabase): Promise<void> {
    const [kept, owner] = [await value<Owner>(db, "owner"), this.#owner];
    if (kept === undefined || owner === undefined) return;
    if (kept.user !== owner.user || kept.cluster !== owner.cluster) throw new Unusable("it belongs to another user");
  }

  /** @internal */
  async device(): Promise<bigint | undefined> {
    const device = await this.#database.read((db) => value<bigint>(db, "device"), undefined);
    if (device !== undefined) this.#database.holds(this.#deviceWrite(device));
    return device;
  }
  /** @internal */
  rememberDevice(device: bigint): Promise<void> {
    return this.#database.write(this.#deviceWrite(device));
  }
  /** @internal */
  async owner(): Promise<Owner | undefined> {
    const owner = await this.#database.read((db) => value<Owner>(db, "owner"), undefined);
    if (owner !== undefined) this.#database.holds(this.#ownerWrite((this.#owner = owner)));
    return owner;
  }
  /** @internal */
  rememberOwner(owner: Owner): Promise<void> {
    return this.#database.write(this.#ownerWrite((this.#owner = owner)));
  }

  /** @internal Keeps entries of a group. If one of them recalls a message, the store deletes its text. */
  keep(group: string, entries: readonly SealedEntry[]): Promise<void> {
    return this.#database.write({ run: (db) => this.#keep(db, group, entries) });
  }

  async #keep(db: IDBDatabase, group: string, entries: readonly SealedEntry[]): Promise<void> {
    const rows = await Promise.all(entries.map((sealed) => this.#row(group, sealed)));
    if (rows.length === 0) return;
    const [from, to] = [rows[0]?.seq ?? 0, rows.at(-1)?.seq ?? 0];
    const isOther = await this.#isOtherHistory(db, group, from, to, new Map(rows.map(({ seq }, at) => [seq, entries[at]])));
    const transaction = db.transaction("entries", "readwrite");
    const table = transaction.objectStore("entries");
    if (isOther) table.delete(entriesOf(group));
    for (const row of rows) table.put(row);
    const later = await result<EntryRow[]>(table.index("target").getAll(IDBKeyRange.bound([group, from], [group, to])));
    await done(transaction);
    const recalls = [...rows, ...later].filter((row) => row.recalls).map((row) => row.target ?? 0);
    for (const target of new Set(recalls)) await this.#erase(db, group, target);
    this.#kept += rows.length;
    if (this.#kept >= STORE_CHECK_EVERY) await this.#deleteOldest(db);
  }

  /** @internal Returns the last entries before `before`, or the newest ones: in order, and none is missing. */
  page(group: string, before: number | undefined, limit: number): Promise<SealedEntry[]> {
    return this.#database.read(async (db) => {
      const table = db.transaction("entries").objectStore("entries");
      const newest = before === undefined ? (await result(table.openKeyCursor(entriesOf(group), "prev")))?.primaryKey : undefined;
      const end = before ?? ((newest as [string, number] | undefined)?.[1] ?? 0) + 1;
      const rows = await result<EntryRow[]>(table.getAll(IDBKeyRange.bound([group, end - limit], [group, end], false, true)));
      const gap = rows.findLastIndex((row, at) => row.seq !== end - rows.length + at);
      return Promise.all(rows.slice(gap + 1).map((row) => this.#sealedEntry(row)));
    }, []);
  }

  /** @internal Deletes the entries of a group, and the reactions to them. */
  forget(group: string): Promise<void> {
    const run = async (db: IDBDatabase): Promise<void> => {
      const transaction = db.transaction(["entries", "state"], "readwrite");
      transaction.objectStore("entries").delete(entriesOf(group));
      transaction.objectStore("state").delete(RESPONSES + group);
      await done(transaction);
    };
    return this.#database.write({ name: `entries ${group}`, deletes: true, run });
  }

  /** @internal Keeps the reactions to the newest messages of a group, and the numbers of replies. */
  keepResponses(group: string, responses: Uint8Array): Promise<void> {
    return this.#database.write({ run: async (db) => setValue(db, RESPONSES + group, await this.#seal(responses)) });
  }
  /** @internal */
  responses(group: string): Promise<Uint8Array | undefined> {
    return this.#database.read(async (db) => {
      const kept = await value<Uint8Array>(db, RESPONSES + group);
      return kept && this.#unseal(kept);
    }, undefined);
  }

  /** @internal Keeps the list of the user's groups. */
  keepGroups(groups: string): Promise<void> {
    return this.#keepText("conversations", groups);
  }
  /** @internal */
  groups(): Promise<string | undefined> {
    return this.#text("conversations");
  }

  /** @internal Keeps the user's contacts. */
  keepContacts(contacts: string): Promise<void> {
    return this.#keepText("contacts", contacts);
  }
  /** @internal */
  contacts(): Promise<string | undefined> {
    return this.#text("contacts");
  }

  /** @internal Keeps what the user keeps about groups on all devices. */
  keepOwn(own: string): Promise<void> {
    return this.#keepText("own", own);
  }
  /** @internal */
  own(): Promise<string | undefined> {
    return this.#text("own");
  }

  /** @internal Keeps a draft that the server does not have. Undefined: it has it now. */
  keepDraft(group: string, text: string | undefined): Promise<void> {
    return this.#keepText(DRAFT + group, text);
  }
  /** @internal Returns these drafts by group. */
  drafts(): Promise<ReadonlyMap<string, string>> {
    return this.#database.read(async (db) => {
      const table = db.transaction("state").objectStore("state");
      const all = IDBKeyRange.bound(DRAFT, `${DRAFT}\uffff`);
      const [keys, values] = await Promise.all([result(table.getAllKeys(all)), result<Uint8Array[]>(table.getAll(all))]);
      const texts = await Promise.all(values.map(async (value) => new TextDecoder().decode(await this.#unseal(value))));
      texts.forEach((text, at) => this.#database.holds(this.#textWrite(String(keys[at]), text)));
      return new Map(texts.map((text, at) => [String(keys[at]).slice(DRAFT.length), text]));
    }, new Map<string, string>());
  }

  /** @internal Keeps a message, or its new state. */
  keepMessage(message: KeptMessage): Promise<void> {
    return this.#database.write(this.#messageWrite(message));
  }

  /** @internal */
  deleteMessage(id: string): Promise<void> {
    this.#orders.delete(id);
    const run = async (db: IDBDatabase): Promise<void> => {
      const transaction = db.transaction("outbox", "readwrite");
      transaction.objectStore("outbox").delete(id);
      await done(transaction);
    };
    return this.#database.write({ name: UNSENT + id, deletes: true, run });
  }

  /** @internal Takes over the messages of tabs that were closed. Returns them in order. */
  async adopt(): Promise<KeptMessage[]> {
    await this.#database.written;
    const messages = await this.#database.read(async (db) => {
      const living = new Set(await livingTabs());
      const transaction = db.transaction("outbox", "readwrite");
      const table = transaction.objectStore("outbox");
      const rows = await result<MessageRow[]>(table.getAll());
      const orphans = rows.filter((row) => row.tab !== this.tab && !living.has(this.#lock(row.tab)));
      for (const row of orphans) table.put({ ...row, tab: this.tab });
      await done(transaction);
      orphans.sort((a, b) => a.order - b.order);
      return Promise.all(orphans.map(async ({ id, group, bytes }) => {
        const kept = JSON.parse(new TextDecoder().decode(await this.#unseal(bytes)), withBytes) as KeptMessage;
        const clientMsgId = kept.clientMsgId && Uint8Array.from(kept.clientMsgId); // older versions kept an array
        return { ...NO_EXTRAS, ...kept, id, group, clientMsgId };
      }));
    }, []);
    for (const message of messages) this.#database.holds(this.#messageWrite(message));
    return messages;
  }

  /**
   * Returns the newest messages with this text, in one group or in all. It also looks into file names and polls, and
   * ignores case and accents.
   */
  async search(text: string, { group, limit = 50 }: { group?: string; limit?: number } = {}): Promise<(Message & { readonly group: string })[]> {
    const wanted = searchForm(text).trim();
    const found = new Map<string, Message & { readonly group: string }>();
    if (wanted === "") return [];
    const kept = await this.own();
    const own = new Map(kept === undefined ? [] : (JSON.parse(kept) as { groups: [string, Kept][] }).groups);
    const isDeleted = (of: string, seq: number): boolean => isHidden(own.get(of) ?? { hidden: [] }, seq);
    return this.#database.read(async (db) => {
      let before: IDBValidKey | undefined;
      for (;;) {
        const rows = await this.#newest(db, before, STORE_SCAN);
        for (const row of rows) {
          if ((group !== undefined && row.group !== group) || isDeleted(row.group, row.target ?? row.seq)) continue;
          if (!contains(readEntry(await this.#sealedEntry(row)), wanted)) continue;
          const message = await this.#message(db, row.group, row.target ?? row.seq);
          // The text may be that of an earlier version.
          if (message !== undefined && contains(message, wanted)) found.set(`${row.group} ${message.seq}`, { ...message, group: row.group });
        }
        before = rows.at(-1)?.time;
        if (found.size >= limit || rows.length < STORE_SCAN) return [...found.values()].slice(0, limit);
      }
    }, []);
  }

  /** Closes the database, so that this page can delete it. */
  close(): void {
    this.#database.end("the application closed the store");
  }

  /** The newest rows from before this time, and all others of the last one's time. */
  async #newest(db: IDBDatabase, before: IDBValidKey | undefined, count: number): Promise<EntryRow[]> {
    const index = db.transaction("entries").objectStore("entries").index("time");
    const range = before === undefined ? null : IDBKeyRange.upperBound(before, true);
    const rows: EntryRow[] = [];
    return new Promise((resolve, reject) => {
      const request = index.openCursor(range, "prev");
      request.onerror = () => reject(request.error);
      request.onsuccess = () => {
        const cursor = request.result;
        const row = cursor?.value as EntryRow | undefined;
        if (row === undefined || (rows.length >= count && row.time !== rows.at(-1)?.time)) return resolve(rows);
        rows.push(row);
        cursor?.continue();
      };
    });
  }

  /** Reads a message, and its edits and recalls. */
  #versions(db: IDBDatabase, group: string, seq: number): Promise<[EntryRow | undefined, EntryRow[]]> {
    const table = db.transaction("entries").objectStore("entries");
    const changes = table.index("target").getAll(IDBKeyRange.only([group, seq]));
    return Promise.all([result<EntryRow | undefined>(table.get([group, seq])), result<EntryRow[]>(changes)]);
  }

  /** A message with its edits. */
  async #message(db: IDBDatabase, group: string, seq: number): Promise<Message | undefined> {
    const [row, changes] = await this.#versions(db, group, seq);
    if (row === undefined) return undefined;
    const entries: Entry[] = [];
    for (const one of [row, ...changes]) entries.push(readEntry(await this.#sealedEntry(one)));
    const view = new View();
    view.append(entries, 0);
    return view.get(seq);
  }

  /** Whether the server has replaced the history that the store has: the new entries do not fit to it. */
  async #isOtherHistory(db: IDBDatabase, group: string, from: number, to: number, entries: ReadonlyMap<number, SealedEntry | undefined>): Promise<boolean> {
    const table = db.transaction("entries").objectStore("entries");
    const near = await result<EntryRow[]>(table.getAll(IDBKeyRange.bound([group, from - 1], [group, to + 1])));
    for (const row of near) {
      const kept = await this.#sealedEntry(row);
      const [before, same, next] = [-1, 0, 1].map((step) => entries.get(row.seq + step));
      if (same !== undefined) {
        if (!sameBytes(same.chain, kept.chain)) return true;
        continue;
      }
      if (before !== undefined && !follows(kept, before.chain)) return true;
      if (next !== undefined && !follows(next, kept.chain)) return true;
    }
    return false;
  }

  /** Deletes the texts of a message and of its edits. */
  async #erase(db: IDBDatabase, group: string, seq: number): Promise<void> {
    const [row, changes] = await this.#versions(db, group, seq);
    const rows = [...(row === undefined ? [] : [row]), ...changes.filter((change) => !change.recalls)];
    const without = await Promise.all(rows.map(async (one) => {
      const sealed = erased(await this.#sealedEntry(one));
      return { ...one, bytes: await this.#seal(toBinary(SealedEntrySchema, sealed)) };
    }));
    const transaction = db.transaction("entries", "readwrite");
    for (const one of without) transaction.objectStore("entries").put(one);
    await done(transaction);
  }

  /** Deletes what is too old, and the oldest tenth if there is too much. A wrong clock of the device deletes nothing. */
  async #deleteOldest(db: IDBDatabase): Promise<void> {
    this.#kept = 0;
    const newest = (await this.#newest(db, undefined, 1))[0]?.time ?? 0;
    await this.#deleteBefore(db, newest - (this.#options.maxAge ?? STORE_AGE_MS));
    const index = db.transaction("entries").objectStore("entries").index("time");
    const [count, sample] = await Promise.all([result(index.count()), result<EntryRow[]>(index.getAll(null, STORE_SCAN))]);
    const bytes = sample.reduce((sum, row) => sum + row.bytes.length + 100, 0);
    if ((bytes / Math.max(1, sample.length)) * count <= (this.#options.maxBytes ?? STORE_BYTES)) return;
    await deleteShare(db, 0.1);
  }

  async #deleteBefore(db: IDBDatabase, time: number): Promise<void> {
    const transaction = db.transaction("entries", "readwrite");
    const request = transaction.objectStore("entries").index("time").openCursor(IDBKeyRange.upperBound(time, true));
    request.onsuccess = () => {
      request.result?.delete();
      request.result?.continue();
    };
    await done(transaction);
  }

  async #row(group: string, sealed: SealedEntry): Promise<EntryRow> {
    const { kind, seq, time, header } = readEntry(sealed);
    const bytes = await this.#seal(toBinary(SealedEntrySchema, sealed));
    const row = { group, seq, time, bytes };
    if (kind !== "edit" && kind !== "recall") return row;
    return { ...row, target: Number(header.target), recalls: kind === "recall" };
  }

  async #sealedEntry(row: EntryRow): Promise<SealedEntry> {
    return fromBinary(SealedEntrySchema, await this.#unseal(row.bytes));
  }

  async #seal(bytes: Uint8Array): Promise<Uint8Array> {
    if (this.#key === undefined) return bytes;
    const iv = randomBytes(IV) as Uint8Array<ArrayBuffer>;
    const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, this.#key, bytes as BufferSource);
    const all = new Uint8Array(IV + sealed.byteLength);
    all.set(iv);
    all.set(new Uint8Array(sealed), IV);
    return all;
  }

  async #unseal(bytes: Uint8Array): Promise<Uint8Array> {
    if (this.#key === undefined) return bytes;
    const parts = { name: "AES-GCM", iv: bytes.slice(0, IV) };
    return new Uint8Array(await crypto.subtle.decrypt(parts, this.#key, bytes.slice(IV)));
  }

  #lock(tab: string): string {
    return `folkmoot ${this.name} tab ${tab}`;
  }

  #deviceWrite(device: bigint): Write {
    return { name: "device", isOnlyCopy: true, run: (db) => setValue(db, "device", device) };
  }

  #ownerWrite(owner: Owner): Write {
    return { name: "owner", isOnlyCopy: true, run: (db) => this.#checkOwner(db).then(() => setValue(db, "owner", owner)) };
  }

  #messageWrite({ id, group, ...rest }: KeptMessage): Write {
    const order = this.#orders.get(id) ?? ++this.#order;
    this.#orders.set(id, order);
    const run = async (db: IDBDatabase): Promise<void> => {
      const text = JSON.stringify(rest, (_, field: unknown) => (field instanceof Uint8Array ? { bytes: [...field] } : field));
      const bytes = await this.#seal(new TextEncoder().encode(text));
      const transaction = db.transaction("outbox", "readwrite");
      const table = transaction.objectStore("outbox");
      const known = await result<MessageRow | undefined>(table.get(id));
      table.put({ id, order: known?.order ?? order, tab: this.tab, group, bytes } satisfies MessageRow);
      await done(transaction);
    };
    return { name: UNSENT + id, isOnlyCopy: true, run };
  }

  /** Without a text, it deletes the key. */
  #textWrite(key: string, text: string | undefined): Write {
    const run = async (db: IDBDatabase): Promise<void> => {
      await setValue(db, key, text === undefined ? undefined : await this.#seal(new TextEncoder().encode(text)));
    };
    return { name: key, isOnlyCopy: key.startsWith(DRAFT), deletes: text === undefined, run };
  }

  #keepText(key: string, text: string | undefined): Promise<void> {
    return this.#database.write(this.#textWrite(key, text));
  }

  #text(key: string): Promise<string | undefined> {
    return this.#database.read(async (db) => {
      const kept = await value<Uint8Array>(db, key);
      if (kept === undefined) return undefined;
      const text = new TextDecoder().decode(await this.#unseal(kept));
      this.#database.holds(this.#textWrite(key, text));
      return text;
    }, undefined);
  }
}

/**
 * Keeps what the user has seen and what the user has written. A store never rejects: if its database fails, the client
 * works from memory, and `problem` says why.
 */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { concatBytes } from "@noble/hashes/utils.js";
import { NO_EXTRAS } from "../attachments.ts";
import { anonymized, blanked, bodyHash, follows, isAnonymous, readEntry, type Entry } from "../entry.ts";
import { asError } from "../errors.ts";
import { SealedEntrySchema, type SealedEntry } from "../gen/folkmoot/v1/entry_pb.ts";
import { hex, isEncrypted, randomBytes, sameBytes } from "../ids.ts";
import { HANDOVERS_MAX, STORE_AGE_MS, STORE_BYTES, STORE_CHECK_EVERY, STORE_SCAN, TAB_ANSWER_MS } from "../limits.ts";
import { CHANGE, HANDED_OVER, decode, encode, type Waiting } from "../outbox_records.ts";
import { isHidden, type Kept } from "../own_values.ts";
import type { Bearer } from "../claims.ts";
import { View, type Message } from "../view.ts";
import { Database, type Write } from "./database.ts";
import { ALL_TABS, SECRET, Unusable, type Driver, type EntryRow, type Tables } from "./tables.ts";

export interface StoreLimits {
  /** Size above which the store deletes the oldest messages. Default: 500 MB. */
  maxBytes?: number;
  /** Age in milliseconds above which the store deletes messages. Default: a year. */
  maxAge?: number;
}

/** A stored message that a search has found. `SearchHit` explains the fields. */
type StoredHit = Message & { readonly group: string; readonly rank: number; readonly words: readonly string[] };

/** Encrypts and decrypts with the key of a store. */
export interface Cipher {
  seal(bytes: Uint8Array): Promise<Uint8Array>;
  unseal(bytes: Uint8Array): Promise<Uint8Array>;
}

/** Whose store it is. */
export interface Owner {
  readonly cluster: string;
  readonly user: string;
}

/** What lets a client tell without a connection whether its user owns the store. */
export interface Claim {
  /** Whom the owner's last token has named. */
  readonly bearer?: Bearer;
  /** Whether the last user who was seen with this store was not its owner. */
  readonly isContested?: boolean;
}

/** The lists that a store keeps whole. `own` is the user's private state of all groups. */
type ListName = "conversations" | "contacts" | "own";

/** Start of the keys of drafts. The group's id follows. */
const DRAFT = "draft ";
/** The same for reactions. */
const RESPONSES = "responses ";
/** The same for the mark that no entries of a group lie before a gap. */
const GAPLESS = "gapless ";
/** The same for notes. */
const NOTE = "note ";
/** Older clients keep reactions, recalls and marks under these. */
const OLD_CHANGES = ["deferred ", "read mark ", "thread mark "] as const;
/** Starts of the keys of what the user has written or decided, and no server has. Never a whole note: others write in it too. */
export const UNSENT_VALUES: readonly string[] = [DRAFT, CHANGE, OLD_CHANGES[0], `${NOTE}unsent-text `];
const IV = 12;
const KEY_CHECK = new TextEncoder().encode("folkmoot");

/** The same entry without its text. The chain still proves the others. */
function erased(sealed: SealedEntry): SealedEntry {
  if (sealed.bodyHash.length > 0) return sealed;
  if (isAnonymous(sealed)) return blanked(sealed);
  const hash = bodyHash(sealed.salt, sealed.body);
  return create(SealedEntrySchema, { header: sealed.header, bodyHash: hash, chain: sealed.chain });
}

/** The write of a single value that no server has. */
const valueWrite = (name: string, value: unknown): Write => ({ name, isOnlyCopy: true, run: (db) => db.setValue(name, value) });

/** Start of the names of writes to the outbox. The id of the record follows. */
const UNSENT = "unsent ";

/** Keeps the id of a message that leaves the outbox, with a running number. */
async function rememberHandover(db: Tables, id: string): Promise<void> {
  if ((await db.value(id)) !== undefined) return; // each tab deletes the message
  const known = (await db.values(HANDED_OVER)).map(([key, bytes]) => ({ key, number: Number(new TextDecoder().decode(bytes)) }));
  const next = Math.max(0, ...known.map(({ number }) => number)) + 1;
  await db.setValue(id, new TextEncoder().encode(`${next}`));
  for (const { key, number } of known) if (number <= next - HANDOVERS_MAX) await db.setValue(key, undefined);
}

/** Earlier versions kept entries before a gap, in which any of them may have been recalled. Deletes these, once for each group. */
async function deleteBeforeOldGap(db: Tables, group: string): Promise<void> {
  if ((await db.value(GAPLESS + group)) !== undefined) return;
  for (let to = await db.lastSeq(group); to > 0; to -= STORE_SCAN) {
    const seqs = new Set((await db.entries(group, to - STORE_SCAN + 1, to)).map(({ seq }) => seq));
    if (seqs.size === STORE_SCAN) continue;
    while (seqs.has(to)) to--;
    if (to > 0) await db.deleteEntries(group, to);
    break;
  }
  await db.setValue(GAPLESS + group, new Uint8Array([1]));
}

/** A `BrowserStore` or a `SqliteStore`. They differ only in their database. */
export abstract class Store {
  /** @internal Opens entries of an encrypted conversation. A client with encryption sets it. */
  openEntries: ((group: string, entries: readonly SealedEntry[], isNewestPage: boolean) => Promise<void>) | undefined;
  readonly #limits: StoreLimits;
  readonly #database: Database;
  readonly #rawKey: Uint8Array | undefined;
  #tab: string | undefined;
  #key: CryptoKey | undefined;
  /** The user of this store's client. */
  #owner: Owner | undefined;
  #kept = 0;
  /** Resolves when the calls of `withFiles` until now have ended. */
  #filesWritten: Promise<unknown> = Promise.resolve();

  /** @internal With a `key`, the store seals texts and names. */
  constructor(driver: Driver, limits: StoreLimits, key?: Uint8Array) {
    this.#limits = limits;
    this.#rawKey = key;
    this.#database = new Database(driver, (db) => this.#check(db));
  }

  /** Identifies this tab, or this run of the app. */
  get tab(): string {
    return (this.#tab ??= hex(randomBytes(8))); // a phone has random numbers only when it has a client
  }

  /** @internal Names the channel of the tabs that share this store and one session. */
  get channel(): string | undefined {
    return undefined;
  }

  /**
   * @internal Names the IndexedDB database for the files of unsent messages, if the store has one. It is a database of
   * its own, so that a large file delays no other write. The store deletes it with its unsent messages.
   */
  get filesName(): string | undefined {
    return undefined;
  }

  /**
   * @internal Runs `work`, which uses that database, after the earlier ones and once the store has opened for its owner.
   * `work` gets a cipher if the store has a key. Resolves with undefined if it fails, or if the store is closed or foreign.
   */
  withFiles<T>(work: (cipher: Cipher | undefined) => Promise<T>): Promise<T | undefined> {
    const isOpen = (): Promise<boolean> => this.#database.read(async () => true, false);
    const cipher: Cipher = { seal: (bytes) => this.#seal(bytes), unseal: (bytes) => this.#unseal(bytes) };
    // The first check waits for the lock of this client. The second one notices a deletion during the earlier work.
    const done = Promise.all([isOpen(), this.#filesWritten])
      .then(async ([isOwner]) => (isOwner && (await isOpen()) ? work(this.#key && cipher) : undefined))
      .catch(() => undefined);
    this.#filesWritten = done;
    return done;
  }

  /** @internal Whether all users of the device get this same store, because the application has not named it. */
  get isShared(): boolean {
    return false;
  }

  /** @internal Whether reads and writes wait until the client knows that its user is the owner. */
  get isLocked(): boolean {
    return this.#database.isLocked;
  }
  /** @internal Lets reads and writes wait for `verdict`. Resolves when the earlier writes have ended. */
  lock(verdict: Promise<boolean>): Promise<void> {
    return this.#database.lock(verdict);
  }

  /** Why the client works without this store, or why the store lacks something. Undefined again when this is over. */
  get problem(): string | undefined {
    return this.#database.problem;
  }

  /** Resolves when the writes until now have ended. */
  get written(): Promise<void> {
    return this.#database.written;
  }

  /** @internal Opens the database. */
  open(): Promise<void> {
    return this.#database.read(async () => {}, undefined);
  }

  /** @internal Closes the database while the app sleeps. */
  pause(): void {
    this.#database.pause();
  }

  /** @internal Opens it again. If the system has deleted it meanwhile, the store writes what it still knows. */
  resume(): void {
    this.#database.recover();
  }

  /** Checks that a new connection leads to a database with this key and of this user. */
  async #check(db: Tables): Promise<void> {
    const key = this.#rawKey;
    try {
      this.#key ??= key && await crypto.subtle.importKey("raw", key as BufferSource, "AES-GCM", false, ["encrypt", "decrypt"]);
    } catch (error) {
      throw new Unusable(`it cannot use the key: ${asError(error).message}`);
    }
    const check = await db.value<Uint8Array>("key");
    if (check === undefined) await db.setValue("key", await this.#seal(KEY_CHECK));
    const opened = check === undefined ? KEY_CHECK : await this.#unseal(check).catch(() => undefined);
    if (opened === undefined || !sameBytes(opened, KEY_CHECK)) throw new Unusable("it was sealed with another key, or without one");
    await this.#checkOwner(db);
    if ((await db.values("expiry ")).length > 0) {
      // Before the first read, so that nobody sees what has expired while the app was closed.
      await import("../expiry.ts").then(({ expireStore }) => expireStore(this, db, (row) => this.#rewritten(row))).catch(() => {});
    }
  }

  /** The client checks this too, but not if the database failed when it started. */
  async #checkOwner(db: Tables): Promise<void> {
    const [kept, owner] = [await db.value<Owner>("owner"), this.#owner];
    if (kept === undefined || owner === undefined) return;
    if (kept.user !== owner.user || kept.cluster !== owner.cluster) throw new Unusable("it belongs to another user");
  }

  /** @internal */
  async device(): Promise<bigint | undefined> {
    const device = await this.#database.read((db) => db.value<bigint>("device"), undefined);
    if (device !== undefined) this.#database.holds(valueWrite("device", device));
    return device;
  }
  /** @internal Returns the stored id, or else stores this one. Tabs that start together get the same. */
  async claimDevice(drawn: bigint): Promise<bigint> {
    const claim = async (): Promise<bigint> => (await this.device()) ?? this.rememberDevice(drawn).then(() => drawn);
    const locks = this.channel === undefined ? undefined : globalThis.navigator?.locks;
    return (await this.device()) ?? locks?.request(`${this.channel} device`, claim).catch(claim) ?? claim();
  }
  /** @internal */
  rememberDevice(device: bigint): Promise<void> {
    return this.#database.write(valueWrite("device", device));
  }
  /** @internal */
  async owner(): Promise<Owner | undefined> {
    const owner = await this.#database.readDespiteLock((db) => db.value<Owner>("owner"), undefined);
    if (owner !== undefined) this.#database.holds(this.#ownerWrite((this.#owner = owner)));
    return owner;
  }
  /** @internal */
  rememberOwner(owner: Owner): Promise<void> {
    return this.#database.write(this.#ownerWrite((this.#owner = owner)));
  }

  /** @internal */
  async claim(): Promise<Claim> {
    const claim = await this.#database.readDespiteLock((db) => db.value<Claim>("claim"), undefined);
    if (claim !== undefined) this.#database.holds(valueWrite("claim", claim), true);
    return claim ?? {};
  }
  /** @internal Writes also while the store is locked. If that fails, the next client finds the earlier claim. */
  rememberClaim(claim: Claim): Promise<void> {
    const write = valueWrite("claim", claim);
    this.#database.holds(write, true);
    return this.#database.readDespiteLock(write.run, undefined);
  }

  /** @internal Keeps entries of a group. If one of them recalls a message, the store deletes its text. After a gap, it deletes the earlier ones. */
  keep(group: string, entries: readonly SealedEntry[]): Promise<void> {
    return this.#database.write({ run: (db) => this.#keep(db, group, entries) });
  }

  async #keep(db: Tables, group: string, entries: readonly SealedEntry[]): Promise<void> {
    const rows = await Promise.all(entries.map((sealed) => this.#row(db, group, sealed)));
    if (rows.length === 0) return;
    await deleteBeforeOldGap(db, group);
    const [from, to] = [rows[0]?.seq ?? 0, rows.at(-1)?.seq ?? 0];
    const isOther = await this.#isOtherHistory(db, group, from, to, new Map(rows.map(({ seq }, at) => [seq, entries[at]])));
    // The entries that the client has skipped may have recalled any earlier message.
    if (isOther || (await db.lastSeq(group)) < from - 1) await db.deleteEntries(group);
    // One write: if the app ends meanwhile, the store must not have a recall and still the recalled text.
    const bySeq = new Map(rows.map((row) => [row.seq, row]));
    const recalls = [...rows, ...(await db.changes(group, from, to))].filter((row) => row.recalls);
    for (const target of new Set(recalls.map((row) => row.target ?? 0))) {
      const versions = [...(await this.#versions(db, group, target)), ...rows.filter((row) => row.seq === target || row.target === target)];
      let reduced = erased;
      for (const row of versions) if (row.recalls && readEntry(await this.#sealedEntry(row)).header.forgets) reduced = blanked;
      for (const row of versions) if (!row.recalls || row.seq === target) bySeq.set(row.seq, await this.#rewritten(row, reduced));
    }
    // A recall without a target lists the messages that lose only their nicks.
    for (const list of rows.filter((row) => row.recalls && row.target === 0)) {
      for (const seq of readEntry(await this.#sealedEntry(list)).header.anonymizes.map(Number)) {
        const versions = [...(await this.#versions(db, group, seq)), ...rows.filter((row) => row.seq === seq || row.target === seq)];
        for (const row of versions) if (!row.recalls) bySeq.set(row.seq, await this.#rewritten(bySeq.get(row.seq) ?? row, anonymized));
      }
    }
    await db.putEntries([...bySeq.values()].sort((a, b) => a.seq - b.seq));
    this.#kept += rows.length;
    if (this.#kept >= STORE_CHECK_EVERY) await this.#deleteOldest(db);
  }

  /** @internal Returns the last entries before `before`, or the newest ones: in order, and none is missing. */
  page(group: string, before: number | undefined, limit: number): Promise<SealedEntry[]> {
    return this.#database.read(async (db) => {
      const end = before ?? (await db.lastSeq(group)) + 1;
      const rows = await db.entries(group, end - limit, end - 1);
      const mayHaveOldGap = before === undefined && rows.length > 0 && (await db.value(GAPLESS + group)) === undefined;
      if (mayHaveOldGap) void this.#database.write({ run: (later) => deleteBeforeOldGap(later, group) });
      const gap = rows.findLastIndex((row, at) => row.seq !== end - rows.length + at);
      return this.#openedEntries(group, rows.slice(gap + 1), before === undefined);
    }, []);
  }

  /** @internal Returns the latest edit or the recall of each message with these seqs. */
  latestChanges(group: string, from: number, to: number): Promise<SealedEntry[]> {
    return this.#database.read(async (db) => {
      const latest = new Map((await db.changes(group, from, to)).map((row) => [row.target, row]));
      return this.#openedEntries(group, [...latest.values()]);
    }, []);
  }

  /** @internal Deletes the entries of a group, and the reactions to them. */
  forget(group: string): Promise<void> {
    const run = async (db: Tables): Promise<void> => {
      await db.setValue(RESPONSES + group, undefined);
      await db.deleteEntries(group);
    };
    return this.#database.write({ name: `entries ${group}`, deletes: true, run });
  }

  /** @internal Runs a write of `expiry.ts`. */
  change(run: (db: Tables, erase: (row: EntryRow) => Promise<EntryRow>) => Promise<void>): Promise<void> {
    return this.#database.write({ run: (db) => run(db, (row) => this.#rewritten(row)) });
  }

  /** @internal Reads keys. It rejects, because a store that fails must not count as empty. */
  async secret(name: string): Promise<Uint8Array | undefined> {
    const found = await this.#database.read<Uint8Array | undefined | null>(async (db) => {
      const kept = await db.value<Uint8Array>(SECRET + name);
      if (kept !== undefined && !ArrayBuffer.isView(kept)) throw new Unusable("the application has encrypted it");
      return kept && this.#unseal(kept);
    }, null);
    if (found === null) throw new Error(this.problem);
    return found;
  }
  /** @internal */
  async secretNames(): Promise<string[]> {
    const rows = await this.#database.read<[string, Uint8Array][] | null>((db) => db.values(SECRET), null);
    if (rows === null) throw new Error(this.problem);
    return rows.map(([key]) => key.slice(SECRET.length));
  }
  /** @internal Writes keys, or rejects. The write is not repeated: another tab may have newer ones by then. */
  async keepSecret(name: string, bytes: Uint8Array | undefined): Promise<void> {
    let isKept = false;
    const run = async (db: Tables): Promise<void> => {
      await db.setValue(SECRET + name, bytes && (await this.#seal(bytes)));
      isKept = true;
    };
    await this.#database.write({ isOnlyCopy: true, run });
    if (!isKept) throw new Error(this.problem);
  }
  /** @internal Writes the latest value of these keys again if the system deletes the database. */
  holdSecret(name: string, latest: () => Uint8Array | undefined): void {
    const run = async (db: Tables): Promise<void> => {
      const bytes = latest();
      if (bytes !== undefined && (await db.value(SECRET + name)) === undefined) await db.setValue(SECRET + name, await this.#seal(bytes));
    };
    this.#database.holds({ name: SECRET + name, isOnlyCopy: true, run });
  }

  /** @internal Keeps the reactions to the newest messages of a group, and the numbers of replies. */
  keepResponses(group: string, responses: Uint8Array): Promise<void> {
    return this.#database.write({ run: async (db) => db.setValue(RESPONSES + group, await this.#seal(responses)) });
  }
  /** @internal */
  responses(group: string): Promise<Uint8Array | undefined> {
    return this.#database.read(async (db) => {
      const kept = await db.value<Uint8Array>(RESPONSES + group);
      return kept && this.#unseal(kept);
    }, undefined);
  }

  /** @internal Keeps the JSON text of one of the user's lists. */
  keepList(name: ListName, json: string): Promise<void> {
    return this.#keepText(name, json);
  }
  /** @internal */
  list(name: ListName): Promise<string | undefined> {
    return this.#database.read(async (db) => {
      const kept = await db.value<Uint8Array>(name);
      return kept && this.#heldText(name, kept);
    }, undefined);
  }

  /** @internal Keeps a draft that the server does not have. Undefined: it has it now. */
  keepDraft(group: string, text: string | undefined): Promise<void> {
    return this.#keepText(DRAFT + group, text);
  }
  /** @internal Returns these drafts by group. */
  drafts(): Promise<ReadonlyMap<string, string>> {
    return this.#database.read(async (db) => {
      const drafts = new Map<string, string>();
      for (const [key, bytes] of await db.values(DRAFT)) drafts.set(key.slice(DRAFT.length), await this.#heldText(key, bytes));
      return drafts;
    }, new Map<string, string>());
  }

  /** @internal Keeps a text under one of the keys of `Notebook`. Undefined deletes it. */
  keepNote(key: string, text: string | undefined): Promise<void> {
    return this.#keepText(NOTE + key, text);
  }
  /** @internal Returns those whose keys begin like this. */
  async notes(prefix: string): Promise<ReadonlyMap<string, string>> {
    await this.written;
    return this.#database.read(async (db) => {
      const notes = new Map<string, string>();
      for (const [key, bytes] of await db.values(NOTE + prefix)) notes.set(key.slice(NOTE.length), await this.#textOf(bytes));
      return notes;
    }, new Map<string, string>());
  }

  /** @internal Keeps a record of the outbox, or its new state. */
  keepUnsent(record: Waiting): Promise<void> {
    return this.#database.write(this.#unsentWrite(record));
  }
  /** @internal Writes a record of another tab again if the system deletes the database. */
  holdUnsent(record: Waiting): void {
    this.#database.holds(this.#unsentWrite(record), true);
  }
  /** @internal */
  deleteUnsent(id: string): Promise<void> {
    const run = async (db: Tables): Promise<void> => {
      if (id.startsWith(HANDED_OVER)) await rememberHandover(db, id);
      await (id.startsWith(CHANGE) ? db.setValue(id, undefined) : db.deleteMessage(id));
    };
    return this.#database.write({ name: UNSENT + id, deletes: true, run });
  }

  /** @internal Returns the records of the outbox, or the one with this id. With a `problem`, some may be missing. */
  async unsent(only?: string): Promise<Waiting[]> {
    this.#database.recover(); // a database that the system has emptied says nothing about other tabs
    if (only === undefined) await this.#takeOverOld();
    await this.written;
    return this.#database.read(async (db) => {
      const messages = (await db.messages(only)).filter(({ tab }) => tab === ALL_TABS).map(async ({ id, group, order, bytes }) => {
        const kept = decode<Waiting>(await this.#textOf(bytes));
        const clientMsgId = kept.clientMsgId && Uint8Array.from(kept.clientMsgId); // older versions kept an array
        return Object.assign({ ...NO_EXTRAS, kind: "message", order, version: 0 }, kept, { id, group, clientMsgId });
      });
      const changes = (await db.values(only ?? CHANGE)).filter(([key]) => key.startsWith(CHANGE) && key === (only ?? key));
      return Promise.all([...messages, ...changes.map(async ([, bytes]) => decode<Waiting>(await this.#textOf(bytes)))]);
    }, []);
  }

  /** Moves unsent changes that older SDKs have stored into the outbox. An older client that is still open keeps its messages. */
  async #takeOverOld(): Promise<void> {
    const records = await this.#database.read(async (db) => {
      if ((await db.messages()).some(({ tab }) => tab !== ALL_TABS)) await db.adopt(ALL_TABS);
      const tip = async (group: string) => {
        const seq = await db.lastSeq(group);
        const [row] = await db.entries(group, seq, seq);
        return row && { seq, chain: (await this.#sealedEntry(row)).chain };
      };
      const old = (await Promise.all(OLD_CHANGES.map((start) => db.values(start)))).flat();
      return Promise.all(old.map(async ([key, bytes]) => {
        const { recordOf } = await import("./old_changes.ts");
        return [key, await recordOf(key, await this.#textOf(bytes), tip)] as const;
      }));
    }, []);
    for (const [key, record] of records) {
      await this.keepUnsent(record);
      if (this.problem === undefined) await this.#keepText(key, undefined);
    }
  }

  /** @internal Runs `work`, which must not reject, while no other tab does for this name. It does not wait for a frozen tab. */
  async alone(name: string, work: () => Promise<void>): Promise<void> {
    const locks = this.channel === undefined ? undefined : globalThis.navigator?.locks;
    await (locks?.request(`${this.channel} ${name}`, { signal: AbortSignal.timeout(TAB_ANSWER_MS) }, work).catch(work) ?? work());
  }

  /**
   * Whether the message with this `handoverId` is in the outbox of any tab, or has left it. Delete a posted message from
   * your own queue after `written`. If the app ends before that, ask this before you post it again.
   */
  async hasTaken(handoverId: string): Promise<boolean> {
    const id = HANDED_OVER + handoverId;
    await this.written;
    // In this order, a message that leaves meanwhile is found too.
    return this.#database.read(async (db) => (await db.messages(id)).length > 0 || (await db.value(id)) !== undefined, false);
  }

  /**
   * Returns the messages with these words, in one group or in all. It finds what the server finds, in the same order,
   * but knows no filters and no typos. Once `isEnough` returns true, it ends with what it has found so far. Once `isAnswered`
   * does, it looks only into encrypted conversations.
   */
  async search(
    text: string, { group, limit = 50, isEnough, isAnswered }: { group?: string | undefined; limit?: number; isEnough?: () => boolean; isAnswered?: () => boolean } = {},
  ): Promise<StoredHit[]> {
    if (text.trim() === "") return [];
    const { findIn, parseQuery, searchForm } = await import("../search.ts");
    const query = parseQuery(searchForm(text));
    if (query.isEmpty) return [];
    let found = new Map<string, StoredHit>();
    const kept = await this.list("own");
    const own = new Map(kept === undefined ? [] : (JSON.parse(kept) as { groups: [string, Kept][] }).groups);
    const isDeleted = (of: string, seq: number): boolean => isHidden(own.get(of) ?? { hidden: [] }, seq);
    return this.#database.read(async (db) => {
      let before: number | undefined;
      for (;;) {
        const rows = await db.newest(before, STORE_SCAN);
        const isWanted = (row: EntryRow): boolean =>
          (group ?? row.group) === row.group && !isDeleted(row.group, row.target ?? row.seq) && (isEncrypted(row.group) || before === undefined || isAnswered?.() !== true);
        for (const row of await this.#containing(rows.filter(isWanted), (entry) => findIn(entry, query) !== undefined)) {
          const message = await this.#message(db, row.group, row.target ?? row.seq);
          // The text may be that of an earlier version.
          const match = message && findIn(message, query);
          if (message && match) found.set(`${row.group} ${message.seq}`, { ...message, ...match, group: row.group });
        }
        before = rows.at(-1)?.time;
        const best = [...found].sort(([, a], [, b]) => a.rank - b.rank).slice(0, limit);
        // An older message can only displace a hit that is not exact.
        const isFull = best.length >= limit && best.every(([, hit]) => hit.rank === 0);
        if (isFull || rows.length < STORE_SCAN || isEnough?.() === true) return best.map(([, hit]) => hit);
        found = new Map(best);
      }
    }, []);
  }

  /** Finishes the writes and closes the database. Close the client first. When it resolves, you can delete the database. */
  async close(): Promise<void> {
    this.#database.beginClosing();
    await this.written;
    await this.written; // the latest text of a draft waits for the write before it
    await this.#filesWritten;
    this.abandon();
  }

  /** Closes the database at once, and drops the queued writes: for data that you are about to delete. */
  abandon(): void {
    this.#database.end("the application closed the store");
  }

  /** Closes the store and deletes all in it, also unsent messages and keys. Close the client first, or use `client.signOut`. */
  delete(): Promise<void> {
    this.#database.end("the application deleted the store");
    return this.#database.erase();
  }

  /** The rows whose entries match. Those of one group are opened together. */
  async #containing(rows: readonly EntryRow[], matches: (entry: Entry) => boolean): Promise<EntryRow[]> {
    const found = new Set<EntryRow | undefined>();
    for (const group of new Set(rows.map((row) => row.group))) {
      const some = rows.filter((row) => row.group === group);
      for (const [at, sealed] of (await this.#openedEntries(group, some)).entries()) if (matches(readEntry(sealed))) found.add(some[at]);
    }
    return rows.filter((row) => found.has(row));
  }

  /** Reads a message, and its edits and recalls. */
  async #versions(db: Tables, group: string, seq: number): Promise<EntryRow[]> {
    return (await Promise.all([db.entries(group, seq, seq), db.changes(group, seq, seq)])).flat();
  }

  /** A message with its edits. */
  async #message(db: Tables, group: string, seq: number): Promise<Message | undefined> {
    const entries = (await this.#openedEntries(group, await this.#versions(db, group, seq))).map(readEntry);
    const view = new View();
    view.append(entries, 0);
    return view.get(seq);
  }

  /** Whether the server has replaced the history that the store has: the new entries do not fit to it. */
  async #isOtherHistory(db: Tables, group: string, from: number, to: number, entries: ReadonlyMap<number, SealedEntry | undefined>): Promise<boolean> {
    for (const row of await db.entries(group, from - 1, to + 1)) {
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

  async #rewritten(row: EntryRow, reduced = erased): Promise<EntryRow> {
    return { ...row, bytes: await this.#seal(toBinary(SealedEntrySchema, reduced(await this.#sealedEntry(row)))) };
  }

  /** Deletes what is too old, and the oldest tenth if there is too much. A wrong clock of the device deletes nothing. */
  async #deleteOldest(db: Tables): Promise<void> {
    this.#kept = 0;
    const newest = (await db.newest(undefined, 1))[0]?.time ?? 0;
    await db.deleteBefore(newest - (this.#limits.maxAge ?? STORE_AGE_MS));
    if ((await db.size()) > (this.#limits.maxBytes ?? STORE_BYTES)) await db.deleteShare(0.1);
  }

  /** Also notes the timer of the entry, as `expiry.ts` reads it. */
  async #row(db: Tables, group: string, sealed: SealedEntry): Promise<EntryRow> {
    const { kind, seq, time, header } = readEntry(sealed);
    if (header.eraseAtMs > 0n) await db.setValue(`expiry ${group} ${seq}`, new TextEncoder().encode(`${header.eraseAtMs}`));
    const bytes = await this.#seal(toBinary(SealedEntrySchema, sealed));
    const row = { group, seq, time, bytes };
    if (kind !== "edit" && kind !== "recall") return row;
    return { ...row, target: Number(header.target), recalls: kind === "recall" };
  }

  /** Returns none of an encrypted conversation if nothing can check them. */
  async #openedEntries(group: string, rows: readonly EntryRow[], isNewestPage = false): Promise<SealedEntry[]> {
    const entries = await Promise.all(rows.map((row) => this.#sealedEntry(row)));
    if (!isEncrypted(group)) return entries;
    return this.openEntries?.(group, entries, isNewestPage).then(() => entries, () => []) ?? [];
  }

  async #sealedEntry(row: EntryRow): Promise<SealedEntry> {
    return fromBinary(SealedEntrySchema, await this.#unseal(row.bytes));
  }

  async #seal(bytes: Uint8Array): Promise<Uint8Array> {
    if (this.#key === undefined) return bytes;
    const iv = randomBytes(IV) as Uint8Array<ArrayBuffer>;
    const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, this.#key, bytes as BufferSource);
    return concatBytes(iv, new Uint8Array(sealed));
  }

  async #unseal(bytes: Uint8Array): Promise<Uint8Array> {
    if (this.#key === undefined) return bytes;
    const parts = { name: "AES-GCM", iv: bytes.slice(0, IV) };
    return new Uint8Array(await crypto.subtle.decrypt(parts, this.#key, bytes.slice(IV)));
  }

  #ownerWrite(owner: Owner): Write {
    return { name: "owner", isOnlyCopy: true, run: (db) => this.#checkOwner(db).then(() => db.setValue("owner", owner)) };
  }

  /** Older clients take each row of the table for a message, so changes are among the values. */
  #unsentWrite(record: Waiting): Write {
    const { id, group, order } = record;
    const run = async (db: Tables): Promise<void> => {
      const bytes = await this.#seal(new TextEncoder().encode(encode(record)));
      await (id.startsWith(CHANGE) ? db.setValue(id, bytes) : db.putMessage({ id, order, tab: ALL_TABS, group, bytes }));
    };
    return { name: UNSENT + id, isOnlyCopy: true, run };
  }

  /** Without a text, it deletes the key. */
  #textWrite(key: string, text: string | undefined): Write {
    const run = async (db: Tables): Promise<void> => {
      await db.setValue(key, text === undefined ? undefined : await this.#seal(new TextEncoder().encode(text)));
    };
    return { name: key, isOnlyCopy: [DRAFT, `${NOTE}unsent`].some((prefix) => key.startsWith(prefix)), deletes: text === undefined, run };
  }

  async #textOf(bytes: Uint8Array): Promise<string> {
    return new TextDecoder().decode(await this.#unseal(bytes));
  }

  #keepText(key: string, text: string | undefined): Promise<void> {
    return this.#database.write(this.#textWrite(key, text));
  }

  /** Decodes a text, and remembers it in case the system deletes the database. */
  async #heldText(key: string, bytes: Uint8Array): Promise<string> {
    const text = await this.#textOf(bytes);
    this.#database.holds(this.#textWrite(key, text));
    return text;
  }
}

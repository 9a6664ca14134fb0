/**
 * Encrypts what the browser keeps for a user whose session has ended: the keys of encrypted conversations, and unsent
 * messages, files and drafts. The node gives the account's key only to a signed-in browser, so the user's next sign-in
 * restores them. Each record is encrypted in place, and none is ever deleted, because it may be the only copy.
 */
import { hex, sameBytes } from "../../../../client-sdk/web/src/ids.ts";
import { decode, encode } from "../../../../client-sdk/web/src/outbox_records.ts";
import { read, write } from "../account.ts";

/** Prefix of the `localStorage` item that holds the account's key while the user is signed in. The store's name follows. */
const KEY = "folkmoot account key of ";
/** Prefix of the `localStorage` item that exists while records may be encrypted. The store's name follows. */
const ENCRYPTED = "folkmoot encrypted store ";
const IV_BYTES = 12;
/** The records of the table `state` that only identify the store, its user and its device. */
const IDENTIFIERS: readonly IDBValidKey[] = ["instance", "device", "owner", "claim"];
/**
 * The record with which the SDK checks that it can read a store. It is encrypted first and decrypted last, so no client
 * opens a store that has encrypted records, even if `localStorage` is lost.
 */
const CHECK = "key";

/** The value under `ENCRYPTED`. It has the key while some records are readable, because the page may be closed meanwhile. */
type Progress = { key?: string };
type Bytes = Uint8Array<ArrayBuffer>;
/**
 * An encrypted record. The first part is the record as JSON, and the others are its files and bytes. `id` stays
 * readable, because some tables use it as their key.
 */
type Encrypted = { id?: unknown; keyId: string; encrypted: Bytes[] };
/** The placeholder for a file, or without a `type` for bytes, in the JSON of an encrypted record. */
type Placeholder = { encryptedPart: number; type?: string; name?: string; lastModified?: number };
/** Returns the record that replaces this one. */
type Change = (record: unknown) => Promise<unknown>;

/** The records of a store cannot be decrypted now. They stay as they are. */
export class StillEncryptedError extends Error {
  /** Identifies the key of the records. */
  readonly keyId: string;
  /** Identifies the account's key, if that is another one, as after the restore of an old backup. */
  readonly otherKeyId: string | undefined;

  constructor(keyId: string, otherKeyId: string | undefined, cause?: unknown) {
    super("the store stays closed, because its records cannot be decrypted", { cause });
    this.keyId = keyId;
    this.otherKeyId = otherKeyId;
  }
}

const isEncrypted = (record: unknown): record is Encrypted =>
  (record as Encrypted | undefined)?.encrypted !== undefined;

const idOf = async (key: string): Promise<string> =>
  hex(new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(key)), 0, 8));

function importKey(key: string): Promise<CryptoKey> {
  const bytes = Uint8Array.from(key.match(/../g) ?? [], (pair) => parseInt(pair, 16));
  return crypto.subtle.importKey("raw", bytes, "AES-GCM", false, ["encrypt", "decrypt"]);
}

async function encrypt(key: CryptoKey, keyId: string, record: unknown): Promise<Encrypted> {
  const files: Blob[] = [];
  const json = JSON.stringify(record, (_, field: unknown) => {
    if (field instanceof Uint8Array) return { encryptedPart: files.push(new Blob([field as Bytes])) };
    if (!(field instanceof Blob)) return field;
    const { type, name, lastModified } = field as File;
    return { encryptedPart: files.push(field), type, name, lastModified } satisfies Placeholder;
  });
  const encrypted: Bytes[] = [];
  for (const part of [new Blob([json]), ...files]) {
    const iv = crypto.getRandomValues(new Uint8Array(IV_BYTES));
    const cipher = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, key, await part.arrayBuffer());
    const bytes = new Uint8Array(IV_BYTES + cipher.byteLength);
    bytes.set(iv);
    bytes.set(new Uint8Array(cipher), IV_BYTES);
    encrypted.push(bytes);
  }
  return { id: (record as Encrypted).id, keyId, encrypted };
}

async function decrypt(key: CryptoKey, { encrypted }: Encrypted): Promise<unknown> {
  const open = (bytes: Bytes) =>
    crypto.subtle.decrypt({ name: "AES-GCM", iv: bytes.slice(0, IV_BYTES) }, key, bytes.subarray(IV_BYTES));
  const parts = await Promise.all(encrypted.map(open));
  return JSON.parse(new TextDecoder().decode(parts[0]), (_, field) => {
    if (field?.encryptedPart === undefined) return field;
    const { encryptedPart, name, ...options } = field as Placeholder;
    const content = parts[encryptedPart] as ArrayBuffer;
    if (options.type === undefined) return new Uint8Array(content);
    return name === undefined ? new Blob([content], options) : new File([content], name, options);
  });
}

/** Runs requests in a transaction of their own, and waits for the commit. Resolves with the result of the first one. */
function run<T>(db: IDBDatabase, table: string, request: (table: IDBObjectStore) => IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const transaction = db.transaction(table, "readwrite", { durability: "strict" });
    const made = request(transaction.objectStore(table));
    transaction.oncomplete = () => resolve(made.result);
    transaction.onabort = () => reject(transaction.error);
  });
}

/** Runs `work` with a database, unless that does not exist. */
async function withDatabase<T>(name: string, work: (db: IDBDatabase) => Promise<T>): Promise<T | undefined> {
  const db = await new Promise<IDBDatabase | undefined>((resolve, reject) => {
    const request = indexedDB.open(name);
    request.onupgradeneeded = () => request.transaction?.abort(); // a deleted database must not come back
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => (request.error?.name === "AbortError" ? resolve(undefined) : reject(request.error));
  });
  return db && work(db).finally(() => db.close());
}

/** Changes one record. A tab that has not closed the store yet may write newer keys meanwhile, and those must win. */
async function changeRecord(db: IDBDatabase, name: string, id: IDBValidKey, change: Change): Promise<void> {
  const record: unknown = await run(db, name, (table) => table.get(id));
  const changed = record && (await change(record));
  if (changed === record) return;
  const isUnchanged = (now: unknown): boolean =>
    record instanceof Uint8Array ? now instanceof Uint8Array && sameBytes(now, record) : now !== undefined;
  const found: unknown = await run(db, name, (table) => {
    const request = table.get(id);
    request.onsuccess = () =>
      isUnchanged(request.result) && table.put(changed, table.keyPath === null ? id : undefined);
    return request;
  });
  if (!isUnchanged(found)) await changeRecord(db, name, id, change);
}

async function changeTables(database: string, tables: readonly string[], change: Change): Promise<void> {
  await withDatabase(database, async (db) => {
    for (const name of tables) {
      for (const id of await run(db, name, (table) => table.getAllKeys())) {
        if (name !== "state" || (id !== CHECK && !IDENTIFIERS.includes(id))) await changeRecord(db, name, id, change);
      }
    }
  });
}

const changeCheck = (store: string, change: Change): Promise<void> =>
  withDatabase(store, (db) => changeRecord(db, "state", CHECK, change));

/** Applies `change` to the app's own drafts, the SDK's records, and the messages that wait for an upload. */
async function changeRecords(store: string, change: Change): Promise<void> {
  const place = `drafts in ${store}`;
  const drafts = decode<[string, unknown][]>(localStorage.getItem(place) ?? "[]");
  const changed = await Promise.all(drafts.map(async ([id, draft]) => [id, await change(draft)]));
  if (drafts.length > 0) localStorage.setItem(place, encode(changed));
  await changeTables(store, ["state", "outbox"], change);
  await changeTables(`${store} files`, ["messages", "files"], change);
}

export const isStoreEncrypted = (store: string): boolean => read(ENCRYPTED + store) !== undefined;

/**
 * Stores the key that a node has just sent, if any, in case the session turns out to have ended at a later visit.
 * Returns the latest key.
 */
export function keepAccountKey(store: string, key: string | undefined): string | undefined {
  // Pages without TLS cannot encrypt, and have no keys of encrypted conversations.
  if (navigator.locks === undefined) return undefined;
  // Another tab may have learned already that the session has ended.
  if (key !== undefined && !isStoreEncrypted(store)) write(KEY + store, key);
  return key ?? read(KEY + store);
}

/** Deletes the stored key at the end of a session. `keyInUse`, if given, is kept until `encryptStore` has finished. */
export function forgetAccountKey(store: string, keyInUse: string | undefined): void {
  if (keyInUse !== undefined) write(ENCRYPTED + store, { key: keyInUse } satisfies Progress);
  write(KEY + store, undefined);
}

/** Removes the notes in `localStorage` about the encryption of a store. Call it when the store is deleted. */
export const forgetEncryption = (store: string): void => write(ENCRYPTED + store, undefined);

/** Encrypts the records of a store. Each tab calls it after its last write. If it fails, the next start of the app retries. */
export async function encryptStore(store: string, key: string): Promise<void> {
  await navigator.locks.request(ENCRYPTED + store, async () => {
    if (read(KEY + store) !== undefined) return; // the user has signed in again
    write(ENCRYPTED + store, { key } satisfies Progress);
    const [imported, keyId] = await Promise.all([importKey(key), idOf(key)]);
    let hasRecords = false;
    const change: Change = async (record) => {
      hasRecords = true;
      return isEncrypted(record) ? record : encrypt(imported, keyId, record);
    };
    await changeCheck(store, change);
    // The page may have been closed before it deleted the conversations and their decrypted pictures.
    await withDatabase(store, (db) => run(db, "entries", (table) => table.clear()));
    await globalThis.caches?.delete(`previews of ${store}`).catch(() => false);
    await changeRecords(store, change);
    write(ENCRYPTED + store, hasRecords ? {} : undefined);
  });
}

/** Finishes the encryption of stores whose page was closed while it encrypted or decrypted them. */
export async function resumeEncryption(): Promise<void> {
  const names = Object.keys(localStorage).filter((name) => name.startsWith(ENCRYPTED));
  await Promise.all(
    names.map((name) => {
      const { key } = read<Progress>(name) ?? {};
      return key && encryptStore(name.slice(ENCRYPTED.length), key);
    }),
  );
}

/**
 * Decrypts the records of a store; call it before a session opens the store. `accountKey` is the key that came with the
 * sign-in. If it rejects, usually with a `StillEncryptedError`, the store must stay closed.
 */
export async function decryptStore(store: string, accountKey: string | undefined): Promise<void> {
  const readCheck = () => withDatabase<unknown>(store, (db) => run(db, "state", (table) => table.get(CHECK)));
  // The browser may have lost `localStorage`. The user then has to sign in, which brings the key.
  const isAffected =
    isStoreEncrypted(store) || (accountKey !== undefined && isEncrypted(await readCheck().catch(() => {})));
  if (!isAffected) return;
  await navigator.locks.request(ENCRYPTED + store, async () => {
    // An unfinished encryption still has its own key, which the account may have lost.
    const progress = read<Progress>(ENCRYPTED + store) ?? {};
    write(ENCRYPTED + store, progress);
    const key = progress.key ?? accountKey;
    const [imported, keyId] = key === undefined ? [] : await Promise.all([importKey(key), idOf(key)]);
    const change: Change = async (record) => {
      if (!isEncrypted(record)) return record;
      if (imported === undefined || record.keyId !== keyId) throw new StillEncryptedError(record.keyId, keyId);
      write(ENCRYPTED + store, { key });
      return decrypt(imported, record).catch((cause) => {
        throw new StillEncryptedError(record.keyId, undefined, cause);
      });
    };
    await changeRecords(store, change);
    await changeCheck(store, change);
    write(KEY + store, accountKey ?? key);
    write(ENCRYPTED + store, undefined);
  });
}

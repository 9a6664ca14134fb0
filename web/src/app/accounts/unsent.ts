/**
 * Encrypts a user's unsent messages, files and drafts when a password change has ended their session. The node gives
 * the key only to a signed-in browser, so the next sign-in restores them. Each record is encrypted in place.
 */
import { decode, encode } from "../../../../client-sdk/web/src/outbox_records.ts";
import { UNSENT_VALUES } from "../../../../client-sdk/web/src/store/store.ts";
import { read, write } from "../account.ts";

/**
 * Prefix of the `localStorage` item that holds the encryption key while the user is signed in. The store's name is
 * appended.
 */
const KEY = "folkmoot unsent key of ";
/** Prefix of the `localStorage` item that exists while records may be encrypted. The store's name is appended. */
const ENCRYPTED = "folkmoot encrypted unsent in ";
const IV_BYTES = 12;

/** The value under `ENCRYPTED`. It has the key until all records are encrypted, because the page may be closed meanwhile. */
type Progress = { key?: string };
type Bytes = Uint8Array<ArrayBuffer>;
/**
 * An encrypted record. The first part is the record as JSON, and the others are its files. `id` stays readable, because
 * some tables use it as their key.
 */
type Encrypted = { id?: unknown; encrypted: Bytes[] };
/** The placeholder for a file in the JSON of an encrypted record. */
type FilePart = { filePart: number; type: string; name?: string; lastModified: number };
/** Returns the record that replaces this one, or undefined to delete it. */
type Change = (record: unknown) => Promise<unknown>;

const isEncrypted = (record: unknown): record is Encrypted => (record as Encrypted).encrypted !== undefined;

function importKey(hex: string): Promise<CryptoKey> {
  const bytes = Uint8Array.from(hex.match(/../g) ?? [], (pair) => parseInt(pair, 16));
  return crypto.subtle.importKey("raw", bytes, "AES-GCM", false, ["encrypt", "decrypt"]);
}

async function encrypt(key: CryptoKey, record: unknown): Promise<Encrypted> {
  const files: Blob[] = [];
  const json = JSON.stringify(record, (_, field: unknown) => {
    if (field instanceof Uint8Array) return { byteValues: [...field] };
    if (!(field instanceof Blob)) return field;
    const { type, name, lastModified } = field as File;
    return { filePart: files.push(field), type, name, lastModified } satisfies FilePart;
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
  return { id: (record as Encrypted).id, encrypted };
}

async function decrypt(key: CryptoKey, { encrypted }: Encrypted): Promise<unknown> {
  const open = (bytes: Bytes) =>
    crypto.subtle.decrypt({ name: "AES-GCM", iv: bytes.slice(0, IV_BYTES) }, key, bytes.subarray(IV_BYTES));
  const parts = await Promise.all(encrypted.map(open));
  return JSON.parse(new TextDecoder().decode(parts[0]), (_, field) => {
    if (Array.isArray(field?.byteValues)) return Uint8Array.from(field.byteValues);
    if (field?.filePart === undefined) return field;
    const { filePart, name, ...options } = field as FilePart;
    const content = parts.slice(filePart, filePart + 1);
    return name === undefined ? new Blob(content, options) : new File(content, name, options);
  });
}

/** Runs one request in a transaction of its own, and waits for the commit. */
function run<T>(db: IDBDatabase, table: string, request: (table: IDBObjectStore) => IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const transaction = db.transaction(table, "readwrite");
    const made = request(transaction.objectStore(table));
    transaction.oncomplete = () => resolve(made.result);
    transaction.onabort = () => reject(transaction.error);
  });
}

async function changeTables(database: string, tables: readonly string[], change: Change): Promise<void> {
  const db = await new Promise<IDBDatabase | undefined>((resolve, reject) => {
    const request = indexedDB.open(database);
    request.onupgradeneeded = () => request.transaction?.abort(); // a deleted database must not come back
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => (request.error?.name === "AbortError" ? resolve(undefined) : reject(request.error));
  });
  if (db === undefined) return;
  try {
    for (const name of tables) {
      for (const id of await run(db, name, (table) => table.getAllKeys())) {
        if (name === "state" && !UNSENT_VALUES.some((start) => String(id).startsWith(start))) continue;
        const record: unknown = await run(db, name, (table) => table.get(id));
        const changed = record && (await change(record));
        if (changed === record) continue;
        if (changed === undefined) await run(db, name, (table) => table.delete(id));
        else await run(db, name, (table) => table.put(changed, table.keyPath === null ? id : undefined));
      }
    }
  } finally {
    db.close();
  }
}

/** Applies `change` to the app's own drafts, the SDK's outbox and drafts, and the messages that wait for an upload. */
async function changeUnsent(store: string, change: Change): Promise<void> {
  const place = `drafts in ${store}`;
  const drafts = decode<[string, unknown][]>(localStorage.getItem(place) ?? "[]");
  const changed = await Promise.all(drafts.map(async ([id, draft]) => [id, await change(draft)]));
  if (drafts.length > 0) localStorage.setItem(place, encode(changed.filter(([, draft]) => draft !== undefined)));
  await changeTables(store, ["outbox", "state"], change);
  await changeTables(`${store} files`, ["messages", "files"], change);
}

/**
 * Stores the key that a node has just sent, if any, in case the session turns out to have ended at a later visit.
 * Returns the latest key.
 */
export function keepUnsentKey(store: string, key: string | undefined): string | undefined {
  if (key !== undefined) write(KEY + store, key);
  return key ?? read(KEY + store);
}

/** Deletes the stored key at the end of a session. `keyInUse`, if given, is kept until `encryptUnsent` has finished. */
export function forgetUnsentKey(store: string, keyInUse: string | undefined): void {
  write(ENCRYPTED + store, keyInUse && ({ key: keyInUse } satisfies Progress));
  write(KEY + store, undefined);
}

export const hasEncryptedUnsent = (store: string): boolean => read(ENCRYPTED + store) !== undefined;

/**
 * Encrypts the unsent records of a store. Each tab calls it after its last write. If it fails, the next start of the
 * app retries.
 */
export async function encryptUnsent(store: string, key: string): Promise<void> {
  await navigator.locks.request(ENCRYPTED + store, async () => {
    if (read(KEY + store) !== undefined) return; // the user has signed in again
    write(ENCRYPTED + store, { key } satisfies Progress);
    const imported = await importKey(key);
    let hasRecords = false;
    await changeUnsent(store, async (record) => {
      hasRecords = true;
      return isEncrypted(record) ? record : encrypt(imported, record);
    });
    write(ENCRYPTED + store, hasRecords ? {} : undefined);
  });
}

/** Finishes any encryption that was interrupted because its page was closed. */
export async function resumeEncryption(): Promise<void> {
  for (const name of Object.keys(localStorage).filter((name) => name.startsWith(ENCRYPTED))) {
    const { key } = read<Progress>(name) ?? {};
    if (key !== undefined) await encryptUnsent(name.slice(ENCRYPTED.length), key);
  }
}

/**
 * Decrypts the unsent records; call it before a session opens the store. Returns false if it deleted records because
 * the account has another key now. If it rejects, the records wait for another attempt, and the store must stay closed.
 */
export async function decryptUnsent(store: string, key: string | undefined): Promise<boolean> {
  if (!hasEncryptedUnsent(store)) return true;
  if (key === undefined) throw new Error("the node has not sent the key for the unsent messages");
  let isComplete = true;
  await navigator.locks.request(ENCRYPTED + store, async () => {
    const imported = await importKey(key);
    const ifWrongKey = (error: Error): undefined => {
      if (error.name !== "OperationError") throw error;
      isComplete = false;
    };
    await changeUnsent(store, async (record) =>
      isEncrypted(record) ? decrypt(imported, record).catch(ifWrongKey) : record,
    );
    write(KEY + store, key);
    write(ENCRYPTED + store, undefined);
  });
  return isComplete;
}

/** Deletes the records that are still encrypted, so that the store can open without their key. */
export async function discardEncrypted(store: string): Promise<void> {
  await navigator.locks.request(ENCRYPTED + store, async () => {
    await changeUnsent(store, async (record) => (isEncrypted(record) ? undefined : record));
    write(ENCRYPTED + store, undefined);
  });
}

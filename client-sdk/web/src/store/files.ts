/**
 * Keeps the files of unsent messages in an IndexedDB database of their own, so that a large file delays no other write.
 * They belong to the client's store: only its owner reaches them, its key seals them, and they are deleted with it.
 */
import { decode, encode, HANDED_OVER } from "../outbox_records.ts";
import { done, openExisting, result } from "./indexed_db.ts";
import type { Cipher, Store } from "./store.ts";

type SealedFile = { readonly header: Uint8Array; readonly content: Blob };
type Header = { readonly name?: string; readonly type: string };

/** Returns the first part of the keys of a message's files. The second part is the index of the file. */
export const fileOwner = (id: string): string => (id.startsWith(HANDED_OVER) ? id.slice(HANDED_OVER.length) : id);

export const unsealJson = async <T>({ unseal }: Cipher, sealed: Uint8Array): Promise<T> =>
  decode<T>(new TextDecoder().decode(await unseal(sealed)));

async function sealFile({ seal }: Cipher, file: Blob): Promise<SealedFile> {
  const content = await seal(new Uint8Array(await file.arrayBuffer()));
  const header = await seal(new TextEncoder().encode(encode({ type: file.type })));
  return { header, content: new Blob([content as BlobPart]) };
}

/** Returns a file from the form in which the database has it. */
export async function readFile(cipher: Cipher | undefined, stored: object): Promise<Blob> {
  if (cipher === undefined) return stored as Blob;
  const { header, content } = stored as SealedFile;
  const { name = "file", type } = await unsealJson<Header>(cipher, header);
  return new File([(await cipher.unseal(new Uint8Array(await content.arrayBuffer()))) as BlobPart], name, { type });
}

function create(name: string): Promise<IDBDatabase> {
  const request = indexedDB.open(name, 1);
  request.onupgradeneeded = () => {
    request.result.createObjectStore("messages", { keyPath: "id" }); // only `old_messages.ts` reads it
    request.result.createObjectStore("files");
  };
  return result(request);
}

/** Works on both tables in one transaction. Resolves with undefined if `open` finds no database. */
export async function transact<T>(
  store: Store,
  work: (files: IDBObjectStore, messages: IDBObjectStore) => Promise<T> | T,
  open = openExisting,
): Promise<T | undefined> {
  const db = store.filesName === undefined ? undefined : await open(store.filesName);
  if (db === undefined) return undefined;
  const transaction = db.transaction(["files", "messages"], "readwrite");
  db.close(); // after the transaction
  const found = work(transaction.objectStore("files"), transaction.objectStore("messages"));
  return (await Promise.all([found, done(transaction)]))[0];
}

/** Keeps the files of the message with this id, after its record. Resolves with false if the browser refuses them. */
export async function keepFiles(store: Store, id: string, files: Promise<(Blob | undefined)[]>): Promise<boolean> {
  const isKept = await store.withFiles(async (cipher) => {
    // Create the database first, so that it stays deleted if the user signs out while the files are read.
    await transact(store, () => {}, create);
    const contents = await Promise.all((await files).map((file) => (file && cipher ? sealFile(cipher, file) : file)));
    await store.written;
    const put = (table: IDBObjectStore): boolean => {
      for (const [at, file] of contents.entries()) if (file !== undefined) table.put(file, [fileOwner(id), at]);
      return true;
    };
    return transact(store, put);
  });
  return isKept === true;
}

/** Reads the first `count` files that `keepFiles` has stored for this message. A missing file is undefined. */
export async function readFiles(store: Store, id: string, count: number): Promise<(Blob | undefined)[]> {
  const files = await store.withFiles(async (cipher) => {
    const read = (table: IDBObjectStore): Promise<(object | undefined)[]> =>
      Promise.all(Array.from({ length: count }, (_, at) => result(table.get([fileOwner(id), at]))));
    return Promise.all(((await transact(store, read)) ?? []).map((stored) => stored && readFile(cipher, stored)));
  });
  return files ?? [];
}

/** The range of keys of all files with this `fileOwner`. */
export const filesOf = (owner: string): IDBKeyRange => IDBKeyRange.bound([owner], [owner, Infinity]);

export async function deleteFiles(store: Store, id: string): Promise<void> {
  await store.withFiles(() => transact(store, (table) => void table.delete(filesOf(fileOwner(id)))));
}

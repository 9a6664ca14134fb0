/** Promises for IndexedDB. */

export const result = <T>(request: IDBRequest<T>): Promise<T> =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    // If an earlier request has aborted the transaction, only the transaction has the reason.
    request.onerror = () => reject(request.transaction?.error ?? request.error);
  });

export const done = (transaction: IDBTransaction): Promise<void> =>
  new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = () =>
      reject(transaction.error ?? new DOMException("the transaction was aborted", "AbortError"));
  });

export function openExisting(name: string): Promise<IDBDatabase | undefined> {
  const request = indexedDB.open(name);
  request.onupgradeneeded = () => request.transaction?.abort(); // a deleted database must not come back
  return result(request).catch((error: Error) => (error.name === "AbortError" ? undefined : Promise.reject(error)));
}

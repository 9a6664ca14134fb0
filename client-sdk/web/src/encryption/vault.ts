/** The stored secrets of this device. Tabs share them, so each change reads them anew, under a lock. */
import type { ConnectOptions } from "../client_types.ts";
import { asError, closedError, encryptionError } from "../errors.ts";
import { locks } from "../platform/browser.ts";
import { nodeFiles } from "../platform/node_files.ts";
import type { Store } from "../store/store.ts";
import type { KeyStorage } from "./types.ts";

/**
 * How long to wait for a lock before stealing it from a tab that is presumed frozen. If that tab resumes later, the
 * effect is that of restoring an old copy of the keys, from which the client recovers.
 */
const LOCK_WAIT_MS = 30_000;
const FILE_ENDING = ".key";

function inFolder(folder: string): KeyStorage {
  const files = () => {
    const module = nodeFiles();
    if (module === undefined) throw new TypeError("a folder as `keys` needs Node: pass a `store`");
    return module;
  };
  const ifMissing = (error: { code?: string }): undefined => {
    if (error.code !== "ENOENT") throw error;
  };
  const pathOf = (name: string): string => `${folder}/${name}${FILE_ENDING}`;
  return {
    get: (name) =>
      files()
        .readFile(pathOf(name))
        .then((bytes) => new Uint8Array(bytes), ifMissing),
    async set(name, value) {
      if (value === undefined) return files().rm(pathOf(name), { force: true });
      await files().mkdir(folder, { recursive: true, mode: 0o700 });
      await files().writeFile(pathOf(`${name}.new`), value, { flush: true, mode: 0o600 });
      await files().rename(pathOf(`${name}.new`), pathOf(name));
    },
    async names() {
      const names = (await files().readdir(folder).catch(ifMissing)) ?? [];
      return names.filter((name) => name.endsWith(FILE_ENDING)).map((name) => name.slice(0, -FILE_ENDING.length));
    },
  };
}

const inStore = (store: Store): KeyStorage => ({
  get: (name) => store.secret(name),
  set: (name, value) => store.keepSecret(name, value),
  names: () => store.secretNames(),
});

/** Returns the name under which the vault stores one part of a conversation's data. */
export const nameOf = (group: string, part: "state" | "notes" | "keys" | "page"): string => `group.${group}.${part}`;

export class Vault {
  readonly #storage: KeyStorage;
  readonly #channel: string | undefined;
  /** For each lock, the promise of the last work that this tab has queued. */
  readonly #queues = new Map<string, Promise<unknown>>();
  #isClosed = false;

  /** The options must have `keys` or `store`. */
  constructor({ keys, store }: ConnectOptions) {
    this.#storage = typeof keys === "string" ? inFolder(keys) : (keys ?? inStore(store as Store));
    this.#channel = store?.channel;
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return this.#use((storage) => storage.get(name));
  }

  async set(name: string, value: Uint8Array | undefined): Promise<void> {
    await this.#use((storage) => storage.set(name, value));
  }

  /** Reads a JSON value, and treats a damaged one as missing. Use it only for values that the client can do without. */
  async getJson<T extends object>(name: string): Promise<Partial<T>> {
    const text = new TextDecoder().decode(await this.get(name));
    try {
      return { ...JSON.parse(text) };
    } catch {
      return {};
    }
  }

  setJson(name: string, value: object): Promise<void> {
    return this.set(name, new TextEncoder().encode(JSON.stringify(value)));
  }

  /** Returns the ids of the conversations for which the vault has notes. */
  async groups(): Promise<string[]> {
    const names = [...(await this.#use((storage) => storage.names()))];
    return names.flatMap((name) => /^group\.(\w+)\.notes$/.exec(name)?.[1] ?? []);
  }

  async deleteConversations(): Promise<void> {
    const names = [...(await this.#use((storage) => storage.names()))];
    for (const name of names) if (name.startsWith("group.")) await this.set(name, undefined);
  }

  /** Closes the vault, and deletes everything in it. */
  async erase(): Promise<void> {
    this.close();
    await Promise.allSettled(this.#queues.values());
    for (const name of [...(await this.#storage.names())]) await this.#storage.set(name, undefined);
  }

  /** Runs `work` under the lock `name`, which all tabs share. */
  alone<T>(name: string, work: () => Promise<T>): Promise<T> {
    const done = (this.#queues.get(name) ?? Promise.resolve()).then(() => this.#amongTabs(name, work));
    const forget = (): unknown => this.#queues.get(name) === last && this.#queues.delete(name);
    const last: Promise<unknown> = done.then(forget, forget);
    this.#queues.set(name, last);
    return done;
  }

  /** Refuses any further access, because the next client may already be using the same storage. */
  close(): void {
    this.#isClosed = true;
  }

  async #amongTabs<T>(name: string, work: () => Promise<T>): Promise<T> {
    const manager = this.#channel === undefined ? undefined : locks();
    if (manager === undefined) return work();
    let done: Promise<T> | undefined;
    const run = (): Promise<T> => {
      done ??= work();
      return done;
    };
    for (const options of [{ signal: AbortSignal.timeout(LOCK_WAIT_MS) }, { steal: true }]) {
      if (done === undefined) await manager.request(`${this.#channel} keys ${name}`, options, run).catch(() => {});
    }
    return run(); // also if the browser refuses locks
  }

  async #use<T>(work: (storage: KeyStorage) => T | Promise<T>): Promise<T> {
    if (this.#isClosed) throw closedError();
    try {
      return await work(this.#storage);
    } catch (error) {
      throw encryptionError("key_storage", `cannot read or store the keys: ${asError(error).message}`, true);
    }
  }
}

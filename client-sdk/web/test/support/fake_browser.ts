/** A browser whose tabs are clients in this process: they share IndexedDB, locks and channels. */
import type { TestContext } from "node:test";
import { IDBFactory, IDBKeyRange } from "fake-indexeddb";
import type { ConnectOptions } from "../../src/client_types.ts";
import { BrowserStore } from "../../src/store/browser.ts";
import type { World } from "./harness.ts";

interface Claim {
  readonly name: string;
  readonly isShared: boolean;
  grant(): void;
}

/** Web Locks, without `steal`. */
class Locks {
  readonly #held = new Set<Claim>();
  readonly #waiting = new Set<Claim>();

  async query() {
    return { held: [...this.#held] };
  }

  async request(name: string, ...rest: unknown[]): Promise<unknown> {
    const run = rest.pop() as (lock: object | null) => unknown;
    const { mode, ifAvailable, signal } = (rest[0] ?? {}) as LockOptions;
    const claim: Claim = { name, isShared: mode === "shared", grant() {} };
    if (ifAvailable && !this.#isFree(claim)) return run(null);
    try {
      await new Promise<void>((resolve, reject) => {
        claim.grant = resolve;
        signal?.addEventListener("abort", () => reject(signal.reason));
        this.#waiting.add(claim);
        this.#grant();
      });
      return await run({});
    } finally {
      this.#waiting.delete(claim);
      this.#held.delete(claim);
      this.#grant();
    }
  }

  #isFree({ name, isShared }: Claim): boolean {
    return [...this.#held].every((held) => held.name !== name || (held.isShared && isShared));
  }

  #grant(): void {
    for (const claim of this.#waiting) {
      if (!this.#isFree(claim)) continue;
      this.#waiting.delete(claim);
      this.#held.add(claim);
      claim.grant();
    }
  }
}

let browsers = 0;

/** Returns the name of the store, and a function that opens a tab. */
export function fakeBrowser(t: TestContext, w: World) {
  const name = `browser ${++browsers}`;
  const before = Object.getOwnPropertyDescriptor(globalThis, "navigator");
  Object.assign(globalThis, { indexedDB: new IDBFactory(), IDBKeyRange });
  Object.defineProperty(globalThis, "navigator", { value: { locks: new Locks() }, configurable: true });
  const closes: (() => Promise<void>)[] = [];
  t.after(async () => {
    w.close();
    await Promise.all(closes.map((close) => close()));
    Reflect.deleteProperty(globalThis, "indexedDB");
    if (before === undefined) Reflect.deleteProperty(globalThis, "navigator");
    else Object.defineProperty(globalThis, "navigator", before);
  });
  const openTab = (options: Partial<ConnectOptions> = {}, storeName = name) => {
    const store = new BrowserStore({ name: storeName });
    const client = w.connect({ store, random: () => 0.01, ...options });
    const close = async (): Promise<void> => {
      client.close();
      await store.close();
    };
    closes.push(close);
    return { client, store, close };
  };
  return { name, openTab };
}

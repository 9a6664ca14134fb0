/** Keeps small values on this device. */
import { Emitter } from "./sdk.ts";

/** Values that the device keeps. Beyond this number, it forgets the one that has not changed for the longest time. */
const KEPT_MOST = 200;

/** Without values, not even the name stays: it has the user's id, and another tab may have just signed them out. */
function save(name: string, values: ReadonlyMap<string, object>): void {
  if (values.size === 0) localStorage.removeItem(name);
  else localStorage.setItem(name, JSON.stringify([...values]));
}

/** Small values of one user that survive a reload, by a key. A value without fields takes no room. */
export class LocalValues<T extends object> extends Emitter<{ change: undefined }> {
  #name: string | undefined;
  #values = new Map<string, T>();
  /** The browser has everything that this page has, and maybe more from other tabs. */
  #isSaved = true;

  /** Without a `name`, the values last until the page is closed. */
  constructor(name: string | undefined) {
    super();
    this.#name = name;
    this.#read();
  }

  get(key: string): T | undefined {
    return this.#values.get(key);
  }

  get keys(): string[] {
    return [...this.#values.keys()];
  }

  /** Changes some fields. Undefined removes a field. */
  update(key: string, change: T): void {
    const merged = (): string => JSON.stringify({ ...this.#values.get(key), ...change });
    if (merged() === JSON.stringify(this.#values.get(key) ?? {})) return;
    if (this.#isSaved) this.#read();
    const value = merged();
    this.#values.delete(key);
    if (value !== "{}") this.#values.set(key, JSON.parse(value) as T);
    this.#values = new Map([...this.#values].slice(-KEPT_MOST));
    try {
      if (this.#name !== undefined) save(this.#name, this.#values);
      this.#isSaved = true;
    } catch {
      this.#isSaved = false; // they last until the page is closed
    }
    this.emit("change", undefined);
  }

  /** Leaves no trace, unless any tab has kept a value. */
  forgetIfEmpty(): void {
    this.#read();
    if (this.#values.size === 0) this.forget();
  }

  forget(): void {
    this.#values.clear();
    try {
      if (this.#name !== undefined) localStorage.removeItem(this.#name);
    } catch {
      // Then there is nothing to forget.
    }
    this.#name = undefined; // components still save something when they close
  }

  #read(): void {
    if (this.#name === undefined) return;
    try {
      this.#values = new Map(JSON.parse(localStorage.getItem(this.#name) ?? "[]") as [string, T][]);
    } catch {
      // The browser keeps nothing, or something else.
    }
  }
}

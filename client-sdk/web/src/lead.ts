/** Decides which tab leads: the one that holds a lock. A frozen page would keep its lock, so it gives the lock up. */
import { locks, onFreeze } from "./platform/browser.ts";

export class Lead {
  readonly #name: string;
  readonly #changed: (leads: boolean) => void;
  readonly #stopListening: () => void;
  /** Ends this tab's request for the lock, whether it waits or holds the lock. Undefined while frozen and after `leave`. */
  #claim: AbortController | undefined;
  #leads = false;

  /** Calls `changed` when this tab begins or ceases to lead. */
  constructor(name: string, changed: (leads: boolean) => void) {
    this.#name = name;
    this.#changed = changed;
    this.#stopListening = onFreeze(() => this.#giveUp(), () => void this.join());
  }

  get leads(): boolean {
    return this.#leads;
  }

  /** Leads if no other tab does, and otherwise waits for its turn. Resolves when this is decided. */
  join(): Promise<void> {
    return this.#request({ ifAvailable: true });
  }

  /** Takes the lead from a tab that does not answer. */
  steal(): void {
    if (this.#claim !== undefined && !this.#leads) void this.#request({ steal: true });
  }

  leave(): void {
    this.#stopListening();
    this.#giveUp();
  }

  #giveUp(): void {
    this.#set(false);
    this.#claim?.abort();
    this.#claim = undefined;
  }

  /** Without options, it waits until the lock is free. */
  async #request(options?: LockOptions): Promise<void> {
    const manager = locks();
    if (manager === undefined) return this.#set(true);
    this.#claim?.abort();
    const { signal } = (this.#claim = new AbortController());
    const released = new Promise((resolve) => signal.addEventListener("abort", resolve));
    return new Promise((decided) => {
      manager.request(this.#name, options ?? { signal }, async (lock) => {
        decided();
        if (signal.aborted) return;
        if (lock === null) return void this.#request();
        this.#set(true);
        await released;
      }).catch((error: unknown) => {
        decided();
        if (signal.aborted) return;
        // If the browser refuses locks, each tab has a session of its own.
        const isStolen = (error as Error).name === "AbortError";
        this.#set(!isStolen);
        if (isStolen) void this.#request();
      });
    });
  }

  #set(leads: boolean): void {
    if (this.#leads === leads) return;
    this.#leads = leads;
    this.#changed(leads);
  }
}

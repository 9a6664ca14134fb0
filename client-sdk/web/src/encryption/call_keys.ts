/**
 * Provides the keys of calls. As for messages, a key comes from a verified key tree, and never from a copy of the group
 * key, which a node could forge.
 */
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { concatBytes, utf8ToBytes } from "@noble/hashes/utils.js";
import type { GroupKey } from "../../wasm/keys.ts";
import type { CallKey } from "../calls/types.ts";
import { asError, canSucceedLater, encryptionError, type FolkmootError } from "../errors.ts";
import { groupIdBytes } from "../ids.ts";
import { type Context, readGroupKeys } from "./host.ts";
import { checkAccess, type Trees } from "./trees.ts";

/**
 * Interval at which a call asks the home for a newer key. It must poll, because a push can be lost, and a group that is
 * not open gets no pushes.
 */
const KEY_POLL_MS = 5_000;
/**
 * After a member leaves, a call waits a random time of up to this much per member, so that the devices do not all rekey
 * at once.
 */
const REKEY_MS_EACH = 20;
const WORKER_START_MS = 20_000;

/** SFrame's base key for the call of this message. */
export function baseKeyOf(groupKey: Uint8Array, group: string, seq: number): Uint8Array {
  const call = new DataView(new ArrayBuffer(8));
  call.setBigUint64(0, BigInt(seq));
  const info = concatBytes(utf8ToBytes("folkmoot v1 call"), groupIdBytes(group), new Uint8Array(call.buffer));
  return hkdf(sha256, groupKey, undefined, info, 32);
}

/**
 * Updates the conversation's keys, and rejects with a final error unless this device may write. A message would wait in
 * the outbox until it may, but a call cannot wait.
 */
async function updateOrRefuse(trees: Trees, group: string): Promise<void> {
  const status = await trees.update(group);
  try {
    checkAccess(status);
  } catch (error) {
    const { name, message } = asError(error);
    throw encryptionError(name, message, false);
  }
}

export interface WatchHooks {
  key(key: CallKey): void;
  /** Called after a final error, when this device gets no further key. */
  failed(error: FolkmootError): void;
}

/** Follows the key of one call. */
export class KeyWatch {
  static #lastId = 0;
  readonly group: string;
  isStopped = false;
  readonly #id = ++KeyWatch.#lastId;
  readonly #context: Context;
  readonly #trees: Trees;
  readonly #seq: number;
  readonly #hooks: WatchHooks;
  #key: GroupKey | undefined;
  #sends = false;
  /**
   * Number of times that the key was found unfit for sending. If it grows during a fetch, the fetched key may be the
   * unfit one.
   */
  #refusals = 0;
  /** The number of the oldest key that may be used for sending, as the home said last. */
  #oldest = 0;
  /** Whether a fetch of the key is under way, and whether the key must be checked `again` after it. */
  #fetching: { again: boolean } | undefined;
  /**
   * Whether the key must be verified again, because of a change that the home does not show, such as in the trust in a
   * contact.
   */
  #isDoubted = false;

  constructor(context: Context, trees: Trees, group: string, seq: number, hooks: WatchHooks) {
    this.#context = context;
    this.#trees = trees;
    this.group = group;
    this.#seq = seq;
    this.#hooks = hooks;
    this.#schedule("take", 0, () => this.#fetchKey());
    this.poll(KEY_POLL_MS);
  }

  /** Asks the home whether there is a newer key. */
  poll(afterMs = 0): void {
    this.#schedule("check", afterMs, async () => {
      this.poll(KEY_POLL_MS);
      const { value: home } = await readGroupKeys(this.#context, this.group);
      if (home === undefined) return;
      const isLeaving = home.leaving.length > 0;
      this.#oldest = Number(home.oldest);
      // An outdated or missing key says nothing against the one that a fetch is about to bring.
      if (isLeaving) this.#markKeyUnfit();
      else if (this.#oldest > (this.#key?.number ?? 0)) this.#stopSending();
      if (this.#sends && !this.#isDoubted && home.check === this.#key?.check) return;
      const most = isLeaving ? REKEY_MS_EACH * home.holders.length : 0;
      this.#schedule("take", (this.#context.host.options.random ?? Math.random)() * most, () => this.#fetchKey());
    });
  }

  /**
   * Checks the key again after a possible change. `isUnfit` means that this device knows that nobody may use the key
   * any more, whatever the home says.
   */
  changed(isUnfit: boolean): void {
    this.#isDoubted = true;
    if (isUnfit) this.#markKeyUnfit();
    this.poll();
  }

  /**
   * Handles a member who left with the entry `seq`. Ignores a leave from before the call, because the call's first key
   * was checked after it.
   */
  left(seq: number): void {
    if (seq > this.#seq) this.changed(true);
  }

  stop(): void {
    this.isStopped = true;
  }

  #markKeyUnfit(): void {
    this.#refusals++;
    this.#stopSending();
  }

  #stopSending(): void {
    this.#sends = false;
    this.#publishKey();
  }

  /**
   * Fetches the key, unless a fetch is under way. Fetches share the conversation's lock, so on a slow device each
   * further one would delay the first.
   */
  async #fetchKey(): Promise<void> {
    if (this.#fetching !== undefined) {
      this.#fetching.again = true;
      return;
    }
    const [taking, refusals] = [{ again: false }, this.#refusals];
    this.#fetching = taking;
    this.#isDoubted = false;
    try {
      await updateOrRefuse(this.#trees, this.group);
      this.#key = await this.#trees.checkedKey(this.group);
    } catch (error) {
      this.#isDoubted = true;
      throw error;
    } finally {
      this.#fetching = undefined;
    }
    this.#sends = refusals === this.#refusals && this.#key.number >= this.#oldest;
    this.#publishKey();
    if (taking.again) this.poll();
  }

  #publishKey(): void {
    if (this.#key === undefined || this.isStopped) return;
    const { number, key } = this.#key;
    this.#hooks.key({ number, baseKey: baseKeyOf(key, this.group, this.#seq), sends: this.#sends });
  }

  #schedule(what: string, ms: number, work: () => Promise<void>): void {
    this.#context.timers.run(`${what} the key of call ${this.#id}`, ms, async () => {
      try {
        if (!this.isStopped) await work();
      } catch (thrown) {
        const error = asError(thrown);
        if (canSucceedLater(error)) throw error;
        this.#markKeyUnfit();
        if (!this.isStopped) this.#hooks.failed(error);
      }
    });
  }
}

export class CallKeys {
  readonly #context: Context;
  readonly #trees: Trees;
  #watches: KeyWatch[] = [];

  constructor(context: Context, trees: Trees) {
    this.#context = context;
    this.#trees = trees;
  }

  /** Rejects unless this device can write in the conversation. */
  check(group: string): Promise<void> {
    return updateOrRefuse(this.#trees, group);
  }

  /** Starts the worker that encrypts frames, and resolves once it is ready. */
  async startWorker(): Promise<Worker> {
    const worker = (await this.#context.host.options.encryption?.())?.startSealing?.() as Worker | undefined;
    const hasStarted = await new Promise<boolean>((resolve) => {
      if (worker === undefined) return resolve(false);
      worker.onmessage = () => resolve(true);
      worker.onerror = () => resolve(false);
      setTimeout(resolve, WORKER_START_MS, false);
    });
    if (worker !== undefined && hasStarted) return worker;
    worker?.terminate();
    throw encryptionError("not_loaded", "cannot load call-worker.js", true);
  }

  watch(group: string, seq: number, hooks: WatchHooks): KeyWatch {
    const watch = new KeyWatch(this.#context, this.#trees, group, seq, hooks);
    this.#watches = [...this.#watches.filter(({ isStopped }) => !isStopped), watch];
    return watch;
  }

  /** Tells the calls of `group` that its keys or members may have changed. If `group` is undefined, tells all calls. */
  changed(group: string | undefined, isUnfit: boolean): void {
    for (const watch of this.#watches) if ((group ?? watch.group) === watch.group) watch.changed(isUnfit);
  }

  /** Tells the calls of `group` that a member has left with the entry `seq`. */
  left(group: string, seq: number): void {
    for (const watch of this.#watches) if (watch.group === group) watch.left(seq);
  }
}

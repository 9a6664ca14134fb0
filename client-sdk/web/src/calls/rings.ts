/** Finds the incoming calls for which this device rings, and ends each ring once it is answered, ignored or over. */
import type { Folkmoot } from "../client.ts";
import { Emitter } from "../emitter.ts";
import { asError } from "../errors.ts";
import type { Group } from "../group.ts";
import { isDirect } from "../ids.ts";
import { type CallInfo, readCall } from "./read.ts";
import { answerRing } from "./requests.ts";

/** Maximum age of a message that can still ring. A ring lasts 45 seconds, and the rest allows for clock skew. */
const FRESH_MS = 60_000;
/**
 * Interval at which a ring checks the clock for its end. One timeout would not do, because timers stand still while a
 * laptop sleeps.
 */
const EXPIRY_CHECK_MS = 500;
/** The delays before each retry of the request for a group's call. */
const RETRY_MS = [500, 2_000, 5_000];

export interface RingsOptions {
  /**
   * Opens a group. Only open groups learn that another device has answered. Default: `client.group`, and the group then
   * stays open.
   */
  readonly open?: ((group: string) => Group) | undefined;
}

export type RingsEvents = {
  /** A ring has begun or ended: `list` is a new array. */
  change: readonly CallInfo[];
};

interface Ringing {
  readonly call: CallInfo;
  /** Removes the listeners and the timer of this ring. */
  readonly stop: () => void;
}

/**
 * Tracks the calls for which this device rings. Create one for each client. It ends with the client, or with `close`.
 */
export class Rings extends Emitter<RingsEvents> {
  readonly #client: Folkmoot;
  readonly #open: (group: string) => Group;
  readonly #ringing = new Map<string, Ringing>();
  /**
   * For each group, the last call whose ring has ended, and when. It keeps a late response of a node from starting that
   * ring again. A record counts only for `FRESH_MS`, because a restored backup reuses seqs.
   */
  readonly #ended = new Map<string, { seq: number; rangSeq: number | undefined; time: number }>();
  /** The groups whose call was already requested in this session, since their last mention. */
  readonly #asked = new Set<string>();
  /**
   * The groups with a mention that the list of conversations does not show yet. The value is the `headSeq` that the
   * list had when the mention arrived.
   */
  readonly #bumped = new Map<string, number>();
  readonly #unsubscribes: (() => void)[];
  #list: readonly CallInfo[] = [];
  #isClosed = false;

  constructor(client: Folkmoot, { open = (group) => client.group(group) }: RingsOptions = {}) {
    super();
    this.#client = client;
    this.#open = open;
    this.#unsubscribes = [
      client.on("bump", ({ group, mentioned }) => mentioned && this.#takeMention(group)),
      client.on("called", ({ group, time }) => this.#isFresh(time) && this.check(group)),
      client.on("welcome", () => {
        this.#asked.clear();
        for (const group of this.#ringing.keys()) this.check(group);
        this.#checkMentioned();
      }),
      client.on("state", (state) => (state === "closed" || state === "refused") && this.close()),
      client.conversations.on("change", () => this.#checkMentioned()),
    ];
    this.#checkMentioned();
  }

  /** The calls that ring now, the oldest first. */
  get list(): readonly CallInfo[] {
    return this.#list;
  }

  /**
   * Asks a server whether a call in this group rings for the user. Call it when you learn of a call in another way,
   * such as by a push notification.
   */
  check(group: string): void {
    void this.#fetchCall(group);
  }

  /**
   * Accepts a call, which ends the ring on all devices of the user. Call it before you ask for the microphone, and then
   * call `Call.join`. Resolves with false if the call has ended, or another device was first. If this device cannot
   * encrypt the calls of an encrypted conversation, it rejects as `Call.start` does, and the other devices keep
   * ringing.
   */
  accept(call: CallInfo): Promise<boolean> {
    return this.#answer(call, true);
  }

  /**
   * Declines a call, which ends the ring on all devices of the user, and ends a direct call. `busy` tells the caller
   * that the user is in another call.
   */
  async decline(call: CallInfo, { busy = false }: { readonly busy?: boolean } = {}): Promise<void> {
    await this.#answer(call, false, busy);
  }

  /** Ends the ring only on this device. The caller does not notice. */
  ignore({ group, seq, rangSeq }: Pick<CallInfo, "group" | "seq" | "rangSeq">): void {
    const ringing = this.#ringing.get(group);
    if (ringing !== undefined && ringing.call.seq !== seq) return;
    this.#ended.set(group, { seq, rangSeq: ringing?.call.rangSeq ?? rangSeq, time: this.#client.now() });
    if (ringing === undefined) return;
    ringing.stop();
    this.#ringing.delete(group);
    this.#publishList();
  }

  close(): void {
    this.#isClosed = true;
    for (const remove of this.#unsubscribes) remove();
    for (const call of this.#list) this.ignore(call);
  }

  /**
   * Ends the ring and sends the answer. After a temporary failure the ring starts again, because the caller is still
   * waiting.
   */
  async #answer(call: CallInfo, accept: boolean, busy = false): Promise<boolean> {
    this.ignore(call);
    try {
      return await answerRing(this.#client, call.group, call.seq, accept, busy);
    } catch (error) {
      if (asError(error).temporary) {
        this.#ended.delete(call.group);
        this.check(call.group);
      }
      throw error;
    }
  }

  #isFresh(time: number): boolean {
    return this.#client.now() - time < FRESH_MS;
  }

  /**
   * Handles a mention, which may be a ring. Except in a direct group, it waits for the list of conversations, which
   * alone tells a mention by name from a mention of all. The latter must not make all members of a huge group send a
   * request.
   */
  #takeMention(group: string): void {
    if (isDirect(group)) {
      this.check(group);
      return;
    }
    this.#asked.delete(group);
    this.#bumped.set(group, this.#client.conversations.list.find((one) => one.group === group)?.headSeq ?? 0);
  }

  /**
   * Checks the groups with a recent mention for a ringing call. This also finds the calls that began before this
   * session, which no push reports.
   */
  #checkMentioned(): void {
    for (const { group, mentions, mentionsAll, headSeq = 0, changedAt = 0 } of this.#client.conversations.list) {
      const isBumped = headSeq > (this.#bumped.get(group) ?? headSeq);
      if (isBumped) this.#bumped.delete(group);
      // After a bump without any unread mention, the user has just read the mention on another device.
      const mayRing = mentions > 0 || (isBumped && !mentionsAll);
      if (mayRing && !this.#asked.has(group) && this.#isFresh(changedAt)) this.check(group);
    }
  }

  async #fetchCall(group: string): Promise<void> {
    for (const wait of [...RETRY_MS, undefined]) {
      if (this.#isClosed || this.#client.welcome?.calls !== true) return;
      this.#asked.add(group);
      // Count the ring's time from the request: the device may sleep before it reads the response.
      const [askedAt, before] = [Date.now(), this.#ringing.get(group)?.call];
      try {
        const call = await readCall(this.#client, group);
        if (before !== undefined && (call?.seq !== before.seq || call.ringMs === 0)) this.ignore(before);
        if (call !== undefined) this.#startRing(call, askedAt + call.ringMs);
        return;
      } catch (error) {
        if (wait === undefined || !asError(error).temporary) return; // the user sees a missed call
        await new Promise((resolve) => setTimeout(resolve, wait));
      }
    }
  }

  #startRing(call: CallInfo, until: number): void {
    const known = this.#ringing.get(call.group)?.call;
    const ended = this.#ended.get(call.group);
    const hasRung = ended?.seq === call.seq && (ended.rangSeq ?? 0) >= (call.rangSeq ?? 0) && this.#isFresh(ended.time);
    const isOld = hasRung || call.seq <= (known?.seq ?? 0);
    if (this.#isClosed || isOld || Date.now() >= until) return;
    if (known !== undefined) this.ignore(known);
    const group = this.#open(call.group);
    const isOver = (): boolean => {
      const { recalled, call: summary } = group.view.get(call.seq) ?? {};
      return Date.now() >= until || Boolean(recalled || summary?.endedAt || summary?.own);
    };
    if (isOver()) return;
    const look = (): void => void (isOver() && this.ignore(call));
    const timer = setInterval(look, EXPIRY_CHECK_MS);
    const listeners = [group.view.on("change", look), group.on("lost", (why) => why && this.ignore(call))];
    const stop = (): void => {
      clearInterval(timer);
      for (const remove of listeners) remove();
    };
    this.#ringing.set(call.group, { call, stop });
    this.#publishList();
  }

  #publishList(): void {
    this.#list = [...this.#ringing.values()].map(({ call }) => call);
    this.emit("change", this.#list);
  }
}

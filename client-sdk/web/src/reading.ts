/**
 * Sends the read position of the user in one group until a server accepts it. It sends one request at a time, and only
 * the latest position. It repeats a request if the server is busy or the session ends. In a large group, the server names a
 * pause in which it would pass on no further position. The store has the position meanwhile, for the next visit.
 */
import { create } from "@bufbuild/protobuf";
import { fullJitter } from "./backoff.ts";
import type { Deferred } from "./deferred.ts";
import { asError, type FolkmootError } from "./errors.ts";
import { MarkReadSchema, type Marked, type Ok } from "./gen/folkmoot/v1/client_pb.ts";
import { groupIdText } from "./ids.ts";
import { MARK_PAUSE_MAX_MS } from "./limits.ts";
import type { Session } from "./session.ts";

/** Settles when the server has accepted the latest position. */
interface Pending {
  readonly done: Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: FolkmootError) => void;
}

function pending(): Pending {
  let resolve!: Pending["resolve"];
  let reject!: Pending["reject"];
  const done = new Promise<void>((yes, no) => ([resolve, reject] = [yes, no]));
  return { done, resolve, reject };
}

export class Reading {
  readonly #group: Uint8Array;
  readonly #id: string;
  readonly #random: () => number;
  readonly #deferred: Deferred;
  /** Takes over the unconfirmed position after `close`. */
  readonly #left: (seq: number) => void;
  #session: Session | undefined;
  #seq = 0;
  #pending: Pending | undefined;
  /** The position of the latest request, until it has ended; otherwise 0. */
  #sent = 0;
  /** Above 0, the pause is the wait before a repetition, which only `sendNow` ends. */
  #attempt = 0;
  #pause: ReturnType<typeof setTimeout> | undefined;
  /** The pending position does not wait for the pause. */
  #isUrgent = false;
  /** The position that the user is shown although no server has accepted it; otherwise 0. */
  unconfirmed = 0;
  #closed: FolkmootError | undefined;

  /** `Group` makes it. */
  constructor(group: Uint8Array, random: () => number, deferred: Deferred, left: (seq: number) => void) {
    this.#group = group;
    this.#id = groupIdText(group);
    this.#random = random;
    this.#deferred = deferred;
    this.#left = left;
  }

  /** Resolves when a server has accepted this position or a later one. Rejects if the server refuses it. */
  async upTo(seq: number, canWait: boolean): Promise<void> {
    if (this.#closed !== undefined) throw this.#closed;
    if (this.#pending === undefined || seq > this.#seq) this.#deferred.keepMark(this.#id, (this.#seq = seq));
    const { done } = (this.#pending ??= pending());
    if (canWait) this.unconfirmed = this.#seq;
    else this.#isUrgent = true;
    this.#kick();
    await done;
  }

  /** Sends the position that waits before this call returns, also beside an open request or after a failed one. */
  sendNow(): void {
    this.#isUrgent = this.#pending !== undefined;
    this.#kick(true);
  }

  /** Resolves when the position that waits is accepted or refused. */
  async flush(): Promise<void> {
    this.sendNow();
    await this.#pending?.done.catch(() => {});
  }

  /** Uses a new session. */
  attach(session: Session): void {
    this.#session = session;
    this.#kick();
  }

  detach(): void {
    this.#session = undefined;
    this.#pauseFor(0);
  }

  /** Gives up the position that waits: in another history, its seq names another entry. */
  discard(): void {
    this.unconfirmed = 0;
    this.#end();
  }

  /** Fails the open request, and all further ones. */
  close(why: FolkmootError): void {
    this.#closed = why;
    this.#settle(why);
    this.#handOver();
  }

  #handOver(): void {
    if (this.#closed === undefined || this.#sent > 0 || this.unconfirmed === 0) return;
    this.#left(this.unconfirmed);
    this.unconfirmed = 0;
  }

  /** The position needs no further request, also not after a reload. */
  #end(error?: FolkmootError): void {
    this.#deferred.forgetMark(this.#id, this.#seq);
    this.#settle(error);
  }

  #settle(error?: FolkmootError): void {
    const settled = this.#pending;
    this.#pending = undefined;
    this.#isUrgent = false;
    if (error === undefined) settled?.resolve();
    else settled?.reject(error);
  }

  #pauseFor(ms: number): void {
    clearTimeout(this.#pause);
    this.#pause = ms > 0 ? setTimeout(() => this.#pauseFor(0), Math.min(ms, MARK_PAUSE_MAX_MS)) : undefined;
    this.#kick();
  }

  #kick(isAtOnce = false): void {
    const session = this.#session;
    // Without a session, the next one continues.
    if (this.#pending === undefined || !session?.alive || this.#sent === this.#seq) return;
    const waits = this.#sent > 0 || (this.#pause !== undefined && (!this.#isUrgent || this.#attempt > 0));
    if (isAtOnce || !waits) void this.#send(session, (this.#sent = this.#seq));
  }

  async #send(session: Session, seq: number): Promise<void> {
    let pauseMs = 0;
    try {
      const value = create(MarkReadSchema, { group: this.#group, seq: BigInt(seq) });
      const answer = (await session.request({ case: "markRead", value }, "ok")) as Ok | Marked;
      if ("pauseMs" in answer) pauseMs = answer.pauseMs;
      this.#attempt = 0;
      if (this.unconfirmed <= seq) this.unconfirmed = 0;
      if (this.#seq === seq) this.#end();
    } catch (thrown) {
      const error = asError(thrown);
      if (session.alive && error.temporary) {
        pauseMs = Math.max(1, error.retryAfterMs, fullJitter(this.#attempt++, this.#random));
      } else if (session.alive) {
        this.#end(error);
      }
    }
    if (this.#sent === seq) this.#sent = 0;
    this.#pauseFor(this.#session === session ? pauseMs : 0);
    this.#handOver();
  }
}

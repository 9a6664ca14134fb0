/**
 * Sends the read position of the user in one group until a server accepts it. It sends one request at a time, and only
 * the latest position. It repeats a request if the server is busy or the session ends.
 */
import { create } from "@bufbuild/protobuf";
import { fullJitter } from "./backoff.ts";
import { asError, type FolkmootError } from "./errors.ts";
import { MarkReadSchema } from "./gen/folkmoot/v1/client_pb.ts";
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
  readonly #random: () => number;
  #session: Session | undefined;
  #seq = 0;
  #pending: Pending | undefined;
  #running = false;
  #closed: FolkmootError | undefined;

  /** `Group` makes it. */
  constructor(group: Uint8Array, random: () => number) {
    this.#group = group;
    this.#random = random;
  }

  /** Resolves when a server has accepted this position or a later one. Rejects if the server refuses it. */
  async upTo(seq: number): Promise<void> {
    if (this.#closed !== undefined) throw this.#closed;
    this.#seq = this.#pending === undefined ? seq : Math.max(this.#seq, seq);
    const { done } = (this.#pending ??= pending());
    this.#kick();
    await done;
  }

  /** Resolves when the position that waits is accepted or refused. */
  async flush(): Promise<void> {
    await this.#pending?.done.catch(() => {});
  }

  /** Uses a new session. */
  attach(session: Session): void {
    this.#session = session;
    this.#kick();
  }

  detach(): void {
    this.#session = undefined;
  }

  /** Gives up the position that waits: in another history, its seq names another entry. */
  discard(): void {
    this.#settle();
  }

  /** Fails the open request, and all further ones. */
  close(why: FolkmootError): void {
    this.#closed = why;
    this.#settle(why);
  }

  #settle(error?: FolkmootError): void {
    const settled = this.#pending;
    this.#pending = undefined;
    if (error === undefined) settled?.resolve();
    else settled?.reject(error);
  }

  #kick(): void {
    if (!this.#running) void this.#run();
  }

  async #run(): Promise<void> {
    this.#running = true;
    let attempt = 0;
    try {
      while (this.#pending !== undefined) {
        const [session, seq] = [this.#session, this.#seq];
        if (session === undefined) return; // the next session continues
        try {
          const value = create(MarkReadSchema, { group: this.#group, seq: BigInt(seq) });
          await session.request({ case: "markRead", value }, "ok");
          attempt = 0;
          if (this.#seq === seq) this.#settle();
        } catch (thrown) {
          const error = asError(thrown);
          if (!session.alive) {
            if (this.#session === session) return; // the next session continues
          } else if (error.temporary) {
            const wait = Math.max(error.retryAfterMs, fullJitter(attempt++, this.#random));
            await new Promise((resolve) => setTimeout(resolve, wait));
          } else {
            this.#settle(error);
          }
        }
      }
    } finally {
      this.#running = false;
    }
  }
}

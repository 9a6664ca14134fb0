/**
 * Sends the requests of the user in one group, that must not arrive much later, in the order of the calls: shares of red
 * packets, settings and private state. If the server is busy or the session ends, the queue tries again for some time.
 */
import type { MessageInitShape } from "@bufbuild/protobuf";
import { fullJitter, Sleeper } from "./backoff.ts";
import { asError, disconnected, type FolkmootError } from "./errors.ts";
import { UpdateOwnSchema, type OwnStates } from "./gen/folkmoot/v1/own_pb.ts";
import { newClientMsgId } from "./ids.ts";
import { QUEUED_REQUEST_MS } from "./limits.ts";
import type { Reply, ReplyCase, RequestShape, Session } from "./session.ts";

export class RequestQueue {
  readonly #group: Uint8Array;
  readonly #random: () => number;
  #session: Session | undefined;
  #last: Promise<unknown> = Promise.resolve();
  readonly #sleeper = new Sleeper();
  #closed: FolkmootError | undefined;

  /** `Group` makes it. */
  constructor(group: Uint8Array, random: () => number) {
    this.#group = group;
    this.#random = random;
  }

  /** Changes what the user keeps about the group. */
  keep(change: MessageInitShape<typeof UpdateOwnSchema>): Promise<OwnStates> {
    return this.add({ case: "updateOwn", value: { ...change, group: this.#group } }, "own");
  }

  /** Queues a request, and resolves with its reply. */
  add<K extends ReplyCase>(request: RequestShape, expect: K): Promise<Reply<K>> {
    const end = Date.now() + QUEUED_REQUEST_MS;
    // A late attempt must not undo what the user did after it.
    const done = this.#last.then(() => this.#send(request, expect, end));
    this.#last = done.catch(() => {});
    return done;
  }

  /** Resolves when the requests until now have ended. */
  flush(): Promise<unknown> {
    return this.#last;
  }

  /** Uses a new session. */
  attach(session: Session): void {
    this.#session = session;
    this.#sleeper.wake();
  }

  detach(): void {
    this.#session = undefined;
  }

  /** Fails the open requests, and all further ones. */
  close(why: FolkmootError): void {
    this.#closed = why;
    this.#sleeper.wake();
  }

  async #send<K extends ReplyCase>(request: RequestShape, expect: K, end: number): Promise<Reply<K>> {
    let error = disconnected("not connected now");
    for (let attempt = 0; Date.now() < end; attempt++) {
      if (this.#closed !== undefined) throw this.#closed;
      const session = this.#session;
      if (session?.alive !== true) {
        await this.#sleeper.sleep(end - Date.now()); // the next session ends it
        continue;
      }
      try {
        // All attempts have the same id, so that the server makes the change only once.
        if (request.case === "changeSettings" || request.case === "setGroupData") request.value.clientMsgId ??= newClientMsgId(session.stamp);
        return await session.request(request, expect);
      } catch (thrown) {
        error = asError(thrown);
        if (!session.alive) continue;
        const wait = Math.max(error.retryAfterMs, fullJitter(attempt, this.#random));
        if (!error.temporary || Date.now() + wait >= end) throw error;
        await this.#sleeper.sleep(wait);
      }
    }
    throw this.#closed ?? error;
  }
}

/**
 * Sends the requests of the user in one group, that must not arrive much later, in the order of the calls: shares of red
 * packets, settings and private state. If the server is busy or the session ends, the queue tries again for some time.
 */
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { fullJitter } from "./backoff.ts";
import { asError, disconnected, type FolkmootError } from "./errors.ts";
import { ChangeSettingsSchema, SetGroupDataSchema } from "./gen/folkmoot/v1/client_pb.ts";
import { EndPollSchema, TakeShareSchema } from "./gen/folkmoot/v1/responses_pb.ts";
import type { SettingsChange, Taken } from "./gen/folkmoot/v1/entry_pb.ts";
import { UpdateOwnSchema, type OwnStates } from "./gen/folkmoot/v1/own_pb.ts";
import { newClientMsgId } from "./ids.ts";
import { QUEUED_REQUEST_MS } from "./limits.ts";
import type { Reply, ReplyCase, Request, Session } from "./session.ts";

export class RequestQueue {
  readonly #group: Uint8Array;
  readonly #random: () => number;
  #session: Session | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #wake: (() => void) | undefined;
  #closed: FolkmootError | undefined;

  /** `Group` makes it. */
  constructor(group: Uint8Array, random: () => number) {
    this.#group = group;
    this.#random = random;
  }

  async closePoll(seq: number): Promise<void> {
    await this.#queue({ case: "endPoll", value: create(EndPollSchema, { group: this.#group, seq: BigInt(seq) }) }, "ok");
  }

  /** Resolves when a server has accepted the change. */
  async set(change: SettingsChange): Promise<void> {
    await this.#queue({ case: "changeSettings", value: create(ChangeSettingsSchema, { group: this.#group, change }) }, "sent");
  }

  async setData(data: string): Promise<void> {
    await this.#queue({ case: "setGroupData", value: create(SetGroupDataSchema, { group: this.#group, data }) }, "sent");
  }

  take(seq: number): Promise<Taken> {
    return this.#queue({ case: "takeShare", value: create(TakeShareSchema, { group: this.#group, seq: BigInt(seq) }) }, "taken");
  }

  /** Changes what the user keeps about the group. */
  keep(change: MessageInitShape<typeof UpdateOwnSchema>): Promise<OwnStates> {
    return this.#queue({ case: "updateOwn", value: create(UpdateOwnSchema, { ...change, group: this.#group }) }, "own");
  }

  #queue<K extends ReplyCase>(request: Request, expect: K): Promise<Reply<K>> {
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
    this.#wake?.();
  }

  detach(): void {
    this.#session = undefined;
  }

  /** Fails the open requests, and all further ones. */
  close(why: FolkmootError): void {
    this.#closed = why;
    this.#wake?.();
  }

  async #send<K extends ReplyCase>(request: Request, expect: K, end: number): Promise<Reply<K>> {
    let error = disconnected("not connected now");
    for (let attempt = 0; Date.now() < end; attempt++) {
      if (this.#closed !== undefined) throw this.#closed;
      const session = this.#session;
      if (session?.alive !== true) {
        await this.#pause(end - Date.now()); // the next session ends it
        continue;
      }
      try {
        // All attempts have the same id, so that the server makes the change only once.
        if ((request.case === "changeSettings" || request.case === "setGroupData") && request.value.clientMsgId.length === 0) {
          request.value.clientMsgId = newClientMsgId(session.stamp);
        }
        return await session.request(request, expect);
      } catch (thrown) {
        error = asError(thrown);
        if (!session.alive) continue;
        const wait = Math.max(error.retryAfterMs, fullJitter(attempt, this.#random));
        if (!error.temporary || Date.now() + wait >= end) throw error;
        await this.#pause(wait);
      }
    }
    throw this.#closed ?? error;
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}

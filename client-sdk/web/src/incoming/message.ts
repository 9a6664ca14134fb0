/**
 * The delivery of one incoming message to the application's loop, with the methods that answer it and read the messages
 * around it.
 */
import { create } from "@bufbuild/protobuf";
import { type Entry, readEntry } from "../entry.ts";
import { asError, Code, FolkmootError, ignorable, LocalCode } from "../errors.ts";
import { HistorySchema, type Send } from "../gen/folkmoot/v1/client_pb.ts";
import type { Post } from "../group_types.ts";
import { groupIdBytes, hex, newClientMsgId } from "../ids.ts";
import { INCOMING_CALL_MS, LARGE_PAGE, MESSAGES_AT_ONCE, PAGE_MESSAGES, SCANNED_ENTRIES } from "../limits.ts";
import type { StreamPost, StreamWriter } from "../live/types.ts";
import { beginStream, ending, type Persist } from "../live/writer.ts";
import { readMessages, readThread, type ThreadPage, type ThreadQuery } from "../messages.ts";
import { checkPost, extrasOf, sendOf } from "../posts.ts";
import { fillsPage, type Message, messageOf } from "../view.ts";
import { type IncomingHost, persist } from "./host.ts";
import { answerId } from "./rules.ts";
import { endedMessages } from "./streamed.ts";
import type { AnswerReceipt, HistoryPage, HistoryQuery, IncomingMessage, IncomingOptions } from "./types.ts";

export interface DeliveryOptions {
  /** The seqs of this user's entries on the same page, by their client message ids in hex. */
  readonly ownIds: ReadonlyMap<string, number>;
  readonly signal: IncomingOptions["signal"];
  /** Whether other groups may be waiting for the loop. */
  holdsUpOthers(): boolean;
}

export class Delivery {
  readonly message: IncomingMessage;
  /** Set if the message is postponed. Resolves when the slow call that caused the postponement has ended. */
  postponement: Promise<unknown> | undefined;
  readonly #host: IncomingHost;
  readonly #group: Uint8Array;
  readonly #options: DeliveryOptions;
  #answersWithoutKey = 0;
  /** The promise of the last queued answer. Answers are sent in the order of the calls. */
  #answers: Promise<unknown> = Promise.resolve();
  /** The promises that were passed to `waitUntil`. */
  readonly #waitUntilPromises: Promise<unknown>[] = [];
  #isInterrupted = false;
  /** Whether the loop has stopped waiting for this message. */
  #hasLoopMovedOn = false;

  constructor(host: IncomingHost, group: string, entry: Entry, options: DeliveryOptions) {
    this.#host = host;
    this.#group = groupIdBytes(group);
    this.#options = options;
    const isPostponed = (): boolean => this.postponement !== undefined;
    this.message = {
      ...(endedMessages.get(entry) ?? messageOf(entry)),
      group,
      get postponed() {
        return isPostponed();
      },
      waitUntil: (work) => {
        if (this.#hasLoopMovedOn) throw new TypeError("call `waitUntil` before the loop asks for the next message");
        this.#waitUntilPromises.push(ignorable(Promise.resolve(work)));
      },
      answer: (post, options) => this.#answer(typeof post === "string" ? { text: post } : post, options?.key),
      stream: (post = {}, options) => this.#stream(post, options?.key),
      history: (query = {}) => this.#orPostpone(() => this.#history(query), { messages: [], next: undefined }),
      readThread: (query = {}) =>
        this.#orPostpone(() => this.#thread(query), { messages: [this.message], more: false }),
    };
  }

  /**
   * Waits for the promises from `waitUntil` and for the queued answers. Afterwards, `waitUntil` throws.
   *
   * Resolves with true if the message counts as handled, so that the caller may save the position after it. Resolves
   * with false if the message is postponed, or if the abort signal or the end of the client has interrupted a call,
   * even one whose error the application caught. Rejects if a promise from `waitUntil` does, unless a call was
   * interrupted.
   */
  async waitForCompletion(): Promise<boolean> {
    try {
      for (const work of this.#waitUntilPromises) await work;
      await this.#answers;
    } catch (error) {
      if (!this.#isInterrupted) throw error;
    } finally {
      this.#hasLoopMovedOn = true;
    }
    return !this.#isInterrupted && this.postponement === undefined;
  }

  async #persist<T>(work: Parameters<typeof persist<T>>[1]): Promise<T> {
    try {
      return await persist(this.#host, work, this.#options.signal);
    } catch (error) {
      this.#isInterrupted ||= this.#host.stopped() !== undefined || asError(error).code === LocalCode.Closed;
      throw error;
    }
  }

  /**
   * Runs `call`. If it takes long and holds up other groups, postpones the message and resolves with `fallback`. It
   * does not reject then, because that would end programs that catch no errors.
   */
  async #orPostpone<T>(call: () => Promise<T>, fallback: T): Promise<T> {
    if (this.postponement !== undefined) return fallback;
    const result = call();
    let timer: ReturnType<typeof setInterval> | undefined;
    const postponed = new Promise<T>((resolve) => {
      let before = this.#host.session();
      timer = setInterval(() => {
        // Do not postpone while offline: no other group could make progress either.
        const wasConnected = before?.alive === true;
        before = this.#host.session();
        if (wasConnected && !this.#hasLoopMovedOn && this.#options.holdsUpOthers()) this.#postpone(result);
        if (this.postponement !== undefined) resolve(fallback);
      }, INCOMING_CALL_MS);
    });
    return Promise.race([result, postponed]).finally(() => clearInterval(timer));
  }

  #postpone(call: Promise<unknown>): void {
    if (this.postponement !== undefined) return;
    this.postponement = call.catch(() => {});
    const text = `${this.message.group} does not answer for now: its message comes again later`;
    this.#host.report(new FolkmootError(Code.Unavailable, "unavailable", text, true));
  }

  /** Like `#orPostpone`, but runs `call` after the earlier answers. The loop waits for it. */
  #inOrder<T>(call: () => Promise<T>, fallback: T): Promise<T> {
    const done = this.#answers.then(() => this.#orPostpone(call, fallback));
    this.#answers = done.catch(() => {});
    return done;
  }

  async #answer(post: Post, key = `#${++this.#answersWithoutKey}`): Promise<AnswerReceipt> {
    checkPost(post);
    const clientMsgId = answerId(this.message.entry.header, key);
    const seq = this.#options.ownIds.get(hex(clientMsgId));
    if (seq !== undefined) return { seq, repeated: true };
    const { text = "", action = false, mentions = [], replyTo, thread = this.message.thread } = post;
    const send = sendOf(this.#group, { ...extrasOf(post), text, action, mentions, replyTo, thread, clientMsgId });
    return this.#inOrder(() => this.#send(send), { seq: undefined, repeated: false });
  }

  async #send(value: Send, hasNewId = false): Promise<AnswerReceipt> {
    try {
      const sent = await this.#persist((session) => session.request({ case: "send", value }, "sent"));
      return { seq: Number(sent.seq) || undefined, repeated: sent.duplicate && !hasNewId };
    } catch (error) {
      const { code, message } = asError(error);
      // A conflict means that this answer was already sent, with another text.
      const earlier = code === Code.Conflict && /entry (\d+)/.exec(message);
      if (earlier) return { seq: Number(earlier[1]), repeated: true };
      if (code !== Code.Expired || hasNewId) throw error;
      const clientMsgId = await this.#persist(async ({ stamp }) => newClientMsgId(stamp));
      return this.#send({ ...value, clientMsgId }, true);
    }
  }

  #stream(post: StreamPost, key = `#${++this.#answersWithoutKey}`): Promise<StreamWriter> {
    const inOrder: Persist = (work) => {
      const call = async () => ({ result: await this.#persist(work) });
      return this.#inOrder(call, undefined).then((done) => (done ? done.result : Promise.reject(ending("postponed"))));
    };
    const { entry, seq, thread } = this.message;
    const clientMsgId = (earlier: number) => answerId(entry.header, earlier === 0 ? key : `${key}\0${earlier}`);
    const onEnd = (end: Promise<void>) => void this.#waitUntilPromises.push(end.catch(() => {}));
    const answer = { clientMsgId, replyTo: seq, thread, onEnd };
    return beginStream(this.#group, post, { ...answer, host: this.#host, first: inOrder, last: inOrder });
  }

  async #history({ before = this.message.seq, limit = PAGE_MESSAGES }: HistoryQuery): Promise<HistoryPage> {
    if (!Number.isInteger(limit) || limit < 1 || limit > MESSAGES_AT_ONCE) {
      throw new TypeError(`\`limit\` must be 1 to ${MESSAGES_AT_ONCE}`);
    }
    if (!Number.isSafeInteger(before) || before < 1) throw new TypeError("`before` must be the seq of a message");
    const seqs: number[] = [];
    let first = before;
    for (let scanned = 0; first > 1 && seqs.length < limit && scanned < SCANNED_ENTRIES;) {
      const size = scanned === 0 ? limit : LARGE_PAGE;
      const value = create(HistorySchema, { group: this.#group, before: BigInt(first), limit: size, backward: true });
      const page = await this.#persist((session) => session.request({ case: "history", value }, "log"));
      const entries = page.entries.map(readEntry);
      seqs.unshift(...entries.filter((entry) => fillsPage(entry) && !entry.erased).map(({ seq }) => seq));
      first = (entries[0]?.seq ?? 1) - Number(entries[0]?.header.skippable ?? 0);
      scanned += entries.length;
    }
    const next = seqs.length > limit ? seqs.at(-limit) : first;
    const messages = this.#visibleMessages(await this.#read(seqs.slice(-limit)));
    return { messages, next: next === 1 ? undefined : next };
  }

  async #thread(query: ThreadQuery): Promise<ThreadPage> {
    const root = this.message.thread ?? this.message.seq;
    const { messages, more } = await this.#persist((session) => readThread(session, this.#group, root, query));
    return { messages: this.#visibleMessages([...(await this.#read(more ? [] : [root])), ...messages]), more };
  }

  /**
   * Reads messages with their latest edits. It takes several requests if long messages do not fit into one response.
   */
  async #read(seqs: readonly number[]): Promise<readonly Message[]> {
    if (seqs.length === 0) return [];
    const found = await this.#persist((session) => readMessages(session, this.#group, seqs));
    const missing = seqs.filter((seq) => !found.some((message) => message.seq === seq));
    if (missing.length === seqs.length) return [];
    return [...found, ...(await this.#read(missing))].sort((a, b) => a.seq - b.seq);
  }

  #visibleMessages(messages: readonly Message[]): readonly Message[] {
    return messages.filter(({ recalled, seq }) => !recalled && !this.#host.hides(this.message.group, seq));
  }
}

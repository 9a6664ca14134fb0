/** A message that the loop has now: its answers, and the messages around it. */
import { create } from "@bufbuild/protobuf";
import { type Entry, readEntry } from "../entry.ts";
import { asError, Code, LocalCode } from "../errors.ts";
import { HistorySchema, type Send } from "../gen/folkmoot/v1/client_pb.ts";
import type { Post } from "../group_types.ts";
import { groupIdBytes, hex, newClientMsgId } from "../ids.ts";
import { LARGE_PAGE, MESSAGES_AT_ONCE, PAGE_MESSAGES, SCANNED_ENTRIES } from "../limits.ts";
import type { StreamPost, StreamWriter } from "../live/types.ts";
import { beginStream, type Persist } from "../live/writer.ts";
import { readMessages, readThread, type ThreadPage, type ThreadQuery } from "../messages.ts";
import { checkPost, extrasOf, sendOf } from "../posts.ts";
import { fillsPage, type Message, messageOf } from "../view.ts";
import { type IncomingHost, persist } from "./host.ts";
import { answerId } from "./rules.ts";
import { endedMessages } from "./streamed.ts";
import type { AnswerReceipt, HistoryPage, HistoryQuery, IncomingMessage, IncomingOptions } from "./types.ts";

const isWritten = (entry: Entry): boolean => ["message", "action", "notice"].includes(entry.kind) && !entry.erased;

export class Delivery {
  readonly message: IncomingMessage;
  readonly #host: IncomingHost;
  readonly #group: Uint8Array;
  readonly #ownIds: ReadonlySet<string>;
  readonly #signal: IncomingOptions["signal"];
  #answersWithoutKey = 0;
  /** Answers leave in the order of the calls. */
  #answers: Promise<unknown> = Promise.resolve();
  #isInterrupted = false;

  /** `ownIds`: the client message ids of this user's entries on the same page, in hex. */
  constructor(
    host: IncomingHost,
    group: string,
    entry: Entry,
    ownIds: ReadonlySet<string>,
    signal: IncomingOptions["signal"],
  ) {
    this.#host = host;
    this.#group = groupIdBytes(group);
    this.#ownIds = ownIds;
    this.#signal = signal;
    this.message = {
      ...(endedMessages.get(entry) ?? messageOf(entry)),
      group,
      answer: (post, options) => this.#answer(typeof post === "string" ? { text: post } : post, options?.key),
      stream: (post = {}, options) => this.#stream(post, options?.key),
      history: (query = {}) => this.#history(query),
      readThread: (query = {}) => this.#thread(query),
    };
  }

  /** Waits for the answers. False if the signal or the end of the client has cut a call short, caught or not. */
  async isFinished(): Promise<boolean> {
    await this.#answers;
    return !this.#isInterrupted;
  }

  async #persist<T>(work: Parameters<typeof persist<T>>[1]): Promise<T> {
    try {
      return await persist(this.#host, work, this.#signal);
    } catch (error) {
      this.#isInterrupted ||= this.#host.stopped() !== undefined || asError(error).code === LocalCode.Closed;
      throw error;
    }
  }

  async #answer(post: Post, key = `#${++this.#answersWithoutKey}`): Promise<AnswerReceipt | undefined> {
    checkPost(post);
    const clientMsgId = answerId(this.message.entry.header, key);
    if (this.#ownIds.has(hex(clientMsgId))) return undefined;
    const { text = "", action = false, mentions = [], replyTo, thread = this.message.thread } = post;
    const send = sendOf(this.#group, { ...extrasOf(post), text, action, mentions, replyTo, thread, clientMsgId });
    const sent = this.#answers.then(() => this.#send(send));
    this.#answers = sent.catch(() => {});
    return sent;
  }

  async #send(value: Send, hasNewId = false): Promise<AnswerReceipt | undefined> {
    try {
      const sent = await this.#persist((session) => session.request({ case: "send", value }, "sent"));
      return sent.duplicate && !hasNewId ? undefined : { seq: Number(sent.seq) || undefined };
    } catch (error) {
      const { code, message } = asError(error);
      // The earlier answer had other words. If it was refused, older nodes name no entry.
      if (code === Code.Conflict && message.includes("entry ")) return undefined;
      if (code !== Code.Expired || hasNewId) throw error;
      const clientMsgId = await this.#persist(async ({ stamp }) => newClientMsgId(stamp));
      return this.#send({ ...value, clientMsgId }, true);
    }
  }

  #stream(post: StreamPost, key = `#${++this.#answersWithoutKey}`): Promise<StreamWriter> {
    const inOrder: Persist = (work) => {
      const done = this.#answers.then(() => this.#persist(work));
      this.#answers = done.catch(() => {});
      return done;
    };
    const { entry, seq, thread } = this.message;
    const answer = { clientMsgId: answerId(entry.header, key), replyTo: seq, thread };
    return beginStream(this.#group, post, { ...answer, host: this.#host, first: inOrder, last: inOrder });
  }

  async #history({ before = this.message.seq, limit = PAGE_MESSAGES }: HistoryQuery): Promise<HistoryPage> {
    if (!Number.isInteger(limit) || limit < 1 || limit > MESSAGES_AT_ONCE) {
      throw new TypeError(`\`limit\` must be 1 to ${MESSAGES_AT_ONCE}`);
    }
    if (!Number.isSafeInteger(before) || before < 1) throw new TypeError("`before` must be the seq of a message");
    const seqs: number[] = [];
    let first = before;
    for (let scanned = 0; first > 1 && seqs.length < limit && scanned < SCANNED_ENTRIES; ) {
      const size = scanned === 0 ? limit : LARGE_PAGE;
      const value = create(HistorySchema, { group: this.#group, before: BigInt(first), limit: size, backward: true });
      const page = await this.#persist((session) => session.request({ case: "history", value }, "log"));
      const entries = page.entries.map(readEntry);
      seqs.unshift(...entries.filter((entry) => isWritten(entry) && fillsPage(entry)).map(({ seq }) => seq));
      first = entries[0]?.seq ?? 1;
      scanned += entries.length;
    }
    const next = seqs.length > limit ? seqs.at(-limit) : first;
    return { messages: this.#shown(await this.#read(seqs.slice(-limit))), next: next === 1 ? undefined : next };
  }

  async #thread(query: ThreadQuery): Promise<ThreadPage> {
    const root = this.message.thread ?? this.message.seq;
    const { messages, more } = await this.#persist((session) => readThread(session, this.#group, root, query));
    return { messages: this.#shown([...(await this.#read(more ? [] : [root])), ...messages]), more };
  }

  /** Reads messages with their latest edits. Long ones do not fit into one answer. */
  async #read(seqs: readonly number[]): Promise<readonly Message[]> {
    if (seqs.length === 0) return [];
    const found = await this.#persist((session) => readMessages(session, this.#group, seqs));
    const missing = seqs.filter((seq) => !found.some((message) => message.seq === seq));
    if (missing.length === seqs.length) return [];
    return [...found, ...(await this.#read(missing))].sort((a, b) => a.seq - b.seq);
  }

  #shown(messages: readonly Message[]): readonly Message[] {
    return messages.filter(({ recalled, seq }) => !recalled && !this.#host.hides(this.message.group, seq));
  }
}

/** What members answered to the messages of a view: reactions, votes, and replies in threads. This module does no I/O. */
import { summaryOf, type CallSummary } from "./calls/summary.ts";
import type { MessageReactions, OwnReactions, Responses as Answer } from "./gen/folkmoot/v1/responses_pb.ts";
import { userIdText } from "./ids.ts";
import { REPLIERS } from "./limits.ts";
import { sharedOut, type Packet } from "./packets.ts";
import { counted, type Poll, withVote } from "./polls.ts";

/** The members who reacted to a message with the same emoji. */
export interface Reaction {
  readonly emoji: string;
  readonly count: number;
  /** Whether this user is one of them. */
  readonly own: boolean;
}

/** The replies in a thread. */
export interface Replies {
  readonly replies: number;
  /** Seq of the latest one. */
  readonly lastReply: number | undefined;
  /** Who has replied last, the latest first. */
  readonly repliers: readonly string[];
}

/** The messages that a request asked for. */
export interface Asked {
  readonly from: number;
  readonly to: number;
  /** The `moment` at which the client sent the request. */
  readonly since: number;
}

/** The replies that a server counted. */
interface Counted {
  readonly replies: number;
  /** Later replies are not counted. */
  readonly to: number;
  readonly last: number;
  readonly repliers: readonly string[];
}

const NOT_COUNTED: Counted = { replies: 0, to: 0, last: 0, repliers: [] };
export const NO_REPLIES: Replies = { replies: 0, lastReply: undefined, repliers: [] };
export const NO_REACTIONS: readonly Reaction[] = [];

export function sameReactions(some: readonly Reaction[], others: readonly Reaction[]): boolean {
  return some.length === others.length && some.every((one, at) => {
    const other = others[at];
    return one.emoji === other?.emoji && one.count === other.count && one.own === other.own;
  });
}

/** One value for each message: the one with the highest `change`. */
class Latest<T extends { readonly change: bigint }> {
  readonly #values = new Map<number, { readonly value: T; readonly moment: number }>();

  get(seq: number): T | undefined {
    return this.#values.get(seq)?.value;
  }

  put(seq: number, value: T | undefined, moment: number): void {
    if (value === undefined || value.change <= (this.get(seq)?.change ?? -1n)) return;
    this.#values.set(seq, { value, moment });
  }

  /** Removes what an answer leaves out, unless a server has sent it after the request: values of the store have no `change`. Returns the messages. */
  leaveOut({ from, to, since }: Asked, told: ReadonlySet<number>): number[] {
    const gone = [...this.#values].filter(([seq, { value, moment }]) => seq >= from && seq <= to && (moment <= since || value.change === 0n) && !told.has(seq));
    for (const [seq] of gone) this.#values.delete(seq);
    return gone.map(([seq]) => seq);
  }

  forget(first: number): void {
    for (const seq of this.#values.keys()) if (seq < first) this.#values.delete(seq);
  }
}

/** A reaction of this user, or its removal, that no server has confirmed yet. */
interface Expected {
  readonly seq: number;
  readonly emoji: string;
  readonly on: boolean;
}

function withExpected(reactions: readonly Reaction[], { emoji, on }: Expected): readonly Reaction[] {
  const known = reactions.find((one) => one.emoji === emoji);
  if ((known?.own ?? false) === on) return reactions;
  const changed = { emoji, count: (known?.count ?? 0) + (on ? 1 : -1), own: on };
  return known === undefined ? [...reactions, changed] : reactions.map((one) => (one === known ? changed : one)).filter(({ count }) => count > 0);
}

export class Responses {
  #expected: readonly Expected[] = [];
  /** The votes of this user that no server has confirmed, by the seq of their poll. */
  readonly #votes = new Map<number, readonly number[]>();
  readonly #reactions = new Latest<MessageReactions>();
  readonly #own = new Latest<OwnReactions>();
  readonly #counted = new Map<number, Counted>();
  /** The replies of the view with their senders, by the first message of their thread. */
  readonly #threads = new Map<number, Map<number, string>>();
  #moment = 0;

  /** Number of answers and pushes until now. */
  get moment(): number {
    return this.#moment;
  }

  /** Takes a push, or the answer to a request. Returns the messages that may have changed. */
  take({ messages, countedTo }: Answer, asked?: Asked): Set<number> {
    this.#moment++;
    const seqs = new Set<number>();
    for (const { seq, reactions, own } of messages) {
      seqs.add(Number(seq));
      this.#reactions.put(Number(seq), reactions, this.#moment);
      this.#own.put(Number(seq), own, this.#moment);
      if (own !== undefined) this.#confirm(Number(seq));
    }
    if (asked === undefined) return seqs;
    const having = (field: "reactions" | "own") =>
      new Set(messages.filter((message) => message[field] !== undefined).map(({ seq }) => Number(seq)));
    for (const seq of this.#reactions.leaveOut(asked, having("reactions"))) seqs.add(seq);
    for (const seq of this.#own.leaveOut(asked, having("own"))) seqs.add(seq);
    for (const seq of this.#counted.keys()) {
      if (seq < asked.from || seq > asked.to) continue;
      this.#counted.delete(seq);
      seqs.add(seq);
    }
    // An answer leaves out the threads in which the server has counted no reply.
    for (const seq of this.#threads.keys()) {
      if (seq < asked.from || seq > asked.to) continue;
      this.#counted.set(seq, { ...NOT_COUNTED, to: Number(countedTo) });
      seqs.add(seq);
    }
    for (const { seq, replies, lastReply, repliers } of messages) {
      if (replies === 0n) continue;
      const users = repliers.filter((user) => user.length > 0).map(userIdText);
      this.#counted.set(Number(seq), { replies: Number(replies), to: Number(countedTo), last: Number(lastReply), repliers: users });
    }
    return seqs;
  }

  /** Returns the function that ends the expectation. It replaces an earlier one for the same emoji. */
  expect(seq: number, emoji: string, on: boolean): () => void {
    const expected = { seq, emoji, on };
    this.#expected = [...this.#expected.filter((one) => one.seq !== seq || one.emoji !== emoji), expected];
    return () => void (this.#expected = this.#expected.filter((one) => one !== expected));
  }

  /** The same for a vote. It replaces an earlier one in the same poll. */
  expectVote(seq: number, choices: readonly number[]): () => void {
    this.#votes.set(seq, choices);
    return () => void (this.#votes.get(seq) === choices && this.#votes.delete(seq));
  }

  /** Ends the expectations that the server's state fulfils, so that a change on another device shows. */
  #confirm(seq: number): void {
    const own = this.#own.get(seq)?.emoji ?? [];
    this.#expected = this.#expected.filter((one) => one.seq !== seq || own.includes(one.emoji) !== one.on);
    const [wanted, told] = [this.#votes.get(seq), this.#own.get(seq)?.choices ?? []];
    if (wanted?.length === told.length && wanted.every((choice) => told.includes(choice))) this.#votes.delete(seq);
  }

  reactions(seq: number): readonly Reaction[] {
    return this.#expected.filter((one) => one.seq === seq).reduce(withExpected, this.confirmed(seq));
  }

  confirmed(seq: number): readonly Reaction[] {
    const all = this.#reactions.get(seq);
    if (all === undefined) return NO_REACTIONS;
    const own = this.#own.get(seq)?.emoji ?? [];
    return all.counts.map(({ emoji, count }) => ({ emoji, count: Number(count), own: own.includes(emoji) }));
  }

  /** Returns the poll of a message with its current votes. */
  poll(seq: number, poll: Poll | undefined): Poll | undefined {
    const [confirmed, choices] = [this.confirmedPoll(seq, poll), this.#votes.get(seq)];
    return confirmed && choices ? withVote(confirmed, choices) : confirmed;
  }

  confirmedPoll(seq: number, poll: Poll | undefined): Poll | undefined {
    const told = this.#reactions.get(seq)?.poll;
    // Without totals, the poll can only have a vote that was expected.
    return poll && (told === undefined ? withVote(poll, []) : counted(poll, told, this.#own.get(seq)?.choices ?? []));
  }

  /** Returns the red packet of a message with what was taken. */
  packet(seq: number, packet: Packet | undefined): Packet | undefined {
    const told = this.#reactions.get(seq)?.packet;
    return packet === undefined || told === undefined ? packet : sharedOut(packet, told, this.#own.get(seq)?.shareCents ?? 0n);
  }

  /** Returns the state of the call that a message has begun. */
  call(seq: number): CallSummary {
    return summaryOf(this.#reactions.get(seq)?.call, this.#own.get(seq)?.ringAnswer);
  }

  /** Adds a reply of the view. */
  reply(thread: number, seq: number, sender: string): void {
    if (thread >= seq) return; // a thread begins before its replies
    const replies = this.#threads.get(thread);
    if (replies === undefined) this.#threads.set(thread, new Map([[seq, sender]]));
    else replies.set(seq, sender);
  }

  /**
   * Counts the replies in the thread that begins with this message. The server's number can be older or newer than the
   * view. `recallOf` returns the seq of the entry that recalled a message, or 0 if it is unknown.
   */
  replies(thread: number, recallOf: (seq: number) => number | undefined): Replies {
    const [counted, known] = [this.#counted.get(thread) ?? NOT_COUNTED, this.#threads.get(thread)];
    if (counted === NOT_COUNTED && known === undefined) return NO_REPLIES;
    let { replies, last } = counted;
    if (recallOf(last) !== undefined) last = 0;
    const senders: [number, string][] = [];
    for (const [seq, sender] of known ?? []) {
      const recall = recallOf(seq);
      if (recall === undefined && sender !== "") senders.push([seq, sender]);
      if (recall === undefined) last = Math.max(last, seq);
      if (recall === undefined && seq > counted.to) replies++;
      if (recall !== undefined && seq <= counted.to && recall > counted.to) replies--;
    }
    if (replies <= 0) return NO_REPLIES;
    const latest = senders.sort(([a], [b]) => b - a).map(([, sender]) => sender);
    const repliers = [...new Set(latest.length >= replies ? latest : [...latest, ...counted.repliers])].slice(0, REPLIERS);
    return { replies, lastReply: last === 0 ? undefined : last, repliers };
  }

  /** Forgets the messages before `first`. */
  forget(first: number): void {
    this.#reactions.forget(first);
    this.#own.forget(first);
    for (const seq of this.#counted.keys()) if (seq < first) this.#counted.delete(seq);
    for (const [thread, replies] of this.#threads) {
      for (const seq of replies.keys()) if (seq < first) replies.delete(seq);
      if (replies.size === 0) this.#threads.delete(thread);
    }
  }
}

/** The messages of one group as users see them: with edits and recalls applied. This module does no I/O. */
import type { AppData } from "./app_data.ts";
import { NO_EXTRAS, type Attachment } from "./attachments.ts";
import { beginsCall, summaryOf, type CallSummary } from "./calls/summary.ts";
import { Emitter } from "./emitter.ts";
import { bySeq, isMessage, isOverwritten, type Entry, type EntryKind } from "./entry.ts";
import { userIdText } from "./ids.ts";
import type { Responses as Answer } from "./gen/folkmoot/v1/responses_pb.ts";
import type { LinkPreview } from "./link_preview.ts";
import type { Signer, Unreadable } from "./opened.ts";
import type { Outgoing } from "./outbox_records.ts";
import { samePacket, type Packet } from "./packets.ts";
import { pollOf, samePoll, type Poll } from "./polls.ts";
import { NO_REACTIONS, NO_REPLIES, Responses, sameReactions, type Asked, type Reaction } from "./responses.ts";

/** In the order of their numbers in the protocol, from 1. */
const STREAM_STATES = ["writing", "finished", "stopped", "interrupted"] as const;
/** `stopped`: by the asker or an admin. `interrupted`: the writer has fallen silent, and can continue. */
export type StreamState = (typeof STREAM_STATES)[number];

/** A message, or another entry that users see, such as a join. A changed message is a new object. */
export interface Message {
  /** Position in the log; identifies the message in its group. */
  readonly seq: number;
  /** People write "message", "action" and "notice". The other kinds are events, such as "join". */
  readonly kind: EntryKind;
  /** User id of the sender; empty for the system. */
  readonly sender: string;
  /** Nick of the sender when the message was sent. */
  readonly nick: string;
  /** In milliseconds since 1970. */
  readonly time: number;
  /** The current text; empty if the message was recalled, or has only attachments, a poll or a red packet. */
  readonly text: string;
  /** What the message is in your application, such as `shop.order`. Show the text if you do not know the kind. */
  readonly contentKind?: string | undefined;
  /** Your own data. Every member can send any data: check it before you use it. */
  readonly data?: AppData | undefined;
  readonly attachments: readonly Attachment[];
  /** The preview of a link in the text. */
  readonly preview?: LinkPreview | undefined;
  /** How many times the message was forwarded. */
  readonly forwarded: number;
  /** The name of its first author. The sender can claim any name. */
  readonly forwardedFrom?: string | undefined;
  /** Ids of the users that the message or one of its edits mentions. */
  readonly mentions: readonly string[];
  readonly mentionsAll?: boolean | undefined;
  readonly poll: Poll | undefined;
  /** `group.take` takes a share. */
  readonly packet: Packet | undefined;
  /** The call that this message has begun. Its text is only for applications that show no calls. */
  readonly call?: CallSummary | undefined;
  /** Seq of the latest edit. Those that write a streamed message do not count. */
  readonly edited: number | undefined;
  /** Of a streamed message, until an ordinary edit. While it is "writing", `text` grows from a placeholder. */
  readonly streaming?: StreamState | undefined;
  /** @internal The text is from pieces, and not from the log. */
  readonly isGrown?: boolean;
  readonly recalled: boolean;
  /** It is encrypted, and this device cannot open it or its latest edit. Show a line that says why. */
  readonly unreadable?: Unreadable | undefined;
  /** Of an encrypted message. Mark it unless this is `current`. */
  readonly signer?: Signer | undefined;
  /** @internal The content of this version, with the signature. */
  readonly proof?: Uint8Array | undefined;
  /** When the timer of the message ends, in milliseconds since 1970. The period of the group may end earlier. */
  readonly disappears?: number | undefined;
  /** Seq of the message that this one answers. Read that message with `get`: it may have changed. */
  readonly replyTo: number | undefined;
  /** Seq of the first message of the thread. */
  readonly thread: number | undefined;
  /** It is a reply in a thread that belongs among the other messages of the group too. */
  readonly alsoInGroup: boolean;
  /** The reactions, in the order of their first use. A recalled message has none. */
  readonly reactions: readonly Reaction[];
  /** Number of replies in the thread that begins with this message. */
  readonly replies: number;
  /** Seq of the latest of these replies. */
  readonly lastReply: number | undefined;
  /** Ids of up to three users who have replied last, the latest first. */
  readonly repliers: readonly string[];
  /** The entry in the log, with the first version of the text. A recalled message has none. */
  readonly entry: Entry;
}

export type Change =
  /** There is a new message at the end. */
  | { readonly kind: "added"; readonly seq: number }
  /** The message has another text. */
  | { readonly kind: "edited"; readonly seq: number }
  /** A message that is being written has more text, or another one. Only the screen needs it: "edited" follows. */
  | { readonly kind: "streamed"; readonly seq: number }
  /** The message has no text anymore. Applications with a store of their own delete it there too. */
  | { readonly kind: "recalled"; readonly seq: number }
  /** The message has other reactions, votes or shares, another number of replies, or its call has another state. */
  | { readonly kind: "responses"; readonly seq: number }
  /** The user has deleted messages, on any device: the view no longer has them. */
  | { readonly kind: "hidden" }
  /** Messages have expired: the view no longer has them. Applications with a store of their own delete them there too. */
  | { readonly kind: "expired" }
  /** There are other unsent messages, one of them has another state, or an edit or recall waits for a connection. */
  | { readonly kind: "unsent" }
  /** There are older messages at the start. */
  | { readonly kind: "older" }
  /** The view begins again with other messages. */
  | { readonly kind: "restarted" };

export type ViewEvents = {
  /** The view changed: `messages` or `unsent` is a new array. */
  change: readonly Change[];
};

const set = (seq: bigint): number | undefined => (seq === 0n ? undefined : Number(seq));
const NOT_OPENED = { unreadable: undefined, proof: undefined };
const withdrawn = (message: Message): Message => ({
  ...message, text: "", ...NO_EXTRAS, poll: undefined, packet: undefined, recalled: true, reactions: NO_REACTIONS, ...(opened(message) && NOT_OPENED),
  ...(message.call && { call: undefined }), ...(message.streaming && { streaming: undefined }),
  entry: { ...message.entry, text: "", fallback: false, ...NO_EXTRAS, packet: undefined, erased: true, ...(opened(message) && NOT_OPENED) },
});

/** The fields that only encrypted messages have. */
type Opened = Pick<Message, "unreadable" | "signer" | "proof">;
const opened = ({ unreadable, signer, proof }: Opened): Opened | undefined => (unreadable ?? signer) && { unreadable, signer, proof };

const shown = ({ text, fallback }: Entry): string => (fallback ? "" : text);

/** @internal */
export function messageOf(entry: Entry): Message {
  return {
    seq: entry.seq, kind: entry.kind, sender: entry.sender, nick: entry.nick, time: entry.time, text: shown(entry),
    attachments: entry.attachments, forwarded: entry.forwarded, poll: entry.poll && pollOf(entry.poll), packet: entry.packet,
    contentKind: entry.contentKind, data: entry.data, preview: entry.preview, edited: undefined, recalled: entry.erased,
    replyTo: set(entry.header.replyTo), thread: set(entry.header.thread), disappears: set(entry.header.eraseAtMs),
    reactions: NO_REACTIONS, replies: 0, lastReply: undefined, repliers: NO_REPLIES.repliers, entry,
    forwardedFrom: entry.forwardedFrom, mentions: entry.mentions, mentionsAll: entry.mentionsAll, alsoInGroup: entry.header.alsoInGroup, ...opened(entry),
    ...(beginsCall(entry) && !entry.erased && { call: summaryOf(), text: entry.text }),
    ...(entry.header.streaming > 0 && !entry.erased && { streaming: STREAM_STATES[entry.header.streaming - 1] }),
  };
}

/**
 * Returns the message after an edit or a recall. An edit does not bring back a recalled text. Without attachments of its
 * own, an edit keeps those of the message.
 */
function changed(message: Message, by: Entry): Message {
  if (by.header.forgets && !message.entry.header.blank) {
    const { entry } = message;
    return withdrawn({ ...message, nick: "", entry: { ...entry, nick: "", header: { ...entry.header, nick: "", blank: true } } });
  }
  if (message.recalled) return message;
  if (by.kind === "recall") return withdrawn(message);
  if (by.erased) return message; // the user may no longer read the message, so its new text is unknown
  if (opened(by) && by.sender !== message.sender) return message; // a node could let one member edit the words of another
  const attachments = by.attachments.length > 0 ? by.attachments : message.attachments;
  const doubt = message.signer !== undefined && message.signer !== "current" && { signer: message.signer }; // its files and poll stay
  const removed = by.header.removedMentions.map(userIdText);
  const mentions = [...new Set([...message.mentions, ...by.mentions])].filter((user) => !removed.includes(user));
  const mentionsAll = message.mentionsAll && !by.header.removesMentionOfAll;
  return { ...message, mentions, mentionsAll, text: shown(by), contentKind: by.contentKind, data: by.data, preview: by.preview, attachments, edited: by.seq, ...opened(by), ...doubt, ...streamed(message, by) };
}

/** What an edit of a streamed message does differently. The text that it saves meanwhile is older than the pieces. */
function streamed(message: Message, by: Entry): Partial<Message> | undefined {
  const streaming = STREAM_STATES[by.header.streaming - 1];
  const isGrown = streaming === "writing" && message.isGrown === true && !by.text.startsWith(message.text);
  return (streaming ?? message.streaming) && { streaming, isGrown, ...(streaming && { edited: message.edited }), ...(isGrown && { text: message.text }) };
}

/** @internal */
export const isChange = (entry: Entry): boolean => entry.kind === "edit" || entry.kind === "recall";
const isReply = (message: Message): message is Message & { readonly thread: number } =>
  message.thread !== undefined && (message.kind === "message" || message.kind === "action");
/** Entries of newer kinds, those for programs, and messages whose timer has ended. */
const isHidden = (entry: Entry): boolean => entry.kind === "unknown" || entry.kind === "listed" || (entry.erased && entry.header.eraseAtMs > 0n);

/** Whether an entry counts for the size of a page: events, edits, recalls and replies in threads do not. */
export const fillsPage = (entry: Entry): boolean => isMessage(entry) && !isHidden(entry) && (entry.header.thread === 0n || entry.header.alsoInGroup);
/** @internal Whether users see it as a line such as "Ann left". */
export const isEvent = (entry: Entry): boolean => !isMessage(entry) && !isHidden(entry) && !isChange(entry);

export class View extends Emitter<ViewEvents> {
  #messages: readonly Message[] = [];
  /** The edits and recalls, by the message that they change. Some of these messages may be on older pages. */
  #changes = new Map<number, Entry[]>();
  readonly #responses = new Responses();
  #isHidden: ((seq: number) => boolean) | undefined;
  /** The messages that the user has not deleted, and all of them. */
  #shown: { readonly all: readonly Message[]; readonly messages: readonly Message[] } | undefined;
  #unsent: readonly Outgoing[] = [];
  #isUnsentNew = false;
  /** The texts that wait for a connection, by seq; null for a recall. `shown` has the messages with them. */
  #expected: { readonly texts: ReadonlyMap<number, string | null>; readonly shown: WeakMap<Message, Message> } | undefined;
  /** The views of the open windows into the history. */
  readonly #linked = new Set<View>();

  /** The messages, oldest first. Unchanged messages are the same objects as before. */
  get messages(): readonly Message[] {
    const [all, isHidden] = [this.#messages, this.#isHidden];
    if ((isHidden ?? this.#expected) === undefined) return all;
    if (this.#shown?.all !== all) this.#shown = { all, messages: all.filter(({ seq }) => !isHidden?.(seq)).map((one) => this.#asExpected(one)) };
    return this.#shown.messages;
  }

  /** The messages of this client and its other tabs that are not in `messages` yet, oldest first. Show them after all others. */
  get unsent(): readonly Outgoing[] {
    return this.#unsent;
  }

  /** @internal Listeners learn it a moment later, when a message that has left the outbox is in `messages`. */
  showUnsent(unsent: readonly Outgoing[]): void {
    if (unsent.length === 0 && this.#unsent.length === 0) return;
    this.#unsent = [...unsent];
    this.#reportUnsent();
  }

  /** @internal Shows edits and recalls that wait for a connection. */
  expectTexts(texts: ReadonlyMap<number, string | null>): void {
    if (texts.size === 0 && this.#expected === undefined) return;
    this.#expected = texts.size === 0 ? undefined : { texts, shown: new WeakMap() };
    this.#shown = undefined;
    this.#reportUnsent();
  }

  #asExpected(message: Message): Message {
    const text = this.#expected?.texts.get(message.seq);
    if (text === undefined || message.recalled) return message;
    const shown = this.#expected?.shown.get(message) ?? (text === null ? withdrawn(message) : { ...message, text });
    this.#expected?.shown.set(message, shown);
    return shown;
  }

  #reportUnsent(): void {
    if (this.#isUnsentNew) return;
    this.#isUnsentNew = true;
    queueMicrotask(() => {
      this.#isUnsentNew = false;
      this.emit("change", [{ kind: "unsent" }]);
    });
  }

  /** @internal Leaves out the messages that the user has deleted. */
  hide(isHidden: (seq: number) => boolean): void {
    this.#isHidden = isHidden;
    this.#shown = undefined;
    for (const view of this.#linked) view.hide(isHidden);
    this.emit("change", [{ kind: "hidden" }]);
  }

  /** @internal Passes pushes and the user's own changes on to a view of older messages, until the result is called. */
  link(view: View): () => void {
    this.#linked.add(view);
    if (this.#isHidden !== undefined) view.hide(this.#isHidden);
    const end = view.on("change", (changes) => changes.every(({ kind }) => kind === "responses") && this.emit("change", changes));
    return () => {
      this.#linked.delete(view);
      end();
    };
  }

  /** @internal Forgets entries that have expired. */
  drop(seqs: ReadonlySet<number>): void {
    this.#messages = this.#messages.filter(({ seq }) => !seqs.has(seq));
    for (const seq of seqs) this.#changes.delete(seq);
    this.emit("change", [{ kind: "expired" }]);
  }

  /** Returns the message with this seq, if the view or an open `HistoryWindow` has it. */
  get(seq: number): Message | undefined {
    if (this.#isHidden?.(seq) === true) return undefined;
    const at = this.#place(this.#messages, seq);
    return at === undefined ? [...this.#linked].map((view) => view.get(seq)).find(Boolean) : this.#asExpected(this.#messages[at] as Message);
  }

  /** @internal Adds the next entries of the log, and forgets those before `first`. */
  append(entries: readonly Entry[], first: number): void {
    const messages = [...this.#messages];
    const changes: Change[] = [];
    /** Messages that may have other reactions or replies than before. */
    const answered = new Set<number>();
    for (const entry of entries) {
      if (isHidden(entry)) continue;
      if (!isChange(entry)) {
        const message = messageOf(entry);
        messages.push(message);
        changes.push({ kind: "added", seq: entry.seq });
        answered.add(entry.seq); // reactions can arrive before their message
        if (!isReply(message)) continue;
        this.#responses.reply(message.thread, entry.seq, entry.sender);
        answered.add(message.thread);
        continue;
      }
      for (const seq of entry.header.anonymizes.map(Number)) {
        const at = this.#place(messages, seq);
        const named = at === undefined ? undefined : messages[at];
        if (at === undefined || !named?.nick) continue;
        messages[at] = { ...named, nick: "", entry: { ...named.entry, nick: "", header: { ...named.entry.header, nick: "" } } };
        changes.push({ kind: "edited", seq });
      }
      const target = Number(entry.header.target);
      this.#changes.set(target, [...(this.#changes.get(target) ?? []).filter((earlier) => !isOverwritten(earlier, entry)), entry]);
      const at = this.#place(messages, target);
      const before = at === undefined ? undefined : messages[at];
      if (at === undefined || before === undefined) continue;
      const after = changed(before, entry);
      // Also if the reply arrived erased: the server may have counted it before the recall.
      if (after.recalled && after.thread !== undefined) answered.add(after.thread);
      if (after === before) continue;
      messages[at] = after;
      changes.push({ kind: after.recalled ? "recalled" : "edited", seq: target });
    }
    const full = (messages[0]?.seq ?? first) < first;
    if (full) this.#forget(first);
    this.#messages = full ? messages.filter((message) => message.seq >= first) : messages;
    const added = entries[0]?.seq ?? 0;
    // Listeners read the reactions of a new message together with its text.
    changes.push(...this.#refresh(answered).filter((change) => change.seq < added));
    if (changes.length > 0) this.emit("change", changes);
  }

  /** @internal Adds the entries before the first one. */
  prepend(entries: readonly Entry[]): void {
    const older = new View();
    older.append(entries, 0);
    const messages = older.messages.map((message) => (this.#changes.get(message.seq) ?? []).reduce(changed, message));
    for (const [target, changes] of older.#changes) {
      this.#changes.set(target, [...changes, ...(this.#changes.get(target) ?? [])].sort(bySeq));
    }
    for (const { thread, seq, sender } of messages.filter(isReply)) this.#responses.reply(thread, seq, sender);
    this.#messages = [...messages, ...this.#messages];
    this.#refresh(messages.map((message) => message.seq));
    this.emit("change", [{ kind: "older" }]);
  }

  /** @internal Shows the text so far of a message that is being written. */
  grow(seq: number, text: string): void {
    for (const view of this.#linked) view.grow(seq, text);
    if (this.#place(this.#messages, seq) === undefined) return;
    this.#messages = this.#messages.map((message) => (message.seq === seq ? { ...message, text, isGrown: true } : message));
    this.emit("change", [{ kind: "streamed", seq }]);
  }

  /** @internal The `since` of a request for reactions and replies. */
  get moment(): number {
    return this.#responses.moment;
  }

  /** @internal Takes reactions and replies: a push, or the answer to a request. */
  respond(answer: Answer, asked?: Asked): void {
    this.#report(this.#responses.take(answer, asked));
    if (asked === undefined) for (const view of this.#linked) view.respond(answer);
  }

  /** @internal Shows a reaction of this user, or its removal, until a server confirms it or the result is called. */
  expectReaction(seq: number, emoji: string, on: boolean): () => void {
    return this.#expect(seq, (responses) => responses.expect(seq, emoji, on));
  }

  /** @internal The same for a vote. */
  expectVote(seq: number, choices: readonly number[]): () => void {
    return this.#expect(seq, (responses) => responses.expectVote(seq, choices));
  }

  #expect(seq: number, begin: (responses: Responses) => () => void): () => void {
    const ends = [begin(this.#responses), ...[...this.#linked].map((view) => view.#expect(seq, begin))];
    this.#report([seq]);
    return () => {
      for (const end of ends) end();
      this.#report([seq]);
    };
  }

  /** @internal The poll of a message with the votes that a server has confirmed. */
  confirmedPoll({ seq, poll }: Message): Poll | undefined {
    return this.#responses.confirmedPoll(seq, poll);
  }

  /** @internal The reactions to a message that a server has confirmed. */
  confirmedReactions({ seq, recalled }: Message): readonly Reaction[] {
    return recalled ? NO_REACTIONS : this.#responses.confirmed(seq);
  }

  #report(seqs: Iterable<number>): void {
    const changes = this.#refresh(seqs);
    if (changes.length > 0) this.emit("change", changes);
  }

  /** @internal Removes everything: the client reads the log again. */
  restart(): void {
    this.#messages = [];
    this.#changes.clear();
    this.#responses.forget(Infinity);
    this.emit("change", [{ kind: "restarted" }]);
  }

  /** Shows the current reactions and replies of these messages. Returns what changed. */
  #refresh(seqs: Iterable<number>): Extract<Change, { kind: "responses" }>[] {
    const before = this.#messages;
    const after = new Map<number, Message>();
    const changes: Extract<Change, { kind: "responses" }>[] = [];
    for (const seq of seqs) {
      const at = this.#place(before, seq);
      const message = at === undefined ? undefined : before[at];
      if (at === undefined || message === undefined) continue;
      const reactions = message.recalled ? NO_REACTIONS : this.#responses.reactions(seq);
      const { replies, lastReply, repliers } = this.#responses.replies(seq, (reply) => this.#recallOf(reply));
      const poll = this.#responses.poll(seq, message.poll);
      const packet = this.#responses.packet(seq, message.packet);
      const call = message.call && this.#responses.call(seq);
      const isSame = replies === message.replies && lastReply === message.lastReply && repliers.join() === message.repliers.join()
        && samePoll(poll, message.poll) && samePacket(packet, message.packet) && JSON.stringify(call) === JSON.stringify(message.call);
      if (isSame && sameReactions(reactions, message.reactions)) continue;
      after.set(at, { ...message, reactions, poll, packet, replies, lastReply, repliers, ...(call && { call }) });
      changes.push({ kind: "responses", seq });
    }
    if (changes.length > 0) this.#messages = before.map((message, at) => after.get(at) ?? message);
    return changes;
  }

  /** The seq of the entry that recalled a message, or 0 if the view does not have this entry. */
  #recallOf(seq: number): number | undefined {
    const recall = this.#changes.get(seq)?.find((entry) => entry.kind === "recall");
    const message = this.#messages[this.#place(this.#messages, seq) ?? -1]; // also one that the user has deleted
    return recall?.seq ?? (message?.recalled === true ? 0 : undefined);
  }

  /** Forgets the changes before `first`. Later ones stay: their messages can be loaded again. */
  #forget(first: number): void {
    this.#responses.forget(first);
    for (const [target, changes] of this.#changes) {
      const kept = changes.filter((entry) => entry.seq >= first);
      if (kept.length === 0) this.#changes.delete(target);
      else if (kept.length < changes.length) this.#changes.set(target, kept);
    }
  }

  #place(messages: readonly Message[], seq: number): number | undefined {
    let [low, high] = [0, messages.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((messages[middle] as Message).seq < seq) low = middle + 1;
      else high = middle;
    }
    return messages[low]?.seq === seq ? low : undefined;
  }
}

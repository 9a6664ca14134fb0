/** The methods of a group that only send requests to a server, and change none of the group's local state. */
import { chunks } from "./collections.ts";
import { Emitter } from "./emitter.ts";
import { whenOpen } from "./first_session.ts";
import type { GroupSettings } from "./group_settings.ts";
import type { GroupEvents, GroupOptions } from "./group_types.ts";
import { groupIdText, newClientMsgId, userIdBytes } from "./ids.ts";
import type { IncomingHost } from "./incoming/host.ts";
import { HIDE_AT_ONCE } from "./limits.ts";
import type {
  MemberPage,
  MemberQuery,
  ReactorPage,
  ReactorQuery,
  ReaderPage,
  ReaderQuery,
  Receipts,
} from "./members.ts";
import { findMembers, findReactors, findReaders, readReceipts } from "./members.ts";
import { readMessages, readSeqAt, readShownReplies, type ThreadPage, type ThreadQuery } from "./messages.ts";
import { isHidden } from "./own_values.ts";
import { RequestQueue } from "./request_queue.ts";
import type { Session } from "./session.ts";
import { untilAnswered } from "./until_answered.ts";
import type { Message } from "./view.ts";

/**
 * The options of a group, plus `host`. A stream writer can outlive its `Group`, so it gets the client's sessions from
 * `host`.
 */
export type LiveOptions = GroupOptions & { readonly host: IncomingHost };

/** A base class of `Group`, with the methods that only send requests. */
export abstract class GroupRequests extends Emitter<GroupEvents> {
  readonly id: string;
  /** @internal */
  protected readonly requestQueue: RequestQueue;
  /** @internal */
  protected readonly idBytes: Uint8Array;
  /** The group's options. The field is private, so that logging the group cannot print the client's token. */
  readonly #options: LiveOptions;

  constructor(bytes: Uint8Array, options: LiveOptions) {
    super();
    this.id = groupIdText(bytes);
    this.requestQueue = new RequestQueue(bytes, options.random);
    this.idBytes = bytes;
    this.#options = options;
  }

  /** @internal */
  protected get options(): LiveOptions {
    return this.#options;
  }

  abstract settings(): Promise<GroupSettings>;
  abstract get knownSettings(): GroupSettings | undefined;
  /** @internal Returns the current session. Throws while the client is disconnected. */
  protected abstract need(): Session;
  /** @internal The message in the view, if the group has one. */
  protected abstract loaded(seq: number): Message | undefined;

  /** Deletes messages for this user, on all devices. Nobody else notices. Resolves and rejects like `set`. */
  async hide(seqs: readonly number[]): Promise<void> {
    for (const some of chunks(seqs, HIDE_AT_ONCE)) {
      this.options.own.take(await this.requestQueue.keep({ hide: some.map(BigInt) }));
    }
  }

  /**
   * Shows a line of at most 300 characters to one member, and to nobody else, for 30 days. Only admins can do this. `user` is a
   * user id.
   */
  async tell(user: string, text: string): Promise<void> {
    const clientMsgId = newClientMsgId((await whenOpen(this.need())).stamp);
    const value = { group: this.idBytes, clientMsgId, user: userIdBytes(user), text };
    await untilAnswered(() => this.need().request({ case: "tellMember", value }, "ok"));
  }

  /** Closes a poll for good. Only its author and admins can do this. */
  async closePoll(seq: number): Promise<void> {
    await this.requestQueue.add({ case: "endPoll", value: { group: this.idBytes, seq: BigInt(seq) } }, "ok");
  }

  /**
   * Takes a share out of the red packet of a message. Resolves with its cents, or with undefined if this user came too
   * late. A second call returns the same share.
   */
  async take(seq: number): Promise<number | undefined> {
    const value = { group: this.idBytes, seq: BigInt(seq) };
    const { cents } = await this.requestQueue.add({ case: "takeShare", value }, "taken");
    return cents === 0n ? undefined : Number(cents);
  }

  /** Lists the members who reacted to a message, voted in its poll or took a share of its red packet, one page at a time. */
  async reactors(seq: number, wanted: ReactorQuery = {}): Promise<ReactorPage> {
    return findReactors(this.need(), this.idBytes, seq, wanted);
  }

  /**
   * Reads replies in the thread that begins with the message `root`, without recalled ones. Only messages that are also
   * in the view have reactions.
   */
  async thread(root: number, wanted: ThreadQuery = {}): Promise<ThreadPage> {
    return readShownReplies(this.need(), this.idBytes, root, wanted, (messages) => {
      const latest = messages.map((message) => this.loaded(message.seq) ?? message);
      return latest.filter((message) => !message.recalled && !isHidden(this.options.own.get(this.id), message.seq));
    });
  }

  /** Returns any message of the group, such as a quoted one. It comes from the view or, without reactions, from a server. */
  async message(seq: number): Promise<Message | undefined> {
    if (isHidden(this.options.own.get(this.id), seq)) return undefined;
    return this.loaded(seq) ?? (await readMessages(this.need(), this.idBytes, [seq]))[0];
  }

  /**
   * Reads a message and up to `reach` entries on each side of it; `reach` can be at most 49. Does not load the entries
   * between these and the timeline.
   */
  async around(seq: number, reach = 25): Promise<readonly Message[]> {
    const seqs = Array.from({ length: 2 * reach + 1 }, (_, at) => seq - reach + at).filter((near) => near > 0);
    const own = this.options.own.get(this.id);
    return (await readMessages(this.need(), this.idBytes, seqs)).filter((message) => !isHidden(own, message.seq));
  }

  /** Finds the seq of the first entry at or after a time in milliseconds since 1970, or else of the newest one. */
  async seqAt(time: number): Promise<number | undefined> {
    return readSeqAt(this.need(), this.idBytes, time);
  }

  /** Reads the pinned messages, the latest first. */
  async pinned(): Promise<readonly Message[]> {
    const { pins } = this.knownSettings ?? (await this.settings());
    if (pins.length === 0) return [];
    const messages = await readMessages(this.need(), this.idBytes, pins);
    const own = this.options.own.get(this.id);
    return messages.filter((message) => !message.recalled && !isHidden(own, message.seq)).reverse();
  }

  /** Finds members by the start of their nick, by their role or by their ids, one page at a time. */
  async findMembers(wanted: MemberQuery = {}): Promise<MemberPage> {
    return findMembers(this.need(), this.idBytes, wanted);
  }

  /** For each of at most 100 entries, counts the members who have read it, including its sender. */
  async receipts(seqs: readonly number[]): Promise<Receipts> {
    return readReceipts(this.need(), this.idBytes, seqs);
  }

  /**
   * Lists the members who have read an entry, one page at a time, in groups of up to 200 members. With `unread`, it
   * lists the members who can see the entry but have not read it, in groups of up to 10,000 members.
   */
  async readers(seq: number, wanted: ReaderQuery = {}): Promise<ReaderPage> {
    return findReaders(this.need(), this.idBytes, seq, wanted);
  }
}

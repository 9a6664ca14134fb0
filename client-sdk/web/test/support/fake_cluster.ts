/** A simulated cluster for tests: logs in memory, and servers that speak the protocol and can fail on demand. */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import type { Groups } from "../../src/gen/folkmoot/v1/client_pb.ts";
import type { ListGroups } from "../../src/gen/folkmoot/v1/conversations_pb.ts";
import { genesis } from "../../src/entry.ts";
import { seal } from "./seal.ts";
import {
  ContentSchema, EntryHeaderSchema, HeadSchema, JoinBodySchema, Kind, MemberStatus, RenameBodySchema, RowSchema,
  type Head, type SealedEntry,
} from "../../src/gen/folkmoot/v1/entry_pb.ts";
import type { Signals, Streaming } from "../../src/gen/folkmoot/v1/live_pb.ts";
import { groupIdBytes, sameBytes, userIdBytes } from "../../src/ids.ts";
import { HOLDS_PACKET, HOLDS_POLL } from "../../src/limits.ts";
import { FakeReactions } from "./fake_reactions.ts";

export interface Said {
  kind?: Kind;
  sender: string;
  nick: string;
  text?: string;
  subject?: string;
  mentions?: string[];
  clientMsgId?: Uint8Array;
  body?: Uint8Array;
  /** Seq of the entry that this one changes. */
  target?: number;
  /** Seq of the first message of the thread. */
  thread?: number;
  replyTo?: number;
  skippable?: number;
  streaming?: Streaming;
}

export interface Own {
  muted: boolean;
  pinned: boolean;
  hidden: boolean;
}

export interface Pushed {
  log: FakeLog;
  seq: number;
  rows?: ReturnType<typeof create<typeof RowSchema>>[];
  /** A user whose presence changed. */
  user?: string;
  /** The user who reacted to the message `seq`. */
  reactor?: string;
  signals?: Signals;
}

/** What a node notes in the header of a message. A body that is encrypted or damaged holds nothing. */
function holdsOf(body: Uint8Array): number {
  try {
    const { poll, packet } = fromBinary(ContentSchema, body);
    return (poll ? HOLDS_POLL : 0) | (packet ? HOLDS_PACKET : 0);
  } catch {
    return 0;
  }
}

/** One group's log and rows. */
export class FakeLog {
  readonly id: string;
  readonly bytes: Uint8Array;
  readonly entries: SealedEntry[] = [];
  readonly counts: number[] = [];
  readonly cursors = new Map<string, number>();
  readonly members = new Map<string, { nick: string; seq: number }>();
  /** The roles above that of a member. */
  readonly roles = new Map<string, number>();
  /** The threads that each user follows. */
  readonly followed: { root: bigint; unread: number; last: bigint }[] = [];
  name = "";
  readonly online = new Set<string>();
  readonly typing = new Set<string>();
  readonly reactions = new FakeReactions();
  /** Settings by user, and the time of the last change. */
  readonly own = new Map<string, Own & { hlc: bigint }>();
  /** The choices by user and poll, and the marks of threads in the order of their arrival. */
  readonly votes = new Map<string, number[]>();
  readonly threadMarks: [root: number, read: number][] = [];
  readonly byClientMsgId = new Map<string, number>();
  readonly genesis: Uint8Array;
  floor = 0;
  /** The list reports that the last message has expired. */
  hasExpired = false;
  /** The last entry in the archive. */
  archived = 0;
  /** Only members can open the group. */
  hidden = false;
  /** Others can watch it all the same. */
  watchable = false;
  #hlc = 1_300_000_000_000n << 16n;
  readonly listeners = new Set<(pushed: Pushed) => void>();

  constructor(id: string) {
    this.id = id;
    this.bytes = groupIdBytes(id);
    this.genesis = genesis(new Uint8Array(16), this.bytes);
  }

  chain(seq: number): Uint8Array {
    return seq === 0 ? this.genesis : (this.entries[seq - 1] as SealedEntry).chain;
  }

  head(): Head {
    const seq = this.entries.length;
    return create(HeadSchema, {
      seq: BigInt(seq), hlc: this.#hlc, chain: this.chain(seq), count: BigInt(this.counts.at(-1) ?? 0),
      ...(this.archived > 0 ? { archived: { seq: BigInt(this.archived), chain: this.chain(this.archived) } } : {}),
      ...(this.floor > 0 ? { floor: { seq: BigInt(this.floor), chain: this.chain(this.floor) } } : {}),
    });
  }

  /** Appends an entry and notifies the listeners. Returns the seq. */
  append(said: Said, now?: number): number {
    const kind = said.kind ?? Kind.MESSAGE;
    const seq = this.entries.length + 1;
    const countable = kind === Kind.MESSAGE || kind === Kind.ACTION;
    const count = (this.counts.at(-1) ?? 0) + (countable ? 1 : 0);
    const stamp = now === undefined ? this.#hlc + (1000n << 16n) : BigInt(now) << 16n;
    this.#hlc = stamp > this.#hlc ? stamp : this.#hlc + 1n;
    const text = said.text ?? "";
    const body = said.body ?? (kind === Kind.JOIN
      ? toBinary(JoinBodySchema, create(JoinBodySchema, { nick: said.nick, role: 2 }))
      : kind === Kind.RENAME
        ? toBinary(RenameBodySchema, create(RenameBodySchema, { from: said.nick, to: text }))
        : toBinary(ContentSchema, create(ContentSchema, { text })));
    const id = new Uint8Array(12);
    new DataView(id.buffer).setBigUint64(0, this.#hlc);
    const header = toBinary(EntryHeaderSchema, create(EntryHeaderSchema, {
      seq: BigInt(seq), hlc: this.#hlc, epoch: { generation: 1, term: 1n }, id, kind, holds: countable ? holdsOf(body) : 0,
      sender: said.sender === "" ? new Uint8Array() : userIdBytes(said.sender), nick: said.nick, countable, hlcInEventId: true,
      count: BigInt(count), clientMsgId: said.clientMsgId ?? new Uint8Array(),
      mentions: (said.mentions ?? []).map(userIdBytes),
      subject: said.subject === undefined ? new Uint8Array() : userIdBytes(said.subject),
      target: BigInt(said.target ?? 0), thread: BigInt(said.thread ?? 0), replyTo: BigInt(said.replyTo ?? 0),
      streaming: said.streaming, skippable: BigInt(said.skippable ?? 0),
      skippableEdits: BigInt(said.kind === Kind.EDIT ? (said.skippable ?? 0) : 0),
    }));
    const salt = new Uint8Array(16).fill(seq);
    this.entries.push(seal(this.chain(seq - 1), header, salt, body));
    this.counts.push(count);
    if (kind === Kind.JOIN) this.members.set(said.subject ?? said.sender, { nick: said.nick, seq });
    if (kind === Kind.LEAVE) this.members.delete(said.subject ?? said.sender);
    const member = this.members.get(said.sender);
    if (kind === Kind.RENAME && member !== undefined) member.nick = text;
    if (kind === Kind.RECALL) this.reactions.close(said.target ?? 0);
    if (countable && said.sender !== "") this.cursors.set(said.sender, seq);
    for (const listener of [...this.listeners]) listener({ log: this, seq });
    return seq;
  }

  cursorValue(user: string): { seq: bigint; count: bigint; atAll: bigint } {
    const seq = this.cursors.get(user) ?? 0;
    return { seq: BigInt(seq), count: BigInt(seq === 0 ? 0 : (this.counts[seq - 1] ?? 0)), atAll: 0n };
  }

  memberValue(user: string) {
    const member = this.members.get(user);
    return {
      authority: {
        seq: BigInt(member?.seq ?? 0), role: this.roles.get(user) ?? 2,
        status: member === undefined ? MemberStatus.NONE : MemberStatus.MEMBER,
      },
      self: { nick: member?.nick ?? "", ...this.own.get(user) },
    };
  }

  /** Changes the settings of a user. */
  set(user: string, own: Own): void {
    this.own.set(user, { ...own, hlc: ++this.#hlc });
  }

  /** Adds a reaction, or removes it. */
  react(user: string, seq: number, emoji: string, remove = false): void {
    this.reactions.react(user, seq, emoji, remove);
    for (const listener of [...this.listeners]) listener({ log: this, seq, reactor: user });
  }

  /** Sets whether a user is online and typing. */
  is(user: string, online: boolean, typing = false): void {
    this.online[online ? "add" : "delete"](user);
    this.typing[typing ? "add" : "delete"](user);
    for (const listener of [...this.listeners]) listener({ log: this, seq: 0, user });
  }

  read(user: string, seq: number): void {
    this.cursors.set(user, Math.max(this.cursors.get(user) ?? 0, seq));
    const key = new Uint8Array(17);
    key[0] = 4;
    key.set(userIdBytes(user), 1);
    const row = create(RowSchema, { key, value: { case: "cursor", value: { $typeName: "folkmoot.v1.CursorValue", hidden: 0n, ...this.cursorValue(user) } } });
    for (const listener of [...this.listeners]) listener({ log: this, seq: 0, rows: [row] });
  }
}

export class FakeCluster {
  readonly logs: FakeLog[] = [];
  /** These two are the same for each user. Drafts by group. */
  readonly drafts = new Map<string, string>();
  readonly friends: string[] = [];
  /** Lists count from the cursor, and sessions get bumps. */
  countsUnread = false;
  /** Answers the requests for lists in place of `logs`. */
  lists: ((request: ListGroups) => Groups) | undefined;

  log(id: string): FakeLog {
    const log = new FakeLog(id);
    this.logs.push(log);
    return log;
  }

  find(bytes: Uint8Array): FakeLog | undefined {
    return this.logs.find((log) => sameBytes(log.bytes, bytes));
  }
}

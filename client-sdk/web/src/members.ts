/** Queries about the members of a group. Each returns one page, so they work in groups of any size. */
import { create } from "@bufbuild/protobuf";
import { GetMembersSchema, MemberOrder, type Members } from "./gen/folkmoot/v1/client_pb.ts";
import { userIdBytes, userIdText } from "./ids.ts";
import { ADMINS_MAX, MEMBERS_MAX } from "./limits.ts";
import { stateOf, type Member, type Roster } from "./roster.ts";
import type { Session } from "./session.ts";

/** Selects members by nick, by role or by id. */
export interface MemberQuery {
  /** Start of any word of the nick; case and accents make no difference. In a group of more than 10,000, a page can be empty although more follow. */
  readonly prefix?: string;
  /** A `Role`. It cannot be combined with `prefix`. */
  readonly role?: number;
  /** Up to 100 user ids: finds the members among them, on one page. It replaces `prefix` and `role`. */
  readonly users?: readonly string[];
  readonly page?: Uint8Array;
  readonly limit?: number;
}

/** A page of members. */
export interface MemberPage {
  readonly members: readonly Member[];
  /** The `page` of the next query; undefined on the last page. */
  readonly next: Uint8Array | undefined;
  /** Number of members by role. Only the first page has it. */
  readonly counts: ReadonlyMap<number, number>;
}

/** Read receipts of some entries. */
export interface Receipts {
  /** Number of readers by the seq of the entry. */
  readonly readers: ReadonlyMap<number, number>;
  /** Number of members of the group. */
  readonly members: number;
}

/** Selects the members who have read an entry. */
export interface ReaderQuery {
  /** Selects the members who have not read the entry. */
  readonly unread?: boolean;
  readonly page?: Uint8Array;
  /** Number of members that the server checks for this page. */
  readonly limit?: number;
}

/** A page of readers. It can be empty even if more pages follow. */
export interface ReaderPage {
  readonly members: readonly Member[];
  /** The `page` of the next query; undefined on the last page. */
  readonly next: Uint8Array | undefined;
}

/** Selects the members who reacted to a message. */
export interface ReactorQuery {
  /** Only those who reacted with this emoji. */
  readonly emoji?: string;
  readonly page?: Uint8Array;
}

/** A member who reacted to a message, voted in its poll, or took a share of its red packet. */
export interface Reactor {
  /** User id. */
  readonly user: string;
  readonly emoji: readonly string[];
  /** The chosen options of the poll, unless it is anonymous. */
  readonly choices: readonly number[];
  /** The share of the red packet. */
  readonly share: Share | undefined;
}

/** What a member took out of a red packet. */
export interface Share {
  readonly cents: number;
  /** In milliseconds since 1970. */
  readonly time: number;
}

/** A page of members who reacted. It can be empty even if more pages follow. */
export interface ReactorPage {
  readonly reactors: readonly Reactor[];
  /** The `page` of the next query; undefined on the last page. */
  readonly next: Uint8Array | undefined;
}

const membersOf = (rows: Members["members"]): Member[] =>
  rows.map(({ user, value }) => ({ user: userIdText(user), nick: value?.self?.nick ?? "", ...stateOf(value?.authority) }));

const nextOf = (next: Uint8Array) => (next.length === 0 ? undefined : next);

/** Reads up to MEMBERS_MAX members into the roster. */
export async function readMembers(session: Session, group: Uint8Array, roster: Roster): Promise<void> {
  const before = new Map(roster.members);
  // A page of a large group can be older than the join of this user.
  const listed = new Set([userIdText(session.welcome.user)]);
  let page: Uint8Array = new Uint8Array();
  for (let read = 0; read < MEMBERS_MAX; ) {
    const answer = await session.request({ case: "getMembers", value: { group, page, limit: 500 } }, "members");
    for (const { user, value } of answer.members) {
      listed.add(userIdText(user));
      roster.member(userIdText(user), value);
    }
    read += Math.max(1, answer.members.length);
    page = answer.next;
    // The timeline may skip the entries in which members left while this client was offline.
    if (page.length === 0) return roster.gone(before, listed);
  }
}

/** Reads the rows of the first members with a role. */
export async function readRole(session: Session, group: Uint8Array, role: number): Promise<Members["members"]> {
  const value = create(GetMembersSchema, { group, order: MemberOrder.ROLE, role, limit: ADMINS_MAX });
  return (await session.request({ case: "getMembers", value }, "members")).members;
}

export async function findMembers(session: Session, group: Uint8Array, wanted: MemberQuery): Promise<MemberPage> {
  const { users } = wanted;
  if (users?.length === 0) return { members: [], next: undefined, counts: new Map() };
  const value = create(GetMembersSchema, {
    group,
    page: wanted.page ?? new Uint8Array(),
    limit: wanted.limit ?? 100,
    ...(users ? { users: users.map(userIdBytes) } : wanted.role === undefined
      ? { order: MemberOrder.NICK, prefix: wanted.prefix ?? "" }
      : { order: MemberOrder.ROLE, role: wanted.role }),
  });
  const { members, next, counts } = await session.request({ case: "getMembers", value }, "members");
  return { members: membersOf(members), next: nextOf(next), counts: new Map(counts.map(({ role, members }) => [role, Number(members)])) };
}

export async function readReceipts(session: Pick<Session, "request">, group: Uint8Array, seqs: readonly number[]): Promise<Receipts> {
  const answer = await session.request({ case: "getReceipts", value: { group, seqs: seqs.map(BigInt) } }, "receipts");
  const readers = answer.readers.map((number, at) => [seqs[at] ?? 0, Number(number)] as const);
  return { readers: new Map(readers), members: Number(answer.members) };
}

export async function findReaders(
  session: Session, group: Uint8Array, seq: number, wanted: ReaderQuery,
): Promise<ReaderPage> {
  const { unread = false, page = new Uint8Array(), limit = 0 } = wanted;
  const { members, next } = await session.request({ case: "getReaders", value: { group, seq: BigInt(seq), unread, page, limit } }, "readers");
  return { members: membersOf(members), next: nextOf(next) };
}

export async function findReactors(
  session: Session, group: Uint8Array, seq: number, { emoji = "", page = new Uint8Array() }: ReactorQuery,
): Promise<ReactorPage> {
  const answer = await session.request({ case: "getReactors", value: { group, seq: BigInt(seq), emoji, page } }, "reactors");
  const reactors = answer.reactors.map(({ user, emoji, choices, shareCents, shareAtMs }) => ({
    user: userIdText(user), emoji, choices,
    share: shareCents === 0n ? undefined : { cents: Number(shareCents), time: Number(shareAtMs) },
  }));
  return { reactors, next: nextOf(answer.next) };
}

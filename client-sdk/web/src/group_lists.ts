/** Reads whole lists page by page, such as that of the user's groups. */
import { create } from "@bufbuild/protobuf";
import { protocolError } from "./errors.ts";
import { UnreadSchema, type Unread } from "./gen/folkmoot/v1/client_pb.ts";
import { groupIdText } from "./ids.ts";
import { LIST_PAGES } from "./limits.ts";
import type { Session } from "./session.ts";

/** The unread messages of a group. */
export interface GroupUnread {
  /** Text of the group's id. */
  readonly group: string;
  /** Number of unread messages. `badge` formats it. */
  readonly unread: number;
  /** How many of them mention this user by name, up to 100. */
  readonly mentions: number;
  /** How many of them mention all members. */
  readonly atAll: number;
}

export interface UnreadCounts {
  /** The groups with unread messages. */
  readonly groups: readonly GroupUnread[];
  /** Ids of the groups whose counts the server cannot read now. */
  readonly unknown: readonly string[];
}

/** A group of the user. */
export interface ListedGroup extends GroupUnread {
  /** Direct groups have none. */
  readonly name: string;
}

type Requester = Pick<Session, "request">;

export async function allPages<T extends { readonly next: Uint8Array }>(read: (page: Uint8Array) => Promise<T>): Promise<T[]> {
  const pages: T[] = [];
  while (pages.length < LIST_PAGES) {
    const page = await read(pages.at(-1)?.next ?? new Uint8Array());
    pages.push(page);
    if (page.next.length === 0) return pages;
  }
  throw protocolError(`a list has more than ${LIST_PAGES} pages`);
}

const countsOf = ({ group, unread, mentions, atAll }: Omit<Unread["groups"][number], "$typeName">): GroupUnread => (
  { group: groupIdText(group), unread: Number(unread), mentions: Number(mentions), atAll: Number(atAll) }
);

export async function readUnread(server: Requester): Promise<Unread> {
  const pages = await allPages((page) => server.request({ case: "getUnread", value: { page } }, "unread"));
  return create(UnreadSchema, { groups: pages.flatMap(({ groups }) => groups), unknown: pages.flatMap(({ unknown }) => unknown) });
}

export async function readUnreadCounts(server: Requester): Promise<UnreadCounts> {
  const { groups, unknown } = await readUnread(server);
  return { groups: groups.map(countsOf), unknown: unknown.map(groupIdText) };
}

export async function readGroups(server: Requester): Promise<ListedGroup[]> {
  const pages = await allPages((page) => server.request({ case: "listGroups", value: { page } }, "groups"));
  return pages.flatMap(({ groups }) => groups).map((summary) => ({ ...countsOf(summary), name: summary.name }));
}

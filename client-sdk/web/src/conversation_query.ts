/** Asks a server for filtered pages of conversations and for unread totals. The module is loaded with the first call. */
import { type AppData, dataToWire } from "./app_data.ts";
import { conversationOf, knownOf } from "./conversation_rows.ts";
import type { Conversation } from "./conversation_types.ts";
import { Code, FolkmootError } from "./errors.ts";
import type { MissingGroups } from "./gen/folkmoot/v1/conversations_pb.ts";
import type { Own } from "./own.ts";
import type { Session } from "./session.ts";

/** Selects the conversations for which every field that is set holds. */
export interface ConversationFilter {
  /** Whether the conversation has unread messages. `markedUnread` does not count. */
  readonly unread?: boolean | undefined;
  /** Whether the user has muted the conversation. A temporary mute does not count. */
  readonly muted?: boolean | undefined;
  readonly hidden?: boolean | undefined;
  readonly pinned?: boolean | undefined;
  /** The group's `data` has each of these fields with an equal value. `null` also matches a missing field. At most 1 KiB. */
  readonly data?: AppData | undefined;
}

export interface ConversationQuery extends ConversationFilter {
  /** Maximum number of conversations on the page: at most 100, which is the default. */
  readonly limit?: number | undefined;
  /** `next` of the previous page. Pass the same filter with it. */
  readonly page?: Uint8Array | undefined;
}

/** The conversations that the server could not examine, because their home is unreachable. They may match the filter. */
export interface MissingConversations {
  readonly count: number;
  /** The names of their home regions. */
  readonly regions: readonly string[];
}

export interface ConversationPage {
  /** The one with the newest message comes first, pinned or not. A page can be short although more follow. */
  readonly conversations: readonly Conversation[];
  /** Selects the next page; undefined after the last one. */
  readonly next: Uint8Array | undefined;
  /** Undefined if nothing is missing. */
  readonly missing: MissingConversations | undefined;
}

export interface UnreadTotal {
  /** Number of unread messages. `badge` formats it. */
  readonly unread: number;
  /** How many of them mention this user by name, up to 100 in each conversation. */
  readonly mentions: number;
  /** How many of them mention all members. */
  readonly mentionsAll: number;
  /** Number of conversations with unread messages. */
  readonly conversations: number;
  /** Undefined if the sums are complete. */
  readonly missing: MissingConversations | undefined;
}

type Requester = Pick<Session, "request">;

const filterOf = ({ unread, muted, hidden, pinned, data }: ConversationFilter) => ({
  unread,
  muted,
  hidden,
  pinned,
  data: dataToWire(data),
});

const missingOf = (missing: MissingGroups | undefined): MissingConversations | undefined =>
  missing && { count: missing.count, regions: missing.regions };

export async function queryConversations(
  server: Requester,
  own: Own,
  query: ConversationQuery,
): Promise<ConversationPage> {
  const { limit = 0, page = new Uint8Array() } = query;
  const value = {
    newestFirst: true,
    lastMessages: true,
    threads: true,
    unreadMentions: true,
    filter: filterOf(query),
    limit,
    page,
  };
  const { groups, next, missing, newestFirst } = await server.request({ case: "listGroups", value }, "groups");
  // An older server ignores the order and the filter.
  if (!newestFirst) throw FolkmootError.of(Code.UnknownRequest);
  const conversations = groups.map(knownOf).map((known) => {
    const conversation = conversationOf(known, own, undefined, undefined);
    return known.expires && known.expires <= own.now() ? { ...conversation, last: undefined } : conversation;
  });
  return { conversations, next: next.length === 0 ? undefined : next, missing: missingOf(missing) };
}

export async function unreadTotal(server: Requester, filter: ConversationFilter): Promise<UnreadTotal> {
  const { total } = await server.request(
    { case: "getUnread", value: { total: true, filter: filterOf(filter) } },
    "unread",
  );
  if (total === undefined) throw FolkmootError.of(Code.UnknownRequest);
  const { unread, mentions, atAll, groups, missing } = total;
  return {
    unread: Number(unread),
    mentions: Number(mentions),
    mentionsAll: Number(atAll),
    conversations: groups,
    missing: missingOf(missing),
  };
}

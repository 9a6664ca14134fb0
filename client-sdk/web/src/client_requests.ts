/** The client's methods that only send requests to a server, and keep no state of their own. */
import { create } from "@bufbuild/protobuf";
import type { ClientEvents, NewGroup } from "./client_types.ts";
import type { ConversationFilter, ConversationPage, ConversationQuery, UnreadTotal } from "./conversation_query.ts";
import type { Conversations } from "./conversations.ts";
import { Emitter } from "./emitter.ts";
import { unlessNotFound } from "./errors.ts";
import { whenOpen } from "./first_session.ts";
import { CreateGroupSchema, type Groups, OpenDirectSchema, type Unread } from "./gen/folkmoot/v1/client_pb.ts";
import type { Group } from "./group.ts";
import { type ListedGroup, readGroups, readUnread, readUnreadCounts, type UnreadCounts } from "./group_lists.ts";
import { groupIdBytes, groupIdText, newClientMsgId, userIdBytes, userIdText } from "./ids.ts";
import { type GroupPreview, previewGroup } from "./invites.ts";
import { type LinkPreview, previewOf } from "./link_preview.ts";
import type { Media, MediaKeys } from "./media.ts";
import { mediaRequest } from "./media_http.ts";
import type { Meeting, Place } from "./meetings.ts";
import { findMembers, type MemberPage, type MemberQuery } from "./members.ts";
import type { Own } from "./own.ts";
import type { JoinRefusal } from "./own_values.ts";
import type { FileData } from "./platform/platform.ts";
import type { SearchOptions, SearchPage } from "./search_pages.ts";
import type { Reply, ReplyCase, RequestShape, Session } from "./session.ts";
import type { Store } from "./store/store.ts";
import { untilAnswered } from "./until_answered.ts";

/** The base class of `Folkmoot`, with the methods that only send requests. */
export abstract class ClientRequests extends Emitter<ClientEvents> {
  readonly #random: () => number;

  constructor(random: () => number = Math.random) {
    super();
    this.#random = random;
  }

  abstract get store(): Store | undefined;
  abstract get conversations(): Conversations;
  abstract group(id: string): Group;
  abstract media(group: string): Media;
  abstract request<K extends ReplyCase>(request: RequestShape, expect: K): Promise<Reply<K>>;
  /** @internal Returns the current session. Throws while the client is disconnected. */
  protected abstract need(): Session;
  /** @internal */
  protected abstract get hasEncryption(): boolean;
  /** @internal */
  protected abstract mediaAccess(): MediaKeys["access"];
  /** @internal */
  protected abstract readonly ownState: () => Own;

  /** Creates a group, with this user as its owner, and opens it. If the answer is lost, it asks again until it knows. */
  async createGroup(wanted: NewGroup): Promise<Group> {
    const session = await whenOpen(this.need());
    // The group's id depends on its region, so a repetition at a node of another region names the first one.
    const value = create(CreateGroupSchema, {
      ...wanted,
      firstRegion: session.welcome.region,
      clientMsgId: newClientMsgId(session.stamp),
    });
    const made = await untilAnswered(() => this.need().request({ case: "createGroup", value }, "groupCreated"));
    return this.group(groupIdText(made.group));
  }

  /** Opens the direct group with another user, and creates it if necessary. `user` is a user id. Two users can have an `encrypted` chat beside their normal one. */
  async openDirect(
    user: string,
    { threadsApart = false, encrypted = false }: Pick<NewGroup, "threadsApart" | "encrypted"> = {},
  ): Promise<Group> {
    const session = await whenOpen(this.need());
    const value = create(OpenDirectSchema, {
      peer: userIdBytes(user),
      threadsApart,
      encrypted,
      clientMsgId: newClientMsgId(session.stamp),
    });
    const made = await session.request({ case: "openDirect", value }, "groupCreated");
    return this.group(groupIdText(made.group));
  }

  /**
   * Returns the id of the group to which your server has given this key. Undefined if there is no such group, or this
   * user may not know of it.
   */
  async findGroup(key: string): Promise<string | undefined> {
    const found = await this.request({ case: "findGroup", value: { key } }, "foundGroup").catch(unlessNotFound);
    return found && groupIdText(found.group);
  }

  /** Finds the people nearby who typed the same four digits, to enter one group with them. */
  async meet(digits: string, place: Place): Promise<Meeting> {
    const host = { session: () => this.need(), random: this.#random, open: (group: string) => this.group(group) };
    return (await import("./meetings.ts")).Meeting.begin(host, digits, place);
  }

  /**
   * Fetches a preview of a group before this user joins it. `link` is a link from `group.invites.link`, or a URL that
   * ends with one. It can also be the id of a group that is open, or to which this user is invited. Rejects with
   * `not_found` if the link is no longer valid.
   */
  async preview(link: string): Promise<GroupPreview> {
    return previewGroup(this.need(), link, (group) => this.media(group));
  }

  /** This user's requests to join that admins have turned down. Each stays until the user dismisses it, asks again or joins. */
  get joinRefusals(): readonly JoinRefusal[] {
    return this.ownState().joinRefusals;
  }

  /** Removes a group from `joinRefusals`, on all devices. */
  async dismissJoinRefusal(group: string): Promise<void> {
    const value = { group: groupIdBytes(group), dismissJoinRefusal: true };
    this.ownState().take(await this.need().request({ case: "updateOwn", value }, "own"));
  }

  /**
   * Returns a ZIP archive with the user's profile, contacts, messages and files. It can take minutes. With
   * `encryption`, this device adds the messages and files of the user's encrypted conversations. `onSkipped` is called
   * for each conversation that it could not read completely.
   */
  async exportData(onSkipped: (group: string) => void = () => {}): Promise<FileData> {
    const user = userIdText((await whenOpen(this.need())).welcome.user);
    const archive = (await mediaRequest(this.mediaAccess(), "/export", { method: "GET" })).file as FileData;
    if (!this.hasEncryption) return archive;
    return (await import("./encryption/export.ts")).withEncrypted(this, user, archive as Blob, onSkipped);
  }

  /** As `group.findMembers`, for a group that need not be open. */
  async findMembers(group: string, wanted: MemberQuery = {}): Promise<MemberPage> {
    return findMembers(this.need(), groupIdBytes(group), wanted);
  }

  /**
   * Asks the server for the preview of a web page, to use as `preview` of a post. Undefined if the page has no preview,
   * or the server cannot or may not reach it. Rejects with `forbidden` if the operator has turned previews off.
   */
  async previewLink(url: string): Promise<LinkPreview | undefined> {
    return previewOf(await this.request({ case: "previewLink", value: { url } }, "linkPreview"));
  }

  /**
   * Makes `conversations` load only this many of the newest conversations, and the pinned ones; others enter the list
   * when they have news. Call it before the first use of `conversations`, and with a higher number to load more. 0
   * removes the limit.
   */
  limitConversations(limit: number): void {
    if (!Number.isInteger(limit) || limit < 0)
      throw new RangeError("`limit` must be a whole number, or 0 for no limit");
    this.conversations.setLimit(limit || Infinity);
  }

  /**
   * Asks the server for a page of the conversations that match a filter, the one with the newest message first. The
   * page is not kept up to date, and `conversations` is not loaded for it.
   */
  async queryConversations(query: ConversationQuery = {}): Promise<ConversationPage> {
    return (await import("./conversation_query.ts")).queryConversations(this, this.ownState(), query);
  }

  /** Sums up the unread messages of all conversations that match a filter, in one request. */
  async unreadTotal(filter: ConversationFilter = {}): Promise<UnreadTotal> {
    return (await import("./conversation_query.ts")).unreadTotal(this, filter);
  }

  /** Reads all groups of this user, once. `conversations` stays up to date. */
  groups(): Promise<readonly ListedGroup[]> {
    return readGroups(this);
  }

  /**
   * Finds a page of messages that this user can read, on the server and in the store. `query` has at most 1,000
   * characters: words and "phrases" that must all occur, and the filters `from:NAME`, `in:NAME`, `has:media`, `has:file`, `has:link`,
   * `has:poll`, `before:2026-01-31`, `after:2026-01-31` and `mentions:me`. Without a connection, only the store is
   * searched. With `encryption`, a search in all groups also uses only the store, unless `onDevice` is false.
   */
  async search(query: string, options: SearchOptions = {}): Promise<SearchPage> {
    // A further page continues a search that the server already knows.
    const mayBeSecret = this.hasEncryption && options.group === undefined && !options.page && query.trim() !== "";
    const onDevice = options.onDevice ?? mayBeSecret;
    return (await import("./search_pages.ts")).search(this, query, { ...options, onDevice });
  }

  /** Counts the unread messages in all groups of this user, without fetching them. */
  unreadCounts(): Promise<UnreadCounts> {
    return readUnreadCounts(this);
  }

  /**
   * Returns one page of what `groups` returns, in the protocol's types: ids are bytes, and numbers `bigint`. Pass
   * `next` of the result as `page` to get the next page.
   */
  listGroups(page: Uint8Array = new Uint8Array(), limit = 100): Promise<Groups> {
    return this.request({ case: "listGroups", value: { page, limit } }, "groups");
  }

  /** Like `unreadCounts`, but in the protocol's types: ids are bytes, and numbers `bigint`. */
  unread(): Promise<Unread> {
    return readUnread(this);
  }

  /** Reads this user's balance for red packets, in cents. Undefined if your application keeps the accounts. */
  async balance(): Promise<number | undefined> {
    const { cents } = await this.request({ case: "getBalance", value: {} }, "balance");
    return cents === undefined ? undefined : Number(cents);
  }
}

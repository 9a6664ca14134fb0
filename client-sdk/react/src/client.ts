/** Hooks for the whole client. */
import {
  watchInbox, type ClientState, type Contacts, type Conversation, type Conversations, type Folkmoot, type FolkmootError, type InboxState,
  type ModeratorNotice, type Reports,
} from "@folkmoot/client";
import { useEffect, useMemo, useState } from "react";
import { EMPTY_LIST, useLive, type Watch } from "./live.ts";
import { useOpenGroups } from "./provider.ts";

const watchConnection: Watch<Folkmoot> = (client, changed) => [client.on("state", changed), client.on("error", changed)];
const watchList: Watch<Conversations> = (conversations, changed) => [conversations.on("change", changed)];

/** The state of the connection, and its last error. */
export function useConnection(): { readonly state: ClientState; readonly error: FolkmootError | undefined } {
  const client = useOpenGroups()?.client;
  return {
    state: useLive(client, watchConnection, ({ state }) => state, "connecting"),
    error: useLive(client, watchConnection, ({ error }) => error, undefined),
  };
}

/**
 * The conversations of the user: the pinned ones first, and then the one with the newest message. `limit` calls
 * `client.limitConversations`, so it holds for all components. Raise it to load more.
 */
export function useConversations({ limit }: { readonly limit?: number | undefined } = {}): readonly Conversation[] {
  const client = useOpenGroups()?.client;
  useEffect(() => {
    if (limit !== undefined) client?.limitConversations(limit);
  }, [client, limit]);
  return useLive(client?.conversations, watchList, ({ list }) => list, EMPTY_LIST);
}

const watchNotices: Watch<Reports> = (reports, changed) => [reports.on("notices", changed)];

/** The decisions of moderators about the user and about their reports. `useClient().reports` marks and answers them. */
export function useModeratorNotices(): readonly ModeratorNotice[] {
  return useLive(useOpenGroups()?.client.reports, watchNotices, ({ notices }) => notices, EMPTY_LIST);
}

const watchContacts: Watch<Contacts> = (contacts, changed) => [contacts.on("change", changed)];

/** The ids of the users whom this user has blocked. Groups still have their messages: hide or collapse them. */
export function useBlocked(): ReadonlySet<string> {
  const contacts = useLive(useOpenGroups()?.client.people.contacts, watchContacts, ({ list }) => list, EMPTY_LIST);
  return useMemo(() => new Set(contacts.filter(({ blocked }) => blocked).map(({ user }) => user)), [contacts]);
}

const LOADING: InboxState = {};

/** The user's mentions, answers and followed threads in all groups. */
export function useInbox(): InboxState {
  const client = useOpenGroups()?.client;
  const [latest, setLatest] = useState<{ client: Folkmoot; state: InboxState }>();
  useEffect(() => client && watchInbox(client, (state) => setLatest({ client, state })), [client]);
  return client !== undefined && latest?.client === client ? latest.state : LOADING; // never that of the previous user
}

/** Tells an empty list of conversations from one that is still loading. */
export function useConversationsLoaded(): boolean {
  return useLive(useOpenGroups()?.client.conversations, watchList, ({ loaded }) => loaded, false);
}

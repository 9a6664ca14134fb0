/** Hooks for the whole client. */
import {
  watchInbox, type ClientState, type Conversation, type Conversations, type Folkmoot, type FolkmootError, type InboxState,
} from "@folkmoot/client";
import { useEffect, useState } from "react";
import { useLive, type Watch } from "./live.ts";
import { useClient } from "./provider.ts";

const watchConnection: Watch<Folkmoot> = (client, changed) => [client.on("state", changed), client.on("error", changed)];
const watchList: Watch<Conversations> = (conversations, changed) => [conversations.on("change", changed)];

/** The state of the connection, and its last error. */
export function useConnection(): { readonly state: ClientState; readonly error: FolkmootError | undefined } {
  const client = useClient();
  return { state: useLive(client, watchConnection, () => client.state), error: useLive(client, watchConnection, () => client.error) };
}

/** The conversations of the user: the pinned ones first, and then the one with the newest message. */
export function useConversations(): readonly Conversation[] {
  const { conversations } = useClient();
  return useLive(conversations, watchList, () => conversations.list);
}

const LOADING: InboxState = {};

/** The user's mentions, answers and followed threads in all groups. */
export function useInbox(): InboxState {
  const client = useClient();
  const [latest, setLatest] = useState<{ client: Folkmoot; state: InboxState }>();
  useEffect(() => watchInbox(client, (state) => setLatest({ client, state })), [client]);
  return latest?.client === client ? latest.state : LOADING; // never that of the previous user
}

/** Tells an empty list of conversations from one that is still loading. */
export function useConversationsLoaded(): boolean {
  const { conversations } = useClient();
  return useLive(conversations, watchList, () => conversations.loaded);
}

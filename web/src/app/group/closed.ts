/** Conversations in which nobody can write, although the user is still a member. */
import { useEffect, useSyncExternalStore } from "react";
import { useChat, useConversation } from "../chat.ts";
import { t } from "../preferences.ts";
import { type Group, Role } from "../sdk.ts";
import { useRole, useSettings } from "./live.ts";

/** The text that replaces the composer if nobody can write in the conversation; otherwise undefined. */
export function useWhyClosed(group: Group): string | undefined {
  const { names } = useChat();
  const peer = useConversation(group.id)?.peer ?? "";
  const settings = useSettings(group);
  const isPeerErased = useSyncExternalStore(
    (changed) => names.on(changed),
    () => names.isErased(peer),
  );
  // An erasure makes both members of a direct chat read-only.
  const isReadOnly = useRole(group) === Role.READ_ONLY;
  useEffect(() => {
    if (isReadOnly) names.refresh(peer);
  }, [names, peer, isReadOnly]);
  return isPeerErased ? t.peerDeleted : settings?.frozen ? t.frozen : undefined;
}

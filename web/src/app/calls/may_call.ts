/** Whether the user can start a call. */
import { isSelfGroup } from "../../../../client-sdk/web/src/moderator_notice.ts";
import { type Chat, useChat, useConversation } from "../chat.ts";
import { isOnlyForOwner, useBlockedPeer, useRole, useSettings } from "../group/live.ts";
import { useMayWrite } from "../group/may_write.ts";
import { useMute } from "../group/muted.ts";
import { useEvents } from "../hooks.ts";
import { type Group, Role } from "../sdk.ts";

/**
 * Whether the node supports calls. The value is kept while the connection is lost, so that the buttons stay in their
 * places.
 */
const hadCalls = new WeakMap<Chat, boolean>();

export function useHasCalls(): boolean {
  const chat = useChat();
  useEvents(chat.client, "welcome");
  const { welcome } = chat.client;
  if (welcome !== undefined) hadCalls.set(chat, welcome.calls);
  return hadCalls.get(chat) === true && "RTCPeerConnection" in globalThis;
}

/**
 * Whether the user may start a call in the group. Whoever may post may also call, unless the owner has decided
 * otherwise.
 */
export function useMayCall(group: Group): boolean {
  const conversation = useConversation(group.id);
  const blockedPeer = useBlockedPeer(group);
  const [hasCalls, mayWrite, mute, settings] = [useHasCalls(), useMayWrite(group), useMute(group), useSettings(group)];
  const isAlone = isSelfGroup(group.id) || isOnlyForOwner(settings);
  const isAllowed = conversation !== undefined && mayWrite && mute === undefined && blockedPeer === undefined;
  const isCaller =
    useRole(group) >= Role.ADMIN ? settings?.callers !== "nobody" : (settings?.callers ?? "everybody") === "everybody";
  return hasCalls && isAllowed && isCaller && !isAlone;
}

/** The settings of a group, and what they allow this user. */
import { useEffect } from "react";
import { useChat, useConversation } from "../chat.ts";
import { useContact } from "../friends/contacts.ts";
import { useEvents } from "../hooks.ts";
import { useMe } from "../names.ts";
import { Role, type Group, type GroupSettings, type Message } from "../sdk.ts";
import { isDirect } from "./muted.ts";

/** The settings, as soon as somebody has read them. */
export function useSettings(group: Group): GroupSettings | undefined {
  useEvents(group, "settings");
  return group.knownSettings;
}

/** Reads the settings of an open group. The SDK then keeps them up to date. */
export function useReadSettings(group: Group): void {
  const chat = useChat();
  useEvents(chat.client, "state");
  const isOnline = chat.client.state === "online";
  useEffect(() => {
    // Without them, the group looks like one without rules, and the server refuses what is not allowed.
    if (isOnline && group.knownSettings === undefined) chat.ready(group.id).then(() => group.settings({ cached: true })).catch(() => {});
  }, [chat, group, isOnline]);
}

/** The role of this user in the group; 0 if it is not known. */
export function useRole(group: Group): number {
  useEvents(group, "members");
  return group.members.get(useMe() ?? "")?.role ?? 0;
}

/** The other person of a direct chat or of a conversation of two, if this user has blocked them. */
export function useBlockedPeer(group: Group): string | undefined {
  const [conversation, settings, me] = [useConversation(group.id), useSettings(group), useMe()];
  const pair = conversation === undefined || settings?.dissolved ? undefined : settings?.pair;
  const peer = conversation?.peer ?? pair?.find((user) => user !== me);
  return useContact(peer ?? "").blocked ? peer : undefined;
}

/** Only admins may mention all members. */
export const useMayMentionAll = (group: Group): boolean => useRole(group) >= Role.ADMIN && !isDirect(group);

/** Whether nobody else is in the group, or can join it. */
export const isOnlyForOwner = (settings: GroupSettings | undefined): boolean => settings?.memberCap === 1 && settings.members === 1;

/** Whether this user may still edit or delete an own message: `within` is the time that the rules allow. */
export const isInTime = (message: Message, role: number, within: number | undefined): boolean =>
  !within || role >= Role.ADMIN || Date.now() - message.time <= within;

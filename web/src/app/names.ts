/** Hooks that give components the names of users. */
import { useEffect, useSyncExternalStore } from "react";
import { useChat } from "./chat.ts";
import { isLarge } from "./group/size.ts";
import type { NameCache } from "./name_cache.ts";
import { t } from "./preferences.ts";
import type { Group } from "./sdk.ts";

/** A sender whose message is the last one for this time is worth a request. */
const LAST_MS = 2_000;

/** The name of a user, as soon as it is known. */
export function useName(user: string | undefined): string | undefined {
  const { names } = useChat();
  return useSyncExternalStore((changed) => names.on(changed), () => (user === undefined ? undefined : names.get(user)));
}

/** The name of the sender of a last line. The lines of a lively group cause no request, and neither does one that `isOpen`. */
export function useLastSender(user: string, isOpen: boolean): string | undefined {
  const { names, client } = useChat();
  const isOnline = client.state === "online";
  useEffect(() => {
    if (isOpen || !isOnline) return;
    const timer = setTimeout(() => names.wantFace(user), LAST_MS);
    return () => clearTimeout(timer);
  }, [names, user, isOpen, isOnline]);
  return useSyncExternalStore((changed) => names.on(changed), () => names.shown(user));
}

/** The status of a user, as soon as it is known; empty if there is none. That of a disabled user says so. */
export function useStatus(user: string | undefined): string {
  const { names } = useChat();
  return useSyncExternalStore((changed) => names.on(changed), () => (names.isDisabled(user ?? "") && !names.isErased(user ?? "") ? t.disabledPerson : names.extras(user ?? "").status ?? ""));
}

/** All names, again after each change. */
export function useNames(): NameCache {
  const { names } = useChat();
  useSyncExternalStore((changed) => names.on(changed), () => names.version);
  return names;
}

/** Returns a function for the names of users in a group: the one that they have chosen, or the nick in the group. */
export function useNamesIn(group: Group): (user: string, nick?: string) => string {
  const names = useNames();
  // A watcher gets no list of members, but messages have the nicks too.
  const nickOf = (user: string) => (group.watching ? group.entries.findLast(({ kind, sender }) => kind === "message" && sender === user) : group.members.get(user))?.nick;
  return (user, nick = "") => names.get(user, isLarge(group)) || nick || nickOf(user) || t.unknownPerson;
}

/** A name for a line of text. One that runs from right to left would otherwise pull the numbers and names beside it along. */
export const isolated = (name: string): string => (/[\u0590-\u08ff\u200f\u202a-\u202e\ufb1d-\ufdff\ufe70-\ufefc]/.test(name) ? `\u2068${name}\u2069` : name);

/** Programs have no user id, and can choose any name: also that of a member. */
export const withBotLabel = (sender: string, name: string): string => (sender === "" && name !== "" ? `${isolated(name)} (${t.bot})` : isolated(name));

/** Returns a function for the name of a message's sender, where it stands in a line of text. */
export function useSenderNames(group: Group): (message: { readonly sender: string; readonly nick: string }) => string {
  const nameOf = useNamesIn(group);
  return ({ sender, nick }) => withBotLabel(sender, nameOf(sender, nick));
}

/** The id of the connected user. */
export function useMe(): string | undefined {
  const { names } = useChat();
  return useSyncExternalStore((changed) => names.on(changed), () => names.me);
}

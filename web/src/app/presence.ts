/** Asks for the presence of the people who are on screen. */
import { useEffect } from "react";
import { useChat } from "./chat.ts";
import { isLarge } from "./group/size.ts";
import { useEvents } from "./hooks.ts";
import type { Online } from "./online.ts";
import type { Group } from "./sdk.ts";

/** People whose presence a part of the page shows. */
const WATCHED = 100;
/** A member whom others have added shows nothing in that group. So many are also looked for among colleagues, and in so many other groups. */
const WATCHED_ELSEWHERE = 25;
const OTHER_GROUPS = 2;
/** Messages among which the writers are looked for. */
const LOOKED_AT = 500;
/** People who scroll past are not asked for. */
const PAUSE_MS = 250;

/** Who is online, again after each change. */
export function useOnline(): Online {
  const { online } = useChat();
  useEvents(online, "change");
  return online;
}

/** Watches members of a group. Without a group, it watches those of the users who are friends or colleagues. */
export function useWatched(group: Group | undefined, part: string, users: readonly string[]): void {
  const chat = useChat();
  const [wanted, few] = [users.slice(0, WATCHED).sort().join(), users.slice(0, WATCHED_ELSEWHERE)];
  const others = chat.openGroups.filter((other) => other !== group && !isLarge(other) && few.some((user) => other.members.has(user))).slice(-OTHER_GROUPS);
  useEffect(() => {
    const timer = setTimeout(() => {
      const all = wanted === "" ? [] : wanted.split(",");
      const places = new Map<Group | undefined, readonly string[]>([undefined, ...others].map((place) => [place, few]));
      chat.online.watch(part, places.set(group, all));
    }, PAUSE_MS);
    return () => clearTimeout(timer);
  }, [chat, group, part, wanted, others.map(({ id }) => id).join()]);
  useEffect(() => () => chat.online.watch(part, new Map()), [chat, part]);
}

/** Watches the members who wrote last, in a small group. In a large one, each viewer would ask again for each new writer. */
export function useWriters(group: Group, me: string | undefined): void {
  useEvents(group, "members");
  const isSmall = group.memberCount !== undefined && !isLarge(group) && !group.watching;
  useWatched(group, `timeline ${group.id}`, isSmall ? writersOf(group, me) : []);
}

function writersOf(group: Group, me: string | undefined): string[] {
  const { messages } = group.view;
  const users = new Set<string>();
  for (const { sender } of messages.slice(-LOOKED_AT).reverse()) users.add(sender);
  for (const user of group.members.keys()) {
    if (users.size > WATCHED) break;
    users.add(user);
  }
  users.delete("");
  if (me !== undefined) users.delete(me);
  return [...users];
}

/** Tells a muted user when they can write again. */
import { useEffect, useReducer } from "react";
import { useEvents } from "../hooks.ts";
import { clock, day, isSameDay, t } from "../preferences.ts";
import { isDirect as isDirectId, type Group } from "../sdk.ts";

const DAY_MS = 86_400_000;
/** A longer mute is meant to have no end. */
export const ENDLESS_MS = 10 * 365 * DAY_MS;

/** In a direct chat, only the other person can mute the user: by blocking them. */
export const isDirect = (group: Group): boolean => isDirectId(group.id);

/** Whether a block stops messages and calls here: in a direct chat, and in a conversation of two. */
export const canBlockStop = (group: Group): boolean => isDirect(group) || group.knownSettings?.pair !== undefined;

const mutedUntil = (group: Group): number => (isDirect(group) ? 0 : group.members.get(group.me ?? "")?.mutedUntil ?? 0);

/** Says until when this user is muted; undefined if they are not. */
export function muteInWords(group: Group): string | undefined {
  const [until, now] = [mutedUntil(group), Date.now()];
  if (until <= now) return undefined;
  if (until > now + ENDLESS_MS) return t.mutedWithoutEnd;
  return isSameDay(until, now) ? t.mutedUntil(clock(until)) : t.mutedUntilDay(day(until), clock(until));
}

/** `muteInWords`, again when the mute begins or ends. */
export function useMute(group: Group): string | undefined {
  useEvents(group, "members");
  const [turn, render] = useReducer((count: number) => count + 1, 0);
  const until = mutedUntil(group);
  useEffect(() => {
    if (until <= Date.now()) return;
    const timer = setTimeout(render, Math.min(until - Date.now(), DAY_MS));
    return () => clearTimeout(timer);
  }, [until, turn]);
  return muteInWords(group);
}

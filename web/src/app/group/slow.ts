/** Tells a member how long slow mode makes them wait. */
import { useEffect, useReducer } from "react";
import { useEvents } from "../hooks.ts";
import { length, t } from "../preferences.ts";
import { Role, type Group } from "../sdk.ts";
import { useRole, useSettings } from "./live.ts";

const UNITS = [["day", 86_400_000], ["hour", 3_600_000], ["minute", 60_000], ["second", 1_000]] as const;

/** A length of time in the largest unit that fits, such as "5 minutes". */
export function lengthInWords(ms: number): string {
  const [unit, size] = UNITS.find(([, size]) => ms >= size && ms % size === 0) ?? UNITS[3];
  return new Intl.NumberFormat(t.language, { style: "unit", unit, unitDisplay: "long" }).format(ms / size);
}

/** In milliseconds. Messages from before the slow mode do not count. */
function timeLeft(group: Group, interval: number): number {
  const now = Date.now();
  const last = group.entries.findLast(({ kind, sender, time, header }) => time + interval <= now || kind === "slow" || (sender === group.me && header.countable));
  const left = last === undefined || last.kind === "slow" ? 0 : last.time + interval - now;
  // If the device's clock is far behind, only the server knows.
  return left > 2 * interval ? 0 : Math.max(0, left);
}

/** Undefined unless slow mode applies to this user. */
export function useSlowMode(group: Group): { words: string; mustWait: boolean } | undefined {
  const [settings, role] = [useSettings(group), useRole(group)];
  const interval = role >= Role.ADMIN ? 0 : settings?.slowMode ?? 0;
  useEvents(interval > 0 ? group : undefined, "entries");
  const [turn, render] = useReducer((count: number) => count + 1, 0);
  const left = interval > 0 ? timeLeft(group, interval) : 0;
  const mustWait = left > 0;
  useEffect(() => {
    if (!mustWait) return;
    const timer = setTimeout(render, Math.min(left, 1_000));
    return () => clearTimeout(timer);
  }, [mustWait, turn]);
  if (interval === 0) return undefined;
  return { words: mustWait ? t.slowWait(length(Math.max(left, 1_000))) : t.slowMode(lengthInWords(interval)), mustWait };
}

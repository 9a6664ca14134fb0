/**
 * The user's team, and what the server allows this user. The app hides what is not allowed; the server refuses it
 * anyway.
 */
import type { Features } from "../components/props.ts";
import { useChat } from "./chat.ts";
import { useEvents } from "./hooks.ts";
import { useHost } from "./host.ts";
import { type Group, isEncrypted } from "./sdk.ts";

export interface Rights {
  /** The name of the team, if the server has one. */
  readonly team: string | undefined;
  readonly isGuest: boolean;
  /** When the user's time as a guest ends, in milliseconds since 1970. */
  readonly until: number | undefined;
  readonly hasDirectory: boolean;
  /** Whether the user can find anybody, write to them, or become their friend. */
  readonly reachesPeople: boolean;
  may(right: "create" | "join" | "invite" | "rename" | "directory"): boolean;
  isOnInTeam(feature: string): boolean;
}

export function useRights(): Rights {
  const { admission } = useChat();
  useEvents(admission, "change");
  const { team, off, may, reach, kind, until } = admission.get("own") ?? {};
  const allows = (right: string): boolean => may?.includes(right) ?? true;
  return {
    team,
    isGuest: kind === "guest",
    until,
    hasDirectory: team !== undefined && allows("directory"),
    reachesPeople: reach?.length !== 0,
    may: allows,
    isOnInTeam: (feature) => off?.includes(feature) !== true,
  };
}

/** Features that encrypted conversations lack, because the server would read their content. */
const PLAINTEXT_ONLY: readonly string[] = ["notes", "packets", "scheduling", "stickers"];

/** The only features that watchers get. They only read, but see the reactions of members. */
const FOR_WATCHERS: readonly string[] = ["events", "header", "reactions"];

/** Returns whether to offer a feature: the page, the team and the group can each turn it off. */
export function useFeatures(group?: Group): (feature: keyof Features) => boolean {
  const { isOnInTeam } = useRights();
  const { features } = useHost();
  useEvents(group, "settings", "watching");
  const off = [...(group?.knownSettings?.off ?? []), ...(group && isEncrypted(group.id) ? PLAINTEXT_ONLY : [])];
  const isForUser = (feature: string): boolean => group?.watching !== true || FOR_WATCHERS.includes(feature);
  return (feature) =>
    isForUser(feature) && features?.[feature] !== false && isOnInTeam(feature) && !off.includes(feature);
}

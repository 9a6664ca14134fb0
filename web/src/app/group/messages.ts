/** Keeps messages up to date that are shown outside of the timeline, which may not have them. */
import { type RefObject, useEffect, useReducer, useRef } from "react";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import type { Group, Message } from "../sdk.ts";

/**
 * Returns a key for `useLoaded` that changes when one of the messages `seqs` may have been edited, recalled or expired.
 * It also changes on a reconnect, unless `isLoaded`: then the entries that the group catches up on reveal each change.
 */
export function useRevision(group: Group, seqs: readonly number[], isLoaded?: RefObject<boolean>): string {
  const { client } = useChat();
  const [revision, raise] = useReducer((count: number) => count + 1, 0);
  const names = seqs.join();
  useEffect(() => {
    const watched = new Set(names.split(",").map(Number));
    const ends = [
      group.on("entries", (entries) => entries.some(({ header }) => watched.has(Number(header.target))) && raise()),
      group.view.on("change", (changes) => {
        if (changes.some(({ kind }) => kind === "hidden" || kind === "expired" || kind === "restarted")) raise();
      }),
      client.on("welcome", () => isLoaded?.current || raise()),
    ];
    return () => {
      for (const end of ends) end();
    };
  }, [client, group, names, isLoaded]);
  return `${group.id} ${names} ${revision}`;
}

/** The current version of a message. Undefined while it loads, and if the user cannot see it. */
export function useMessage(group: Group, seq: number | undefined): Message | undefined {
  const isLoaded = useRef(false);
  const revision = useRevision(group, seq === undefined ? [] : [seq], isLoaded);
  const { value } = useLoaded(async () => (seq === undefined ? undefined : group.message(seq)), revision);
  isLoaded.current = value !== undefined;
  return seq === undefined ? undefined : (group.view.get(seq) ?? (value?.seq === seq ? value : undefined));
}

/** The members from whom the user chooses: for a mention, a call, or in the list of members. */
import { useEffect, useMemo, useReducer, useState } from "react";
import { useChat } from "../chat.ts";
import { shownEntries } from "../group/members.ts";
import { useLoaded } from "../hooks.ts";
import { useNames } from "../names.ts";
import type { Group } from "../sdk.ts";
import type { FoundMember } from "./member_search.ts";

interface Found {
  /** Undefined until the code of the search has loaded. */
  readonly members: readonly FoundMember[] | undefined;
  /** The search is still running, so more members may come. */
  readonly isPending: boolean;
}

/**
 * Returns the members whose names contain `wanted`, best match first, or no list if it is undefined. The server adds up
 * to `limit` members by nick.
 */
export function useFoundMembers(group: Group, wanted: string | undefined, limit: number): Found {
  const chat = useChat();
  useNames();
  const [, render] = useReducer((count: number) => count + 1, 0);
  const isWanted = wanted !== undefined;
  const load = async () => (isWanted ? import("./member_search.ts") : undefined);
  const { value: finder, error } = useLoaded(load, isWanted);
  const [ended, setEnded] = useState<string>();
  // Freezes the entries for each search text, so that a new message cannot reorder the list just as the user presses a
  // key.
  const entries = useMemo(() => (wanted === undefined ? [] : shownEntries(group)), [group, wanted]);
  useEffect(
    () =>
      wanted === undefined
        ? undefined
        : finder?.search(chat, group, wanted, entries, limit, render, () => setEnded(wanted)),
    [finder, chat, group, wanted, entries, limit],
  );
  return {
    members: isWanted ? finder?.membersFor(chat, group, wanted, entries) : undefined,
    isPending: isWanted && error === undefined && ended !== wanted,
  };
}

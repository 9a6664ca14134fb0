/** Reads the audit log backward, page by page, until enough entries match. */
import { useEffect, useEffectEvent, useRef, useState } from "react";
import type { AuditAction, AuditFilter, AuditPage } from "../answers.ts";
import { afterChanges, ask } from "../api.ts";
import { type Body, messageOf } from "../http.ts";
import { withQuery } from "../route.ts";
import { matches } from "./sentence.ts";

/** The most entries that a node gives at once. */
const PAGE_MAX = 500;
/** After so many requests the user decides whether the search goes on. */
const REQUESTS_MAX = 20;

export interface Found extends Pick<AuditPage, "names" | "unreachable"> {
  readonly entries: readonly AuditAction[];
  /** Where older entries begin. Empty: there are none. Missing: nothing is read yet. */
  readonly next?: string;
  /** The time of the oldest entry that was compared with the search. */
  readonly oldestMs?: number | undefined;
}

const NOTHING: Found = { entries: [], names: {}, unreachable: [] };

function withPage(found: Found, page: AuditPage, search: string): Found {
  const known = new Set(found.entries.map((entry) => entry.id));
  return {
    entries: [
      ...found.entries,
      ...page.entries.filter((entry) => !known.has(entry.id) && matches(entry, page.names, search)),
    ],
    names: { ...found.names, ...page.names },
    unreachable: [...new Set([...found.unreachable, ...page.unreachable])],
    next: page.next,
    oldestMs: page.entries.at(-1)?.time_ms ?? found.oldestMs,
  };
}

/**
 * The node applies `filter`. The browser applies `search`, because only it has the sentences. A page of the node can be
 * empty although older ones have matches, so this reads on until it has `count` more entries. For another filter or
 * search, give the component another key.
 */
export function useFound(filter: Body<AuditFilter>, search: string, count: number) {
  const [state, setState] = useState<{ found: Found; isBusy: boolean; error?: string }>({
    found: NOTHING,
    isBusy: true,
  });
  const newest = useRef(0);
  const readOn = async (before: Found): Promise<void> => {
    const turn = ++newest.current;
    let found = before;
    setState((shown) => ({ found: shown.found, isBusy: true }));
    try {
      for (let requests = 1, isBusy = true; isBusy; requests++) {
        const page = await ask<AuditPage>(
          withQuery("/audit", { ...filter, limit: search === "" ? count : PAGE_MAX, from: found.next }),
        );
        if (turn !== newest.current) return;
        found = withPage(found, page, search);
        isBusy = found.next !== "" && found.entries.length < before.entries.length + count && requests < REQUESTS_MAX;
        setState({ found, isBusy });
      }
    } catch (error) {
      if (turn === newest.current) setState({ found, isBusy: false, error: messageOf(error) });
    }
  };
  const restart = useEffectEvent(() => void readOn(NOTHING));
  useEffect(() => {
    restart();
    const stop = afterChanges(() => restart());
    return () => {
      newest.current++;
      stop();
    };
  }, []);
  return { ...state, readOlder: () => void (state.isBusy || readOn(state.found)) };
}

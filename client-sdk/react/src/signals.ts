/** Hooks for live rooms. Like the other hooks of a group, they keep it open. */
import type { Group, OpenOptions } from "@folkmoot/client";
import { useEffect, useState } from "react";
import { useOpened } from "./group.ts";
import { EMPTY_MAP, useLive, type Watch } from "./live.ts";

const watchViewers: Watch<Group> = (group, changed) => [group.on("viewers", changed)];

/** The number of sessions that have the group open; undefined until a server has reported it. */
export function useViewers(id: string | undefined, options?: OpenOptions): number | undefined {
  return useLive(useOpened(id, options).group, watchViewers, ({ viewers }) => viewers, undefined);
}

/**
 * Maximum number of count names to keep, because any viewer can invent names. Beyond it, the least recently updated one
 * is dropped.
 */
const NAMES_MAX = 100;

/** The sums of `group.sendCount` by name, since the component has begun to show this group. */
export function useCounts(id: string | undefined, options?: OpenOptions): ReadonlyMap<string, number> {
  const { group } = useOpened(id, options);
  const [latest, setLatest] = useState<{ group: Group; sums: ReadonlyMap<string, number> }>();
  useEffect(() => {
    const sums = new Map<string, number>();
    setLatest(undefined);
    return group?.on("counts", (counts) => {
      for (const [name, count] of counts) {
        const sum = (sums.get(name) ?? 0) + count;
        sums.delete(name);
        sums.set(name, sum);
      }
      for (const name of sums.keys()) if (sums.size > NAMES_MAX) sums.delete(name);
      setLatest({ group, sums: new Map(sums) });
    });
  }, [group]);
  return latest !== undefined && latest.group === group ? latest.sums : EMPTY_MAP;
}

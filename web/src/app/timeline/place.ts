/** Brings the user back to the message at which they left a conversation, unless they were at its end. */
import { useEffect, useRef, useState, type RefObject } from "react";
import { useChat } from "../chat.ts";
import type { Group } from "../sdk.ts";
import type { Row } from "./rows.ts";

/** Who comes back later wants to see what is new. */
const KEPT_MS = 24 * 3_600_000;
const PAGE = 500;
const PAGES_MOST = 10;

/**
 * `top` is the first row on the screen, or undefined at the end. `show` scrolls to a row. The result says whether the
 * timeline is still on its way, and whether it has a place, so that nothing else should move it.
 */
export function usePlace(
  group: Group, rows: readonly Row[], top: Row | undefined, show: (at: number) => void, isWanted: boolean,
): { isReturning: boolean; isPlaced: RefObject<boolean> } {
  const { places } = useChat();
  const [wanted, setWanted] = useState(() => {
    const { seq, time = 0 } = places.get(group.id) ?? {};
    return isWanted && Date.now() - time < KEPT_MS ? seq : undefined;
  });
  const [isLoaded, setLoaded] = useState(false);
  const isPlaced = useRef(false);
  const hasRows = rows.length > 0;
  useEffect(() => {
    if (wanted === undefined || !hasRows) return;
    void (async () => {
      for (let pages = 0; pages < PAGES_MOST && !isPlaced.current && (group.entries[0]?.seq ?? 0) > wanted; pages++) {
        if (!(await group.loadOlder(PAGE).catch(() => false))) break;
      }
      setLoaded(true);
    })();
  }, [group, hasRows]);
  useEffect(() => {
    if (wanted === undefined || !isLoaded) return;
    setWanted(undefined);
    const at = rows.findIndex((row) => seqOf(row) >= wanted);
    if (isPlaced.current || at < 0 || (group.entries[0]?.seq ?? 0) > wanted) return;
    isPlaced.current = true;
    show(at);
  });

  const current = useRef(wanted);
  current.current = wanted ?? (top && (seqOf(top) || undefined));
  useEffect(() => {
    if (!isWanted) return;
    const keep = (): void => places.update(group.id, { seq: current.current, time: current.current && Date.now() });
    // Phones end a hidden page without a further event.
    document.addEventListener("visibilitychange", keep);
    return () => {
      document.removeEventListener("visibilitychange", keep);
      keep();
    };
  }, [places, group, isWanted]);
  return { isReturning: wanted !== undefined, isPlaced };
}

const seqOf = (row: Row): number => (row.kind === "message" ? row.message.seq : row.kind === "events" ? row.messages[0]?.seq ?? 0 : row.kind === "deleted" ? row.seq : 0);

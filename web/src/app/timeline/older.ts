/** Loads older messages while the user is near the top of the timeline. */
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import type { Group } from "../sdk.ts";
import { fillsTimeline } from "./rows.ts";

const PAGE = 200;
/** After loading this many entries that yield no row, the timeline asks the user whether to go on. */
const WITHOUT_ROWS_MOST = 5_000;
const RETRY_MS = 2_000;
/**
 * After this many consecutive failures, the timeline waits for the user to retry. A slow archive usually answers the
 * second request.
 */
const FAILURES_MOST = 2;

/**
 * Loads older pages while `isWanted`. The result has `resume` only while loading is paused until the user asks for
 * more.
 */
export function useOlder(
  group: Group,
  isWanted: boolean,
): { isLoading: boolean; hasFailed: boolean; resume: (() => void) | undefined } {
  const { client } = useChat();
  const [isLoading, setLoading] = useState(false);
  /** The first seq when the user last asked to go on. */
  const [resumedAt, setResumedAt] = useState(Infinity);
  const first = group.entries[0]?.seq;
  const [failures, setFailures] = useState(0);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a page, a new connection and a return to the top each begin a new count
  useEffect(() => setFailures(0), [group, first, client.state, isWanted]);
  const hasFailed = failures >= FAILURES_MOST;
  const isMissing = isWanted && first !== undefined && !group.complete;
  const firstRow = isMissing ? (group.view.messages.find(fillsTimeline)?.seq ?? (group.tip?.seq ?? 0) + 1) : 0;
  const isPaused = isMissing && (hasFailed || Math.min(firstRow, resumedAt) - first >= WITHOUT_ROWS_MOST);
  const mayLoad = isMissing && !isPaused && !isLoading;
  useEffect(() => {
    if (!mayLoad) return;
    setLoading(true);
    void (async () => {
      const hasMore = await group.loadOlder(PAGE).catch(() => setFailures((count) => count + 1));
      // Pauses if loading has failed, or if the store has no more and there is no connection.
      if (!hasMore && !group.complete) await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      setLoading(false);
    })();
  }, [group, mayLoad]);
  return {
    isLoading: isLoading && !group.complete && client.state === "online",
    hasFailed,
    resume: isPaused && !isLoading ? () => (hasFailed ? setFailures(0) : setResumedAt(first)) : undefined,
  };
}

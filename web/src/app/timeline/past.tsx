/** Loads more of a history window while the user is near one of its ends. */
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { t } from "../preferences.ts";
import type { HistoryWindow } from "../sdk_extras.ts";
import { words } from "../search/texts.ts";
import type { List } from "./list.tsx";

/** A page is loaded when fewer rows than this are beyond the screen. */
const AHEAD = 12;
/** Maximum number of entries in one history window. Beyond it, the user opens the next window. */
const ENTRIES_MOST = 5_000;

interface PastProps {
  past: HistoryWindow;
  list: List;
  onJump: (seq: number) => void;
  /** The user has scrolled through all messages up to the newest one. */
  onEnd: () => void;
}

export function Past({ past, list, onJump, onEnd }: PastProps) {
  const { state } = useChat().client;
  const [isLoading, setLoading] = useState(false);
  const [hasFailed, setFailed] = useState(false);
  const { rows, rowsAbove, virtualizer } = list;
  const rowsBelow = rows.length === 0 ? 0 : rows.length - 1 - (virtualizer.range?.endIndex ?? -Infinity);
  const isNewer = past.hasNewer && rowsBelow < AHEAD;
  const isOlder = past.hasOlder && rowsAbove < AHEAD;
  const isFull = past.last - past.first >= ENTRIES_MOST;
  const mayLoad = (isNewer || isOlder) && !isFull && !isLoading && !hasFailed;
  // The effect has no dependency list, because a page can finish loading before a render has shown that it started.
  useEffect(() => {
    if (!mayLoad) return;
    setLoading(true);
    void (isNewer ? past.loadNewer() : past.loadOlder()).catch(() => setFailed(true)).finally(() => setLoading(false));
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new connection and a return to an end each try again
  useEffect(() => setFailed(false), [past, state, isNewer, isOlder]);
  const isAtEnd = !past.hasNewer && rowsBelow === 0;
  useEffect(() => {
    if (isAtEnd) onEnd();
  });

  const button = (text: string, seq: number, className: string) => (
    <button type="button" className={className} onClick={() => (isFull ? onJump(seq) : setFailed(false))}>
      {text}
    </button>
  );
  const waits = isFull || hasFailed;
  const earlier = hasFailed ? t.earlierFailed : words().earlier;
  return (
    <>
      <div className="unseen" role="status">
        {t.olderMessage}
      </div>
      {waits && isOlder && button(earlier, past.first - 1, "timeline-loading")}
      {waits && isNewer && button(words().later, past.last + 1, "timeline-loading is-later")}
      {isLoading && Math.min(rowsAbove, rowsBelow) < 2 && <div className="timeline-loading">{t.loading}</div>}
    </>
  );
}

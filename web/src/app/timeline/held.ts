/**
 * Keeps the visible rows for a reader who has scrolled up, when a busy group drops them or resets to its newest page.
 */
import { useEffect, useRef, useState } from "react";
import { useChat } from "../chat.ts";
import type { Group, Message } from "../sdk.ts";
import type { HistoryWindow } from "../sdk_extras.ts";
import type { List } from "./list.tsx";
import { seqOf } from "./rows.ts";

const RETRY_MS = 5_000;

interface Place {
  readonly messages: readonly Message[];
  readonly past: HistoryWindow | undefined;
  /** The seqs of the first and the last row on the screen. */
  readonly top: number;
  readonly bottom: number;
}

interface Held {
  /**
   * The held messages, shown instead of the current ones until a history window has loaded them, with any recalls
   * since.
   */
  readonly messages: readonly Message[] | undefined;
  /** Records the reader's place; call it with the list after each render. Without a list, there is no place to keep. */
  readonly note: (list?: List) => void;
  readonly isScrolledUp: () => boolean;
}

export function useHeld(
  group: Group,
  messages: readonly Message[],
  past: HistoryWindow | undefined,
  setPast: (past: HistoryWindow) => void,
): Held {
  const { client } = useChat();
  const place = useRef<Place>(undefined);
  const [failures, setFailures] = useState(0);
  // If the history window has changed, the reader has jumped, and the old place no longer counts.
  const before = place.current?.past === past ? place.current : undefined;
  const isLost =
    before !== undefined &&
    ((messages[0]?.seq ?? Infinity) > before.top || (past?.hasNewer === true && past.last < before.bottom));
  const held = isLost ? before.messages : undefined;
  useEffect(() => {
    if (held === undefined) return;
    let isWanted = true;
    const open = async (): Promise<void> => {
      const { openWindow } = await import("./jump.ts");
      const top = place.current?.top;
      if (!isWanted || top === undefined) return;
      const opened = await openWindow(client, group, top);
      if (isWanted && place.current !== undefined) setPast(opened);
      else opened.close();
    };
    const timer = setTimeout(
      () => open().catch(() => isWanted && setFailures(failures + 1)),
      Math.min(failures, 6) * RETRY_MS * Math.random(),
    );
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [client, group, held, failures, setPast]);
  if (held === undefined && failures > 0) setFailures(0);
  const note = (list?: List): void => {
    const shown = held ?? messages;
    const [first, last] = [shown[0], shown.at(-1)];
    if (list?.top === undefined || list.bottom === undefined || list.isAtEnd || !first || !last) {
      place.current = undefined;
      return;
    }
    // Clamps a seq to the shown messages, because notices and unsent messages can lie outside their range.
    const within = (seq: number): number => Math.max(first.seq, Math.min(seq, last.seq));
    place.current = { messages: shown, past, top: within(seqOf(list.top)), bottom: within(seqOf(list.bottom)) };
  };
  return { messages: held, note, isScrolledUp: () => place.current !== undefined };
}

/** Keeps the rows of a reader who has scrolled up, when a busy room drops them or begins again with its newest page. */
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
  /** Shown in place of the others until a window into the history has them, with the recalls that came meanwhile. */
  readonly messages: readonly Message[] | undefined;
  /** Takes the list after each drawing. Without one, the reader has no place to keep. */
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
  // With another window, the reader has jumped.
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
    // Notices and unsent messages can stand beyond the messages.
    const within = (seq: number): number => Math.max(first.seq, Math.min(seq, last.seq));
    place.current = { messages: shown, past, top: within(seqOf(list.top)), bottom: within(seqOf(list.bottom)) };
  };
  return { messages: held, note, isScrolledUp: () => place.current !== undefined };
}

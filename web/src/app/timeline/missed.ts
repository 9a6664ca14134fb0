/** Keeps a list that follows its end from running past messages that the user did not see arrive. */
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import { useChat } from "../chat.ts";
import { isElsewhere } from "../hooks.ts";
import { type Group, hlcMillis } from "../sdk.ts";
import type { List } from "./list.tsx";
import { firstUnread, seqOf } from "./rows.ts";
import { isCovered } from "./seen.ts";

/** Time after a scroll until the rows have their measured heights. */
const SETTLE_MS = 150;
/**
 * A message that takes longer than this to arrive counts as missed, as on a sleeping device whose connection has
 * survived.
 */
const LATE_MS = 5_000;

/**
 * Scrolls to the first missed message when the user is back. `isOpen` says that the list has found its initial
 * position. `readTo` gets the last seq from before the absence, and returns the seq up to which nothing is new.
 *
 * In the result, `line` is the key of the row below the divider "New". While `isMoving`, the screen says nothing about
 * what the user has read. `move` starts the scroll without an absence. `stop` cancels it, for a user who asks for the
 * end meanwhile and would otherwise be taken back.
 */
export function useMissed(
  group: Group,
  list: List,
  isOpen: boolean,
  readTo: (known: number) => number,
): { line: string | undefined; isMoving: boolean; move: () => void; stop: () => void } {
  const { client, me } = useChat();
  const [line, setLine] = useState<string>();
  const [isMoving, setMoving] = useState(false);
  /** Ends the timer of a scroll at once: it can fire before the next render. */
  const cancel = useRef(() => {});
  // What was written before the list opened is missed, even if it arrives afterwards.
  const [openedTime] = useState(() => client.now());
  const latest = useRef({ list, readTo });
  latest.current = { list, readTo };
  /** The list has seen the seqs up to `tip`. Those from `after` to `until` were missed, and can arrive in several pages. */
  const gap = useRef({ tip: 0, after: 0, until: 0 }).current;
  const tip = group.tip?.seq ?? 0;
  useEffect(
    () =>
      group.on("reset", () => {
        setLine(undefined);
        setMoving(false);
      }),
    [group],
  );

  useLayoutEffect(() => {
    const known = gap.tip;
    gap.tip = tip;
    if (!isOpen || known === 0) return void Object.assign(gap, { after: tip, until: group.head.seq });
    const { rows, box, isAtEnd } = list;
    if (tip <= known || !isAtEnd || box.current === null) return;
    const added = rows.slice(rows.findLastIndex((row) => seqOf(row) <= known) + 1);
    const first = added.find((row) => row.kind === "message" && row.message.sender !== me);
    if (first === undefined) return;
    if (seqOf(first) > gap.until) {
      const liveFrom = Math.max(openedTime, hlcMillis(client.welcome?.stamp ?? 0n), client.now() - LATE_MS);
      if (first.time >= liveFrom && !isElsewhere(client) && !isCovered(box.current)) return;
      if (!isMoving) gap.after = known;
      gap.until = group.head.seq;
    }
    setMoving(true);
  });

  useLayoutEffect(() => {
    if (!isMoving) return;
    let isShown = false;
    const move = (): void => {
      const { rows, box, isAtEnd, marked, virtualizer, show, toEnd } = latest.current.list;
      if (isElsewhere(client) || box.current === null || isCovered(box.current)) return;
      const key = firstUnread(rows, latest.current.readTo(gap.after), Infinity, me);
      const at = rows.findIndex((row) => row.key === key);
      if (at >= 0) setLine(key);
      if (at >= 0 && isAtEnd && marked === undefined) {
        // The first move relies on estimated heights. Only the second one knows whether all rows fit.
        if (isShown && at > (virtualizer.range?.startIndex ?? 0)) toEnd();
        else show(Math.max(0, at - 1));
      }
      if (isShown) setMoving(false);
      isShown = true;
    };
    move();
    const timer = setInterval(move, SETTLE_MS); // no event says that a panel has gone
    const end = client.on("away", move);
    cancel.current = () => {
      clearInterval(timer);
      end();
    };
    return cancel.current;
  }, [isMoving, client, gap, me]);
  const stop = (): void => {
    cancel.current();
    setMoving(false);
  };
  return { line, isMoving, move: () => setMoving(true), stop };
}

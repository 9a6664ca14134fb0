/** Tells the server what was on the screen. */
import { type RefObject, useEffect, useRef } from "react";
import { useChat } from "../chat.ts";

/** A message counts as read after it has been on the screen for this time. */
const SEEN_MS = 400;

/**
 * Whether the user cannot see the element. A panel covers the conversation on phones, an open photo covers it on all
 * devices, and a host page can collapse it.
 */
export const isCovered = (element: HTMLElement): boolean =>
  element.closest("[inert]") !== null ||
  element.getClientRects().length === 0 ||
  getComputedStyle(element).visibility !== "visible" ||
  (element.getRootNode() as ParentNode).querySelector("dialog.viewer[open]") !== null;

/**
 * Calls `markRead` with `seen` while `isUnread` holds and `box` is visible: at most once in `pauseMs`, except when the
 * user leaves. A visit shorter than `glanceMs` marks nothing as read.
 */
export function useSeen(
  box: RefObject<HTMLElement | null>,
  seen: number,
  isUnread: boolean,
  markRead: (seq: number) => void,
  { pauseMs = 0, glanceMs = SEEN_MS } = {},
): void {
  const latest = useRef({ seen, markRead });
  latest.current = { seen, markRead };
  const state = useRef({ reported: 0, nextTime: 0, openedTime: Date.now() }).current;
  useEffect(() => {
    const element = box.current;
    if (!isUnread || element === null) return;
    let isVisible = !isCovered(element);
    const report = (): void => {
      const { seen, markRead } = latest.current;
      if (!isVisible || seen <= state.reported) return;
      Object.assign(state, { reported: seen, nextTime: Date.now() + pauseMs });
      markRead(seen);
    };
    const timer = setInterval(() => {
      isVisible = !isCovered(element);
      if (Date.now() >= state.nextTime) report();
    }, SEEN_MS);
    return () => {
      clearInterval(timer);
      // A user who leaves has also seen what has just arrived.
      if (Date.now() - state.openedTime >= glanceMs) report();
    };
  }, [box, isUnread, pauseMs, glanceMs, state]);
}

/** Hides a group's unread counts once everything is read, for as long as the user watches its newest messages. */
export function useReadLive(
  box: RefObject<HTMLElement | null>,
  group: string,
  isWatching: boolean,
  isAllRead: boolean,
): void {
  const { readLive } = useChat();
  useEffect(() => {
    if (!isWatching || box.current === null || isCovered(box.current)) readLive.update(group, { isLive: undefined });
    else if (isAllRead) readLive.update(group, { isLive: true });
  });
  useEffect(() => () => readLive.update(group, { isLive: undefined }), [readLive, group]);
}

/** Tells the server what was on the screen. */
import { type RefObject, useEffect, useRef } from "react";
import { useChat } from "../chat.ts";
import { mayDecryptLater } from "../encryption/unopened.ts";
import type { Group } from "../sdk.ts";
import type { List } from "./list.tsx";

/** A message counts as read after it has been on the screen for this time. */
const SEEN_MS = 400;
/** A message is on the screen if this much of its height is, or half of it. */
const SEEN_PX = 40;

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

/** The seqs of the messages of which the user can see more than an edge. */
export function messagesOnScreen({ box: { current: box }, rows }: List): number[] {
  if (box === null || isCovered(box)) return [];
  const screen = box.getBoundingClientRect();
  return [...box.querySelectorAll<HTMLElement>("[data-index]")].flatMap((element) => {
    const row = rows[Number(element.getAttribute("data-index"))];
    // The last child is the message, without the lines above it.
    const { top, bottom, height } = (element.lastElementChild ?? element).getBoundingClientRect();
    const shown = Math.min(bottom, screen.bottom) - Math.max(top, screen.top);
    const isReadable = row?.kind === "message" && !mayDecryptLater(row.message);
    return isReadable && shown >= Math.min(SEEN_PX, height / 2) ? [row.message.seq] : [];
  });
}

/**
 * Marks the mentions on the screen as read while `isLooking` holds. Apart from "Mark as read", nothing else in the app
 * ends a mention.
 */
export function useSeenMentions(group: Group, list: List, isLooking: boolean): void {
  const latest = useRef(list);
  latest.current = list;
  useEffect(() => {
    if (!isLooking) return;
    const timer = setInterval(() => group.markMentionsSeen(messagesOnScreen(latest.current)), SEEN_MS);
    return () => clearInterval(timer);
  }, [group, isLooking]);
}

/**
 * Hides a group's unread counts once everything is read, for as long as the user watches its newest messages. With
 * `hasMissedMention`, the counts of mentions stay.
 */
export function useReadLive(
  box: RefObject<HTMLElement | null>,
  group: string,
  isWatching: boolean,
  isAllRead: boolean,
  hasMissedMention: boolean,
): void {
  const { readLive } = useChat();
  useEffect(() => {
    if (!isWatching || box.current === null || isCovered(box.current)) readLive.update(group, { hides: undefined });
    else if (isAllRead) readLive.update(group, { hides: hasMissedMention ? "messages" : "all" });
  });
  useEffect(() => () => readLive.update(group, { hides: undefined }), [readLive, group]);
}

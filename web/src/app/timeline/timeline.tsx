/** The messages of a group: where it opens, what counts as read, and jumps to a message. */
import { Suspense, useEffect, useLayoutEffect, useMemo, useRef, useState } from "react";
import { isActive, useChat, useConversation } from "../chat.ts";
import { useConversationKeys } from "../encryption/hooks.ts";
import { hasUnopened } from "../encryption/unopened.ts";
import { isOnlyForOwner, useSettings } from "../group/live.ts";
import { shownWindows } from "../group/members.ts";
import { isLarge, SILENT_JOINS_ABOVE } from "../group/size.ts";
import { useEvents, useReading } from "../hooks.ts";
import { useMe } from "../names.ts";
import { tellFailure } from "../parts/toasts.tsx";
import { lazyPart, optionalPart } from "../parts/lazy.ts";
import { t } from "../preferences.ts";
import { useOnline } from "../presence.ts";
import { useFeatures } from "../rights.ts";
import { isEncrypted, type Group } from "../sdk.ts";
import type { HistoryWindow } from "../sdk_extras.ts";
import { useActions } from "./actions.ts";
import { useBubbles } from "./bubbles.ts";
import { useHeld } from "./held.ts";
import type { Aim } from "./jump.ts";
import { Outlines, RowList, ToUnread, useList } from "./list.tsx";
import { MessageRow } from "./message.tsx";
import { useMissed } from "./missed.ts";
import { useOlder } from "./older.ts";
import { usePlace } from "./place.ts";
import { firstUnread, Rows, seqOf } from "./rows.ts";
import { isCovered, messagesOnScreen, useReadLive, useSeen, useSeenMentions } from "./seen.ts";
import { Spoken } from "./spoken.tsx";
import { threadTargets } from "./thread_target.ts";
import { UnreadThreadsLine, useUnreadThreads, visitOf } from "./threads.tsx";
import { readOrJoined } from "./unread.ts";

const Calendar = lazyPart(() => import("./calendar.tsx"), "Calendar");
const NextMention = optionalPart(() => import("./mentions.tsx"), "NextMention");
const Past = optionalPart(() => import("./past.tsx"), "Past");
const Welcome = optionalPart(() => import("./welcome.tsx"), "Welcome");

/** Older messages are loaded when fewer rows than this are above the screen. */
const AHEAD = 40;
/** Most viewers of a large group never scroll back, so its first page has to be enough for them. */
const AHEAD_IN_LARGE = 12;
const LARGE_PAGE = 500;
/** Large pages that are loaded to reach the first unread message. If it is further back, the user begins at the end, and a button leads there. */
const UNREAD_PAGES = 4;
/** So many unread messages may fit on the screen: that depends on their heights. */
const FEW = 8;
/** Large pages that are loaded when the user asks for the first unread message. */
const JUMP_PAGES = 50;
/** A group with at most this many lines about joins and the like, and no message, is new. */
const NEW_GROUP_ROWS = 6;

/** What other parts of the page can do with the timeline. */
export interface TimelineHandle {
  /** Shows a message, and marks it for a moment. */
  jump(seq: number): Promise<void>;
  toEnd(): void;
}

export function Timeline({ group, handle, onWrite, isReplay = false, stayAtEnd = false }: {
  group: Group; handle: { current: TimelineHandle | undefined }; onWrite: () => void;
  /** New messages arrive faster than people read: the user begins at the end, and screen readers stay silent. */
  isReplay?: boolean;
  /** As the property of `<Conversation>`. */
  stayAtEnd?: boolean | undefined;
}) {
  /** Nothing leads back to what the user has missed. */
  const skipsUnread = isReplay || stayAtEnd || group.watching;
  const { client } = useChat();
  const { openThread } = useActions();
  const me = useMe();
  const online = useOnline();
  useEvents(group, "outbox", "tentative", "reset", "members", "cursors", "notices", "head");
  useEvents(group.view, "change");
  useEvents(client, "state");
  /** While the user is far back in the history. */
  const [past, setPast] = useState<HistoryWindow>();
  useEvents(past, "change");
  useEffect(() => {
    if (past === undefined) return;
    shownWindows.set(group, past);
    return () => {
      shownWindows.delete(group);
      past.close();
    };
  }, [group, past]);
  const { messages } = group.view;
  const held = useHeld(group, past?.messages ?? messages, past, setPast);
  const listed = held.messages ?? past?.messages ?? messages;
  const isPast = (held.messages ?? past) !== undefined;
  /** The rows end before the newest message. */
  const isCut = held.messages !== undefined || past?.hasNewer === true;
  const rows = useRef(new Rows()).current;
  const outgoing = group.outgoing;
  const sending = outgoing.map((one) => `${one.key}${one.state}${one.clientMsgId === undefined}`).join();
  const tentative = group.tentative;
  const others = tentative.map((one) => one.hlc).join();
  const isComplete = past === undefined ? group.complete : !past.hasOlder;
  const from = isComplete ? 0 : past?.first ?? group.entries[0]?.seq ?? Infinity;
  const isListed = ({ behind }: { behind: number }): boolean => behind >= from && (past?.hasNewer !== true || behind <= past.last);
  const notices = group.notices.filter(isListed);
  const told = notices.map((one) => one.id).join();
  // A departure has its line already.
  const changes = useConversationKeys(group)?.changes.filter((one) => one.kind !== "left" && isListed(one)) ?? [];
  const changed = changes.map((one) => one.behind).join();
  const isOn = useFeatures(group);
  const settings = useSettings(group);
  const hidesEvents = isOnlyForOwner(settings) || !isOn("events");
  const hidesDepartures = (settings?.memberCap ?? 0) > SILENT_JOINS_ABOVE;
  const all = useMemo(() => {
    const made = rows.of(listed, isCut ? [] : outgoing, undefined, isCut ? [] : tentative, notices, changes);
    return made.filter((row) => row.kind !== "events" || !(hidesEvents || (hidesDepartures && row.messages[0]?.kind === "leave")));
  }, [rows, listed, isCut, sending, others, told, changed, hidesEvents, hidesDepartures]);

  const list = useList(all, isPast);
  useLayoutEffect(() => held.note(stayAtEnd || group.watching ? list : undefined));
  const { box, isAtEnd, show } = list;
  // The line "New" stays at a message that the user has marked as unread, although opening the group ends that mark.
  const { unreadFrom: markedFrom, unreadMentions = [], waits } = useConversation(group.id) ?? {};
  const markedUnread = skipsUnread ? undefined : markedFrom;
  const [unreadFrom, setUnreadFrom] = useState(markedUnread);
  if (markedUnread !== undefined && markedUnread !== unreadFrom) setUnreadFrom(markedUnread);
  const [returnTo] = useState(markedUnread);
  const { isReturning, isPlaced } = usePlace(group, all, isAtEnd || past !== undefined ? undefined : list.top, show, !skipsUnread);
  const bubbles = useBubbles(group);

  // Up to where the user had read before. The position arrives with the first answer of the server.
  // If that cannot be reached, the stored list has it.
  const counted = client.error && client.conversations.countRead(group.id);
  const read = group.readTo ?? (counted === undefined ? undefined : group.entries.findLast(({ count }) => count <= counted)?.seq ?? 0);
  const [before, setBefore] = useState<number>();
  /** While the timeline is on its way to the first unread message: `loading`, then `loaded`. */
  const [search, setSearch] = useState<"loading" | "loaded">();
  /** What arrives later is marked as new only if the user does not see it arrive. */
  const head = useRef<number>(undefined);
  const seek = async (from: number, pagesMost: number): Promise<void> => {
    setSearch("loading");
    const start = (): number => readOrJoined(from, group.members.get(me ?? "")?.joined ?? 0, group.entries, me);
    const isLoaded = (): boolean => group.complete || (group.entries[0]?.seq ?? 0) <= start() + 1;
    // The row of this member may know a later start.
    if (pagesMost > 0 && !isLoaded() && !group.members.has(me ?? "")) await group.info().catch(() => {});
    // This counts entries: a call can get the smaller page that was already on its way.
    const first = (): number => group.entries[0]?.seq ?? 0;
    const furthest = first() - pagesMost * LARGE_PAGE;
    for (let calls = 0; calls < 3 * pagesMost && first() > furthest && !isLoaded(); calls++) {
      const end = isLarge(group) ? Math.max(furthest, start()) : furthest;
      if (!(await group.loadOlder(Math.min(LARGE_PAGE, first() - end)).catch(() => false))) break;
    }
    setBefore(start());
    setSearch("loaded");
  };
  useEffect(() => {
    if (head.current !== undefined || group.entries.length === 0 || read === undefined) return;
    head.current = group.head.seq;
    void seek(read, skipsUnread ? 0 : UNREAD_PAGES);
  });
  // After a long absence, the timeline begins again with the newest page.
  useEffect(() => group.on("reset", () => {
    head.current = undefined;
    isPlaced.current = false;
    setBefore(undefined);
    setSkipped(false);
    if (held.isScrolledUp()) return;
    setPast(undefined);
    if (skipsUnread) list.toEnd();
  }), [group, isPlaced, skipsUnread]);
  useEffect(() => {
    if (!isReplay) visitOf(group).change(before, new Map());
    return () => visitOf(group).change(undefined);
  }, [group, before, isReplay]);
  const isReached = !skipsUnread && (group.complete || (group.entries[0]?.seq ?? Infinity) <= (before ?? 0) + 1);
  const unread = useMemo(() => {
    const marked = unreadFrom && firstUnread(all, unreadFrom - 1, unreadFrom, me);
    if (marked) return marked;
    return before === undefined || !isReached ? undefined : firstUnread(all, before, head.current ?? 0, me);
  }, [all, before, isReached, me, unreadFrom]);
  const [isSkipped, setSkipped] = useState(false);
  const isFarBehind = !skipsUnread && !isReached && !isSkipped && before !== undefined && (read ?? 0) <= before && group.unread > 0;
  useEffect(() => {
    if (search !== "loaded" || isReturning) return;
    setSearch(undefined);
    const at = all.findIndex((row) => row.key === unread);
    if (at < 0 || isPlaced.current) return;
    if (all.length - at > FEW) show(Math.max(0, at - 1));
    if (unreadFrom === undefined) missed.move();
  }, [all, search, unread, show, isReturning, isPlaced]);
  const isOpen = before !== undefined && !isFarBehind && search === undefined;
  const missed = useMissed(group, list, isOpen && !skipsUnread, () => Math.max(before ?? 0, group.readTo ?? 0));

  // The read position is one seq. After a jump over unread messages, it waits until the user has seen or dismissed them.
  const [leap, setLeap] = useState<"moving" | "landed">();
  const hasLanded = leap === "landed" && isOpen && !missed.isMoving;
  const nextUnread = hasLanded && !skipsUnread ? firstUnread(all, Math.max(before ?? 0, read ?? 0), Infinity, me) : undefined;
  const skipped = nextUnread === undefined ? undefined : all.slice(0, list.rowsAbove).find(({ key }) => key === nextUnread);
  if (hasLanded && skipped === undefined) setLeap(undefined);
  const isSettled = isOpen && !missed.isMoving && leap === undefined;
  /** The row at which the user was before they jumped up. */
  const [back, setBack] = useState<number>();
  const top = list.top === undefined ? 0 : seqOf(list.top);
  if (back !== undefined && leap !== "moving" && (isAtEnd || top >= back)) setBack(undefined);

  // What the user sees is read. At the end, that includes the entries without a row, such as replies.
  const onScreen = isAtEnd ? group.tip?.seq ?? 0 : list.bottom?.kind === "message" ? list.bottom.message.seq : 0;
  const seen = Math.max(before ?? 0, isSettled ? onScreen : 0);
  const isLooking = useReading(client);
  const isLocked = isEncrypted(group.id) && hasUnopened(messages, read ?? 0);
  const isWatching = isLooking && !isLocked && isSettled && isAtEnd;
  useReadLive(box, group.id, isWatching, group.unread === 0, unreadMentions.length > 0);
  useSeenMentions(group, list, isLooking && before !== undefined && search === undefined && !missed.isMoving && leap !== "moving");
  const markSeen = (seq: number): void => {
    // The mentions go first, or they would show as missed for a moment.
    if (isSettled) group.markMentionsSeen(messagesOnScreen(list));
    group.markSeen(seq, { keepMentions: true });
  };
  // A mark on the way to the first unread message would be followed by another one at once.
  const isOnTheWay = isLarge(group) && (search !== undefined || missed.isMoving);
  useSeen(box, seen, isLooking && !isLocked && !isOnTheWay && before !== undefined && seen > (read ?? 0), markSeen);
  const threads = useUnreadThreads(group);

  // The first page can arrive before the number of members.
  const mayBeLarge = isLarge(group) || (client.state === "online" && group.memberCount === undefined);
  // No row is above the screen until the list has scrolled to its place.
  const staysAtEnd = mayBeLarge && (isAtEnd || missed.isMoving) && list.virtualizer.getTotalSize() > (box.current?.clientHeight ?? 0);
  // After a page has arrived, the list needs a frame to be at its end again.
  const { startIndex = 0, endIndex = 0 } = list.virtualizer.range ?? {};
  const rowsAbove = Math.max(list.rowsAbove, isAtEnd ? all.length - 1 - (endIndex - startIndex) : 0);
  const older = useOlder(group, !isPast && rowsAbove <= (mayBeLarge ? AHEAD_IN_LARGE : AHEAD) && !staysAtEnd);

  const shown = useRef({ list, past });
  shown.current = { list, past };
  const moves = useRef(0);
  /** Nothing is read on the way. A later move replaces this one. */
  const leapBy = async (move: (isWanted: () => boolean) => unknown): Promise<void> => {
    const own = ++moves.current;
    const isWanted = (): boolean => own === moves.current && box.current !== null;
    if (isWatching && box.current !== null && !isCovered(box.current)) markSeen(seen);
    setLeap("moving");
    try {
      await move(isWanted);
    } catch (error) {
      tellFailure(error);
    }
    void list.landed().then(() => isWanted() && setLeap("landed"));
  };
  const jump = (seq: number, aim: Aim = "message"): Promise<void> => leapBy(async (isWanted) => {
    const isOpening = !isPlaced.current && !isOpen && !group.watching;
    isPlaced.current = true;
    // The first row may be almost out of sight.
    const here = list.top === list.bottom ? list.top : all[list.rowsAbove + 1];
    if (aim === "message" && !isOpening && here !== undefined && seqOf(here) < Infinity) setBack(back ?? seqOf(here));
    const { jumpTo } = await import("./jump.ts");
    if (isWanted()) isPlaced.current = true; // the group may have begun again meanwhile
    const root = await jumpTo({ client, group, shown, setPast, isWanted, again: () => void jump(seq, aim) }, seq, aim);
    if (root === undefined) return;
    setBack(back);
    if (isOpening) {
      // The timeline beside the thread still begins at its first unread message.
      isPlaced.current = false;
      setSearch((now) => now ?? "loaded");
    }
    threadTargets.set({ group: group.id, root, seq });
    openThread(root);
  });
  /** The user asks for the end, so nothing that is still on its way may take them elsewhere. */
  const toEnd = (): void => {
    isPlaced.current = true;
    missed.stop();
    held.note();
    setPast(undefined);
    list.toEnd();
  };
  const down = (): void => {
    missed.stop();
    setBack(undefined);
    void (back === undefined ? leapBy(toEnd) : jump(back, "top"));
  };
  const isBehind = isFarBehind || skipped !== undefined;
  const dismiss = (): void => {
    setSkipped(true);
    setLeap(undefined);
    if (!isLocked) group.markSeen(onScreen); // with the mentions
  };
  // A mention that arrives before the user's eyes needs no button.
  const mentions = unreadMentions.filter(({ seq, entry }) => !isWatching || seq !== entry || seq <= (read ?? 0));
  const toUnread = (): void => {
    if (skipped !== undefined) return void jump(seqOf(skipped), "near");
    isPlaced.current = false;
    setPast(undefined);
    void seek(before ?? 0, JUMP_PAGES);
  };
  handle.current = { toEnd: leap === "moving" ? () => void leapBy(toEnd) : toEnd, jump };
  useEffect(() => {
    if (returnTo !== undefined && !isPlaced.current) void jump(returnTo);
  }, [returnTo]);
  /** The day with which the calendar has opened. */
  const [calendar, setCalendar] = useState<number>();

  const quoted = (seq: number | undefined) => (seq === undefined ? undefined : group.view.get(seq));
  // A message that is on its way has the mark instead.
  const lastOwn = useMemo(() => (isCut || group.watching ? [] : all).findLast((row) => (
    row.kind === "message" ? row.message.sender === me && !row.message.recalled : row.kind === "outgoing" && row.outgoing.state !== "failed"
  )), [all, isCut, me, group.watching]);
  const isNewGroup = !isReplay && !group.watching && group.complete && all.length <= NEW_GROUP_ROWS && all.every(({ kind }) => kind === "events" || kind === "keys");
  return (
    <>
      {isBehind && (
        <ToUnread count={group.unread} isLoading={search !== undefined} onGo={toUnread} onRead={dismiss} />
      )}
      <div className={`timeline-frame${bubbles}`}>
        <RowList
          group={group} list={list} className="timeline" label={t.messages} isComplete={isComplete} firstUnread={markedUnread === undefined ? missed.line ?? unread : unread} unread={isAtEnd ? 0 : group.unread}
          onDown={down} downLabel={back === undefined ? undefined : t.jumpBack} quoted={quoted} onWrite={onWrite} onDate={isReplay ? undefined : setCalendar}
          message={(message, isContinued) => (
            <MessageRow
              group={group} message={message} isContinued={isContinued} isMarked={list.marked === message.seq} quoted={quoted(message.replyTo)}
              isOnline={online.has(message.sender)} hasReceipt={lastOwn?.kind === "message" && lastOwn.message === message}
              newReplies={threads.get(message.seq)?.count} hasNewMention={threads.get(message.seq)?.hasMention}
            />
          )}
        >
          {isNewGroup && <Welcome group={group} />}
        </RowList>
        <Suspense>
          {past !== undefined && held.messages === undefined && leap !== "moving" && <Past past={past} list={list} onJump={(seq) => void jump(seq, "near")} onEnd={toEnd} />}
          {mentions.length > 0 && <NextMention mentions={mentions} onLeave={() => group.markMentionsSeen(messagesOnScreen(list))} />}
        </Suspense>
        <Spoken group={group} messages={messages} isLive={!isReplay && isActive(group)} />
        {older.resume !== undefined && list.rowsAbove < 2 ? <button className="timeline-loading" onClick={older.resume}>{older.hasFailed ? t.earlierFailed : t.loadEarlier}</button>
          : all.length === 0 ? !group.complete && !waits && <Outlines />
          : older.isLoading && list.rowsAbove < 5 && <div className="timeline-loading">{t.loading}</div>}
      </div>
      <UnreadThreadsLine group={group} threads={threads} />
      {calendar !== undefined && <Suspense><Calendar group={group} time={calendar} onFound={(seq) => void jump(seq, "near")} onClose={() => setCalendar(undefined)} /></Suspense>}
    </>
  );
}

/** The messages of a group: where it opens, what counts as read, and jumps to a message. */
import { Suspense, useCallback, useEffect, useMemo, useRef, useState } from "react";
import { useChat, useConversation } from "../chat.ts";
import { useConversationKeys } from "../encryption/hooks.ts";
import { hasUnopened } from "../encryption/unopened.ts";
import { isOnlyForOwner, useSettings } from "../group/live.ts";
import { isLarge } from "../group/size.ts";
import { useEvents, useLooking } from "../hooks.ts";
import { useHost } from "../host.ts";
import { plain } from "../markup.ts";
import { inWords } from "../media/files.ts";
import { useMe, useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { tell } from "../parts/toasts.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazyPart, optionalPart } from "../parts/lazy.ts";
import { reason, t } from "../preferences.ts";
import { useOnline } from "../presence.ts";
import { useFeatures } from "../rights.ts";
import { isEncrypted, type Group } from "../sdk.ts";
import { useActions } from "./actions.ts";
import { useBubbles } from "./bubbles.ts";
import { Outlines, RowList, useList } from "./list.tsx";
import { MessageRow } from "./message.tsx";
import { useMissed } from "./missed.ts";
import { useOlder } from "./older.ts";
import { usePlace } from "./place.ts";
import { firstUnread, isInTimeline, Rows, seqOf } from "./rows.ts";
import { useReadLive, useSeen } from "./seen.ts";
import { threadTargets } from "./thread_target.ts";
import { UnreadThreadsLine, useUnreadThreads, visitOf } from "./threads.tsx";
import { readOrJoined } from "./unread.ts";

const Calendar = lazyPart(() => import("./calendar.tsx"), "Calendar");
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
/** Large pages that are loaded to reach a message that the user has asked for. */
const JUMP_PAGES = 50;
/** A message that is more entries than this before the timeline opens in a panel. */
const FAR_BACK = 2_000;
/** How long a jump waits for the timeline to reach its message. */
const ARRIVAL_MS = 10_000;
/** A group with at most this many lines about joins and the like, and no message, is new. */
const NEW_GROUP_ROWS = 6;

/** What other parts of the page can do with the timeline. */
export interface TimelineHandle {
  /** Shows a message, and marks it for a moment. */
  jump(seq: number): Promise<void>;
  toEnd(): void;
}

export function Timeline({ group, handle, onWrite, isReplay = false }: {
  group: Group; handle: { current: TimelineHandle | undefined }; onWrite: () => void;
  /** New messages arrive faster than people read: the user begins at the end, and screen readers stay silent. */
  isReplay?: boolean;
}) {
  const { client, uploads } = useChat();
  const { openThread } = useActions();
  const { go } = useHost();
  const me = useMe();
  const online = useOnline();
  const senderName = useSenderNames(group);
  useEvents(group, "outbox", "tentative", "reset", "members", "cursors", "notices", "head");
  useEvents(group.view, "change");
  useEvents(client, "state");
  useEvents(uploads, "change");
  const { messages } = group.view;
  const rows = useRef(new Rows()).current;
  const outgoing = group.outgoing;
  const sending = outgoing.map((one) => `${one.key}${one.state}${one.clientMsgId === undefined}`).join();
  const waiting = uploads.waiting(group);
  const uploading = waiting.map((one) => one.id).join();
  const tentative = group.tentative;
  const others = tentative.map((one) => one.hlc).join();
  const from = group.complete ? 0 : group.entries[0]?.seq ?? Infinity;
  const notices = group.notices.filter((notice) => notice.behind >= from);
  const told = notices.map((one) => one.id).join();
  // A departure has its line already.
  const changes = useConversationKeys(group)?.changes.filter(({ kind, behind }) => kind !== "left" && behind >= from) ?? [];
  const changed = changes.map((one) => one.behind).join();
  const isOn = useFeatures(group);
  const hidesEvents = isOnlyForOwner(useSettings(group)) || !isOn("events");
  const all = useMemo(() => {
    const made = rows.of(messages, outgoing, undefined, waiting, tentative, notices, changes);
    return hidesEvents ? made.filter(({ kind }) => kind !== "events") : made;
  }, [rows, messages, sending, uploading, others, told, changed, hidesEvents]);

  const list = useList(all);
  const { box, isAtEnd, show, mark } = list;
  // The line "New" stays at a message that the user has marked as unread, although opening the group ends that mark.
  const { unreadFrom: markedUnread, mentions = 0, waits } = useConversation(group.id) ?? {};
  const [unreadFrom, setUnreadFrom] = useState(markedUnread);
  if (markedUnread !== undefined && markedUnread !== unreadFrom) setUnreadFrom(markedUnread);
  const [returnTo] = useState(markedUnread);
  const { isReturning, isPlaced } = usePlace(group, all, isAtEnd ? undefined : list.top, show, !isReplay);
  const bubbles = useBubbles(group);

  // Up to where the user had read before. The position arrives with the first answer of the server.
  const read = group.readTo;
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
    void seek(read, isReplay ? 0 : UNREAD_PAGES);
  });
  // After a long absence, the timeline begins again with the newest page.
  useEffect(() => group.on("reset", () => {
    head.current = undefined;
    isPlaced.current = false;
    setBefore(undefined);
    setSkipped(false);
  }), [group, isPlaced]);
  useEffect(() => {
    if (!isReplay) visitOf(group).change(before, new Map());
    return () => visitOf(group).change(undefined);
  }, [group, before, isReplay]);
  const isReached = !isReplay && (group.complete || (group.entries[0]?.seq ?? Infinity) <= (before ?? 0) + 1);
  const unread = useMemo(() => {
    const marked = unreadFrom && firstUnread(all, unreadFrom - 1, unreadFrom, me);
    if (marked) return marked;
    return before === undefined || !isReached ? undefined : firstUnread(all, before, head.current ?? 0, me);
  }, [all, before, isReached, me, unreadFrom]);
  const [isSkipped, setSkipped] = useState(false);
  const isFarBehind = !isReplay && !isReached && !isSkipped && before !== undefined && (read ?? 0) <= before && group.unread > 0;
  useEffect(() => {
    if (search !== "loaded" || isReturning) return;
    setSearch(undefined);
    const at = all.findIndex((row) => row.key === unread);
    if (at < 0 || isPlaced.current) return;
    if (all.length - at > FEW) show(Math.max(0, at - 1));
    if (unreadFrom === undefined) missed.move();
  }, [all, search, unread, show, isReturning, isPlaced]);
  const isOpen = before !== undefined && !isFarBehind && search === undefined;
  const missed = useMissed(group, list, isOpen && !isReplay, () => Math.max(before ?? 0, group.readTo ?? 0));

  // What the user sees is read. At the end, that includes the entries without a row, such as replies.
  // An edit that mentions the user is such an entry, and its message can be far from the end.
  const onScreen = isAtEnd || (mentions > 0 && group.unread === 0) ? group.tip?.seq ?? 0 : list.bottom?.kind === "message" ? list.bottom.message.seq : 0;
  const seen = Math.max(before ?? 0, isOpen && !missed.isMoving ? onScreen : 0);
  const isLooking = useLooking(client);
  const isLocked = isEncrypted(group.id) && hasUnopened(messages, read ?? 0);
  useReadLive(box, group.id, isLooking && !isLocked && isOpen && isAtEnd && !missed.isMoving, group.unread === 0);
  // A mark on the way to the first unread message would be followed by another one at once.
  const isOnTheWay = isLarge(group) && (search !== undefined || missed.isMoving);
  useSeen(box, seen, isLooking && !isLocked && !isOnTheWay && before !== undefined && seen > (read ?? 0), (seq) => group.markSeen(seq));
  const threads = useUnreadThreads(group);

  // The first page can arrive before the number of members.
  const mayBeLarge = isLarge(group) || (online && group.memberCount === undefined);
  // No row is above the screen until the list has scrolled to its place.
  const staysAtEnd = mayBeLarge && (isAtEnd || missed.isMoving) && list.virtualizer.getTotalSize() > (box.current?.clientHeight ?? 0);
  const older = useOlder(group, list.rowsAbove <= (mayBeLarge ? AHEAD_IN_LARGE : AHEAD) && !staysAtEnd);

  const latest = useRef(all);
  latest.current = all;
  const hasOpened = useRef(false);
  hasOpened.current = isOpen;
  /** With `orNext`, an entry without a row leads to the next row. */
  const jump = useCallback(async (seq: number, orNext = false): Promise<void> => {
    const isOpening = !isPlaced.current && !hasOpened.current;
    isPlaced.current = true;
    const place = (): number => latest.current.findIndex((row) => row.kind === "message" && row.message.seq === seq);
    const frame = (): Promise<unknown> => new Promise((resolve) => requestAnimationFrame(resolve));
    // A new device has no messages yet, and a store may have only older ones.
    const end = Date.now() + ARRIVAL_MS;
    do await frame(); while ((group.tip?.seq ?? 0) < seq && client.state !== "waiting" && Date.now() < end);
    const message = await group.message(seq).catch(() => undefined);
    if (box.current === null) return;
    if (message?.thread !== undefined && !message.alsoInGroup && !orNext) {
      if (isOpening) {
        // The timeline beside the thread still begins at its first unread message.
        isPlaced.current = false;
        setSearch((now) => now ?? "loaded");
      }
      threadTargets.set({ group: group.id, root: message.thread, seq });
      return openThread(message.thread);
    }
    const isFar = (group.entries[0]?.seq ?? 0) - seq > FAR_BACK;
    if (isFar && !isReplay && client.state === "online") return go({ group: group.id, panel: `around-${seq}` });
    for (let pages = 0; (group.entries[0]?.seq ?? 0) > seq && pages < JUMP_PAGES; pages++) {
      try {
        if (!(await group.loadOlder(LARGE_PAGE))) break;
      } catch (error) {
        return tell(t.somethingFailed(reason(error)));
      }
    }
    // The rows follow the view a moment later.
    const loaded = group.view.get(seq);
    const hasRow = loaded !== undefined && isInTimeline(loaded);
    for (let frames = 0; (hasRow || orNext) && place() < 0 && frames < 30; frames++) await frame();
    const at = place() < 0 && orNext ? latest.current.findIndex((row) => seqOf(row) >= seq) : place();
    if (at < 0) return tell(t.originalGone);
    mark(at, seq);
  }, [client, group, box, mark, openThread, go, isReplay, isPlaced]);
  handle.current = { toEnd: list.toEnd, jump };
  useEffect(() => {
    if (returnTo !== undefined && !isPlaced.current) void jump(returnTo);
  }, [returnTo]);
  /** The day with which the calendar has opened. */
  const [calendar, setCalendar] = useState<number>();

  // Screen readers hear what others write while the conversation is open.
  const newest = messages.at(-1);
  const start = useRef(newest?.seq ?? Infinity);
  const isNew = !isReplay && read !== undefined && newest !== undefined && newest.seq > start.current && newest.sender !== me && inWords(newest) !== "";
  if (start.current === Infinity && newest !== undefined) start.current = newest.seq;
  const quoted = (seq: number | undefined) => (seq === undefined ? undefined : group.view.get(seq));
  // A message that is on its way has the mark instead.
  const lastOwn = useMemo(() => all.findLast((row) => (
    row.kind === "message" ? row.message.sender === me && !row.message.recalled : row.kind === "outgoing" && row.outgoing.state !== "failed"
  )), [all, me]);
  const isNewGroup = !isReplay && group.complete && all.length <= NEW_GROUP_ROWS && all.every(({ kind }) => kind === "events" || kind === "keys");
  return (
    <>
      {isFarBehind && (
        <div className="above">
          <button className="above-text" disabled={search !== undefined} onClick={() => { isPlaced.current = false; void seek(before, JUMP_PAGES); }}>
            <Icon name="up" size={18} /><strong>{search === undefined ? t.toFirstUnread(group.unread) : t.loading}</strong>
          </button>
          <IconButton icon="check" label={t.markRead} onClick={() => setSkipped(true)} />
        </div>
      )}
      <div className={`timeline-frame${bubbles}`}>
        <RowList
          group={group} list={list} className="timeline" label={t.messages} isComplete={group.complete} firstUnread={markedUnread === undefined ? missed.line ?? unread : unread} unread={isAtEnd ? 0 : group.unread}
          quoted={quoted} onWrite={onWrite} onDate={isReplay ? undefined : setCalendar}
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
        <div className="unseen" aria-live="polite">{isNew && `${senderName(newest)}: ${plain(inWords(newest))}`}</div>
        {older.resume !== undefined && list.rowsAbove < 2 ? <button className="timeline-loading" onClick={older.resume}>{older.hasFailed ? t.earlierFailed : t.loadEarlier}</button>
          : all.length === 0 ? !group.complete && !waits && <Outlines />
          : older.isLoading && list.rowsAbove < 5 && <div className="timeline-loading">{t.loading}</div>}
      </div>
      <UnreadThreadsLine group={group} threads={threads} />
      {calendar !== undefined && <Suspense><Calendar group={group} time={calendar} onFound={(seq) => void jump(seq, true)} onClose={() => setCalendar(undefined)} /></Suspense>}
    </>
  );
}

/** The messages of a group: only those on screen are elements. It stays at the end while new messages arrive. */
import { useVirtualizer } from "@tanstack/react-virtual";
import { useCallback, useEffect, useMemo, useRef, useState, type KeyboardEvent } from "react";
import { useChat } from "../chat.ts";
import { useEvents, useLooking } from "../hooks.ts";
import { useHost } from "../host.ts";
import { plain } from "../markup.ts";
import { inWords } from "../media/files.ts";
import { useMe, useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { tell } from "../parts/popover.tsx";
import { Icon } from "../parts/icon.tsx";
import { day, isSameDay, t } from "../preferences.ts";
import { badge, type Group } from "../sdk.ts";
import { useActions } from "./actions.ts";
import { useBubbles } from "./bubbles.ts";
import { END_PX, useEnd } from "./end.ts";
import { EventsRow, NoticeRow } from "./events.tsx";
import { MessageRow, OutgoingRow, TentativeRow, WaitingRow } from "./message.tsx";
import { usePlace } from "./place.ts";
import { useReaders } from "./readers.ts";
import { continues, firstUnread, Rows, sizeOf } from "./rows.ts";
import { UnreadThreads, useUnreadReplies } from "./threads.tsx";
import { byThread, readOrJoined } from "./unread.ts";

/** Older messages are loaded when fewer rows than this are above the screen. */
const AHEAD = 40;
/** Entries that are loaded at once while the user scrolls back. */
const PAGE = 200;
const LARGE_PAGE = 500;
/** Large pages that are loaded to reach the first unread message. If it is further back, the user begins at the end, and a button leads there. */
const UNREAD_PAGES = 4;
/** So many unread messages fit on the screen. */
const FEW = 8;
/** Large pages that are loaded to reach a message that the user has asked for. */
const JUMP_PAGES = 50;
/** A message that is more entries than this before the timeline opens in a panel. */
const FAR_BACK = 2_000;
/** How long a jump waits for the timeline to reach its message. */
const ARRIVAL_MS = 10_000;
/** A message that was on screen for this time is read. In a busy group, the server hears of it as often. */
const SEEN_MS = 400;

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
  const senderName = useSenderNames(group);
  useEvents(group, "outbox", "tentative", "reset", "members", "cursors", "presence", "notices");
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
  const all = useMemo(() => rows.of(messages, outgoing, undefined, waiting, tentative, notices), [rows, messages, sending, uploading, others, told]);

  const box = useRef<HTMLDivElement>(null);
  const virtualizer = useVirtualizer({
    count: all.length,
    getScrollElement: () => box.current,
    getItemKey: useCallback((at: number) => all[at]?.key ?? at, [all]),
    estimateSize: useCallback((at: number) => { const row = all[at]; return row === undefined ? 40 : sizeOf(row); }, [all]),
    overscan: 6, paddingStart: 12, paddingEnd: 8,
    anchorTo: "end", followOnAppend: true, scrollEndThreshold: END_PX, directDomUpdates: true,
  });
  const items = virtualizer.getVirtualItems();
  const readersOf = useReaders(group, me, items.flatMap(({ index }) => {
    const row = all[index];
    return row?.kind === "message" && row.message.sender === me && !row.message.recalled ? [row.message.seq] : [];
  }));
  const { follows, toEnd } = useEnd(box, all);
  const isAtEnd = follows.current || virtualizer.isAtEnd(END_PX);
  const { isReturning, isPlaced } = usePlace(group, all, isAtEnd ? undefined : all[virtualizer.range?.startIndex ?? -1], (at) => {
    follows.current = false;
    virtualizer.scrollToIndex(at, { align: "start" });
  }, !isReplay);
  const bubbles = useBubbles(group);

  // Up to where the user had read before. The position arrives with the first answer of the server.
  const read = group.readTo;
  const [before, setBefore] = useState<number>();
  /** While the timeline is on its way to the first unread message: `loading`, then `loaded`. */
  const [search, setSearch] = useState<"loading" | "loaded">();
  /** What arrives later is not marked as new: the user sees it arrive. */
  const head = useRef<number>(undefined);
  const seek = async (from: number, pagesMost: number): Promise<void> => {
    setSearch("loading");
    const start = (): number => readOrJoined(from, group.members.get(me ?? "")?.joined ?? 0, group.entries, me);
    const isLoaded = (): boolean => group.complete || (group.entries[0]?.seq ?? 0) <= start() + 1;
    // The row of this member may know a later start.
    if (pagesMost > 0 && !isLoaded() && !group.members.has(me ?? "")) await group.info().catch(() => {});
    for (let pages = 0; pages < pagesMost && !isLoaded(); pages++) {
      if (!(await group.loadOlder(LARGE_PAGE).catch(() => false))) break;
    }
    setBefore(start());
    setSearch("loaded");
  };
  useEffect(() => {
    // The newest entries may all be replies, which have no rows.
    if (head.current !== undefined || group.entries.length === 0 || read === undefined) return;
    head.current = group.head.seq;
    void seek(read, isReplay ? 0 : UNREAD_PAGES);
  }, [group, all, read]);
  const isReached = !isReplay && (group.complete || (group.entries[0]?.seq ?? Infinity) <= (before ?? 0) + 1);
  const unread = useMemo(() => (before === undefined || !isReached ? undefined : firstUnread(all, before, head.current ?? 0, me)), [all, before, isReached, me]);
  const [isSkipped, setSkipped] = useState(false);
  const isFarBehind = !isReplay && !isReached && !isSkipped && before !== undefined && (read ?? 0) <= before && group.unread > 0;
  const looksSince = useRef(Infinity);
  useEffect(() => {
    if (search !== "loaded" || isReturning) return;
    setSearch(undefined);
    looksSince.current = Date.now();
    const at = all.findIndex((row) => row.key === unread);
    // With few unread messages, the end shows all of them.
    if (at < 0 || all.length - at <= FEW || isPlaced.current) return;
    follows.current = false;
    virtualizer.scrollToIndex(Math.max(0, at - 1), { align: "start" });
  }, [all, search, unread, virtualizer, follows, isReturning, isPlaced]);

  // What the user sees is read. The read position stays before a reply until its thread was open.
  const isLooking = useLooking(client);
  const replies = useUnreadReplies(group, isReplay || before === undefined ? undefined : Math.max(before, read ?? 0));
  const threads = useMemo(() => byThread(replies), [replies]);
  const firstReply = replies.find(({ seq }) => seq > (read ?? 0))?.seq ?? Infinity;
  const last = all[virtualizer.range?.endIndex ?? -1];
  const onScreen = isAtEnd ? group.tip?.seq ?? 0 : last?.kind === "message" ? last.message.seq : 0;
  const seen = Math.max(before ?? 0, isFarBehind || search !== undefined ? 0 : Math.min(onScreen, firstReply - 1));
  const latestSeen = useRef(seen);
  latestSeen.current = seen;
  const reported = useRef({ seq: 0, isBusy: false }).current;
  const isUnread = isLooking && before !== undefined && seen > (read ?? 0);
  useEffect(() => {
    if (!isUnread) return;
    const report = (): void => {
      if (latestSeen.current <= reported.seq) return;
      Object.assign(reported, { seq: latestSeen.current, isBusy: true });
      void group.markRead(latestSeen.current).catch(() => {}).finally(() => (reported.isBusy = false));
    };
    // The timeline may still be on its way to the first unread message.
    const timer = setInterval(() => reported.isBusy || report(), SEEN_MS);
    return () => {
      clearInterval(timer);
      // A user who leaves has also seen what has just arrived.
      if (Date.now() - looksSince.current > SEEN_MS) report();
    };
  }, [group, isUnread, reported]);

  // Older messages.
  const [isLoading, setLoading] = useState(false);
  const first = items[0]?.index ?? 0;
  const hasOlder = !group.complete;
  useEffect(() => {
    // The user may have deleted all messages that are loaded.
    if (!hasOlder || isLoading || first > AHEAD || group.entries.length === 0) return;
    setLoading(true);
    group.loadOlder(PAGE).catch(() => new Promise((resolve) => setTimeout(resolve, 2_000))).finally(() => setLoading(false));
  }, [group, hasOlder, isLoading, first, all.length, client.state]);

  const [marked, setMarked] = useState<number>();
  const latest = useRef(all);
  latest.current = all;
  const jump = useCallback(async (seq: number): Promise<void> => {
    const place = (): number => latest.current.findIndex((row) => row.kind === "message" && row.message.seq === seq);
    const frame = (): Promise<unknown> => new Promise((resolve) => requestAnimationFrame(resolve));
    // A new device has no messages yet, and a store may have only older ones.
    const end = Date.now() + ARRIVAL_MS;
    do await frame(); while ((group.tip?.seq ?? 0) < seq && client.state !== "waiting" && Date.now() < end);
    if (box.current === null) return;
    const isFar = (group.entries[0]?.seq ?? 0) - seq > FAR_BACK;
    if (isFar && !isReplay && client.state === "online") return go({ group: group.id, panel: `around-${seq}` });
    for (let pages = 0; place() < 0 && pages < JUMP_PAGES; pages++) {
      const isLoaded = (group.view.messages[0]?.seq ?? Infinity) <= seq;
      if (isLoaded || !(await group.loadOlder(LARGE_PAGE).catch(() => false))) break;
      await frame();
    }
    // The rows follow the view a moment later.
    const loaded = group.view.get(seq);
    for (let frames = 0; loaded !== undefined && loaded.thread === undefined && place() < 0 && frames < 30; frames++) await frame();
    const at = place();
    if (at < 0) {
      const message = await group.message(seq).catch(() => undefined);
      return message?.thread === undefined ? tell(t.originalGone) : openThread(message.thread);
    }
    follows.current = false;
    virtualizer.scrollToIndex(at, { align: "center" });
    setMarked(seq);
    setTimeout(() => setMarked((now) => (now === seq ? undefined : now)), 2_000);
  }, [client, group, virtualizer, openThread, follows, go, isReplay]);
  handle.current = {
    toEnd,
    jump: (seq) => {
      isPlaced.current = true;
      return jump(seq);
    },
  };

  const keys = (event: KeyboardEvent): void => {
    const row = (event.target as HTMLElement).closest<HTMLElement>("[data-index]");
    if (event.target !== row?.firstElementChild && event.target !== box.current) return;
    if (event.key === "Escape") return onWrite();
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const next = Number(row?.dataset["index"] ?? all.length) + step;
    if (next < 0) return;
    if (next >= all.length) return onWrite();
    virtualizer.scrollToIndex(next);
    requestAnimationFrame(() => box.current?.querySelector<HTMLElement>(`[data-index="${next}"] > *`)?.focus({ preventScroll: true }));
  };

  // Screen readers hear what others write while the conversation is open.
  const newest = messages.at(-1);
  const start = useRef(newest?.seq ?? Infinity);
  const isNew = !isReplay && read !== undefined && newest !== undefined && newest.seq > start.current && newest.sender !== me && inWords(newest) !== "";
  if (start.current === Infinity && newest !== undefined) start.current = newest.seq;
  const quotedBy = ({ replyTo }: { replyTo: number | undefined }) => (replyTo === undefined ? undefined : group.view.get(replyTo));
  const unreadBelow = isAtEnd ? 0 : group.unread;
  const frame = (
    <div className={`timeline-frame${bubbles}`}>
      <div ref={box} className="timeline" role="region" aria-label={t.messages} tabIndex={0} onKeyDown={keys}>
        {isLoading && hasOlder && first < 5 && <div className="timeline-loading">{t.loading}</div>}
        <div className="timeline-rows" ref={virtualizer.containerRef}>
          {items.map((item) => {
            const row = all[item.index];
            if (row === undefined) return null;
            const previous = all[item.index - 1];
            const isNewDay = previous === undefined ? !hasOlder : !isSameDay(previous.time, row.time);
            const isFirstUnread = unread === row.key;
            const isContinued = !isNewDay && !isFirstUnread && continues(row, previous, me);
            return (
              <div key={item.key} ref={virtualizer.measureElement} data-index={item.index} className="timeline-row">
                {isNewDay && <div className="day-divider"><span>{day(row.time)}</span></div>}
                {isFirstUnread && <div className="unread-divider"><span>{t.newMessages}</span></div>}
                {row.kind === "events" ? <EventsRow group={group} messages={row.messages} />
                  : row.kind === "notice" ? <NoticeRow group={group} notice={row.notice} />
                  : row.kind === "tentative" ? <TentativeRow group={group} entry={row.entry} isContinued={isContinued} />
                  : row.kind === "outgoing" ? (
                    <OutgoingRow group={group} outgoing={row.outgoing} time={row.time} isContinued={isContinued} quoted={quotedBy(row.outgoing)} />
                  ) : row.kind === "waiting" ? (
                    <WaitingRow group={group} waiting={row.waiting} isContinued={isContinued} quoted={quotedBy({ replyTo: row.waiting.post.replyTo })} />
                  ) : (
                    <MessageRow
                      group={group} message={row.message} isContinued={isContinued} isMarked={marked === row.message.seq}
                      quoted={quotedBy(row.message)} isOnline={group.presence.people.has(row.message.sender)} newReplies={threads.get(row.message.seq)?.count}
                      readers={row.message.sender === me ? readersOf(row.message.seq) : undefined}
                    />
                  )}
              </div>
            );
          })}
        </div>
      </div>
      <div className="unseen" aria-live="polite">{isNew && `${senderName(newest)}: ${plain(inWords(newest))}`}</div>
      {all.length === 0 && <div className="timeline-empty">{group.complete ? t.nothingYet : t.loading}</div>}
      {!isAtEnd && all.length > 0 && (
        <button className="jump-down" onClick={toEnd} aria-label={t.jumpDown} title={t.jumpDown}>
          <Icon name="down" />{unreadBelow > 0 && <span className="badge">{badge(unreadBelow)}</span>}
        </button>
      )}
    </div>
  );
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
      {frame}
      <UnreadThreads group={group} threads={threads} />
    </>
  );
}

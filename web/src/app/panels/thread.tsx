/** A thread: its first message, the replies, and a place to write another one. It scrolls and jumps like the timeline. */
import { Suspense, useEffect, useMemo, useRef, useState } from "react";
import { useChat } from "../chat.ts";
import { Composer, type ComposerHandle } from "../composer/composer.tsx";
import { useAbout } from "../composer/about.ts";
import { hasUnopened } from "../encryption/unopened.ts";
import { useWhyClosed } from "../group/closed.ts";
import { useSettings } from "../group/live.ts";
import { useMessage } from "../group/messages.ts";
import { PHONE, useEvents, useMedia, useReading } from "../hooks.ts";
import { useHost } from "../host.ts";
import type { Opened } from "../message_menu.tsx";
import { useMe } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { Icon } from "../parts/icon.tsx";
import { lazyPart, optionalPart } from "../parts/lazy.ts";
import { tell, type Anchor } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { useFeatures } from "../rights.ts";
import { isEncrypted, type Group, type Message } from "../sdk.ts";
import { ActionsProvider, useActions, type Actions } from "../timeline/actions.ts";
import { useBubbles } from "../timeline/bubbles.ts";
import { Outlines, RowList, ToUnread, useList } from "../timeline/list.tsx";
import { MessageRow } from "../timeline/message.tsx";
import { useMissed } from "../timeline/missed.ts";
import { firstUnread, Rows, type Row } from "../timeline/rows.ts";
import { useSeen, useSeenMentions } from "../timeline/seen.ts";
import { Spoken } from "../timeline/spoken.tsx";
import { words } from "../timeline/texts.ts";
import { threadTargets } from "../timeline/thread_target.ts";
import { markThreadRead, useUnreadThreads, visitOf } from "../timeline/threads.tsx";
import { useReplies } from "./thread_replies.ts";

const MessageMenu = lazyPart(() => import("../message_menu.tsx"), "MessageMenu");
const KeyBar = optionalPart(() => import("../encryption/bar.tsx"), "KeyBar");

/** Older replies are loaded when fewer rows than this are above the screen. */
const AHEAD = 15;
/** Each mark counts against the user's rate of messages. */
const MARK_PAUSE_MS = 3_000;

export function Thread({ group, root }: { group: Group; root: number }) {
  const outboxVersion = useEvents(group, "outbox", "tentative");
  useEvents(group, "members", "cursors", "head");
  const { client } = useChat();
  const { go } = useHost();
  const me = useMe();
  const isPhone = useMedia(PHONE);
  const bubbles = useBubbles(group);
  const settings = useSettings(group);
  const isOn = useFeatures(group);
  const whyClosed = useWhyClosed(group);
  const outer = useActions();
  const [about, setAbout] = useAbout(group, root);
  const composer = useRef<ComposerHandle>(null);
  const [menu, setMenu] = useState<{ kind: Opened; message: Message; anchor: Anchor }>();

  // What was unread when the thread opened. Later replies get a line only if the user does not see them arrive.
  const unread = useUnreadThreads(group).get(root);
  const isKnown = group.watching || (visitOf(group).after !== undefined && (group.threads.loaded || settings?.threadsApart === false));
  const [opened, setOpened] = useState<{ read: number; last: number }>();
  if (opened === undefined && isKnown) setOpened({ read: unread?.read ?? Infinity, last: unread?.last ?? 0 });

  /** The reply to which a link, a quote or the inbox leads. */
  const [target, setTarget] = useState<number>();
  useEffect(() => {
    const follow = (): void => {
      const wanted = threadTargets.consume(group.id, root);
      if (wanted?.seq !== undefined) setTarget(wanted.seq);
      if (wanted?.isAnswering === true) composer.current?.focus();
    };
    follow();
    return threadTargets.on("change", follow);
  }, [group, root]);

  const [scrolledTo, setScrolledTo] = useState(Infinity);
  const { replies, isComplete, isLoading, reaches } = useReplies(group, root, Math.min(scrolledTo, target ?? Infinity, opened?.read ?? Infinity, unread?.read ?? Infinity));
  const first = useMessage(group, root);
  const isFirstMissing = useFirstMissing(group, root, first);
  const maker = useRef(new Rows()).current;
  const showsFirst = isComplete || (!isLoading && client.state !== "online");
  const rows = useMemo((): readonly Row[] => {
    const rest = maker.of(replies, group.outgoing, root, group.tentative);
    if (!showsFirst) return rest;
    const count = Math.max(replies.length, first?.replies ?? 0);
    const time = first?.time ?? rest[0]?.time ?? Date.now();
    const line: Row = { kind: "line", key: "count", text: count === 0 ? t.threadEmpty : t.replies(count), time };
    if (first !== undefined) return [{ kind: "message", key: "first", message: first, time }, line, ...rest];
    return isFirstMissing ? [{ ...line, text: words().firstMissing }, ...rest] : rest;
  }, [maker, replies, first, isFirstMissing, showsFirst, outboxVersion]);
  const list = useList(rows);
  const newKey = opened && firstUnread(rows, Math.max(opened.read, root), opened.last, me);

  const [isPlaced, setPlaced] = useState(false);
  useEffect(() => {
    if (isLoading || (target === undefined && (isPlaced || opened === undefined))) return;
    if (!reaches(target ?? opened?.read ?? Infinity)) return; // the next connection loads the rest
    const at = rows.findIndex((row) => (target === undefined ? row.key === newKey : row.kind === "message" && row.message.seq === target));
    // The timeline may still be catching up.
    if (at < 0 && client.state === "online" && (group.tip?.seq ?? 0) < (target ?? opened?.last ?? 0)) return;
    if (at >= 0 && target !== undefined) list.mark(at, target);
    else if (at >= 0) list.show(Math.max(0, at - 1));
    else if (target !== undefined) tell(t.originalGone);
    setTarget((now) => (now === target ? undefined : now)); // a new one may have arrived in the same render
    setPlaced(true);
  });
  const missed = useMissed(group, list, isPlaced && !group.watching, (known) => Math.max(known, root, group.threads.followed.get(root)?.read ?? 0));
  // After a long absence, the timeline begins again with the newest page.
  const readTo = unread?.read ?? replies.at(-1)?.seq ?? root;
  useEffect(() => group.on("reset", () => {
    setOpened({ read: readTo, last: group.head.seq });
    setPlaced(false);
  }), [group, readTo]);
  const isNearTop = list.rowsAbove < AHEAD;
  const oldest = replies[0]?.seq;
  useEffect(() => {
    if (isPlaced && isNearTop && oldest !== undefined) setScrolledTo(oldest - 1);
  }, [isPlaced, isNearTop, oldest]);

  // As in the timeline, the replies that the arrow skips stay unread until the user has seen or dismissed them.
  const [leap, setLeap] = useState<"moving" | "landed">();
  // The server's count arrives later than the replies.
  const followed = group.threads.followed.get(root);
  const read = unread?.read ?? (followed?.isFollowed === true ? followed.read : Infinity);
  const nextUnread = leap === "landed" ? firstUnread(rows, Math.max(read, root), Infinity, me) : undefined;
  const skipped = nextUnread === undefined ? -1 : rows.slice(0, list.rowsAbove).findIndex(({ key }) => key === nextUnread);
  const isSettled = isKnown && isPlaced && !missed.isMoving && reaches(read);
  if (leap === "landed" && isSettled && skipped < 0) setLeap(undefined);

  // At the end, the mark is the newest entry, shown or not: a reply that the user has deleted must not stay unread.
  const { bottom } = list;
  const onScreen = list.isAtEnd ? Math.max(group.tip?.seq ?? 0, replies.at(-1)?.seq ?? 0) : bottom?.kind === "message" ? bottom.message.seq : 0;
  // Without a connection, the client may not know whether the user follows the thread.
  const mayBeUnread = !group.watching && client.state === "waiting" && !group.threads.loaded && replies.at(-1)?.entry.header.inThread === true;
  // Replies that this device does not have must stay unread.
  const seen = (isPlaced || mayBeUnread) && !missed.isMoving && leap === undefined && target === undefined && reaches(unread?.read ?? root) ? onScreen : 0;
  const isLooking = useReading(client);
  useSeenMentions(group, list, isLooking && (isPlaced || mayBeUnread) && !missed.isMoving && leap !== "moving");
  const isUnread = isLooking && seen > (unread?.read ?? root) && (unread !== undefined || mayBeUnread);
  const mayMark = isUnread && !hasUnopened(replies, unread?.read ?? root);
  useSeen(list.box, seen, mayMark, (seq) => markThreadRead(group, root, seq), { pauseMs: MARK_PAUSE_MS, glanceMs: 0 });
  const toEnd = (): void => {
    missed.stop();
    list.toEnd();
  };
  const down = (): void => {
    if (mayMark) markThreadRead(group, root, seen);
    setLeap("moving");
    toEnd();
    void list.landed().then(() => setLeap("landed"));
  };

  const latest = useRef(replies);
  latest.current = replies;
  const actions = useMemo<Actions>(() => ({
    ...outer,
    reply: (message) => setAbout({ kind: "reply", message }),
    edit: (message) => setAbout({ kind: "edit", message }),
    openMenu: (message, anchor) => setMenu({ kind: "menu", message, anchor }),
    jump: (seq) => {
      if (seq === root || latest.current.some((reply) => reply.seq === seq)) return setTarget(seq);
      if (matchMedia(PHONE).matches) go({ group: group.id });
      outer.jump(seq);
    },
  }), [outer, setAbout, go, group, root]);
  const quoted = (seq: number | undefined) => (seq === undefined ? undefined : group.view.get(seq) ?? replies.find((reply) => reply.seq === seq));
  return (
    <ActionsProvider value={actions}>
      {settings?.threadsApart === true && !group.watching && <Following group={group} root={root} mayFollow={!isFirstMissing} />}
      {skipped >= 0 && unread !== undefined && <ToUnread count={unread.count} onGo={() => list.show(Math.max(0, skipped - 1))} onRead={() => setLeap(undefined)} />}
      <div className={`timeline-frame${bubbles}`}>
        <RowList
          group={group} list={list} className="thread is-list" label={t.replyList} isComplete={false} firstUnread={missed.line ?? newKey} unread={unread?.count ?? 0}
          onDown={down} quoted={quoted} onWrite={() => composer.current?.focus()}
          message={(message, isContinued) => (
            <MessageRow group={group} message={message} isContinued={isContinued} isMarked={list.marked === message.seq} quoted={quoted(message.replyTo)} inThread />
          )}
        />
        {rows.length === 0 && <Outlines />}
        {/* Elsewhere, the timeline beside it speaks. */}
        {isPhone && <Spoken group={group} messages={replies} isLive={isPlaced} />}
      </div>
      {isEncrypted(group.id) && whyClosed === undefined && <Suspense><KeyBar group={group} /></Suspense>}
      {whyClosed !== undefined ? <p className="composer-gone">{whyClosed}</p> : (isOn("threads") || about?.kind === "edit") && (
        <Composer
          ref={composer} group={group} about={about} onAbout={setAbout} thread={root} placeholder={t.writeReply} onSent={toEnd}
          lastOwn={() => replies.findLast((message) => message.sender === me)}
        />
      )}
      {menu !== undefined && (
        <Suspense>
          <MessageMenu
            group={group} message={menu.message} anchor={menu.anchor} shows={menu.kind} inThread
            onClose={() => setMenu(undefined)} onOpen={(kind) => setMenu({ ...menu, kind })}
          />
        </Suspense>
      )}
    </ActionsProvider>
  );
}

/** Whether a server has said that the first message has expired, or that the user cannot see it. */
function useFirstMissing(group: Group, root: number, first: Message | undefined): boolean {
  const isOnline = useChat().client.state === "online";
  const [isMissing, setMissing] = useState(false);
  const isLacking = first === undefined;
  useEffect(() => {
    if (isLacking && isOnline) group.message(root).then((message) => setMissing(message === undefined), () => {});
  }, [group, root, isLacking, isOnline]);
  return isLacking && isMissing;
}

function Following({ group, root, mayFollow }: { group: Group; root: number; mayFollow: boolean }) {
  const { threads } = group;
  useEvents(threads, "change");
  const isFollowed = threads.followed.get(root)?.isFollowed === true;
  const toggle = (): void => attempt(() => threads.follow(root, !isFollowed));
  return (
    <div className="following">
      {threads.loaded && (
        <>
          <Icon name={isFollowed ? "bell" : "bellOff"} size={18} />
          <span className="grow" role="status">{isFollowed ? words().following : words().notFollowing}</span>
          {(isFollowed || mayFollow) && <button className="link-button" onClick={toggle}>{isFollowed ? words().unfollow : words().follow}</button>}
        </>
      )}
    </div>
  );
}

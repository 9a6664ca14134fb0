/** The rows of a list of conversations. */
import { useVirtualizer } from "@tanstack/react-virtual";
import { type KeyboardEvent, type MouseEvent, type ReactNode, Suspense, useLayoutEffect, useRef } from "react";
import { isCounted, isUnread, mentionsIn, unreadIn } from "./counts.ts";
import { Lock } from "./encryption/lock.tsx";
import { useContact } from "./friends/contacts.ts";
import { PHONE, useMedia } from "./hooks.ts";
import { useHost } from "./host.ts";
import { plain } from "./markup.ts";
import { lastInWords } from "./media/files.ts";
import { useLastSender, useMe, withBotLabel } from "./names.ts";
import { Avatar } from "./parts/avatar.tsx";
import { Icon } from "./parts/icon.tsx";
import { optionalPart } from "./parts/lazy.ts";
import { type Anchor, anchorOf, pointOf } from "./parts/toasts.tsx";
import { short, t, usePreferences } from "./preferences.ts";
import { useOnline } from "./presence.ts";
import { badge, CALL_TEXT, type Conversation } from "./sdk.ts";
import { isMarkedAsSaved, useTitle } from "./title.ts";

const Ticks = optionalPart(() => import("./list_ticks.tsx"), "Ticks");
const LastCall = optionalPart(() => import("./calls/line.tsx"), "LastCall");

/** Height of a conversation in the list. */
const ENTRY_PX = 68;
const COMPACT_PX = 32;

/** Whether the list uses compact rows. Never on a phone, because fingers need tall rows. */
function useCompact(): boolean {
  const isPhone = useMedia(PHONE);
  return usePreferences().isCompact && !isPhone;
}

/**
 * Whether a conversation belongs in the list. An empty direct chat that somebody has merely opened does not, unless the
 * user is viewing it or has marked it.
 */
export function isBegun(conversation: Conversation, current: string | undefined): boolean {
  const { group, peer, isEmpty, draft, unsent, pinned, folder } = conversation;
  const isUsed = pinned || (draft ?? unsent ?? folder) !== undefined || isUnread(conversation);
  return peer === undefined || isEmpty !== true || group === current || isUsed;
}

/** Whether the list shows a conversation. A hidden one returns while it is unread or has requests to join. */
export const isListed = (conversation: Conversation): boolean =>
  !conversation.hidden || isUnread(conversation) || conversation.applicants > 0;

interface EntriesProps {
  conversations: readonly Conversation[];
  entry: (conversation: Conversation) => ReactNode;
  onKeyDown: (event: KeyboardEvent) => void;
  /** Rendered below the rows. */
  children: ReactNode;
}

/** A virtualized list: only the rows on screen are rendered. */
export function Entries({ conversations, entry, onKeyDown, children }: EntriesProps) {
  const box = useRef<HTMLDivElement>(null);
  const isCompact = useCompact();
  const virtualizer = useVirtualizer({
    count: conversations.length,
    getScrollElement: () => box.current,
    estimateSize: () => (isCompact ? COMPACT_PX : ENTRY_PX),
    overscan: 6,
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: it remembers the heights of the rows
  useLayoutEffect(() => virtualizer.measure(), [virtualizer, isCompact]);
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the keys come from the rows
    <div ref={box} className={isCompact ? "conversation-list is-compact" : "conversation-list"} onKeyDown={onKeyDown}>
      <ul className="entries" style={{ height: virtualizer.getTotalSize() }}>
        {virtualizer.getVirtualItems().map(({ index, start }) => {
          const one = conversations[index];
          return (
            one && (
              <li key={one.group} style={{ transform: `translateY(${start}px)` }}>
                {entry(one)}
              </li>
            )
          );
        })}
      </ul>
      {children}
    </div>
  );
}

export function Entry({
  conversation,
  isCurrent,
  onMenu,
}: {
  conversation: Conversation;
  isCurrent: boolean;
  onMenu?: (anchor: Anchor) => void;
}) {
  const {
    group,
    peer,
    last,
    mentionsAll = 0,
    markedUnread,
    applicants,
    muted,
    pinned,
    draft,
    threads = 0,
  } = conversation;
  const { go, ownsPage } = useHost();
  const me = useMe();
  const title = useTitle(conversation);
  const isOnline = useOnline().has(peer);
  const isCompact = useCompact();
  const isSaved = isMarkedAsSaved(conversation);
  const time = last?.time ?? conversation.changedAt;
  const mentions = mentionsIn(conversation);
  // A call in a direct chat counts as a mention, but needs no "@" badge, because the row already shows the call.
  const endsWithDirectCall = peer !== undefined && last?.text === CALL_TEXT;
  const unread = unreadIn(conversation);
  const { unsent } = conversation;
  const isBlocked = useContact(last?.sender ?? "").blocked && peer === undefined;
  const senderName = useLastSender(last?.sender ?? "", isCurrent) ?? last?.nick ?? "";
  // Shows only the first name, to leave room for the text.
  const sender = withBotLabel(last?.sender ?? "", senderName.split(" ")[0] ?? "");
  const menu = (event: MouseEvent): void => {
    event.preventDefault();
    onMenu?.(pointOf(event));
  };
  // Rows are links only in the app, because embedded components have no URLs.
  const Row = ownsPage ? "a" : "button";
  return (
    <Row
      className={`entry${isCurrent ? " is-current" : ""}${isCounted(conversation) ? " is-unread" : ""}`}
      href={ownsPage ? `#/${group}` : undefined}
      aria-current={isCurrent ? "page" : undefined}
      onClick={(event) => {
        event.preventDefault();
        go({ group });
      }}
      onContextMenu={onMenu && menu}
      onKeyDown={(event) => event.key === "F10" && event.shiftKey && onMenu?.(anchorOf(event.currentTarget))}
    >
      <Avatar
        id={peer ?? group}
        name={title}
        size={isCompact ? 22 : 50}
        group={peer === undefined}
        online={isOnline}
        picture={conversation.picture}
        icon={isSaved ? "bookmark" : undefined}
      />
      <span className="two-lines">
        <span className="line">
          <strong dir="auto">{title}</strong>
          <Lock group={group} />
          {muted && (
            <span title={t.muted}>
              <Icon name="bellOff" size={14} />
            </span>
          )}
          <span className="entry-state">
            {unsent !== undefined ? (
              <span className={`ticks is-${unsent}`} role="img" aria-label={t[unsent]} title={t[unsent]}>
                <Icon name={unsent === "failed" ? "alert" : "waiting"} size={16} />
              </span>
            ) : (
              last !== undefined &&
              last.sender === me &&
              !last.recalled &&
              last.text !== CALL_TEXT &&
              !isSaved && (
                <Suspense>
                  <Ticks group={group} seq={last.seq} />
                </Suspense>
              )
            )}
            {time !== undefined && <time>{short(time)}</time>}
          </span>
        </span>
        <span className="line">
          <span className="last">
            {draft !== undefined && !isCurrent ? (
              <>
                <span className="draft">{t.draft}: </span>
                <bdi>{plain(draft)}</bdi>
              </>
            ) : conversation.waits ? (
              <em>{t.waitsToRead}</em>
            ) : last === undefined ? (
              unsent !== undefined ? (
                t[unsent]
              ) : (
                conversation.isEmpty && t.noMessages
              )
            ) : last.recalled ? (
              <em>{t.recalledShort}</em>
            ) : isBlocked ? (
              <em>{t.friends.collapsed}</em>
            ) : last.text === CALL_TEXT ? (
              <Suspense fallback={t.call}>
                <LastCall key={last.seq} conversation={conversation} last={last} fallback={t.call} />
              </Suspense>
            ) : (
              <>
                {(peer === undefined || last.sender !== peer) && sender !== "" && !(isSaved && last.sender === me) && (
                  <>
                    <bdi>{last.sender === me ? t.you : sender}</bdi>:{" "}
                  </>
                )}
                <bdi>{lastInWords(group, last)}</bdi>
              </>
            )}
          </span>
          {applicants > 0 && (
            <span
              className="badge is-mention"
              role="img"
              aria-label={t.group.applicants(applicants)}
              title={t.group.applicants(applicants)}
            >
              +{applicants}
            </span>
          )}
          {threads > 0 && (
            <span
              className="thread-mark"
              role="img"
              aria-label={t.unreadThreads(threads)}
              title={t.unreadThreads(threads)}
            >
              <Icon name="thread" size={18} />
            </span>
          )}
          {mentions + mentionsAll > (endsWithDirectCall ? 1 : 0) && (
            <span className="badge is-mention" title={t.mentionCount(mentions + mentionsAll)}>
              @
            </span>
          )}
          {unread > 0 && (
            <span className={muted ? "badge is-muted" : "badge"} role="img" aria-label={t.unreadCount(badge(unread))}>
              {badge(unread)}
            </span>
          )}
          {unread === 0 && markedUnread && <span className="badge is-dot" role="img" aria-label={t.markedUnread} />}
          {!isUnread(conversation) && pinned && (
            <span title={t.pinned}>
              <Icon name="pin" size={14} />
            </span>
          )}
        </span>
      </span>
    </Row>
  );
}

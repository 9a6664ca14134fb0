/** The list of conversations, with a search over names and messages. */
import { useVirtualizer } from "@tanstack/react-virtual";
import { Suspense, useEffect, useRef, useState, type KeyboardEvent as KeyEvent, type MouseEvent } from "react";
import { useChat, useConversations } from "./chat.ts";
import { focusComposer } from "./composer/focus.ts";
import { Connection } from "./connection.tsx";
import { useConversationMenu } from "./conversation_menu.tsx";
import { isCounted, isUnread, mentionsIn, unreadIn } from "./counts.ts";
import { isMarkedAsSaved, SAVED_NAMES, useTitle } from "./title.ts";
import { useContact } from "./friends/contacts.ts";
import { FriendsButton } from "./friends/button.tsx";
import { PHONE, useEvents, useMedia } from "./hooks.ts";
import { isComposing, moveFocus } from "./keys.ts";
import { useListFilter } from "./list_filter.tsx";
import { plain } from "./markup.ts";
import { contains } from "./matching.ts";
import { lineOf } from "./media/files.ts";
import { useMe, useName, useNames, withBotLabel } from "./names.ts";
import { Avatar } from "./parts/avatar.tsx";
import { IconButton } from "./parts/button.tsx";
import { Icon } from "./parts/icon.tsx";
import { lazyPart, optionalPart } from "./parts/lazy.ts";
import { anchorOf, pointOf, type Anchor } from "./parts/popover.tsx";
import { short, t } from "./preferences.ts";
import { useOnline } from "./presence.ts";
import { useRights } from "./rights.ts";
import { go } from "./route.ts";
import { badge, type Conversation } from "./sdk.ts";
import { useSession } from "./session.ts";

const FoundPeople = optionalPart(() => import("./people/found.tsx"), "FoundPeople");
const Hits = lazyPart(() => import("./search/hits.tsx"), "Hits");
const Inbox = optionalPart(() => import("./inbox/inbox.tsx"), "Inbox");
const Ticks = optionalPart(() => import("./list_ticks.tsx"), "Ticks");
const TeamLinks = optionalPart(() => import("./team/links.tsx"), "TeamLinks");
const QuietMark = optionalPart(() => import("./alerts/quiet_mark.tsx"), "QuietMark");

/** Height of a conversation in the list. */
const ENTRY_PX = 68;

export function Sidebar({ current, onNew, onSettings, onFound }: {
  current: string | undefined; onNew: () => void; onSettings: () => void; onFound: (group: string, seq: number) => void;
}) {
  const { client, subject } = useChat();
  const { config } = useSession();
  const { team, until, hasDirectory, reachesPeople, may } = useRights();
  const mayBegin = reachesPeople || may("create") || may("join");
  const me = useMe();
  const name = useName(me) ?? subject;
  const conversations = useConversations();
  const [text, setText] = useState("");
  const [showsHidden, setShowsHidden] = useState(false);
  const menu = useConversationMenu();
  // On phones, the list is a page of its own.
  const isAlone = useMedia(PHONE) && current === undefined;
  const search = useRef<HTMLInputElement>(null);
  useEvents(client, "state");
  useEffect(() => {
    const keys = (event: KeyboardEvent): void => {
      if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "k") {
        event.preventDefault();
        search.current?.focus();
        search.current?.select();
      }
    };
    addEventListener("keydown", keys);
    return () => removeEventListener("keydown", keys);
  }, []);
  const sidebar = useRef<HTMLDivElement>(null);
  /** The keys of the search field and of what it has found. */
  const searchKeys = (event: KeyEvent): void => {
    if (isComposing(event) || search.current === null) return;
    const entries = [...(sidebar.current?.querySelectorAll<HTMLElement>(".entry, .known-person") ?? [])];
    moveFocus(event, [search.current, ...entries]);
    if (event.key === "Enter" && event.target === search.current && text.trim() !== "") {
      event.preventDefault(); // the composer gets the focus, and must not get this key
      entries.find((entry) => entry.matches(".entry"))?.click(); // a person would get a new chat by accident
    } else if (event.key === "Escape") {
      setText("");
      search.current.focus();
    }
  };
  const opened = (): void => {
    setText("");
    search.current?.blur();
    focusComposer(document); // the conversation may have been open before
  };
  const isKnown = client.state === "online" && client.conversations.loaded;
  const filter = useListFilter(conversations, current);
  const shown = filter.passed.filter((one) => !one.hidden || isUnread(one));
  const hidden = filter.passed.filter((one) => one.hidden && !isUnread(one));
  const box = useRef<HTMLDivElement>(null);
  const virtualizer = useVirtualizer({ count: shown.length, getScrollElement: () => box.current, estimateSize: () => ENTRY_PX, overscan: 6 });
  const entry = (one: Conversation) => (
    <Entry conversation={one} isCurrent={one.group === current} me={me} onMenu={(anchor) => menu.open(one, anchor)} />
  );
  return (
    <div ref={sidebar} className="sidebar" role={isAlone ? "main" : "navigation"} aria-label={t.conversations}>
      {current === undefined && <h1 className="unseen">{t.conversations}</h1>}
      {isAlone && <Connection />}
      <div className="sidebar-head">
        <button className="avatar-button" onClick={onSettings} aria-label={t.settings} title={t.settings}>
          <Avatar id={me ?? subject} name={name} size={36} online={client.state === "online"} />
        </button>
        <strong className="sidebar-title" dir="auto">{team || config.title}</strong>
        <Suspense><QuietMark onClick={onSettings} /></Suspense>
        <FriendsButton />
        {mayBegin && <IconButton icon="plus" label={t.newConversation} className="is-accent" onClick={onNew} />}
      </div>
      <div className="sidebar-search">
        <div className="search-box">
          <Icon name="search" size={18} />
          <input
            ref={search} type="search" value={text} placeholder={t.searchAll} aria-label={t.searchAll} onChange={(event) => setText(event.target.value)}
            onKeyDown={searchKeys}
          />
        </div>
      </div>
      {text.trim() === "" && conversations.length > 0 && <Suspense fallback={<div className="inbox" />}><Inbox /></Suspense>}
      {text.trim() === "" && filter.buttons}
      {text.trim() !== "" ? <Results text={text} onText={setText} conversations={conversations} current={current} onFound={onFound} onDone={opened} onKeyDown={searchKeys} /> : (
        <div ref={box} className="conversation-list" onKeyDown={searchKeys}>
          <ul className="entries" style={{ height: virtualizer.getTotalSize() }}>
            {virtualizer.getVirtualItems().map(({ index, start }) => {
              const one = shown[index];
              return one && <li key={one.group} style={{ transform: `translateY(${start}px)` }}>{entry(one)}</li>;
            })}
          </ul>
          {filter.passed.length === 0 && !filter.isAll && <p className="empty">{t.allRead}</p>}
          {conversations.length === 0 && (
            <div className="empty">
              <strong>{isKnown ? t.noConversations : t.connecting}</strong>
              {isKnown && mayBegin && <><p>{t.noConversationsHelp}</p><button className="button" onClick={onNew}>{t.newConversation}</button></>}
              {isKnown && config.signIn?.by === "name" && <p>{t.newName(subject)}</p>}
            </div>
          )}
          {hidden.length > 0 && <button className="link-button hidden-toggle" aria-expanded={showsHidden} onClick={() => setShowsHidden(!showsHidden)}>{t.hidden(hidden.length)}</button>}
          {showsHidden && <ul>{hidden.map((one) => <li key={one.group}>{entry(one)}</li>)}</ul>}
          {filter.isAll && (hasDirectory || until !== undefined) && <Suspense><TeamLinks /></Suspense>}
        </div>
      )}
      {menu.shown}
    </div>
  );
}

function Entry({ conversation, isCurrent, me, onMenu }: {
  conversation: Conversation; isCurrent: boolean; me: string | undefined; onMenu: (anchor: Anchor) => void;
}) {
  const { group, peer, last, mentionsAll = 0, markedUnread, applicants, muted, pinned, draft, threads = 0 } = conversation;
  const title = useTitle(conversation);
  const { uploads } = useChat();
  useEvents(uploads, "change");
  const isOnline = useOnline().has(peer);
  const isSaved = isMarkedAsSaved(conversation);
  const time = last?.time ?? conversation.changedAt;
  const mentions = mentionsIn(conversation);
  const unread = unreadIn(conversation);
  const files = uploads.waiting({ id: group });
  const unsent = files.some(({ isFailed }) => isFailed) ? "failed" : conversation.unsent ?? (files.length > 0 ? "waiting" : undefined);
  const isBlocked = useContact(last?.sender ?? "").blocked && peer === undefined;
  // The first name leaves room for the text.
  const sender = withBotLabel(last?.sender ?? "", (useName(last?.sender) ?? last?.nick ?? "").split(" ")[0] ?? "");
  const menu = (event: MouseEvent): void => {
    event.preventDefault();
    onMenu(pointOf(event));
  };
  return (
    <a
      className={`entry${isCurrent ? " is-current" : ""}${isCounted(conversation) ? " is-unread" : ""}`} href={`#/${group}`} aria-current={isCurrent ? "page" : undefined}
      onClick={(event) => { event.preventDefault(); go({ group }); }} onContextMenu={menu}
      onKeyDown={(event) => event.key === "F10" && event.shiftKey && onMenu(anchorOf(event.currentTarget))}
    >
      <Avatar id={peer ?? group} name={title} size={50} group={peer === undefined} online={isOnline} picture={conversation.picture} icon={isSaved ? "bookmark" : undefined} />
      <span className="two-lines">
        <span className="line">
          <strong dir="auto">{title}</strong>
          {muted && <span title={t.muted}><Icon name="bellOff" size={14} /></span>}
          <span className="entry-state">
            {unsent !== undefined ? (
              <span className={`ticks is-${unsent}`} role="img" aria-label={t[unsent]} title={t[unsent]}><Icon name={unsent === "failed" ? "alert" : "waiting"} size={16} /></span>
            ) : last !== undefined && last.sender === me && !last.recalled && !isSaved && <Suspense><Ticks group={group} seq={last.seq} /></Suspense>}
            {time !== undefined && <time>{short(time)}</time>}
          </span>
        </span>
        <span className="line">
          <span className="last">
            {draft !== undefined && !isCurrent ? <><span className="draft">{t.draft}: </span><bdi>{plain(draft)}</bdi></>
              : last === undefined ? (unsent !== undefined ? t[unsent] : conversation.isEmpty && t.noMessages) : last.recalled ? <em>{t.recalledShort}</em> : isBlocked ? <em>{t.friends.collapsed}</em>
                : <>{(peer === undefined || last.sender !== peer) && sender !== "" && !(isSaved && last.sender === me) && <><bdi>{last.sender === me ? t.you : sender}</bdi>: </>}<bdi>{lineOf(last.text)}</bdi></>}
          </span>
          {applicants > 0 && <span className="badge is-mention" title={t.group.applicants(applicants)}>+{applicants}</span>}
          {threads > 0 && <span className="thread-mark" role="img" aria-label={t.unreadThreads(threads)} title={t.unreadThreads(threads)}><Icon name="thread" size={18} /></span>}
          {mentions + mentionsAll > 0 && <span className="badge is-mention" title={t.mentionCount(mentions + mentionsAll)}>@</span>}
          {unread > 0 && <span className={muted ? "badge is-muted" : "badge"} aria-label={t.unreadCount(badge(unread))}>{badge(unread)}</span>}
          {unread === 0 && markedUnread && <span className="badge is-dot" role="img" aria-label={t.markedUnread} />}
          {!isUnread(conversation) && pinned && <span title={t.pinned}><Icon name="pin" size={14} /></span>}
        </span>
      </span>
    </a>
  );
}

function Results({ text, onText, conversations, current, onFound, onDone, onKeyDown }: {
  text: string; conversations: readonly Conversation[]; current: string | undefined; onFound: (group: string, seq: number) => void; onDone: () => void;
  onText: (text: string) => void; onKeyDown: (event: KeyEvent) => void;
}) {
  const names = useNames();
  const nameOf = (one: Conversation | undefined): string => (isMarkedAsSaved(one) && SAVED_NAMES.includes(one?.name ?? "") ? t.savedMessages : one?.peer === undefined ? one?.name : names.get(one.peer) ?? one.name) ?? "";
  const named = conversations.filter((one) => contains(nameOf(one), text));
  return (
    <div className="conversation-list" onKeyDown={onKeyDown}>
      <ul>
        {named.map((one) => (
          <li key={one.group}>
            <button className="entry" aria-current={one.group === current ? "page" : undefined} onClick={() => { onDone(); go({ group: one.group }); }}>
              <Avatar id={one.peer ?? one.group} name={nameOf(one)} size={36} group={one.peer === undefined} picture={one.picture} /><strong dir="auto">{nameOf(one) || t.noName}</strong>
            </button>
          </li>
        ))}
      </ul>
      <Suspense><FoundPeople text={text} onOpen={(group) => { onDone(); go({ group }); }} /></Suspense>
      <Suspense><Hits text={text} onText={onText} onOpen={onFound} /></Suspense>
    </div>
  );
}

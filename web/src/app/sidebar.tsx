/** The list of conversations, with a search over names and messages. */
import { Suspense, useEffect, useRef, useState, type KeyboardEvent as KeyEvent } from "react";
import { useChat, useConversations } from "./chat.ts";
import { focusComposer } from "./composer/focus.ts";
import { Connection } from "./connection.tsx";
import { useConversationMenu } from "./conversation_menu.tsx";
import { Lock } from "./encryption/lock.tsx";
import { isMarkedAsSaved, SAVED_NAMES } from "./title.ts";
import { FriendsButton } from "./friends/button.tsx";
import { PHONE, useEvents, useMedia } from "./hooks.ts";
import { isComposing, moveFocus } from "./keys.ts";
import { Entries, Entry, isBegun, isListed } from "./list_entries.tsx";
import { useListFilter } from "./list_filter.tsx";
import { contains } from "./matching.ts";
import { useMe, useName, useNames } from "./names.ts";
import { Avatar } from "./parts/avatar.tsx";
import { IconButton } from "./parts/button.tsx";
import { Icon } from "./parts/icon.tsx";
import { lazyPart, optionalPart } from "./parts/lazy.ts";
import { t } from "./preferences.ts";
import { useRights } from "./rights.ts";
import { go } from "./route.ts";
import type { Conversation } from "./sdk.ts";
import { useSession } from "./session.ts";

const Everywhere = lazyPart(() => import("./search/everywhere.tsx"), "Everywhere");
const KeyNotices = optionalPart(() => import("./encryption/notices.tsx"), "KeyNotices");
const Inbox = optionalPart(() => import("./inbox/inbox.tsx"), "Inbox");
const TeamLinks = optionalPart(() => import("./team/links.tsx"), "TeamLinks");
const QuietMark = optionalPart(() => import("./alerts/quiet_mark.tsx"), "QuietMark");

export function Sidebar({ current, onNew, onSettings, onFound }: {
  current: string | undefined; onNew: () => void; onSettings: () => void; onFound: (group: string, seq: number) => void;
}) {
  const { client, subject } = useChat();
  const { config } = useSession();
  const { team, until, hasDirectory, reachesPeople, may } = useRights();
  const mayBegin = reachesPeople || may("create") || may("join");
  const me = useMe();
  const name = useName(me) ?? subject;
  const all = useConversations();
  const conversations = all.filter((one) => isBegun(one, current));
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
  const shown = filter.passed.filter(isListed);
  const hidden = filter.passed.filter((one) => !isListed(one));
  const entry = (one: Conversation) => (
    <Entry conversation={one} isCurrent={one.group === current} onMenu={(anchor) => menu.open(one, anchor)} />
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
            ref={search} type="search" spellCheck={false} value={text} placeholder={t.searchAll} aria-label={t.searchAll} onChange={(event) => setText(event.target.value)}
            onKeyDown={searchKeys}
          />
        </div>
      </div>
      <Suspense><KeyNotices /></Suspense>
      {text.trim() === "" && conversations.length > 0 && <Suspense fallback={<div className="inbox" />}><Inbox /></Suspense>}
      {text.trim() === "" && filter.buttons}
      {text.trim() !== "" ? <Results text={text} onText={setText} conversations={all} current={current} onFound={onFound} onDone={opened} onKeyDown={searchKeys} /> : (
        <Entries conversations={shown} entry={entry} onKeyDown={searchKeys}>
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
        </Entries>
      )}
      {menu.shown}
    </div>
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
              <Avatar id={one.peer ?? one.group} name={nameOf(one)} size={36} group={one.peer === undefined} picture={one.picture} /><strong dir="auto">{nameOf(one) || t.noName}</strong><Lock group={one.group} />
            </button>
          </li>
        ))}
      </ul>
      <Suspense><Everywhere text={text} onText={onText} onFound={onFound} onOpen={(group) => { onDone(); go({ group }); }} /></Suspense>
    </div>
  );
}

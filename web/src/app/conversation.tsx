/** An open conversation: its head, its messages and the place to write. */
import { Suspense, useEffect, useMemo, useRef, useState } from "react";
import { useChat, useConversation, useConversations } from "./chat.ts";
import { Composer, type ComposerHandle } from "./composer/composer.tsx";
import { focusComposer } from "./composer/focus.ts";
import { useConversationMenu } from "./conversation_menu.tsx";
import { attentionInAll } from "./counts.ts";
import { Lock } from "./encryption/lock.tsx";
import { BlockedPeer } from "./friends/blocked.tsx";
import { useWhyClosed } from "./group/closed.ts";
import { isOnlyForOwner, useBlockedPeer, useReadSettings, useRole, useSettings } from "./group/live.ts";
import { mayBeMember } from "./group/members.ts";
import { useEvents } from "./hooks.ts";
import { useHost, type Route } from "./host.ts";
import { useParser } from "./markup.ts";
import { isolated, useMe, useNamesIn, useStatus } from "./names.ts";
import { useOpened } from "./opened.tsx";
import { Avatar } from "./parts/avatar.tsx";
import { IconButton } from "./parts/button.tsx";
import { lazyPart, optionalPart } from "./parts/lazy.ts";
import { anchorOf, tellFailure } from "./parts/toasts.tsx";
import { t } from "./preferences.ts";
import { useOnline, useWriters } from "./presence.ts";
import { useFeatures } from "./rights.ts";
import type { OpenHit } from "./search/steps.tsx";
import { badge, isEncrypted, Role, type Conversation as Summary, type Group, type Message, type OpenOptions } from "./sdk.ts";
import { ActionsProvider, SelectionProvider, type Actions, type Selection } from "./timeline/actions.ts";
import { useBubbles } from "./timeline/bubbles.ts";
import { useTitle } from "./title.ts";
import { Timeline } from "./timeline/timeline.tsx";

const Panel = lazyPart(() => import("./panels/panel.tsx"), "Panel");
const Entrance = lazyPart(() => import("./invites/entrance.tsx"), "Entrance");
const SelectionBar = lazyPart(() => import("./timeline/selection.tsx"), "SelectionBar");
const Above = optionalPart(() => import("./group/above.tsx"), "Above");
const KeyBar = optionalPart(() => import("./encryption/bar.tsx"), "KeyBar");
const SearchSteps = lazyPart(() => import("./search/steps.tsx"), "SearchSteps");
const Departure = lazyPart(() => import("./invites/departure.tsx"), "Departure");
const loadWatching = () => import("./invites/watching.tsx");
const JoinBar = optionalPart(loadWatching, "JoinBar");
const NotWatchable = optionalPart(loadWatching, "NotWatchable");

const SELECTED_MOST = 100;

/** The selection ends with its last message. */
function toggled(selection: Selection, message: Message): Selection {
  const changed = new Map(selection);
  if (!changed.delete(message.seq) && changed.size < SELECTED_MOST) changed.set(message.seq, message);
  return changed.size === 0 ? undefined : changed;
}

/** Opening a conversation ends its mark as unread. A mark that the user sets while it is open stays. */
function useOpenedMark(group: Group, conversation: Summary | undefined): void {
  useEffect(() => {
    if (conversation?.markedUnread === true) group.setOwn({ markedUnread: false }).catch(() => {});
  }, [group, conversation === undefined]);
}

export function Conversation({ group, route, target, onReached, options = {} }: {
  group: Group; route: Route;
  /** A message that the user has chosen elsewhere. */
  target?: number | undefined; onReached?: () => void;
  /** Those with which the page has opened the group. */
  options?: OpenOptions | undefined;
}) {
  const { id } = group;
  const { go, root, ownsPage, calls } = useHost();
  const conversation = useConversation(id);
  const me = useMe();
  const composer = useRef<ComposerHandle>(null);
  const hadPanel = useRef(false);
  const { actions: opening, about, setAbout, lastOwn, timeline, shown } = useOpened(group, (thread) => go({ group: id, panel: "thread", thread }));
  const [selection, setSelection] = useState<Selection>();
  const actions = useMemo<Actions>(() => ({ ...opening, select: (message) => setSelection((now) => toggled(now, message)) }), [opening]);
  useOpenedMark(group, conversation);
  useEvents(group, "lost", "members", "watching");
  useParser();
  useReadSettings(group);
  const settings = useSettings(group);
  const isChannel = useRole(group) < Role.ADMIN && settings?.rules.adminsPost === true;
  const whyClosed = useWhyClosed(group);
  const { client, departures } = useChat();
  useEvents(departures, "change");
  const formerName = conversation === undefined ? departures.get(id)?.name : undefined;
  const isOutside = conversation === undefined && (group.watching ? group.lost !== undefined : group.entries.length === 0);
  /** The name of an open group, before the user joins it. */
  const [offeredName, setOfferedName] = useState<string>();
  const title = useTitle(conversation) || formerName || settings?.name || offeredName || "";
  const isDeparted = group.lost !== undefined || formerName !== undefined;
  const [hit, setHit] = useState<OpenHit>();
  const openHit = (next: OpenHit | undefined): void => {
    setHit(next);
    if (next !== undefined) actions.jump(next.seq);
  };
  const isOn = useFeatures(group);
  const bubbles = useBubbles(group);
  const blockedPeer = useBlockedPeer(group);
  useWriters(group, me);
  useEffect(() => {
    if (ownsPage && (route.panel === undefined || route.panel === "thread")) focusComposer(root);
  }, [isOutside]);
  useEffect(() => {
    // A panel that closes takes the focus with it.
    const hasLostFocus = hadPanel.current && route.panel === undefined && document.activeElement === document.body;
    hadPanel.current = route.panel !== undefined;
    if (route.panel === "thread" || hasLostFocus) focusComposer(root);
  }, [route.panel, route.thread]);

  useEffect(() => {
    if (target === undefined) return;
    // The group first needs its messages from the store.
    void group.restored.then(() => requestAnimationFrame(() => {
      onReached?.();
      void timeline.current?.jump(target);
    }));
  }, [group, target]);

  // A link to a message leaves the address when it has led there, so that it works again.
  const hasEntries = group.entries.length > 0;
  useEvents(route.message === undefined ? undefined : group, "entries");
  useEffect(() => {
    if (route.message === undefined || !hasEntries || timeline.current === undefined) return;
    void timeline.current.jump(route.message);
    go({ group: id });
  }, [route.message, hasEntries]);

  const Frame = ownsPage ? "main" : "div";
  return (
    <ActionsProvider value={actions}>
      <Frame className={bubbles === "" || isOutside ? "conversation" : "conversation has-ground"}>
        {isOn("header") && <Head group={group} conversation={conversation} title={title} route={route} isOutsider={isOutside && (offeredName !== undefined || options.watch === true || client.isVisitor)} />}
        {isOutside ? <Outside group={group} watch={options.watch} onName={setOfferedName} /> : (
          <>
            <Suspense>{calls && <calls.Banner group={group} />}</Suspense>
            <Suspense>{hit === undefined ? <Above key={id} group={group} panel={route.panel} /> : <SearchSteps group={group} hit={hit} onHit={openHit} />}</Suspense>
            <SelectionProvider value={selection}>
              <Timeline key={id} group={group} handle={timeline} stayAtEnd={options.stayAtEnd} onWrite={() => composer.current?.focus()} />
            </SelectionProvider>
            <Typing group={group} />
            {isEncrypted(id) && !isDeparted && <Suspense><KeyBar key={id} group={group} /></Suspense>}
            {selection !== undefined ? <Suspense><SelectionBar group={group} selected={selection} onEnd={() => setSelection(undefined)} /></Suspense>
              : group.watching ? !client.isVisitor && <Suspense><JoinBar group={group} /></Suspense>
              : blockedPeer !== undefined ? <BlockedPeer group={group} user={blockedPeer} />
              : isDeparted ? <Suspense><Departure group={id} /></Suspense>
              : settings?.dissolved === true ? <Dissolved group={group} />
              : whyClosed !== undefined ? <p className="composer-gone" role="status">{whyClosed}</p>
              : isChannel ? <p className="composer-gone">{t.group.channel}</p> : (
              <Composer
                key={`write ${id}`} ref={composer} group={group} about={about} onAbout={setAbout} lastOwn={lastOwn}
                placeholder={title === "" || isOnlyForOwner(settings) ? t.write : t.writeTo(title)} onSent={() => timeline.current?.toEnd()}
              />
            )}
          </>
        )}
      </Frame>
      {route.panel !== undefined && <Suspense><Panel group={group} route={route} conversation={conversation} title={title} onHit={openHit} /></Suspense>}
      {shown}
    </ActionsProvider>
  );
}

function Head({ group, conversation, title, route, isOutsider }: {
  group: Group; conversation: Summary | undefined; title: string; route: Route;
  /** The user has not joined, and can open nothing of the group. */
  isOutsider: boolean;
}) {
  useEvents(group, "members");
  const { go, back, ownsPage, calls } = useHost();
  const menu = useConversationMenu(group);
  const peer = conversation?.peer;
  const isOnline = useOnline().has(peer);
  const settings = useSettings(group);
  const status = useStatus(peer);
  const hasFeature = useFeatures(group);
  const isOn = (feature: Parameters<typeof hasFeature>[0]): boolean => !isOutsider && hasFeature(feature);
  const hasMenu = conversation !== undefined && isOn("settings");
  const isSaved = isOnlyForOwner(settings);
  const elsewhere = attentionInAll(useConversations().filter((one) => ownsPage && one.group !== group.id));
  const below = peer !== undefined ? [isOnline && t.online, isolated(status)] : isSaved ? [t.onlyForYou]
    : [isOn("members") && group.memberCount !== undefined && t.memberCount(group.memberCount), isolated(settings?.topic ?? "")];
  const line = below.filter(Boolean).join(" · ");
  const toggle = (panel: string): void => go({ group: group.id, panel: route.panel === panel ? undefined : panel });
  return (
    <header className="conversation-head">
      <span className="back-button only-phone">
        <IconButton icon="back" label={t.back} aria-describedby={elsewhere > 0 ? "unread-elsewhere" : undefined} onClick={() => back({})} />
        {elsewhere > 0 && <span id="unread-elsewhere" className="badge" role="img" aria-label={t.unreadCount(badge(elsewhere))}>{badge(elsewhere)}</span>}
      </span>
      <button className="conversation-title" disabled={!isOn("members")} onClick={() => toggle("members")} title={settings?.topic || (isOn("members") ? t.info : undefined)}>
        <Avatar
          id={peer ?? group.id} name={title} size={40} group={peer === undefined} online={isOnline} picture={settings?.picture ?? conversation?.picture}
          icon={isSaved ? "bookmark" : title === "" ? "people" : undefined}
        />
        <span className="two-lines">
          <span className="line"><h1 dir="auto">{title || <span className="unseen">{t.messages}</span>}</h1><Lock group={group.id} /></span>
          {line !== "" && <small className={isOnline ? "is-online" : undefined}>{line}</small>}
        </span>
      </button>
      <Suspense>{calls && <calls.Buttons group={group} />}</Suspense>
      {isOn("search") && <IconButton icon="search" className={hasMenu ? "no-phone" : ""} label={t.searchHere} aria-pressed={route.panel === "search"} onClick={() => toggle("search")} />}
      {isOn("threads") && <IconButton icon="thread" className="no-phone has-text" label={t.threads} aria-pressed={route.panel === "threads"} onClick={() => toggle("threads")}><span>{t.threads}</span></IconButton>}
      {isOn("notes") && <IconButton icon="note" className="no-phone has-text" label={t.notes} aria-pressed={route.panel?.startsWith("note") === true} onClick={() => toggle("notes")}><span>{t.notes}</span></IconButton>}
      {isOn("members") && <IconButton icon="info" className="no-phone" label={t.info} aria-pressed={route.panel === "members"} onClick={() => toggle("members")} />}
      {conversation !== undefined && hasMenu && <IconButton icon="more" label={t.more} onClick={(event) => menu.open(conversation, anchorOf(event.currentTarget))} />}
      {menu.shown}
    </header>
  );
}

function Dissolved({ group }: { group: Group }) {
  const chat = useChat();
  const { go } = useHost();
  const remove = (): void => {
    chat.leave(group.id).then(() => go({}), tellFailure);
  };
  return <div className="composer-gone"><p>{t.group.dissolved}</p><button className="button is-quiet" onClick={remove}>{t.group.remove}</button></div>;
}

export function Typing({ group }: { group: Group }) {
  useEvents(group, "presence", "members");
  const nameOf = useNamesIn(group);
  // Of somebody who is banned while they type, the end may never arrive.
  const names = [...group.presence.people.values()].filter((one) => one.typing && mayBeMember(group, one.user)).map(({ user }) => isolated(nameOf(user)));
  return <div className="typing" aria-live="polite">{names.length > 0 && t.typing(names.slice(0, 2), Math.max(0, names.length - 2))}</div>;
}

/** The address leads to a group to which this user does not belong. */
function Outside({ group, watch, onName }: { group: Group; watch: boolean | undefined; onName: (name: string) => void }) {
  const { client } = useChat();
  const { ownsPage } = useHost();
  const conversations = useConversations();
  // Until the list is there, a member must not ask what outsiders see. Neither must somebody who is about to watch.
  const isUnknown = (!client.conversations.loaded || watch || client.isVisitor) && group.lost === undefined;
  if (isUnknown || conversations.some((one) => one.group === group.id)) return <div className="empty"><p>{t.loading}</p></div>;
  return <Suspense>{client.isVisitor ? <NotWatchable /> : <Entrance link={group.id} mayWatch={ownsPage} onName={onName} />}</Suspense>;
}

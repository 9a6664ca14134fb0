/** The whole app of a signed-in user: the list of conversations, and one of them. */
import { Suspense, useCallback, useEffect, useMemo, useState, type ComponentProps, type PointerEvent } from "react";
import { useChat, useConversations } from "./chat.ts";
import { useTypingAnywhere } from "./composer/focus.ts";
import { Connection } from "./connection.tsx";
import { Conversation } from "./conversation.tsx";
import { attentionInAll } from "./counts.ts";
import { PHONE, useEvents } from "./hooks.ts";
import { HostProvider, useHost } from "./host.ts";
import { isBegun } from "./list_entries.tsx";
import { useParser } from "./markup.ts";
import { useUnsentNotes } from "./notes/resume.ts";
import { Boundary } from "./parts/boundary.tsx";
import { showExit } from "./parts/exit.ts";
import { Icon } from "./parts/icon.tsx";
import { lazyPart, optionalPart } from "./parts/lazy.ts";
import { Notes } from "./parts/toasts.tsx";
import { followSwipe } from "./parts/swipe.ts";
import { t, usePreferences } from "./preferences.ts";
import { useWatched } from "./presence.ts";
import { canNotify } from "./push_subscription.ts";
import { useRemovals } from "./removals.ts";
import { back, beginHistory, go, hasMovedUp, onRoute, routeNow, useRoute } from "./route.ts";
import { useRights } from "./rights.ts";
import { useSession } from "./session.ts";
import { Sidebar } from "./sidebar.tsx";
import { useTitle } from "./title.ts";

// Loaded when somebody opens them, so that the app starts sooner.
const LinkPage = lazyPart(() => import("./invites/entrance.tsx"), "LinkPage");
const Friends = lazyPart(() => import("./friends/page.tsx"), "Friends");
const TeamPage = lazyPart(() => import("./team/page.tsx"), "TeamPage");
const NewConversation = lazyPart(() => import("./new_conversation.tsx"), "NewConversation");
const Settings = lazyPart(() => import("./settings.tsx"), "Settings");
const KeysDialog = lazyPart(() => import("./encryption/dialog.tsx"), "KeysDialog");
const Alerts = optionalPart(() => import("./alerts/alerts.tsx"), "Alerts");
const NewNotices = optionalPart(() => import("./reports/notices.tsx"), "NewNotices");
const JoinNews = optionalPart(() => import("./invites/news.tsx"), "JoinNews");
const Calls = optionalPart(() => import("./calls/calls.tsx"), "Calls");
const loadCallButtons = () => import("./calls/buttons.tsx");
const calls = { Buttons: optionalPart(loadCallButtons, "CallButtons"), Banner: optionalPart(loadCallButtons, "CallBanner"), Action: optionalPart(loadCallButtons, "CallAction") };

export function App() {
  const route = useRoute();
  const conversations = useConversations();
  const [dialog, setDialog] = useState<"new" | "settings" | "keys">();
  const [target, setTarget] = useState<{ group: string; seq: number }>();
  useParser();
  useEffect(beginHistory, []);
  useExits();
  useRemovals();
  useUnsentNotes();
  useTypingAnywhere();
  useWatched(undefined, "conversations", conversations.flatMap(({ peer }) => peer ?? []));

  const session = useSession();
  const team = useRights().team || session.config.title;
  const page = useHost();
  const { notifications, hourCycle } = usePreferences();
  const host = useMemo(() => ({
    ...page, calls, editProfile: () => setDialog("settings"), openKeys: () => setDialog("keys"),
    enableNotifications: canNotify && !notifications ? () => void import("./notifications.ts").then(({ setNotifications }) => setNotifications(session, true)) : undefined,
  }), [page, session, notifications]);
  const title = useTitle(conversations.find((one) => one.group === route.group));
  const unread = attentionInAll(conversations);
  useEvents(session.chat.keys, "waiting");
  const count = unread + session.chat.keys.waiting.size;
  useEffect(() => {
    document.title = `${count > 0 ? `(${count}) ` : ""}${title || team}`;
  }, [count, title, team]);

  // The icon of the installed app.
  useEffect(() => void navigator.setAppBadge?.(unread).catch(() => {}), [unread]);

  useEffect(() => {
    const keys = (event: KeyboardEvent): void => {
      const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (!event.altKey || step === undefined) return;
      event.preventDefault();
      const shown = conversations.filter((one) => !one.hidden && isBegun(one, route.group));
      const at = shown.findIndex((one) => one.group === route.group);
      const next = shown[Math.max(0, Math.min(shown.length - 1, at + step))];
      if (next !== undefined) go({ group: next.group });
    };
    addEventListener("keydown", keys);
    return () => removeEventListener("keydown", keys);
  }, [conversations, route.group]);

  const find = useCallback((group: string, seq: number) => {
    go({ group });
    setTarget({ group, seq });
  }, []);
  const shows = (route.page ?? route.link) !== undefined ? "conversation" : route.group === undefined ? "list" : route.panel === undefined ? "conversation" : "panel";
  const swipeBack = (event: PointerEvent): void => {
    if (!matchMedia(PHONE).matches) return;
    const element = (event.target as Element).closest<HTMLElement>(".panel, main");
    followSwipe(event, { element, right: back });
  };
  return (
    <HostProvider value={host}><div className={`app shows-${shows}${hasMovedUp() ? " has-moved-up" : ""}`}>
      <Sidebar current={route.group} onNew={() => setDialog("new")} onSettings={() => setDialog("settings")} onFound={find} />
      <Suspense><Calls /></Suspense>
      <div className="stage" onPointerDown={swipeBack}>
        <Connection />
        {route.page === "friends" ? <Boundary><Suspense><Friends /></Suspense></Boundary>
          : route.page !== undefined ? <Boundary><Suspense><TeamPage page={route.page} /></Suspense></Boundary>
          : route.link !== undefined ? <Boundary key={route.link}><Suspense><LinkPage link={route.link} /></Suspense></Boundary> : route.group === undefined
          ? <main className="empty"><Icon name="thread" size={48} /><strong>{t.noneChosen}</strong><p>{t.noneChosenHelp}</p></main>
          : (
            <Boundary key={`${route.group} ${hourCycle}`}>
              <Shown id={route.group} route={route} target={target?.group === route.group ? target.seq : undefined} onReached={() => setTarget(undefined)} />
            </Boundary>
          )}
      </div>
      <Suspense>
        {dialog === "new" && <NewConversation onClose={() => setDialog(undefined)} />}
        {dialog === "settings" && <Settings onClose={() => setDialog(undefined)} />}
        {dialog === "keys" && <KeysDialog onClose={() => setDialog(undefined)} />}
      </Suspense>
      <Suspense><Alerts /></Suspense>
      <Suspense><NewNotices /></Suspense>
      <Suspense><JoinNews /></Suspense>
      <Notes />
    </div></HostProvider>
  );
}

/** On a phone, the screen that the user leaves slides away. */
function useExits(): void {
  useEffect(() => {
    let before = routeNow();
    return onRoute(() => {
      const screens = document.querySelectorAll<HTMLElement>(".stage > :is(main, .panel)");
      if (routeNow() !== before && hasMovedUp()) showExit([...screens].at(-1) ?? null, document.body);
      before = routeNow();
    });
  }, []);
}

function Shown({ id, ...rest }: { id: string } & Omit<ComponentProps<typeof Conversation>, "group">) {
  const chat = useChat();
  return <Conversation group={useMemo(() => chat.show(id), [chat, id])} {...rest} />;
}

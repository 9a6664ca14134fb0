/** The whole app of a signed-in user: the list of conversations, and one of them. */
import { Suspense, useCallback, useEffect, useMemo, useState, type ComponentProps, type PointerEvent } from "react";
import { useChat, useConversations } from "./chat.ts";
import { useTypingAnywhere } from "./composer/focus.ts";
import { Connection } from "./connection.tsx";
import { Conversation } from "./conversation.tsx";
import { useWatchedFriends } from "./friends/contacts.ts";
import { PHONE } from "./hooks.ts";
import { useParser } from "./markup.ts";
import { useNotifications } from "./notifications.ts";
import { useUnsentNotes } from "./notes/resume.ts";
import { Boundary } from "./parts/boundary.tsx";
import { Icon } from "./parts/icon.tsx";
import { lazyPart } from "./parts/lazy.ts";
import { Notes } from "./parts/popover.tsx";
import { followSwipe } from "./parts/swipe.ts";
import { t } from "./preferences.ts";
import { useRemovals } from "./removals.ts";
import { back, go, useRoute } from "./route.ts";
import { useSession } from "./session.ts";
import { Sidebar } from "./sidebar.tsx";
import { useTitle } from "./title.ts";

// Loaded when somebody opens them, so that the app starts sooner.
const LinkPage = lazyPart(() => import("./invites/entrance.tsx"), "LinkPage");
const Friends = lazyPart(() => import("./friends/page.tsx"), "Friends");
const NewConversation = lazyPart(() => import("./new_conversation.tsx"), "NewConversation");
const Settings = lazyPart(() => import("./settings.tsx"), "Settings");

export function App() {
  const route = useRoute();
  const conversations = useConversations();
  const [dialog, setDialog] = useState<"new" | "settings">();
  const [target, setTarget] = useState<{ group: string; seq: number }>();
  useParser();
  useNotifications();
  useRemovals();
  useUnsentNotes();
  useTypingAnywhere();
  useWatchedFriends("conversations", conversations.flatMap(({ peer }) => peer ?? []));

  const { config } = useSession();
  const title = useTitle(conversations.find((one) => one.group === route.group));
  const unread = conversations.reduce((sum, one) => sum + (one.muted ? 0 : one.unread), 0);
  useEffect(() => {
    document.title = `${unread > 0 ? `(${unread}) ` : ""}${title || config.title}`;
  }, [unread, title, config.title]);

  // The icon of the installed app.
  useEffect(() => void navigator.setAppBadge?.(unread).catch(() => {}), [unread]);

  useEffect(() => {
    const keys = (event: KeyboardEvent): void => {
      const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (!event.altKey || step === undefined) return;
      event.preventDefault();
      const shown = conversations.filter((one) => !one.hidden);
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
    followSwipe(event, { element, right: () => back(route.panel === undefined ? {} : { group: route.group }) });
  };
  return (
    <div className={`app shows-${shows}`}>
      <Sidebar current={route.group} onNew={() => setDialog("new")} onSettings={() => setDialog("settings")} onFound={find} />
      <div className="stage" onPointerDown={swipeBack}>
        <Connection />
        {route.page === "friends" ? <Boundary><Suspense><Friends /></Suspense></Boundary>
          : route.link !== undefined ? <Boundary key={route.link}><Suspense><LinkPage link={route.link} /></Suspense></Boundary> : route.group === undefined
          ? <main className="empty"><Icon name="thread" size={48} /><strong>{t.noneChosen}</strong><p>{t.noneChosenHelp}</p></main>
          : (
            <Boundary key={route.group}>
              <Shown id={route.group} route={route} target={target?.group === route.group ? target.seq : undefined} onReached={() => setTarget(undefined)} />
            </Boundary>
          )}
      </div>
      <Suspense>
        {dialog === "new" && <NewConversation onClose={() => setDialog(undefined)} />}
        {dialog === "settings" && <Settings onClose={() => setDialog(undefined)} />}
      </Suspense>
      <Notes />
    </div>
  );
}

function Shown({ id, ...rest }: { id: string } & Omit<ComponentProps<typeof Conversation>, "group">) {
  const chat = useChat();
  return <Conversation group={useMemo(() => chat.show(id), [chat, id])} {...rest} />;
}

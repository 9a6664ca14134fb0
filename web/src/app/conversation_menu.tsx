/** What the user can do with a conversation: in the list, and when it is open. */
import { Suspense, useState, type ReactNode } from "react";
import { lazyPart } from "./parts/lazy.ts";
import type { Anchor } from "./parts/toasts.tsx";
import type { Conversation, Group } from "./sdk.ts";

// Loaded when somebody opens them, so that the app starts sooner.
const ConversationMenu = lazyPart(() => import("./own/menu.tsx"), "ConversationMenu");
const Leave = lazyPart(() => import("./own/menu.tsx"), "Leave");
const Clear = lazyPart(() => import("./own/dialogs.tsx"), "Clear");
const Notify = lazyPart(() => import("./own/notify.tsx"), "Notify");
const ChooseFolder = lazyPart(() => import("./own/folders.tsx"), "ChooseFolder");
const Report = lazyPart(() => import("./reports/report.tsx"), "Report");
const Notices = lazyPart(() => import("./reports/notices.tsx"), "Notices");

/** Returns what opens the menu, and what it shows. */
export function useConversationMenu(opened?: Group): { open: (conversation: Conversation, anchor: Anchor) => void; shown: ReactNode } {
  const [menu, setMenu] = useState<{ conversation: Conversation; anchor: Anchor }>();
  const [leaving, setLeaving] = useState<{ conversation: Conversation; title: string }>();
  const [clearing, setClearing] = useState<{ group: string; title: string }>();
  const [choosing, setChoosing] = useState<Conversation>();
  const [filing, setFiling] = useState<Conversation>();
  const [reported, setReported] = useState<Conversation>();
  const [showsNotices, setShowsNotices] = useState(false);
  const shown = (
    <Suspense>
      {menu !== undefined && (
        <ConversationMenu
          {...menu} opened={opened} onFolder={() => setFiling(menu.conversation)} onClose={() => setMenu(undefined)} onLeave={(title) => setLeaving({ conversation: menu.conversation, title })}
          onClear={(title) => setClearing({ group: menu.conversation.group, title })} onNotify={() => setChoosing(menu.conversation)}
          onReport={(name) => setReported({ ...menu.conversation, name })} onNotices={() => setShowsNotices(true)}
        />
      )}
      {clearing !== undefined && <Clear {...clearing} onClose={() => setClearing(undefined)} />}
      {choosing !== undefined && <Notify conversation={choosing} onClose={() => setChoosing(undefined)} />}
      {filing !== undefined && <ChooseFolder conversation={filing} onClose={() => setFiling(undefined)} />}
      {reported !== undefined && (
        <Report
          target={reported.peer === undefined ? { group: reported.group } : { user: reported.peer }} name={reported.name} person={reported.peer}
          onClose={() => setReported(undefined)}
        />
      )}
      {showsNotices && <Notices onClose={() => setShowsNotices(false)} />}
      {leaving !== undefined && <Leave {...leaving} onClose={() => setLeaving(undefined)} />}
    </Suspense>
  );
  return { open: (conversation, anchor) => setMenu({ conversation, anchor }), shown };
}

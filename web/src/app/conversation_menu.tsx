/** What the user can do with a conversation: in the list, and when it is open. */
import { Suspense, useMemo, useState, type ReactNode } from "react";
import { useChat } from "./chat.ts";
import { useRole, useSettings } from "./group/live.ts";
import { useHost } from "./host.ts";
import { lazyPart } from "./parts/lazy.ts";
import { Confirm, Dialog, Menu, tell, type Anchor } from "./parts/popover.tsx";
import { reason, t } from "./preferences.ts";
import { Role, type Conversation, type Group } from "./sdk.ts";
import { useTitle } from "./title.ts";

// Loaded when somebody opens it, so that the app starts sooner.
const Clear = lazyPart(() => import("./own/dialogs.tsx"), "Clear");

const Notify = lazyPart(() => import("./own/notify.tsx"), "Notify");
const ChooseFolder = lazyPart(() => import("./own/folders.tsx"), "ChooseFolder");

const MUTE_HOURS = 8;

/** Returns what opens the menu, and what it shows. */
export function useConversationMenu(): { open: (conversation: Conversation, anchor: Anchor) => void; shown: ReactNode } {
  const [menu, setMenu] = useState<{ conversation: Conversation; anchor: Anchor }>();
  const [leaving, setLeaving] = useState<{ conversation: Conversation; title: string }>();
  const [clearing, setClearing] = useState<{ group: string; title: string }>();
  const [choosing, setChoosing] = useState<Conversation>();
  const [filing, setFiling] = useState<Conversation>();
  const shown = (
    <>
      {menu !== undefined && (
        <ConversationMenu
          {...menu} onFolder={() => setFiling(menu.conversation)} onClose={() => setMenu(undefined)} onLeave={(title) => setLeaving({ conversation: menu.conversation, title })}
          onClear={(title) => setClearing({ group: menu.conversation.group, title })} onNotify={() => setChoosing(menu.conversation)}
        />
      )}
      {clearing !== undefined && <Suspense><Clear {...clearing} onClose={() => setClearing(undefined)} /></Suspense>}
      {choosing !== undefined && <Suspense><Notify conversation={choosing} onClose={() => setChoosing(undefined)} /></Suspense>}
      {filing !== undefined && <Suspense><ChooseFolder conversation={filing} onClose={() => setFiling(undefined)} /></Suspense>}
      {leaving !== undefined && <Leave {...leaving} onClose={() => setLeaving(undefined)} />}
    </>
  );
  return { open: (conversation, anchor) => setMenu({ conversation, anchor }), shown };
}

function Leave({ conversation: { group: id }, title, onClose }: { conversation: Conversation; title: string; onClose: () => void }) {
  const chat = useChat();
  const { go } = useHost();
  const group = useMemo(() => chat.open(id), [chat, id]);
  const role = useRole(group);
  const settings = useSettings(group);
  const leave = (): void => {
    chat.leave(id).then(() => go({}), (error: unknown) => tell(t.somethingFailed(reason(error))));
  };
  if (role === Role.OWNER && settings?.dissolved !== true) {
    return (
      <Dialog title={t.group.ownerStays} onClose={onClose}>
        <p className="quiet">{t.group.ownerStaysHelp}</p>
        <div className="dialog-buttons">
          <button className="button is-quiet" onClick={() => { onClose(); go({ group: id, panel: "settings" }); }}>{t.group.settings}</button>
          <button className="button" onClick={() => { onClose(); go({ group: id, panel: "members" }); }}>{t.members}</button>
        </div>
      </Dialog>
    );
  }
  return <Confirm title={t.leaveSure(title)} help={t.leaveHelp} action={t.leave} onClose={onClose} onConfirm={leave} />;
}

function ConversationMenu({ conversation, anchor, onClose, onLeave, onClear, onNotify, onFolder }: {
  onFolder: () => void;
  conversation: Conversation; anchor: Anchor; onClose: () => void; onLeave: (title: string) => void; onClear: (title: string) => void; onNotify: () => void;
}) {
  const chat = useChat();
  const { go } = useHost();
  const title = useTitle(conversation);
  const { group: id, muted, pinned, hidden, peer, unread, markedUnread } = conversation;
  const attempt = (work: () => Promise<unknown>) => (): void => {
    work().catch((error: unknown) => tell(t.somethingFailed(reason(error))));
  };
  const set = (own: Parameters<Group["setOwn"]>[0]) => attempt(async () => (await chat.ready(id)).setOwn(own));
  return (
    <Menu
      anchor={anchor} label={title} onClose={onClose}
      items={[
        unread > 0 || markedUnread ? { icon: "check", text: t.markRead, run: attempt(async () => {
          const group = await chat.ready(id);
          if (markedUnread) await group.setOwn({ markedUnread: false });
          await group.markRead(Math.max(conversation.last?.seq ?? 0, group.head.seq));
        }) } : { icon: "unread", text: t.markUnread, run: set({ markedUnread: true }) },
        { icon: "thread", text: t.threads, run: () => go({ group: id, panel: "threads" }) },
        { icon: "pin", text: pinned ? t.unpin : t.pin, run: set({ pinned: !pinned }) },
        { icon: "folder", text: t.moveToFolder, run: onFolder },
        { icon: muted ? "bell" : "bellOff", text: muted ? t.unmute : t.mute, run: set({ muted: !muted }) },
        !muted && { icon: "clock", text: t.muteHours(MUTE_HOURS), run: set({ mutedFor: MUTE_HOURS * 3_600_000 }) },
        peer === undefined && { icon: "bell", text: t.notifications, run: onNotify },
        { icon: hidden ? "eye" : "eyeOff", text: hidden ? t.show : t.hide, run: set({ hidden: !hidden }) },
        peer === undefined && { icon: "settings", text: t.group.settings, run: () => go({ group: id, panel: "settings" }) },
        { icon: "trash", text: t.clearMessages, run: () => onClear(title), danger: true },
        peer === undefined && { icon: "leave", text: t.leave, run: () => onLeave(title), danger: true },
      ]}
    />
  );
}

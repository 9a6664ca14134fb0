/** What the messages of a conversation open: an answer, a menu, a profile or a picture. */
import { Suspense, useCallback, useMemo, useRef, useState, type ReactNode, type RefObject } from "react";
import { useAbout, type About } from "./composer/about.ts";
import type { Viewed } from "./media/viewer.tsx";
import type { Opened } from "./message_menu.tsx";
import { lazyPart } from "./parts/lazy.ts";
import { tellFailure, type Anchor } from "./parts/toasts.tsx";
import type { Group, Message } from "./sdk.ts";
import type { Actions } from "./timeline/actions.ts";
import type { TimelineHandle } from "./timeline/timeline.tsx";

// Loaded when somebody opens them, so that the app starts sooner.
const MessageMenu = lazyPart(() => import("./message_menu.tsx"), "MessageMenu");
const ProfileCard = lazyPart(() => import("./panels/profile.tsx"), "ProfileCard");
const Viewer = lazyPart(() => import("./media/viewer.tsx"), "Viewer");

type Open =
  | { readonly kind: Opened; readonly message: Message; readonly anchor: Anchor }
  | { readonly kind: "profile"; readonly user: string; readonly name: string; readonly anchor: Anchor };

export function useOpened(group: Group, openThread: (root: number) => void): {
  actions: Actions;
  about: About | undefined;
  setAbout: (about: About | undefined) => void;
  /** The latest message of this user. */
  lastOwn: () => Message | undefined;
  timeline: RefObject<TimelineHandle | undefined>;
  /** What is open. */
  shown: ReactNode;
} {
  const [about, setAbout] = useAbout(group);
  const [open, setOpen] = useState<Open>();
  const [viewed, setViewed] = useState<Viewed>();
  const timeline = useRef<TimelineHandle | undefined>(undefined);
  const thread = useRef(openThread);
  thread.current = openThread;
  const actions = useMemo<Actions>(() => ({
    reply: (message) => setAbout({ kind: "reply", message }),
    edit: (message) => setAbout({ kind: "edit", message }),
    openThread: (root) => thread.current(root),
    openProfile: (user, name, anchor) => user !== "" && setOpen({ kind: "profile", user, name, anchor }),
    openMenu: (message, anchor) => setOpen({ kind: "menu", message, anchor }),
    openReactions: (message, anchor) => setOpen({ kind: "reactions", message, anchor }),
    openVoters: (message, anchor) => setOpen({ kind: "voters", message, anchor }),
    openPacket: (message, anchor) => setOpen({ kind: "packet", message, anchor }),
    openPicture: (message, object) => setViewed({ message, object }),
    react: (message, emoji) => {
      const isOwn = message.reactions.some((one) => one.emoji === emoji && one.own);
      group.queueReaction(message.seq, emoji, !isOwn).catch(tellFailure);
    },
    jump: (seq) => void timeline.current?.jump(seq),
  }), [group, setAbout]);
  const lastOwn = useCallback(
    () => group.view.messages.findLast((one) => one.sender === group.me && !one.recalled && one.unreadable === undefined && one.thread === undefined && one.entry.kind === "message"),
    [group],
  );
  const close = (): void => setOpen(undefined);
  const shown = (
    <>
      {viewed !== undefined && <Suspense><Viewer group={group} viewed={viewed} onView={setViewed} /></Suspense>}
      {open?.kind === "profile" && <Suspense><ProfileCard group={group} user={open.user} name={open.name} anchor={open.anchor} onClose={close} /></Suspense>}
      {open !== undefined && open.kind !== "profile" && (
        <Suspense>
          <MessageMenu group={group} message={open.message} anchor={open.anchor} shows={open.kind} onClose={close} onOpen={(kind) => setOpen({ ...open, kind })} />
        </Suspense>
      )}
    </>
  );
  return { actions, about, setAbout, lastOwn, timeline, shown };
}

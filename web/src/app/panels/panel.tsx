/** What stands beside a conversation: a thread, the members, a search, or the settings of the group. */
import { Suspense, type ReactNode } from "react";
import { PHONE, useMedia } from "../hooks.ts";
import { useHost, type Route } from "../host.ts";
import { IconButton } from "../parts/button.tsx";
import { lazyPart } from "../parts/lazy.ts";
import { t } from "../preferences.ts";
import { isEncrypted, type Conversation, type Group } from "../sdk.ts";
import type { OpenHit } from "../search/steps.tsx";

// The app loads these only when somebody opens them.
const Thread = lazyPart(() => import("./thread.tsx"), "Thread");
const InvitePeople = lazyPart(() => import("../invites/people.tsx"), "InvitePeople");
const NoteList = lazyPart(() => import("../notes/list.tsx"), "NoteList");
const NotePage = lazyPart(() => import("../notes/page.tsx"), "NotePage");
const Announcement = lazyPart(() => import("../notes/announcement.tsx"), "Announcement");
const Members = lazyPart(() => import("./members.tsx"), "Members");
const EncryptionPanel = lazyPart(() => import("../encryption/panel.tsx"), "EncryptionPanel");
const Shared = lazyPart(() => import("../gallery/shared.tsx"), "Shared");
const Search = lazyPart(() => import("./search.tsx"), "Search");
const Pins = lazyPart(() => import("../group/pins.tsx"), "Pins");
const Threads = lazyPart(() => import("./threads.tsx"), "Threads");
const GroupSettingsForm = lazyPart(() => import("../group/settings.tsx"), "GroupSettingsForm");

export function Panel({ group, route, conversation, title, onHit }: {
  group: Group; route: Route; conversation: Conversation | undefined; title: string; onHit: (hit: OpenHit) => void;
}) {
  const { go, back, ownsPage } = useHost();
  // On phones, it covers the conversation.
  const isPage = useMedia(PHONE) && ownsPage;
  const Frame = isPage ? "main" : "aside";
  /** A page of the notes leads back to their list, on all screens. */
  const isNote = route.panel?.startsWith("note-") === true;
  const frame = (name: string, children: ReactNode) => (
    <Frame key={isNote ? "note" : route.panel} className="panel" aria-label={name}>
      <div className="panel-head">
        <IconButton icon="back" label={t.back} className={isNote ? "" : "only-phone"} onClick={() => back({ group: group.id, panel: isNote ? "notes" : undefined })} />
        {isPage && <h1 className="unseen">{title}</h1>}
        <div className="two-lines">
          <h2>{name}</h2>
          {isPage && route.panel !== "members" && <small dir="auto" aria-hidden>{title}</small>}
        </div>
        {!isNote && <IconButton icon="close" label={t.close} className="no-phone" onClick={() => go({ group: group.id })} />}
      </div>
      <Suspense fallback={<div className="panel-loading skeleton" role="img" aria-label={t.loading} />}>{children}</Suspense>
    </Frame>
  );
  if (route.panel === "thread" && route.thread !== undefined) return frame(t.thread, <Thread key={route.thread} group={group} root={route.thread} />);
  if (group.watching && route.panel !== "pins" && route.panel !== "note-announcement") return null;
  if (route.panel === "members") return frame(t.info, <Members group={group} conversation={conversation} title={title} />);
  if (route.panel === "encryption" && isEncrypted(group.id)) return frame(t.encrypted, <EncryptionPanel group={group} />);
  if (route.panel === "shared") return frame(t.shared, <Shared group={group} />);
  if (route.panel === "search") return frame(t.searchHere, <Search group={group} onHit={onHit} />);
  if (route.panel === "pins") return frame(t.group.pinned, <Pins group={group} />);
  if (route.panel === "threads") return frame(t.threads, <Threads group={group} />);
  if (route.panel === "invite") return frame(t.group.invite, <InvitePeople group={group} />);
  if (route.panel === "notes") return frame(t.notes, <NoteList group={group} />);
  if (route.panel === "note-announcement") return frame(t.group.announcement, <Announcement group={group} />);
  const note = /^note-(new|[0-9a-f]{16})$/.exec(route.panel ?? "")?.[1];
  if (note !== undefined) return frame(t.notes, <NotePage key={group.id} group={group} id={note} />);
  if (route.panel === "settings") return frame(t.group.settings, <GroupSettingsForm group={group} title={title} />);
  return null;
}

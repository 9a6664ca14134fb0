/** What stands above the messages: a way to invite people, those who want to join, the announcement until the user closes it, and the latest pinned message. */
import { Suspense, useState } from "react";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { plain } from "../markup.ts";
import { inWords } from "../media/files.ts";
import { useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazyPart } from "../parts/lazy.ts";
import { t } from "../preferences.ts";
import { Role, type Group } from "../sdk.ts";
import { useActions } from "../timeline/actions.ts";
import { isOnlyForOwner, useRole, useSettings } from "./live.ts";

// Few users see it, and it brings the encoder of QR codes.
const TeamInvitation = lazyPart(() => import("../invites/team.tsx"), "TeamInvitation");

/** From this number of members on, the link that creates accounts is only in the panel. */
const TEAM_GROWN = 10;

/** What the user has closed on this device, and the function that closes something else. */
function useClosed(key: string): [string | null, (closed: string) => void] {
  const [closed, setClosed] = useState(() => {
    try {
      return localStorage.getItem(key);
    } catch {
      return null; // the browser keeps nothing
    }
  });
  return [closed, (now) => {
    setClosed(now);
    try {
      localStorage.setItem(key, now);
    } catch {
      // Then it shows again the next time.
    }
  }];
}

/** `panel`: what is open beside the group. */
export function Above({ group, panel }: { group: Group; panel: string | undefined }) {
  const { mayInviteAccounts } = useChat();
  const { go } = useHost();
  const settings = useSettings(group);
  const isAdmin = useRole(group) >= Role.ADMIN && settings?.dissolved === false && !isOnlyForOwner(settings);
  const [closed, close] = useClosed(`closed announcement of ${group.id}`);
  const [closedTeam, closeTeam] = useClosed(`closed invitation of ${group.id}`);
  const text = settings?.announcement.trim() ?? "";
  const last = settings?.pins.at(-1);
  const invite = (label: string) => (
    <div className="above">
      <button className="above-text" onClick={() => go({ group: group.id, panel: "invite" })}><Icon name="addPerson" size={18} /><strong>{label}</strong></button>
    </div>
  );
  const applicants = isAdmin ? settings.applicants : 0;
  const alone = isAdmin && applicants === 0 && group.memberCount === 1 && invite(t.group.invite);
  // The panel has the links too, and may change them.
  const showsTeam = isAdmin && mayInviteAccounts && !settings.direct && closedTeam === null && (group.memberCount ?? TEAM_GROWN) < TEAM_GROWN && panel !== "invite";
  return (
    <>
      {showsTeam ? <Suspense><TeamInvitation group={group} otherwise={alone} onClose={() => closeTeam("closed")} /></Suspense> : alone}
      {applicants > 0 && invite(t.group.applicants(applicants))}
      {text !== "" && text !== closed && (
        <div className="above">
          <button className="above-text" onClick={() => go({ group: group.id, panel: "note-announcement" })}>
            <Icon name="announcement" size={18} /><span className="unseen">{t.group.announcement}: </span><span className="above-line" dir="auto">{plain(text)}</span>
          </button>
          <IconButton icon="close" label={t.group.closeAnnouncement} onClick={() => close(text)} />
        </div>
      )}
      {last !== undefined && <Pinned group={group} seq={last} count={settings?.pins.length ?? 0} />}
    </>
  );
}

function Pinned({ group, seq, count }: { group: Group; seq: number; count: number }) {
  const { go } = useHost();
  const actions = useActions();
  const senderName = useSenderNames(group);
  const message = useLoaded(() => group.message(seq), `${group.id} ${seq}`).value;
  if (message === undefined || message.recalled) return null;
  return (
    <div className="above">
      <button className="above-text" onClick={() => actions.jump(seq)}>
        <Icon name="pin" size={18} /><span className="unseen">{t.group.onePinned}: </span>
        <span className="above-line" dir="auto"><strong>{senderName(message)}</strong> {plain(inWords(message))}</span>
      </button>
      {count > 1 && <button className="above-more" aria-label={`${t.group.pinned}: ${count}`} onClick={() => go({ group: group.id, panel: "pins" })}>{count}</button>}
    </div>
  );
}

/**
 * Notices of what the moderators have decided about the user or their reports. They belong to no group, so they show
 * even after a ban.
 */
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { useName } from "../names.ts";
import { Icon } from "../parts/icon.tsx";
import { Dialog, retract, tell } from "../parts/popover.tsx";
import { dayAndTime, t } from "../preferences.ts";
import { isDirect, type ModeratorNotice } from "../sdk.ts";
import { useTyped } from "../typed.ts";
import { ModeratorForm, TextField } from "./form.tsx";
import { words } from "./texts.ts";

function useNotices(): readonly ModeratorNotice[] {
  const { reports } = useChat().client;
  useEvents(reports, "notices");
  return reports.notices;
}

/** Announces unseen notices with a toast. It opens no dialog by itself, because the user may be typing. */
export function NewNotices() {
  const unseen = useNotices().filter(({ seen }) => !seen).length;
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    if (unseen === 0 || isOpen) return;
    const text = words().unseen(unseen);
    tell(text, { text: words().read, run: () => setOpen(true) }, t.notNow);
    return () => void retract(text);
  }, [unseen, isOpen]);
  return isOpen && <Notices onClose={() => setOpen(false)} />;
}

/** The row in the settings that opens the moderators' notices. */
export function NoticesSetting() {
  const notices = useNotices();
  const [isOpen, setOpen] = useState(false);
  if (notices.length === 0) return null;
  return (
    <div className="account-rows">
      <button type="button" className="menu-item" onClick={() => setOpen(true)}>
        <Icon name="moderators" />
        {words().notices}
      </button>
      {isOpen && <Notices onClose={() => setOpen(false)} />}
    </div>
  );
}

export function Notices({ onClose }: { onClose: () => void }) {
  const notices = useNotices();
  return (
    <Dialog title={words().notices} onClose={onClose}>
      <ul className="moderator-notices">
        {[...notices].reverse().map((notice) => (
          <Notice key={notice.id} notice={notice} />
        ))}
      </ul>
    </Dialog>
  );
}

function decisionInWords({ isAuthor, decision, about }: ModeratorNotice): string {
  const w = words();
  if (!isAuthor) return decision === "dismiss" ? w.yourReport.dismissed : w.yourReport.acted;
  return decision === "remove" && about === "person" ? w.profileRemoved : w.decisions[decision];
}

function Notice({ notice }: { notice: ModeratorNotice }) {
  const { id, seen, name, group, user, time, endsAt, reason, text } = notice;
  const { reports } = useChat().client;
  const w = words();
  useEffect(() => {
    if (!seen) reports.markSeen(id).catch(() => {}); // then it is announced again
  }, [reports, id, seen]);
  const subject = useName(user) ?? (isDirect(group ?? "") ? w.directChat : name);
  return (
    <li>
      <small className="quiet">
        {subject !== "" && (
          <>
            <bdi>{subject}</bdi> ·{" "}
          </>
        )}
        {dayAndTime(time)}
      </small>
      <strong>{decisionInWords(notice)}</strong>
      {endsAt !== undefined && <p>{w.ends(dayAndTime(endsAt))}</p>}
      {text !== "" && <blockquote dir="auto">{text}</blockquote>}
      {reason !== undefined && (
        <small className="quiet">{reason === "rule" ? w.byRule : w.reportedAs(w.reasons[reason])}</small>
      )}
      <Answer notice={notice} />
    </li>
  );
}

function Answer({ notice: { id, mayAnswer } }: { notice: ModeratorNotice }) {
  const { reports } = useChat().client;
  const w = words();
  const [text, setText] = useTyped(`answer ${id}`, "");
  const [isSent, setSent] = useState(false);
  const send = async (): Promise<void> => {
    await reports.answer(id, text.trim());
    setText(undefined);
    setSent(true);
  };
  if (isSent) return <p role="status">{w.answered}</p>;
  if (!mayAnswer) return null;
  return (
    <details>
      <summary>{w.answer}</summary>
      <ModeratorForm action={w.sendAnswer} isComplete={text.trim() !== ""} send={send}>
        <TextField label={w.yourAnswer} text={text} onText={setText} />
        <small className="quiet">{w.answerHelp}</small>
      </ModeratorForm>
    </details>
  );
}

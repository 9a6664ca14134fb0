/** Reports a message, a person or a group to the moderators. */
import { useState } from "react";
import { useChat } from "../chat.ts";
import { useContact } from "../friends/contacts.ts";
import { isDirect } from "../group/muted.ts";
import { inWords } from "../media/files.ts";
import { isolated, useNamesIn } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { Dialog, tell } from "../parts/popover.tsx";
import { useFeatures } from "../rights.ts";
import {
  Code,
  FolkmootError,
  type Group,
  isEncrypted,
  type Message,
  REPORT_REASONS,
  type ReportReason,
  type ReportTarget,
} from "../sdk.ts";
import { ModeratorForm, TextField } from "./form.tsx";
import { words } from "./texts.ts";

interface ReportProps {
  target: ReportTarget;
  /** The name of the group, the person, or the author of the message. */
  name: string;
  /** Whom the dialog offers to block. */
  person?: string | undefined;
  /** The user chooses whether the moderators get more than the message. */
  asksForContext?: boolean;
  onClose: () => void;
}

export function Report({ target, name, person, asksForContext = false, onClose }: ReportProps) {
  const { client } = useChat();
  const w = words();
  const isSealed = "group" in target && isEncrypted(target.group);
  const [reason, setReason] = useState<ReportReason>();
  const [text, setText] = useState("");
  const [withContext, setWithContext] = useState(!asksForContext && !isSealed);
  const [blocks, setBlocks] = useState(false);
  const { blocked } = useContact(person ?? "");
  const isMessage = "seq" in target;
  const ofMessage = isSealed ? "encryptedMessage" : withContext ? "context" : "message";
  const copied = isMessage ? ofMessage : "user" in target ? "person" : isSealed ? "encryptedGroup" : "group";
  const send = async (): Promise<void> => {
    if (reason === undefined) return;
    let isKept = true;
    try {
      await client.reports.send(isMessage ? { ...target, withContext } : target, reason, text.trim());
    } catch (error) {
      const code = error instanceof FolkmootError ? error.code : undefined;
      if (code !== Code.AlreadyExists) throw code === Code.TooManyRequests ? new Error(w.tooMany) : error;
      isKept = false;
    }
    onClose();
    tell(isKept ? w.sent : w.alreadySent);
    if (blocks && person) attempt(() => client.people.block(person, true));
  };
  const option = (label: string, isOn: boolean, set: (isOn: boolean) => void) => (
    <label className="check">
      <input type="checkbox" checked={isOn} onChange={() => set(!isOn)} />
      {label}
    </label>
  );
  return (
    <Dialog title={isMessage ? w.reportMessage : w.reportName(isolated(name))} onClose={onClose}>
      {isMessage && (
        <p className="reported">
          <bdi>{name}</bdi>: <bdi>{target.quote}</bdi>
        </p>
      )}
      <ModeratorForm action={w.send} isComplete={reason !== undefined} send={send}>
        <fieldset className="report-reasons">
          <legend>{w.why}</legend>
          {REPORT_REASONS.map((one) => (
            <label key={one} className="check">
              <input type="radio" name="reason" checked={one === reason} onChange={() => setReason(one)} />
              {w.reasons[one]}
            </label>
          ))}
        </fieldset>
        <TextField label={w.comment} text={text} onText={setText} />
        {asksForContext && option(w.withContext, withContext, setWithContext)}
        {person && !blocked && option(w.alsoBlock(isolated(name)), blocks, setBlocks)}
        <small className="quiet">
          {w.copies[copied]} {w.whoKnows}
        </small>
      </ModeratorForm>
    </Dialog>
  );
}

export function ReportMessage({ group, message, onClose }: { group: Group; message: Message; onClose: () => void }) {
  const name = useNamesIn(group)(message.sender, message.nick);
  // Offers a block only where the user can lift it again: without member profiles, that is only in a direct chat.
  const mayBlock = useFeatures(group)("members") || isDirect(group);
  return (
    <Report
      target={{ group: group.id, seq: message.seq, message, quote: message.text || inWords(message) }}
      name={name}
      person={mayBlock ? message.sender : undefined}
      asksForContext={isDirect(group) && !isEncrypted(group.id)}
      onClose={onClose}
    />
  );
}

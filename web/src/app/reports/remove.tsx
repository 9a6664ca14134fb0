/**
 * Lets a moderator delete a message. That creates a case and decides it at once, so there is evidence, an entry in the
 * audit log, and a notice for the author. The decision needs a console session, so that a security hole in the app does
 * not get a moderator's rights.
 */
import { useState } from "react";
import { useChat } from "../chat.ts";
import { inWords } from "../media/files.ts";
import { Dialog } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { Code, FolkmootError, type Group, type Message } from "../sdk.ts";
import { ModeratorForm, TextField } from "./form.tsx";
import { words } from "./texts.ts";

const DEADLINE_MS = 40_000;

async function callAdminApi(path: string, body?: object): Promise<void> {
  const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body ?? {}) };
  const signal = AbortSignal.timeout(DEADLINE_MS);
  const response = await fetch(`/admin/v1${path}`, { ...(body === undefined ? {} : post), cache: "no-store", signal });
  if (response.ok) return;
  if (response.status === 401) throw new Error(words().signInToConsole);
  const answer = (await response.json().catch(() => ({}))) as { error?: { message?: string } };
  throw new Error(answer.error?.message ?? String(response.status));
}

export function RemoveMessage({ group, message, onClose }: { group: Group; message: Message; onClose: () => void }) {
  const { client } = useChat();
  const [reason, setReason] = useState("");
  const w = words();
  const target = { group: group.id, seq: message.seq, message, quote: message.text || inWords(message) };
  const send = async (): Promise<void> => {
    // Checks the console session first. Otherwise the report would create a case that nobody wanted, and it would stay
    // open.
    await callAdminApi("/session");
    await client.reports.send(target, "other", "").catch((error: unknown) => {
      if (!(error instanceof FolkmootError) || error.code !== Code.AlreadyExists) throw error;
    });
    await callAdminApi(`/cases/${group.id}/${message.seq}/decide`, { decision: "remove", reason: reason.trim() });
    onClose();
  };
  return (
    <Dialog title={w.removeMessage} onClose={onClose}>
      <p className="reported" dir="auto">
        {target.quote}
      </p>
      <ModeratorForm action={t.recall} isComplete send={send}>
        <TextField label={w.reasonForAuthor} text={reason} onText={setReason} />
        <small className="quiet">
          {w.removalHelp}{" "}
          <a href="/console/" target="_blank" rel="noreferrer">
            {w.openConsole}
          </a>
        </small>
      </ModeratorForm>
    </Dialog>
  );
}

/**
 * Gives the user's keys to a new device. Always asks for confirmation, because the link may come from somebody else.
 */
import { useState } from "react";
import { Form, useAccountWork } from "../accounts/form.tsx";
import { words as accountWords } from "../accounts/texts.ts";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { isolated } from "../names.ts";
import { Button } from "../parts/button.tsx";
import { Dialog, tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { pastedLink } from "./device_link.ts";
import { useEncryption } from "./hooks.ts";
import { keyProblem, ownWords } from "./own_texts.ts";
import { Progress } from "./parts.tsx";

/** The dialog for pasting a new device's link, in case the camera cannot open it, or opens it in another browser. */
export function PasteLink({ onClose }: { onClose: () => void }) {
  const w = ownWords();
  const encryption = useEncryption();
  const [link, setLink] = useState<string>();
  if (link !== undefined) return <ApproveLink link={link} onClose={onClose} />;
  const read = async (pasted: string): Promise<void> => {
    await encryption?.readLink(pasted);
    setLink(pasted);
  };
  return (
    <Dialog title={w.addDevice} onClose={onClose}>
      <p className="quiet">{w.pasteHelp}</p>
      <Form action={w.continue} work={({ text = "" }) => read(pastedLink(text))} explain={keyProblem}>
        <label>
          {w.pasteLink}
          <input className="field" name="text" required autoComplete="off" autoCapitalize="none" spellCheck={false} />
        </label>
      </Form>
    </Dialog>
  );
}

export function ApproveLink({ link, onClose }: { link: string; onClose: () => void }) {
  const w = ownWords();
  const { client, keys } = useChat();
  const encryption = useEncryption();
  const state = encryption?.state ?? "loading";
  const { run, isBusy, problem } = useAccountWork(keyProblem);
  const { value, error } = useLoaded(
    async () => (state === "ready" ? encryption?.readLink(link) : undefined),
    `${state} ${client.state}`,
  );
  if (encryption === undefined || value === undefined) {
    const lacksKeys = keys.isMissing || (state !== "loading" && state !== "ready");
    return (
      <Dialog key="wait" title={w.addDevice} onClose={onClose}>
        {lacksKeys ? <p>{w.cannotApprove}</p> : <Progress error={error ?? encryption?.problem} />}
      </Dialog>
    );
  }
  const name = isolated(accountWords().deviceName(value));
  const approve = async (): Promise<void> => {
    await encryption.approveLink(link);
    onClose();
    tell(w.added(name));
  };
  return (
    <Dialog key="ask" title={w.addSure(name)} onClose={onClose}>
      <p>{w.addHelp}</p>
      <p className="notice">{w.addWarning}</p>
      {problem}
      <div className="dialog-buttons">
        <Button label={t.cancel} look="quiet" onClick={onClose} />
        <Button label={w.add} aria-disabled={isBusy} onClick={() => run(approve)} />
      </div>
    </Dialog>
  );
}

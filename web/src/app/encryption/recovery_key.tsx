/**
 * Dialog parts that show, replace and ask for the recovery key. The key is only in memory, and only while one of them
 * is open.
 */
import { useState } from "react";
import { Form } from "../accounts/form.tsx";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { useMe, useName } from "../names.ts";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { copy } from "../parts/popover.tsx";
import { saveFile } from "../save_file.ts";
import type { Encryption } from "../sdk.ts";
import { keyProblem, ownWords } from "./own_texts.ts";
import { Progress } from "./parts.tsx";
import { hasPart, keyIn, partsOf } from "./recovery_parts.ts";

/** Turns off typing aids, because keyboards and spelling checkers would keep the key, or send it to their makers. */
const PRIVATE_FIELD = { autoComplete: "off", autoCorrect: "off", autoCapitalize: "characters", spellCheck: false };

function download(text: string): void {
  saveFile(`recovery-key-${location.hostname}.txt`, new Blob([text], { type: "text/plain;charset=utf-8" }));
}

interface SaveProps {
  recoveryKey: string;
  /** Whether the key may replace an older recovery key. */
  replaces?: boolean;
  /** Called when the user has shown that they saved the key. If it rejects, they can retry with the same key. */
  onSaved: () => Promise<void>;
}

export function SaveRecoveryKey({ recoveryKey, replaces = false, onSaved }: SaveProps) {
  const w = ownWords();
  const { subject } = useChat();
  const name = useName(useMe()) ?? subject;
  const parts = partsOf(recoveryKey);
  const [asked] = useState(() => Math.floor(Math.random() * parts.length));
  const [isChecking, setChecking] = useState(false);
  if (!isChecking) {
    return (
      <>
        <p className="quiet">{w.saveHelp}</p>
        <p className="key-text" translate="no">
          {parts.join(" ")}
        </p>
        <div className="key-buttons">
          <button type="button" className="button is-quiet" onClick={() => copy(recoveryKey)}>
            <Icon name="copy" />
            {w.copy}
          </button>
          <button
            type="button"
            className="button is-quiet"
            onClick={() => download(w.file(recoveryKey, subject || name, location.host))}
          >
            <Icon name="download" />
            {w.download}
          </button>
        </div>
        {replaces && <p className="notice">{w.keepOld}</p>}
        <Button label={w.saved} onClick={() => setChecking(true)} />
      </>
    );
  }
  const check = async (typed: string): Promise<void> => {
    if (!hasPart(recoveryKey, asked, typed)) throw new Error(w.wrongPart);
    await onSaved().catch((error: unknown) => {
      throw replaces ? new Error(`${keyProblem(error)} ${w.keepBoth}`) : error;
    });
  };
  return (
    <>
      <p className="quiet">{w.checkHelp}</p>
      <p className="key-text" aria-hidden="true">
        {"•••• ".repeat(asked)}
        <mark>????</mark>
        {" ••••".repeat(parts.length - asked - 1)}
      </p>
      <Form action={w.continue} work={({ part = "" }) => check(part)} explain={keyProblem}>
        <label>
          {w.part(asked + 1, parts.length)}
          {/* biome-ignore lint/a11y/noAutofocus: the button that had the focus is gone */}
          <input className="field key-field" name="part" required autoFocus {...PRIVATE_FIELD} />
        </label>
      </Form>
      <Button label={w.showAgain} look="optionalLink" onClick={() => setChecking(false)} />
    </>
  );
}

/**
 * Generates a new recovery key and shows it. Nothing changes until the user has saved it; then it is passed to `use`.
 */
export function DrawRecoveryKey({ encryption, use }: { encryption: Encryption; use: (key: string) => Promise<void> }) {
  const { value, error } = useLoaded(() => encryption.drawRecoveryKey(), "");
  const [replaces] = useState(encryption.state === "ready" && !encryption.isRecoveryKeyUnsaved);
  if (value === undefined) return <Progress error={error} />;
  return <SaveRecoveryKey recoveryKey={value} replaces={replaces} onSaved={() => use(value)} />;
}

export function EnterRecoveryKey({ action, use }: { action: string; use: (typed: string) => Promise<void> }) {
  return (
    <Form action={action} work={({ key = "" }) => use(keyIn(key))} explain={keyProblem}>
      <label>
        {ownWords().recoveryKey}
        {/* biome-ignore lint/a11y/noAutofocus: the button that had the focus is gone */}
        <input className="field key-field" name="key" required autoFocus {...PRIVATE_FIELD} />
      </label>
    </Form>
  );
}

/**
 * Revokes this device's keys before the user signs out. On the last device, it first checks that the user has the
 * recovery key.
 */
import { useEffect, useRef, useState } from "react";
import { deviceRows } from "../accounts/device_rows.ts";
import { readDevices } from "../accounts/list.tsx";
import { words as accountWords } from "../accounts/texts.ts";
import { useChat } from "../chat.ts";
import { isolated } from "../names.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import type { Encryption } from "../sdk.ts";
import { ownWords } from "./own_texts.ts";
import { Progress } from "./parts.tsx";
import { DrawRecoveryKey, EnterRecoveryKey } from "./recovery_key.tsx";

/** How long a sign-out waits for the rekeys before it asks the user. */
const REKEYS_WAIT_MS = 15_000;

type Step =
  | { readonly kind: "working" }
  | { readonly kind: "enter" | "draw" | "unfinished"; readonly encryption: Encryption }
  | { readonly kind: "others"; readonly encryption: Encryption; readonly names: readonly string[] }
  | { readonly kind: "failed"; readonly error: unknown };

/** The names of the other devices that have keys and are still signed in. Only accounts have a list of sessions. */
async function otherDevices({ devices }: Encryption, hasSessions: boolean): Promise<string[]> {
  const sessions = hasSessions ? await readDevices().catch(() => []) : [];
  return deviceRows(sessions, devices).flatMap(({ isThis, session, keys }) =>
    !isThis && session && keys ? [keys.name] : [],
  );
}

function LeaveOrRetry({ onLeave, onRetry }: { onLeave: () => void; onRetry: () => void }) {
  return (
    <div className="dialog-buttons">
      <Button label={ownWords().leaveAnyway} look="risky" onClick={onLeave} />
      <Button label={ownWords().tryAgain} onClick={onRetry} />
    </div>
  );
}

/** The dialog that precedes a sign-out. `onEnd(true)` means that the device may now delete the user's data. */
export function LeaveKeys({ hasSessions, onEnd }: { hasSessions: boolean; onEnd: (leaves: boolean) => void }) {
  const w = ownWords();
  const { client, keys } = useChat();
  const [step, setStep] = useState<Step>({ kind: "working" });
  const isCancelled = useRef(false);
  const cancel = (): void => {
    isCancelled.current = true;
    onEnd(false);
  };
  const fail = (error: unknown): void => setStep({ kind: "failed", error });
  const endAtOnce = async (encryption: Encryption): Promise<void> => {
    if (isCancelled.current) return;
    setStep({ kind: "working" });
    await encryption.endDevice(client.device).then(() => onEnd(true), fail);
  };
  /**
   * Finishes pending rekeys before it revokes this device, because only one of the user's devices can lock out their
   * revoked devices and keys.
   */
  const end = async (encryption: Encryption): Promise<void> => {
    setStep({ kind: "working" });
    const tooLate = new Promise((_, reject) => setTimeout(reject, REKEYS_WAIT_MS));
    await Promise.race([encryption.finishRekeys(), tooLate]).then(
      () => endAtOnce(encryption),
      () => setStep({ kind: "unfinished", encryption }),
    );
  };
  const begin = async (): Promise<void> => {
    setStep({ kind: "working" });
    const encryption = await client.encryption();
    if ((await encryption.refresh()) !== "ready") return onEnd(!isCancelled.current);
    if (encryption.isRecoveryKeyUnsaved) return setStep({ kind: "draw", encryption });
    const names = await otherDevices(encryption, hasSessions);
    setStep(names.length === 0 ? { kind: "enter", encryption } : { kind: "others", encryption, names });
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: it begins once
  useEffect(() => void begin().catch(fail), []);
  const content = () => {
    if (step.kind === "working") return <Progress />;
    if (step.kind === "failed") {
      return (
        <>
          <Progress error={step.error} />
          <p>{w.notEnded}</p>
          {keys.encryption?.isRecoveryKeyUnsaved && <p className="notice">{w.unsaved}</p>}
          <LeaveOrRetry onLeave={() => onEnd(true)} onRetry={() => begin().catch(fail)} />
        </>
      );
    }
    const { encryption } = step;
    if (step.kind === "unfinished") {
      return (
        <>
          <p>{w.leavesUnfinished}</p>
          <LeaveOrRetry onLeave={() => endAtOnce(encryption)} onRetry={() => end(encryption)} />
        </>
      );
    }
    if (step.kind === "others") {
      // A session can outlive its browser, so only the user knows which devices still exist.
      return (
        <>
          <p>{w.otherDevices(step.names.map((name) => isolated(accountWords().deviceName(name))))}</p>
          <Button label={t.signOut} onClick={() => end(encryption)} />
          <Button label={w.noOtherDevice} look="optionalLink" onClick={() => setStep({ kind: "enter", encryption })} />
        </>
      );
    }
    if (step.kind === "draw") {
      const use = (key: string) => encryption.newRecoveryKey(key).then(() => end(encryption));
      return <DrawRecoveryKey encryption={encryption} use={use} />;
    }
    return (
      <>
        <p>{w.lastDevice}</p>
        <EnterRecoveryKey action={t.signOut} use={(typed) => encryption.recover(typed).then(() => end(encryption))} />
        <Button label={w.lostRecoveryKey} look="optionalLink" onClick={() => setStep({ kind: "draw", encryption })} />
      </>
    );
  };
  return (
    <Dialog title={step.kind === "draw" ? w.saveTitle : w.leaveTitle} onClose={cancel}>
      {content()}
    </Dialog>
  );
}

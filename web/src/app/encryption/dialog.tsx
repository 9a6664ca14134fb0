/** The dialog for the user's own keys. It sets them up, brings them to this device, or lets the user manage them. */
import { useEffect, useRef, useState } from "react";
import { call } from "../accounts/api.ts";
import { Devices } from "../accounts/devices.tsx";
import { useAccountWork } from "../accounts/form.tsx";
import { words as accountWords } from "../accounts/texts.ts";
import { useChat } from "../chat.ts";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Dialog, tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import type { Encryption } from "../sdk.ts";
import { useSession } from "../session.ts";
import { PasteLink } from "./add_device.tsx";
import { useEncryption } from "./hooks.ts";
import { keyProblem, ownWords, whyMissing } from "./own_texts.ts";
import { Effects, OptionRow, Progress } from "./parts.tsx";
import { DrawRecoveryKey, SaveRecoveryKey } from "./recovery_key.tsx";
import { words } from "./texts.ts";
import { Unlock } from "./unlock.tsx";

interface Props {
  /** Also called automatically once the device has its keys and the user has a recovery key. */
  onClose: () => void;
}

export function KeysDialog({ onClose }: Props) {
  const w = ownWords();
  const { keys, client } = useChat();
  const encryption = useEncryption();
  const state = encryption?.state ?? "loading";
  /** Keeps the set-up on the screen, because `state` changes before the set-up has returned the recovery key. */
  const [isSettingUp, setSettingUp] = useState(false);
  const lackedKeys = useRef(false);
  if (state !== "loading" && state !== "ready") lackedKeys.current = true;
  const isUnlocked = state === "ready" && lackedKeys.current && !isSettingUp && !encryption?.isRecoveryKeyUnsaved;
  useEffect(() => {
    if (!isUnlocked) return;
    onClose();
    tell(w.unlocked);
  }, [isUnlocked, onClose, w]);
  if (encryption === undefined || state === "loading") {
    const note = keys.isMissing ? whyMissing() : client.state === "waiting" && t.needsConnection;
    return (
      <Dialog title={w.title} onClose={onClose}>
        {note ? <p>{note}</p> : <Progress error={encryption?.problem} />}
      </Dialog>
    );
  }
  if (state === "none" || isSettingUp) return <SetUp encryption={encryption} onBusy={setSettingUp} onClose={onClose} />;
  if (state !== "ready") return <Unlock encryption={encryption} why={state} onClose={onClose} />;
  return !isUnlocked && <Manage encryption={encryption} onClose={onClose} />;
}

function SetUp({ encryption, onBusy, onClose }: Props & { encryption: Encryption; onBusy(isBusy: boolean): void }) {
  const w = ownWords();
  const { run, isBusy, problem } = useAccountWork(keyProblem);
  const [recoveryKey, setRecoveryKey] = useState<string>();
  const setUp = async (): Promise<void> => {
    onBusy(true);
    try {
      setRecoveryKey(await encryption.setUp());
    } catch (error) {
      onBusy(false);
      throw error;
    }
  };
  const saved = async (): Promise<void> => {
    await encryption.markRecoveryKeySaved();
    onClose();
    tell(w.isSetUp);
  };
  return (
    <Dialog title={recoveryKey === undefined ? w.title : w.saveTitle} onClose={onClose}>
      {recoveryKey === undefined ? (
        <>
          <span className="key-picture">
            <Icon name="lock" size={32} />
          </span>
          <p>{w.setUpHelp}</p>
          <p className="quiet">{w.setUpNext}</p>
          {encryption.mode === "off" && <p className="notice">{w.isOff}</p>}
          {problem}
          <Button label={words().setUp} aria-disabled={isBusy} onClick={() => run(setUp)} />
        </>
      ) : (
        <SaveRecoveryKey recoveryKey={recoveryKey} onSaved={saved} />
      )}
    </Dialog>
  );
}

function Manage({ encryption, onClose }: Props & { encryption: Encryption }) {
  const w = ownWords();
  const hasSessions = useSession().account.profile !== undefined;
  const [shown, setShown] = useState<"devices" | "add" | "recoveryKey" | "theft" | "newKeys" | undefined>(
    encryption.isRecoveryKeyUnsaved ? "recoveryKey" : undefined,
  );
  if (shown === "devices") return <Devices onClose={() => setShown(undefined)} />;
  if (shown === "add") return <PasteLink onClose={onClose} />;
  const replaceRecoveryKey = async (key: string): Promise<void> => {
    await encryption.newRecoveryKey(key);
    onClose();
    tell(w.recoveryKeyReplaced);
  };
  const replaceKeys = async (key: string): Promise<void> => {
    // Ends the other sessions first, because a thief with a session could replace the keys again.
    if (hasSessions) await call("sign-in/sessions/end", { others: true });
    await encryption.newKeys(key);
    encryption.finishRekeys().catch(() => {}); // the list of devices shows what is left, and the SDK goes on
    setShown("devices");
    tell(w.hasNewKeys);
  };
  const effects = [...Object.values(w.theftEffects), ...(hasSessions ? [w.theftSessions] : [])];
  return (
    <Dialog title={shown === undefined ? w.title : shown === "theft" ? w.afterTheft : w.saveTitle} onClose={onClose}>
      {shown === undefined && (
        <>
          <p className="key-done">
            <Icon name="check" /> {w.isReady}
          </p>
          <div className="account-rows">
            <OptionRow icon="device" text={accountWords().devices} onClick={() => setShown("devices")} />
            <OptionRow icon="qr" text={w.addDevice} onClick={() => setShown("add")} />
            <OptionRow
              icon="key"
              text={w.newRecoveryKey}
              help={w.newRecoveryKeyHelp}
              onClick={() => setShown("recoveryKey")}
            />
            <OptionRow icon="alert" text={w.afterTheft} help={w.afterTheftHelp} onClick={() => setShown("theft")} />
          </div>
        </>
      )}
      {shown === "recoveryKey" && <DrawRecoveryKey encryption={encryption} use={replaceRecoveryKey} />}
      {shown === "theft" && <Effects effects={effects} action={w.makeNewKeys} onAccept={() => setShown("newKeys")} />}
      {shown === "newKeys" && <DrawRecoveryKey encryption={encryption} use={replaceKeys} />}
    </Dialog>
  );
}

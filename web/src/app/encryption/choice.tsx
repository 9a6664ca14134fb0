/** The switch with which the user makes a new conversation an encrypted one. */
import { type ReactNode, Suspense, useState } from "react";
import { lazyPart } from "../parts/lazy.ts";
import { Switch } from "../parts/switch.tsx";
import { t } from "../preferences.ts";
import { useEncryption } from "./hooks.ts";
import { ownWords } from "./own_texts.ts";
import { switchState } from "./switch_state.ts";
import { explainLoading, words } from "./texts.ts";

const KeysDialog = lazyPart(() => import("./dialog.tsx"), "KeysDialog");

export interface Choice {
  readonly isOn: boolean;
  /** The user has used the switch. */
  readonly isChosen: boolean;
  /** The switch. Render it inside the form. */
  readonly field: ReactNode;
  /** The dialog for setting up keys. Render it outside the form, because it has forms of its own. */
  readonly dialog: ReactNode;
  /**
   * Opens the dialog for keys if necessary. Resolves with false if the conversation cannot be created, because the user
   * has no keys or has not saved the recovery key.
   */
  prepare(): Promise<boolean>;
}

export function useEncryptedChoice(kind: "direct" | "group"): Choice {
  const encryption = useEncryption();
  // The mode is unknown between two sessions. The switch must not turn itself off then.
  const [mode, setMode] = useState(encryption?.mode);
  if (encryption?.mode !== undefined && encryption.mode !== mode) setMode(encryption.mode);
  const [chosen, setChosen] = useState<boolean>();
  const [onClosed, setOnClosed] = useState<() => void>();
  const { isOn, isShown } = switchState(mode, kind, chosen);
  const isPrepared = (): boolean => encryption?.state === "ready" && !encryption.isRecoveryKeyUnsaved;
  const close = (): void => {
    setOnClosed(undefined);
    onClosed?.();
  };
  const help = kind === "group" ? `${words().summary} ${ownWords().groupHelp}` : words().summary;
  return {
    isOn,
    isChosen: chosen !== undefined,
    field: isShown && <Switch name="encrypted" label={t.encrypted} help={help} isOn={isOn} onChange={setChosen} />,
    dialog: onClosed !== undefined && (
      <Suspense>
        <KeysDialog onClose={close} />
      </Suspense>
    ),
    async prepare() {
      if (!isOn) return true;
      if (encryption?.state === "loading") await encryption.refresh().catch(explainLoading);
      if (!isPrepared()) await new Promise<void>((resolve) => setOnClosed(() => resolve));
      return isPrepared();
    },
  };
}

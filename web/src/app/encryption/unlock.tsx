/** The three ways in which a device gets keys when its user has already set some up. */
import { useState } from "react";
import { useLoaded } from "../hooks.ts";
import { QrCode } from "../invites/qr.tsx";
import { Button, IconButton } from "../parts/button.tsx";
import { copy, Dialog } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import type { Encryption } from "../sdk.ts";
import { addressOfLink } from "./device_link.ts";
import { ownWords } from "./own_texts.ts";
import { Effects, OptionRow, Progress } from "./parts.tsx";
import { DrawRecoveryKey, EnterRecoveryKey } from "./recovery_key.tsx";

interface Props {
  encryption: Encryption;
  why: "locked" | "forgotten" | "ended";
  onClose: () => void;
}

/** The dialog that offers a device link, the recovery key, or new keys. Each way ends in the state `ready`. */
export function Unlock({ encryption, why, onClose }: Props) {
  const w = ownWords();
  const [way, setWay] = useState<"link" | "key" | "loss" | "new">();
  const titles = { link: w.byLink, key: w.byRecoveryKey, loss: w.makeNewKeys, new: w.saveTitle };
  return (
    <Dialog title={way === undefined ? w.unlockTitle : titles[way]} onClose={onClose}>
      {way === undefined && (
        <>
          <p className="quiet">{w.why[why]}</p>
          <div className="account-rows">
            <OptionRow icon="qr" text={w.byLink} help={w.byLinkHelp} onClick={() => setWay("link")} />
            <OptionRow icon="key" text={w.byRecoveryKey} help={w.byRecoveryKeyHelp} onClick={() => setWay("key")} />
            <OptionRow icon="alert" text={w.neither} help={w.neitherHelp} onClick={() => setWay("loss")} />
          </div>
        </>
      )}
      {way === "link" && <OwnLink encryption={encryption} />}
      {way === "key" && encryption.isFull && <p className="notice">{w.endsAnother}</p>}
      {way === "key" && <EnterRecoveryKey action={w.continue} use={(typed) => encryption.recover(typed)} />}
      {way === "loss" && (
        <Effects effects={Object.values(w.lossEffects)} action={w.giveUp} onAccept={() => setWay("new")} />
      )}
      {way === "new" && <DrawRecoveryKey encryption={encryption} use={(key) => encryption.newKeys(key)} />}
      {way !== undefined && <Button label={t.back} look="quiet" onClick={() => setWay(undefined)} />}
    </Dialog>
  );
}

function OwnLink({ encryption }: { encryption: Encryption }) {
  const w = ownWords();
  const { value: link, error } = useLoaded(() => encryption.requestLink(), "");
  if (link === undefined) return <Progress error={error} />;
  const address = addressOfLink(location.origin + location.pathname, link);
  return (
    <>
      <QrCode address={address} label={w.link} />
      <p className="quiet">{w.scanHelp}</p>
      <div className="find-form">
        <input className="field" readOnly value={address} aria-label={w.link} onFocus={(e) => e.target.select()} />
        <IconButton icon="copy" label={t.copyLink} className="is-accent" onClick={() => copy(address)} />
      </div>
      <p className="key-waiting" role="status">
        {w.awaitsApproval}
      </p>
    </>
  );
}

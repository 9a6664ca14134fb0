/** The user's own settings. */
import { useState } from "react";
import { AccountSettings } from "./accounts/settings.tsx";
import { AlertSettings } from "./alerts/settings.tsx";
import { CallSetting } from "./calls/setting.tsx";
import { useEncryption } from "./encryption/hooks.ts";
import { ownWords } from "./encryption/own_texts.ts";
import { useHost } from "./host.ts";
import { DownloadData } from "./own/download.tsx";
import { Icon } from "./parts/icon.tsx";
import { Confirm, Dialog } from "./parts/popover.tsx";
import { Switch } from "./parts/switch.tsx";
import { OwnCard, ReceiptsSetting } from "./people/own.tsx";
import { setPreferences, t, usePreferences, type HourCycle, type Language, type Theme } from "./preferences.ts";
import { NoticesSetting } from "./reports/notices.tsx";
import { useSession } from "./session.ts";

export function Settings({ onClose }: { onClose: () => void }) {
  const session = useSession();
  const { chat: { subject }, store, account: { profile } } = session;
  const { theme, language, hourCycle, isCompact } = usePreferences();
  const { openKeys } = useHost();
  const encryption = useEncryption();
  const hasKeySettings = encryption !== undefined && (encryption.mode !== "off" || encryption.state !== "none");
  const [asks, setAsks] = useState(false);
  if (asks) return <Confirm title={t.signOut} help={t.signOutHelp} action={t.signOut} onClose={() => setAsks(false)} onConfirm={() => void session.signOut()} />;
  const choice = <T extends string>(label: string, now: T, values: readonly (readonly [T, string])[], choose: (value: T) => void) => (
    <div className="setting">
      <span>{label}</span>
      <div className="choices" role="radiogroup" aria-label={label}>
        {values.map(([value, text]) => <button key={value} type="button" role="radio" aria-checked={value === now} onClick={() => choose(value)}>{text}</button>)}
      </div>
    </div>
  );
  return (
    <Dialog title={t.settings} onClose={onClose} focusField={false}>
      <OwnCard />
      <p className="quiet">{t.nameHelp} {subject !== "" && t.signedInAs(subject)}</p>
      {profile !== undefined && <AccountSettings profile={profile} />}
      {hasKeySettings && <div className="account-rows"><button className="menu-item" onClick={openKeys}><Icon name="lock" />{ownWords().title}</button></div>}
      <NoticesSetting />
      {choice<Theme>(t.theme, theme, [["system", t.system], ["light", t.light], ["dark", t.dark]], (value) => setPreferences({ theme: value }))}
      {choice<Language>(t.languageLabel, language, [["en", "English"], ["zh", "中文"]], (value) => setPreferences({ language: value }))}
      {choice<HourCycle>(t.clockLabel, hourCycle, [["auto", t.system], ["h12", t.clock12], ["h23", t.clock24]], (value) => setPreferences({ hourCycle: value }))}
      <div className="no-phone"><Switch name="compact" label={t.compactList} isOn={isCompact} onChange={(isOn) => void setPreferences({ isCompact: isOn })} /></div>
      <AlertSettings />
      <ReceiptsSetting />
      <CallSetting />
      <DownloadData />
      {store.problem !== undefined && <p className="problem">{t.storeProblem}: {store.problem}</p>}
      <details className="shortcuts no-phone">
        <summary>{t.shortcuts}</summary>
        <dl>{t.shortcutList.map(([keys, what]) => <div key={keys}><dt><kbd>{keys}</kbd></dt><dd>{what}</dd></div>)}</dl>
      </details>
      <div className="dialog-buttons">
        <a className="quiet" href="licenses.txt" target="_blank">{t.licenses}</a>
        <button className="button is-quiet" onClick={() => setAsks(true)}>{t.signOut}</button>
      </div>
    </Dialog>
  );
}

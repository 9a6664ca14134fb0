/** The sections that have no tab on a phone, and the user's own settings. */
import { askForPasskey, canUsePasskeys, isCancelled } from "../../app/accounts/passkeys.ts";
import { change } from "../api.ts";
import { ActionButton, Select } from "../parts/controls.tsx";
import { Icon } from "../parts/icon.tsx";
import { Card, Page } from "../parts/page.tsx";
import { language, setLanguage, setTheme, theme, type Language, type Theme } from "../preferences.ts";
import { addressOf } from "../route.ts";
import { SECTIONS, TABS } from "../sections.ts";
import { callerName, signOut, useMay, useSession } from "../session.ts";
import { roles } from "../texts/access.ts";
import { t } from "../texts/common.ts";

async function allowPasskey(): Promise<string> {
  try {
    await change("/session/passkeys", { passkey: await askForPasskey() });
  } catch (error) {
    throw isCancelled(error) ? new Error(t.noPasskey) : error;
  }
  return roles.passkeyAllowed;
}

export function MorePage() {
  const [may, session] = [useMay(), useSession()];
  const leave = <ActionButton act={() => signOut().then(() => t.signedOut)}>{t.signOut}</ActionButton>;
  return (
    <Page title={session ? callerName(session) : t.you} help={session && `${t.roles[session.role]} · ${roles.may[session.role]}`}>
      <div className="card links">
        {SECTIONS.filter(({ right }) => may(right)).slice(TABS).map(({ name, icon }) => (
          <a key={name} className="only-phone" href={addressOf(name)}><Icon name={icon} />{t.pages[name]}</a>
        ))}
        <a href={addressOf("login")}><Icon name="laptop" />{t.pages.login}</a>
        <a href="/"><Icon name="thread" />{t.openChat}</a>
        <a href="/console/licenses.txt"><Icon name="file" />{t.licenses}</a>
      </div>
      <Card title={t.account} actions={<>{session?.user != null && canUsePasskeys() && <ActionButton act={allowPasskey}>{roles.allowPasskey}</ActionButton>}{leave}</>}>
        <div className="filters">
          <Select label={t.language} options={[["en", "English"], ["zh", "中文"]]} defaultValue={language} onChange={(event) => setLanguage(event.target.value as Language)} />
          <Select label={t.appearance} options={Object.entries(t.themes)} defaultValue={theme} onChange={(event) => setTheme(event.target.value as Theme)} />
        </div>
      </Card>
    </Page>
  );
}

/** The settings of an account: its password, its passkeys, its providers and its devices. */
import { useState } from "react";
import { useLoaded } from "../hooks.ts";
import { Icon, type IconName } from "../parts/icon.tsx";
import { Confirm, Dialog } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { useRights } from "../rights.ts";
import { call, isRefusal, readMethods, type Profile } from "./api.ts";
import { DeleteAccount } from "./delete.tsx";
import type { SignedInDevice } from "./device_rows.ts";
import { Devices } from "./devices.tsx";
import { Form, KnownName, PasswordField, passwordProblem, type Fields } from "./form.tsx";
import { ago, Item, readDevices, useList } from "./list.tsx";
import { addPasskey, canUsePasskeys } from "./passkeys.ts";
import { goToProvider } from "./providers.ts";
import { words } from "./texts.ts";

interface Passkey {
  readonly id: string;
  readonly label: string;
  readonly createdAt: number;
  readonly usedAt: number | null;
}
interface Provider {
  readonly name: string;
  readonly label: string;
  readonly attachedAs: string | null;
}

const readProviders = async (): Promise<readonly Provider[]> => (await call<{ providers: Provider[] }>("sign-in/providers")).providers;
const readPasskeys = async (): Promise<readonly Passkey[]> => (await call<{ passkeys: Passkey[] }>("sign-in/passkeys")).passkeys;

const thisDevice = async (): Promise<SignedInDevice | undefined> => (await readDevices()).find(({ current }) => current);

/** The rows in the settings, and the dialogs that they open. */
export function AccountSettings({ profile }: { profile: Profile }) {
  const w = words();
  const [shown, setShown] = useState<"password" | "passkeys" | "providers" | "devices">();
  const methods = useLoaded(readMethods, "").value;
  const { isGuest } = useRights();
  const usesPassword = profile.hasPassword && (methods?.passwords !== false || profile.role === "owner" || isGuest);
  const hasPasskeys = methods?.passkeys !== false && (usesPassword || profile.role !== null);
  const name = usesPassword ? profile.name : undefined;
  const close = (): void => setShown(undefined);
  const row = (icon: IconName, text: string, opens: typeof shown) => <button className="menu-item" onClick={() => setShown(opens)}><Icon name={icon} />{text}</button>;
  return (
    <>
      <div className="account-rows">
        {row("device", w.devices, "devices")}
        {usesPassword && row("lock", w.changePassword, "password")}
        {hasPasskeys && row("key", w.passkeys, "passkeys")}
        {methods !== undefined && methods.providers.length > 0 && row("link", w.providers, "providers")}
        {profile.role !== null && <a className="menu-item" href="/console/" target="_blank"><Icon name="settings" />{w.console}</a>}
        <DeleteAccount name={name} />
      </div>
      {shown === "devices" && <Devices onClose={close} />}
      {shown === "password" && <Password name={profile.name} onClose={close} />}
      {shown === "passkeys" && <Passkeys name={name} onClose={close} />}
      {shown === "providers" && <Providers name={name} onClose={close} />}
    </>
  );
}

function Password({ name, onClose }: { name: string; onClose: () => void }) {
  const w = words();
  const [isChanged, setChanged] = useState(false);
  return (
    <Dialog title={w.changePassword} onClose={onClose}>
      <p className={isChanged ? undefined : "quiet"} role="status">{isChanged ? w.passwordChanged : w.changePasswordHelp}</p>
      {isChanged ? <button className="button" autoFocus onClick={onClose}>{t.close}</button> : (
        <Form action={t.save} work={(fields) => call("sign-in/password", fields).then(() => setChanged(true))} explain={passwordProblem}>
          <KnownName name={name} />
          <PasswordField name="old" label={w.currentPassword} />
          <PasswordField label={w.newPassword} isNew />
        </Form>
      )}
    </Dialog>
  );
}

/** Only a new session may add a passkey or a provider: a stolen one must not get a lasting way in. */
const needsNewSession = (error: unknown): boolean => isRefusal(error, "sign_in_again") || isRefusal(error, "other_way");

/** Replaces this session with a new one. */
function SignInAgain({ name, onSignedIn }: { name: string; onSignedIn: () => void }) {
  const w = words();
  const work = async (fields: Fields): Promise<void> => {
    const old = await thisDevice();
    await call("sign-in", { ...fields, name });
    if (old !== undefined) await call("sign-in/sessions/end", { id: old.id });
    onSignedIn();
  };
  return <Form action={w.continue} work={work} explain={passwordProblem}><KnownName name={name} /><PasswordField label={w.password} autoFocus /></Form>;
}

interface WayInProps {
  /** The sign-in name, if the person can use a password. */
  readonly name: string | undefined;
  readonly onClose: () => void;
}

function Providers({ name, onClose }: WayInProps) {
  const w = words();
  const { items, state, isBusy, change } = useList(readProviders);
  /** The provider that waits for the password. */
  const [waiting, setWaiting] = useState<string>();
  const attach = (provider: string, mayAsk: boolean): void => {
    setWaiting(undefined);
    change(() => goToProvider(provider, "attach").catch((error: unknown) => (mayAsk && needsNewSession(error) ? setWaiting(provider) : Promise.reject(error))));
  };
  return (
    <Dialog title={w.providers} onClose={onClose}>
      <p className="quiet">{waiting === undefined ? w.providersHelp : w.confirmToAttach}</p>
      {waiting !== undefined && name !== undefined ? <SignInAgain name={name} onSignedIn={() => attach(waiting, false)} /> : (
        <ul className="account-list">
          {items.map(({ name: provider, label, attachedAs }) => (
            <Item key={provider} icon="link" title={label} below={attachedAs === null ? w.notAttached : w.attachedAs(attachedAs)}>
              {attachedAs === null && (
                <button className="button is-quiet" aria-label={`${w.attach}: ${label}`} aria-disabled={isBusy} onClick={() => attach(provider, name !== undefined)}>{w.attach}</button>
              )}
            </Item>
          ))}
        </ul>
      )}
      {state}
    </Dialog>
  );
}

function Passkeys({ name, onClose }: WayInProps) {
  const w = words();
  const { items, state, isBusy, change } = useList(readPasskeys);
  const [needsPassword, setNeedsPassword] = useState(false);
  const [asked, setAsked] = useState<(typeof items)[number]>();
  const add = (): void => change(async () => {
    setNeedsPassword(false);
    try {
      await addPasskey((await thisDevice())?.device || w.passkey);
    } catch (error) {
      if (name !== undefined && needsNewSession(error)) return setNeedsPassword(true);
      throw error instanceof DOMException && error.name === "InvalidStateError" ? new Error(w.hasPasskey) : error;
    }
  });
  return (
    <Dialog title={w.passkeys} onClose={onClose}>
      <p className="quiet">{needsPassword ? w.confirmFirst : name === undefined ? w.consolePasskeysHelp : w.passkeysHelp}</p>
      {needsPassword && name !== undefined ? <SignInAgain name={name} onSignedIn={add} /> : (
        <>
          <ul className="account-list">
            {items.map(({ id, label, createdAt, usedAt }, at) => (
              <Item key={id} icon="key" title={w.deviceName(label)} below={usedAt === null ? w.added(ago(createdAt)) : w.used(ago(usedAt))}>
                <button
                  className="button is-quiet" aria-label={`${w.remove}: ${w.deviceName(label)}`} aria-disabled={isBusy} onClick={() => setAsked(items[at])}
                >{w.remove}</button>
              </Item>
            ))}
          </ul>
          {state}
          {canUsePasskeys() ? <button className="button" aria-disabled={isBusy} onClick={add}>{w.addPasskey}</button> : <p>{w.browserLacksPasskeys}</p>}
        </>
      )}
      {asked && (
        <Confirm
          title={`${w.remove}: ${w.deviceName(asked.label)}`} help={w.removeWarning} action={w.remove} onClose={() => setAsked(undefined)}
          onConfirm={() => change(() => call("sign-in/passkeys/remove", { id: asked.id }))}
        />
      )}
    </Dialog>
  );
}

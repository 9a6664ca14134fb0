/** The sign-in: a password, a passkey, a provider, or the link of a development cluster. */
import { useEffect, useState } from "react";
import { readMethods, type Methods } from "../app/accounts/api.ts";
import { askForPasskey, canUsePasskeys, isCancelled } from "../app/accounts/passkeys.ts";
import { goToProvider, takeProviderAnswer } from "../app/accounts/providers.ts";
import type { SignInMethods } from "./answers.ts";
import { useWork } from "./api.ts";
import { call, messageOf, statusOf } from "./http.ts";
import { Button, Copyable, Field, textOf } from "./parts/controls.tsx";
import { Failure } from "./parts/page.tsx";
import { language, setLanguage } from "./preferences.ts";
import { replaceAddress } from "./route.ts";
import { ADMIN, showSignIn, signIn } from "./session.ts";
import { t } from "./texts/common.ts";

/** Takes the key of a development cluster out of the address. */
function takeKey(): string | undefined {
  const key = /^#key=(.+)/.exec(location.hash)?.[1];
  if (key !== undefined) replaceAddress("#/");
  return key;
}

/** Signs in with the key or the provider's answer in the address, if there is one. */
export function signInByAddress(): Promise<void> | undefined {
  if (passkeyLink() !== undefined) return Promise.resolve(showSignIn());
  const [key, provider] = [takeKey(), takeProviderAnswer()];
  if (key === undefined && provider === undefined) return undefined;
  return signIn({ key, provider }).catch((error: unknown) => showSignIn(messageOf(error)));
}

async function withPassword(form: FormData): Promise<void> {
  try {
    await signIn({ name: textOf(form, "name") || undefined, password: String(form.get("password") ?? "") });
  } catch (error) {
    throw statusOf(error) === 401 ? new Error(t.wrongPassword) : error;
  }
}

/** The owner's link in the address, which allows a passkey for the console. */
const passkeyLink = (): string | undefined => /^#passkey=(.+)/.exec(location.hash)?.[1];

async function withPasskey(): Promise<void> {
  try {
    const link = passkeyLink();
    await signIn({ passkey: await askForPasskey(), link });
    if (link !== undefined) replaceAddress("#/");
  } catch (error) {
    throw isCancelled(error) ? new Error(t.noPasskey) : error;
  }
}

export function SignIn({ notice }: { notice: string | undefined }) {
  const [situation, setSituation] = useState<SignInMethods>();
  const [methods, setMethods] = useState<Methods>();
  const { isBusy, error, run } = useWork();
  useEffect(() => {
    document.title = t.product;
    // Without these answers the page offers the password alone, and a sign-in shows what is wrong.
    call<SignInMethods>(`${ADMIN}/sign-in`).then(setSituation, () => undefined);
    readMethods().then(setMethods, () => undefined);
  }, []);
  const isKnown = situation?.user != null;
  const hasPasskeys = methods?.passkeys === true && canUsePasskeys();
  const hasLink = passkeyLink() !== undefined;
  const onlyPasskey = hasLink || situation?.needs_passkey === true;
  const usualHelp = situation?.development === true ? t.developmentHelp : t.signInHelp;
  return (
    <main className="entrance">
      <div className="card">
        <img src="/console/icon.svg" alt="" width={48} height={48} />
        <h1>{t.product}</h1>
        <p className="quiet">{hasLink ? t.passkeyLinkHelp : onlyPasskey ? t.onlyPasskeyHelp : usualHelp}</p>
        {situation?.development === true && <Copyable value="folkmoot console" />}
        <Failure error={error ?? (isBusy ? undefined : notice)} />
        {!onlyPasskey && (
          <form className="stack" onSubmit={(event) => { event.preventDefault(); const form = new FormData(event.currentTarget); run(() => withPassword(form)); }}>
            <Field label={t.signInName} help={isKnown ? t.nameOptional : undefined} name="name" autoComplete="username" required={!isKnown} autoFocus />
            <Field label={t.password} name="password" type="password" autoComplete="current-password" required />
            <Button type="submit" look="main" isBusy={isBusy}>{t.signIn}</Button>
          </form>
        )}
        {(hasPasskeys || onlyPasskey) && <Button onClick={() => run(withPasskey)}>{t.withPasskey}</Button>}
        {!onlyPasskey && methods?.providers.map(({ name, label }) => <Button key={name} onClick={() => run(() => goToProvider(name, "console"))}>{t.withProvider(label || name)}</Button>)}
      </div>
      <button type="button" className="link-button" lang={language === "zh" ? "en" : "zh"} onClick={() => setLanguage(language === "zh" ? "en" : "zh")}>
        {language === "zh" ? "English" : "中文"}
      </button>
    </main>
  );
}

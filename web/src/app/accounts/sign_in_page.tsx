/** Signing in with a password, a passkey, a provider, or the operator's own page. */
import { useEffect, useState } from "react";
import { signInLink, type Config } from "../account.ts";
import { hasScreenKeyboard, useLoaded } from "../hooks.ts";
import { Icon } from "../parts/icon.tsx";
import { t } from "../preferences.ts";
import { call, isRefusal, readMethods, type SignedIn } from "./api.ts";
import { Form, NameField, PasswordField, useAccountWork } from "./form.tsx";
import { Page } from "./page.tsx";
import { askForPasskey, canUsePasskeys } from "./passkeys.ts";
import { finishAtProvider, ProviderButtons, providerProblem } from "./provider_buttons.tsx";
import { takeProviderAnswer } from "./providers.ts";
import { words } from "./texts.ts";

async function signInWithPasskey(): Promise<SignedIn> {
  const credential = await askForPasskey();
  return call<SignedIn>("sign-in/passkeys/finish", { credential }).catch((error: unknown) => {
    throw isRefusal(error, "passkey_refused") || isRefusal(error, "token_signature") ? new Error(words().unknownPasskey) : error;
  });
}

/** `notice` says why the person is here. */
export function SignInPage({ config, notice, onSignedIn }: { config: Config; notice: string | undefined; onSignedIn: (answer: SignedIn) => Promise<void> }) {
  const w = words();
  const { value: methods, error: unread } = useLoaded(readMethods, "");
  const [isOwner, setOwner] = useState(false);
  const { run, isBusy, problem } = useAccountWork();
  useEffect(() => {
    const proof = takeProviderAnswer();
    const refused = (error: unknown) => Promise.reject(new Error(providerProblem(error)));
    if (proof !== undefined) run(async () => onSignedIn(await finishAtProvider(proof).catch(refused)));
  }, []);
  // The form must not move while somebody types.
  if (methods === undefined && unread === undefined) return null;
  const [url, providers, arePasswordsOpen] = [config.signIn?.url, methods?.providers ?? [], methods?.passwords !== false];
  const hasForm = arePasswordsOpen || isOwner;
  const others = [
    url !== undefined && <a key="url" className="button is-quiet" {...signInLink(url)}>{w.signInWith(new URL(url, location.href).hostname)}</a>,
    hasForm && methods?.passkeys === true && canUsePasskeys() && (
      <button key="passkey" className="button is-quiet" aria-disabled={isBusy} onClick={() => run(async () => onSignedIn(await signInWithPasskey()))}><Icon name="key" />{w.withPasskey}</button>
    ),
    !hasForm && <button key="password" className="button is-quiet" onClick={() => setOwner(true)}>{w.withPassword}</button>,
  ].filter(Boolean);
  return (
    <Page title={config.team?.name || config.title}>
      {notice !== undefined && <p className="notice" role="status">{notice}</p>}
      <ProviderButtons providers={providers} />
      {hasForm && providers.length > 0 && <p className="or">{w.or}</p>}
      {hasForm && (
        <Form action={t.signIn} work={async (fields) => onSignedIn(await call("sign-in", fields))}>
          <NameField label={t.name} autoFocus={!hasScreenKeyboard()} />
          <PasswordField label={w.password} />
        </Form>
      )}
      {others.length > 0 && <div className="other-ways">{(hasForm || providers.length > 0) && <p className="or">{w.or}</p>}{others}</div>}
      {problem}
      <details><summary>{w.cannotSignIn}</summary>{arePasswordsOpen ? <><p>{w.forgotHelp}</p><p>{w.noAccountHelp}</p></> : <p>{w.providerHelp}</p>}</details>
    </Page>
  );
}

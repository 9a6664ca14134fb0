/** The pages of links. Opening one changes nothing, because mail scanners do that too: only the form uses the link. */
import { useState, type ReactNode } from "react";
import { read, write, type AccountLink, type Config } from "../account.ts";
import { hasScreenKeyboard, useLoaded } from "../hooks.ts";
import { Avatar } from "../parts/avatar.tsx";
import { tell } from "../parts/popover.tsx";
import { Problem } from "../parts/work.tsx";
import { dayAndTime, t } from "../preferences.ts";
import { useRoute } from "../route.ts";
import { call, isRefusal, readMethods, type SignedIn } from "./api.ts";
import { EmailField, Form, KnownName, NameField, PasswordField, problemOf } from "./form.tsx";
import { Page } from "./page.tsx";
import { ProviderButtons } from "./provider_buttons.tsx";
import { hasProviderAnswer } from "./providers.ts";
import { SignInPage } from "./sign_in_page.tsx";
import { words } from "./texts.ts";

interface LinkProps {
  readonly link: string;
  readonly onSignedIn: (answer: SignedIn) => Promise<void>;
}

/** Asks the node about a link. Until it is `found`, `instead` is what the page shows. */
function useLink<T>(route: string, link: string): { found: T | undefined; hasEnded: boolean; error: unknown; instead: ReactNode } {
  const [turn, setTurn] = useState(0);
  const { value: found, error } = useLoaded(() => call<T>(`sign-in/${route}/check`, { link }), turn);
  const instead = error !== undefined && (
    <Page title={words().notChecked}>
      <Problem text={problemOf(error)} />
      <button className="button" onClick={() => setTurn(turn + 1)}>{t.tryAgain}</button>
    </Page>
  );
  return { found, hasEnded: isRefusal(error, "link_ended") || isRefusal(error, "invalid"), error, instead };
}

function Ended({ help }: { help: string }) {
  const w = words();
  return <Page title={w.linkEnded}><p className="lead">{help}</p><a className="button" href={location.pathname}>{w.toChat}</a></Page>;
}

function OwnerPage({ link, onSignedIn, warning }: LinkProps & { warning: ReactNode }) {
  const w = words();
  const { found, hasEnded, instead } = useLink<{ first: boolean }>("owner", link);
  if (hasEnded) return <Ended help={w.ownerLinkEnded} />;
  if (found === undefined) return instead;
  return (
    <Page title={found.first ? w.setUp : w.becomeOwner}>
      <p className="lead">{found.first ? w.setUpHelp : w.becomeOwnerHelp}</p>
      {warning}
      <Form action={found.first ? w.start : w.continue} work={async (fields) => onSignedIn(await call("sign-in/owner", { ...fields, link }))}>
        <NameField label={t.yourName} help={w.nameHelp} autoFocus={!hasScreenKeyboard()} />
        <PasswordField label={w.password} isNew />
        {found.first && <label>{w.team}<input className="field" name="team" required maxLength={64} autoComplete="organization" dir="auto" /><small>{w.teamHelp}</small></label>}
        <EmailField />
      </Form>
    </Page>
  );
}

function PasswordPage({ link, onSignedIn, warning }: LinkProps & { warning: ReactNode }) {
  const w = words();
  const { found, hasEnded, instead } = useLink<{ name: string }>("password-link", link);
  if (hasEnded) return <Ended help={w.passwordLinkEnded} />;
  if (found === undefined) return instead;
  return (
    <Page title={w.choosePassword}>
      <p className="lead">{w.yourSignInName(found.name)}</p>
      {warning}
      <Form action={w.saveAndSignIn} work={async (fields) => onSignedIn(await call("sign-in/password-link", { ...fields, link }))}>
        <KnownName name={found.name} />
        <PasswordField label={w.newPassword} isNew autoFocus />
      </Form>
    </Page>
  );
}

function InvitationPage({ link, onSignedIn, config }: LinkProps & { config: Config }) {
  const w = words();
  const { found, hasEnded, error: refusal, instead } = useLink<{ group: string; name: string; members: number; approval: boolean; kind?: string | null; untilAt?: number | null }>("invitation", link);
  const { value: methods, error } = useLoaded(readMethods, "");
  const [hasAccount, setHasAccount] = useState(false);
  // The address keeps the link, so that the app shows the group after the sign-in.
  if (isRefusal(refusal, "link_for_accounts")) return <SignInPage config={config} notice={w.invitationNeedsAccount} onSignedIn={onSignedIn} />;
  if (hasEnded) return <SignInPage config={config} notice={w.invitationEnded} onSignedIn={onSignedIn} />;
  if (found === undefined) return instead;
  // A newcomer must not begin with a password before the providers show.
  if (methods === undefined && error === undefined) return null;
  const [name, providers] = [found.name || t.noName, methods?.providers ?? []];
  if (hasAccount) return <SignInPage config={config} notice={w.signInToJoin(name)} onSignedIn={onSignedIn} />;
  return (
    <Page title={name} above={w.invitedTo} picture={<Avatar id={found.group} name={found.name} size={64} group />}>
      <p className="lead">{t.memberCount(found.members)}{found.approval && <><br />{w.approval}</>}{found.kind === "guest" && <><br />{w.asGuest(found.untilAt ? dayAndTime(found.untilAt) : undefined)}</>}</p>
      <ProviderButtons providers={providers} />
      {(methods?.passwords !== false || found.kind === "guest") && (
        <>
          {providers.length > 0 && <p className="or">{w.or}</p>}
          <Form action={found.approval ? w.createAndAsk : w.createAndJoin} work={async (fields) => onSignedIn(await call("sign-in/invitation", { ...fields, link }))}>
            <NameField label={t.yourName} help={w.nameHelp} autoFocus={providers.length === 0 && !hasScreenKeyboard()} />
            <PasswordField label={w.password} isNew />
            <EmailField />
          </Form>
        </>
      )}
      <button className="button is-quiet" onClick={() => setHasAccount(true)}>{w.haveAccount}</button>
    </Page>
  );
}

/** Whoever made a password link could also have used it, so the person learns of each one. */
function tellOfPasswordLink({ user, passwordLinkAt }: SignedIn, isKnown: boolean): void {
  const key = `folkmoot password link of ${user}`;
  if (passwordLinkAt === null || read(key) === passwordLinkAt) return;
  write(key, passwordLinkAt);
  if (!isKnown) tell(words().passwordLinkMade(new Date(passwordLinkAt).toLocaleDateString(t.language, { dateStyle: "long" })), undefined, t.close);
}

/** The page that the address asks for. `current`: the name of the user who is signed in now. */
export function AccountPages({ config, link, notice, current, onSignedIn }: {
  config: Config; link: AccountLink | undefined; notice: string | undefined; current: string | undefined;
  onSignedIn: (answer: SignedIn) => Promise<void>;
}) {
  const invitation = useRoute().link;
  const [isFromProvider] = useState(hasProviderAnswer);
  const signedIn = (answer: SignedIn): Promise<void> => {
    tellOfPasswordLink(answer, link?.kind === "password");
    return onSignedIn(answer);
  };
  const warning = current !== undefined && <p className="notice">{words().signsOut(current)}</p>;
  if (link?.kind === "owner") return <OwnerPage link={link.secret} warning={warning} onSignedIn={signedIn} />;
  if (link?.kind === "password") return <PasswordPage link={link.secret} warning={warning} onSignedIn={signedIn} />;
  if (invitation !== undefined && !isFromProvider) return <InvitationPage key={invitation} link={invitation} config={config} onSignedIn={signedIn} />;
  return <SignInPage config={config} notice={notice} onSignedIn={signedIn} />;
}

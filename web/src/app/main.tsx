/** Starts the app: signs the user in, connects, and keeps the app for visits without a connection. */
import { Suspense, useEffect, useState } from "react";
import { createRoot } from "react-dom/client";
import {
  chooseAccount, isUnasked, linkIn, namesAccount, readConfig, remember, remembered, rememberedConfig, storeName, takeFromAddress, withKeptStore,
  type Account, type Config, type Ending,
} from "./account.ts";
import type { SignedIn } from "./accounts/api.ts";
import { signOutOfConsole } from "./accounts/console_cookie.ts";
import { accountOfCookie, beginSession, endSession, finishSignOut } from "./accounts/cookie.ts";
import { decryptStore, isStoreEncrypted, resumeEncryption, StillEncryptedError } from "./accounts/encrypted_store.ts";
import { hasAnswerToAttach, hasProviderAnswer, takeProviderAnswer } from "./accounts/providers.ts";
import { App } from "./app.tsx";
import { followPreferences } from "./appearance.ts";
import { ChatProvider } from "./chat.ts";
import { HostProvider } from "./host.ts";
import { Boundary } from "./parts/boundary.tsx";
import { Confirm } from "./parts/early_confirm.tsx";
import { lazyPart, loadLaterStyles } from "./parts/lazy.ts";
import { clearNotes, tell } from "./parts/toasts.tsx";
import { t, usePreferences } from "./preferences.ts";
import { go, readAddress, wholePage } from "./route.ts";
import { Session, SessionProvider } from "./session.ts";
import { nextGeneration } from "./set_aside.ts";

// Most visits never load them.
const AccountPages = lazyPart(() => import("./accounts/link_pages.tsx"), "AccountPages");
const SignIn = lazyPart(() => import("./sign_in.tsx"), "SignIn");
const LeaveKeys = lazyPart(() => import("./encryption/leave.tsx"), "LeaveKeys");
const StillEncrypted = lazyPart(() => import("./accounts/still_encrypted.tsx"), "StillEncrypted");
const StillSignedIn = lazyPart(() => import("./accounts/still_signed_in.ts"), "StillSignedIn");

const NO_CONFIG: Config = { title: "Folkmoot", signIn: null };

/** The remembered user, unless their store is encrypted: only a node can say that they are signed in again. */
function returningAccount(): Account | undefined {
  const account = remembered();
  return account && isStoreEncrypted(storeName(withKeptStore(account))) ? undefined : account;
}

async function tellOfSetAsideStore(): Promise<void> {
  tell((await import("./accounts/texts.ts")).words().storeSetAside, undefined, t.close);
}

/** Signs in, and connects with the rights of this account. */
function connect(account: Account, config: Config, onEnded: (ending: Ending) => void): Session {
  remember(account);
  // Firefox asks the user about it, so it waits until there is something to keep.
  void navigator.storage?.persist?.();
  const session = new Session(account, config, onEnded);
  const { client } = session.chat;
  client.on("state", (state) => {
    if (state !== "refused" || client.error?.name !== "wrong_store") return;
    void session.changeStore().then(() => location.reload());
  });
  return session;
}

function Start() {
  const { language } = usePreferences();
  const [config, setConfig] = useState<Config>();
  const [session, setSession] = useState<Session>();
  const [isReady, setReady] = useState(false);
  /** The account of a link, until the user has said whether they want it. */
  const [offered, setOffered] = useState<Account>();
  /** The same for the answer of a provider, which arrived while somebody was signed in. */
  const [arrival, setArrival] = useState<object>();
  const [hasOldAnswer, setOldAnswer] = useState(false);
  const [link, setLink] = useState(() => linkIn(location.hash));
  const [ending, setEnding] = useState<Ending>();
  /** While the user's store cannot be decrypted: sets it aside, and continues with another one. */
  const [skipStore, setSkipStore] = useState<() => void>();
  const [onLeft, setOnLeft] = useState<(leaves: boolean) => void>();
  useEffect(() => {
    if (session === undefined) return;
    session.leaveKeys = async () => !session.chat.keys.isHeld || new Promise<boolean>((resolve) => setOnLeft(() => resolve)).finally(() => setOnLeft(undefined));
    return () => setOnLeft(undefined);
  }, [session]);
  const enter = async (signedIn: Account, known = config): Promise<void> => {
    const account = withKeptStore(signedIn);
    try {
      await decryptStore(storeName(account), account.unsentKey);
    } catch (error) {
      const { keyId = storeName(account), otherKeyId } = error instanceof StillEncryptedError ? error : {};
      const skip = (): Promise<void> => enter({ ...account, generation: nextGeneration(account, { ofStore: keyId, ofNode: otherKeyId ?? "" }) }, known);
      if (otherKeyId !== undefined) return skip().then(tellOfSetAsideStore);
      reportError(error);
      return setSkipStore(() => skip);
    }
    setSkipStore(undefined);
    setSession(connect(account, known ?? NO_CONFIG, (why) => {
      clearNotes(); // the next user must not see them
      setEnding(why);
      setSession(undefined);
    }));
  };
  const begin = async (): Promise<void> => {
    const [current, offer] = [returningAccount(), takeFromAddress()];
    readAddress();
    const answer = readConfig();
    const { account, question } = chooseAccount(current, offer, current === undefined && isUnasked(offer) ? (await answer)?.signIn : undefined);
    setOffered(question);
    if (current === undefined && account?.token !== undefined && offer?.state !== "right") tell(t.signedInAs(account.subject));
    // A user who was here before does not wait for the server.
    const known = (account && link === undefined ? rememberedConfig() : undefined) ?? (await answer);
    const found = account ?? (known?.signIn?.by === "account" ? await accountOfCookie() : undefined);
    setConfig(known);
    const [hasAnswer, isToAttach, proof] = [hasProviderAnswer(), hasAnswerToAttach(), found && takeProviderAnswer()];
    setOldAnswer(hasAnswer && found !== undefined && proof === undefined);
    if (proof !== undefined && isToAttach) void import("./accounts/attach.ts").then(({ finishAttaching }) => finishAttaching(proof));
    else setArrival(proof);
    if (found !== undefined) await enter(found, known);
    setReady(true);
  };
  useEffect(() => void begin(), []);
  useEffect(() => {
    const connected = (): void => void finishSignOut();
    addEventListener("online", connected);
    return () => removeEventListener("online", connected);
  }, []);
  // A link with another user in it, opened in this tab.
  useEffect(() => {
    const changed = ({ oldURL }: HashChangeEvent): void => {
      if (namesAccount(location.hash) || hasProviderAnswer() || (linkIn(location.hash) ?? linkIn(new URL(oldURL).hash)) !== undefined) location.reload();
    };
    addEventListener("hashchange", changed);
    return () => removeEventListener("hashchange", changed);
  }, []);
  if (!isReady) return null;
  if (skipStore !== undefined) return <Suspense><StillEncrypted onSkip={skipStore} /></Suspense>;
  const switchTo = async (account: Account): Promise<void> => {
    if (session === undefined) {
      setOffered(undefined);
      return enter(account);
    }
    if (!(await session.leaveKeys())) return;
    await Promise.all([session.forget(), session.account.profile && endSession()]);
    remember(account);
    location.replace(location.pathname);
  };
  const signedIn = async (answer: SignedIn): Promise<void> => {
    const [account, consoleLeft] = [beginSession(answer), signOutOfConsole(answer.user)];
    // A link that was used leaves the address. Whoever waits for the admins keeps it, and reads there that they have asked.
    if (answer.asked !== true && (link !== undefined || answer.group)) go({ group: answer.group ?? undefined });
    if (session === undefined) {
      // Somebody may have signed in in another tab since this page was opened. That tab may be closed now.
      const former = returningAccount();
      if (former?.profile !== undefined && former.subject !== account.subject) {
        await new Session(withKeptStore(former), config ?? NO_CONFIG, () => {}).forget("replaced", true);
      }
      setLink(undefined);
      return enter(account);
    }
    const isSameUser = session.account.subject === account.subject;
    // The browser has the other user's cookie already, so there is no way back, and no sure way to check the recovery key.
    if (!isSameUser) await session.forget("replaced", true);
    remember({ ...account, generation: isSameUser ? session.account.generation : undefined });
    await consoleLeft;
    location.reload();
  };
  const name = session && (session.chat.subject || (session.chat.names.known(session.chat.me ?? "") ?? t.unknownPerson));
  const notice = ending && {
    "signed out": t.sessionEnded, "new password": t.sessionEnded, "new server": t.sessionEnded, replaced: t.sessionEnded, disabled: t.accountDisabled, expired: t.guestEnded,
    deleted: t.accountDeleted, "maybe deleted": t.deletionUnconfirmed,
  }[ending];
  return (
    <>
      {config?.signIn?.by === "account" && (session === undefined || link !== undefined) ? (
        <Suspense><AccountPages config={config} link={link} notice={notice} current={name} onSignedIn={signedIn} /></Suspense>
      ) : session === undefined ? <Suspense><SignIn config={config} onRetry={() => void begin()} onSignedIn={enter} /></Suspense> : (
        <SessionProvider value={session}>
          <ChatProvider value={session.chat}><App key={language} />{hasOldAnswer && <Suspense><StillSignedIn onTold={() => setOldAnswer(false)} /></Suspense>}</ChatProvider>
        </SessionProvider>
      )}
      {session !== undefined && onLeft !== undefined && <ChatProvider value={session.chat}><Suspense><LeaveKeys hasSessions={session.account.profile !== undefined} onEnd={onLeft} /></Suspense></ChatProvider>}
      {offered !== undefined && (
        <Confirm
          title={t.switchSure(offered.subject)} help={name === undefined ? t.switchHelp : `${t.switchHelp} ${t.switchSignsOut(name)}`}
          action={t.switchAccount} onClose={() => setOffered(undefined)} onConfirm={() => void switchTo(offered)}
        />
      )}
      {arrival !== undefined && name !== undefined && (
        <Confirm
          title={t.arrivalSure} help={`${t.arrivalHelp} ${t.switchSignsOut(name)}`} action={t.signIn} onClose={() => setArrival(undefined)}
          onConfirm={() => void import("./accounts/attach.ts").then(({ finishSignIn }) => finishSignIn(arrival, signedIn))}
        />
      )}
    </>
  );
}

resumeEncryption().catch(reportError);
await followPreferences();
const place = document.getElementById("root");
if (place !== null) createRoot(place).render(<HostProvider value={wholePage}><Boundary><Start /></Boundary></HostProvider>);
loadLaterStyles("later.css");
// Browsers refuse it where the certificate is not trusted. The app works without it.
navigator.serviceWorker?.register("worker.js").catch(() => {});

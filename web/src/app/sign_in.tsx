/** The page for users who are not signed in. */
import { useState } from "react";
import { renewed, signInLink, type Account, type Config } from "./account.ts";
import { Problem, useWork } from "./parts/work.tsx";
import { t } from "./preferences.ts";

export function SignIn({ config, onSignedIn, onRetry }: { config: Config | undefined; onSignedIn: (account: Account) => Promise<void>; onRetry: () => void }) {
  const [name, setName] = useState("");
  const { isBusy, problem, submit } = useWork();
  const signIn = config?.signIn;
  const signInByName = async (): Promise<void> => onSignedIn(await renewed({ subject: name.trim() }, { by: "name" }));
  return (
    <main className="sign-in">
      <img src="icon.svg" alt="" width={72} height={72} />
      <h1>{config?.title ?? "Folkmoot"}</h1>
      {config === undefined ? (
        <><p>{t.noServer}</p><button className="button" onClick={onRetry}>{t.tryAgain}</button></>
      ) : signIn?.by === "name" ? (
        <form className="form" onSubmit={submit(signInByName)}>
          <p>{t.signInByName}</p>
          <input
            className="field" autoFocus value={name} placeholder={t.yourName} aria-label={t.yourName} maxLength={64} autoComplete="username"
            autoCapitalize="none" autoCorrect="off" spellCheck={false} onChange={(event) => setName(event.target.value)}
          />
          <Problem text={problem} />
          <button className="button" disabled={name.trim() === "" || isBusy}>{t.signIn}</button>
        </form>
      ) : signIn?.by === "url" ? (
        <><p>{t.signInByUrl}</p><a className="button" {...signInLink(signIn.url)}>{t.signIn}</a></>
      ) : <p>{t.signInNowhere}</p>}
    </main>
  );
}

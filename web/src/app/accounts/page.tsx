/** The frame of the pages that people see before they are signed in. */
import { useEffect, useSyncExternalStore, type ReactNode } from "react";
import { LOST_UNSENT, read } from "../account.ts";
import { setPreferences, t } from "../preferences.ts";
import { SIGN_OUT_EVENT, waitingSignOut } from "./cookie.ts";
import { words } from "./texts.ts";

function followSignOut(changed: () => void): () => void {
  addEventListener(SIGN_OUT_EVENT, changed);
  return () => removeEventListener(SIGN_OUT_EVENT, changed);
}

export function Page({ title, above, picture, children }: { title: string; above?: string; picture?: ReactNode; children: ReactNode }) {
  useEffect(() => void (document.title = title), [title]);
  const waiting = useSyncExternalStore(followSignOut, waitingSignOut);
  const [other, label] = t.language === "zh" ? (["en", "English"] as const) : (["zh", "中文"] as const);
  return (
    <main className="account-page">
      <div>
        <header>
          {picture ?? <img src="icon.svg" alt="" width={56} height={56} />}
          {above !== undefined && <p className="quiet">{above}</p>}
          <h1 dir="auto">{title}</h1>
        </header>
        {read<boolean>(LOST_UNSENT) && <p className="notice" role="status">{words().lostUnsent}</p>}
        {waiting && <p className="notice" role="status">{waiting === "unsent" ? words().signOutUnsent : words().signOutDelayed}</p>}
        {children}
      </div>
      <button className="link-button" lang={other} onClick={() => void setPreferences({ language: other })}>{label}</button>
    </main>
  );
}

import { useState } from "react";
import { signInLink } from "./account.ts";
import { ConnectionState } from "./connection_state.tsx";
import { useEvents } from "./hooks.ts";
import { Confirm } from "./parts/early_confirm.tsx";
import { Icon } from "./parts/icon.tsx";
import { t } from "./preferences.ts";
import { useSession } from "./session.ts";

/** Says why nothing arrives. */
export function Connection() {
  const session = useSession();
  const { chat: { client }, config } = session;
  const [asks, setAsks] = useState(false);
  useEvents(client, "state", "error");
  if (client.state === "online" || !session.signInNeeded) return <ConnectionState />;
  return (
    <div className="connection is-bad" role="status">
      <Icon name="alert" size={18} /><span>{t.signInAgain}</span>
      {config.signIn?.url !== undefined && <a className="button" {...signInLink(config.signIn.url)}>{t.signIn}</a>}
      {config.signIn?.by === "account" && <button className="button" onClick={() => setAsks(true)}>{t.signOut}</button>}
      {asks && <Confirm title={t.signOut} help={t.signOutHelp} action={t.signOut} onClose={() => setAsks(false)} onConfirm={() => void session.signOut()} />}
    </div>
  );
}

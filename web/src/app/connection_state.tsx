import { useEffect, useState } from "react";
import { useChat } from "./chat.ts";
import { useEvents } from "./hooks.ts";
import { Icon } from "./parts/icon.tsx";
import { reason, t } from "./preferences.ts";

/** A short loss of the connection needs no sign, in milliseconds. */
const PATIENCE_MS = 1_500;

/** Says that the client has no connection, or that the server refuses it. */
export function ConnectionState() {
  const { client } = useChat();
  useEvents(client, "state", "error");
  const [isLong, setLong] = useState(false);
  const isOnline = client.state === "online";
  useEffect(() => {
    if (isOnline) return setLong(false);
    const timer = setTimeout(() => setLong(true), PATIENCE_MS);
    return () => clearTimeout(timer);
  }, [isOnline]);
  if (client.state === "refused") return <div className="connection is-bad" role="status"><Icon name="alert" size={18} /><span>{t.refused(reason(client.error))}</span></div>;
  if (isOnline || !isLong) return null;
  return <div className="connection" role="status"><Icon name="offline" size={18} /><span><strong>{t.offline}.</strong> {!client.isVisitor && t.offlineHelp}</span></div>;
}

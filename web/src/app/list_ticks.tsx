/** In the list of conversations: whether somebody has read the last message, which is the user's own. */
import { useEffect, useState } from "react";
import { readReceipts } from "../../../client-sdk/web/src/members.ts";
import { useChat } from "./chat.ts";
import { useEvents, useLooking } from "./hooks.ts";
import { useNames } from "./names.ts";
import { Icon } from "./parts/icon.tsx";
import { t } from "./preferences.ts";
import { type Folkmoot, groupIdBytes } from "./sdk.ts";
import { receiversOf } from "./timeline/readers.ts";

/** Delay before a row's first request, so that rows that only scroll past send none. */
const PAUSE_MS = 400;
/**
 * First interval at which a row polls for readers; it then grows. No server reports readers in a group that is not
 * open.
 */
const POLL_MS = 30_000;

/** The last message that is known to be read, by the id of the group. */
const readSeqs = new WeakMap<Folkmoot, Map<string, number>>();

export function Ticks({ group: id, seq }: { group: string; seq: number }) {
  const chat = useChat();
  const { client } = chat;
  const group = chat.openGroups.find((one) => one.id === id);
  useEvents(group, "cursors");
  useEvents(client, "state");
  const known = readSeqs.get(client) ?? new Map<string, number>();
  readSeqs.set(client, known);
  const [, setAnswered] = useState(0);
  const { hasReceipts } = useNames();
  const isRead = known.get(id) === seq || (group !== undefined && receiversOf(group, seq, false).length > 0);
  const asks = useLooking(client) && client.state === "online" && hasReceipts && !isRead;
  useEffect(() => {
    if (!asks) return;
    let [wait, isOver] = [POLL_MS, false];
    const ask = async (): Promise<void> => {
      const answer = await readReceipts(client, groupIdBytes(id), [seq]).catch(() => undefined);
      if (isOver) return;
      // The sender is one of the readers.
      if ((answer?.readers.get(seq) ?? 0) > 1) {
        known.set(id, seq);
        return setAnswered(seq);
      }
      timer = setTimeout(ask, wait);
      wait = Math.min(2 * wait, 20 * POLL_MS);
    };
    let timer = setTimeout(ask, PAUSE_MS);
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, [client, known, id, seq, asks]);
  const showsRead = isRead && hasReceipts;
  return (
    <span className={showsRead ? "ticks is-read" : "ticks"} role="img" aria-label={showsRead ? t.read : t.sent}>
      <Icon name={showsRead ? "eye" : "check"} size={16} />
    </span>
  );
}

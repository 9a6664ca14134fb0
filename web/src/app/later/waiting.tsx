/** A line above the composer while messages are scheduled, and their list. */
import { useEffect, useMemo, useReducer, useState } from "react";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { plain } from "../markup.ts";
import { inWords } from "../media/files.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { copy, Dialog, tell } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { Scheduled, type ScheduledMessage } from "../sdk_extras.ts";
import { scheduledChanges } from "./changes.ts";
import { words } from "./texts.ts";
import { ChooseTime, timeInWords, whyFailed } from "./time.tsx";

/** No push reports a refusal, so the list asks again this long after a message was due. */
const ASK_AFTER_MS = 3_000;
/** Timers cannot wait for a year. */
const WAIT_MOST_MS = 3_600_000;

function useScheduled(group: Group, scheduled: Scheduled): readonly ScheduledMessage[] {
  const { client } = useChat();
  const [messages, setMessages] = useState<readonly ScheduledMessage[]>([]);
  const [turn, askAgain] = useReducer((count: number) => count + 1, 0);
  useEvents(client, "state");
  useEffect(() => scheduledChanges.on("change", askAgain), []);
  useEffect(() => group.on("entries", (entries) => entries.some(({ header, sender }) => header.scheduled && sender === group.me) && askAgain()), [group]);
  useEffect(() => {
    let [isCurrent, timer] = [true, 0];
    const show = (list: readonly ScheduledMessage[]): void => {
      if (!isCurrent) return;
      setMessages(list);
      const next = list.find(({ error }) => error === undefined);
      if (next !== undefined) timer = window.setTimeout(askAgain, Math.min(WAIT_MOST_MS, Math.max(0, next.time - Date.now()) + ASK_AFTER_MS));
    };
    scheduled.list().then(show, () => {}); // the next session asks again
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [scheduled, turn, client.state === "online"]);
  return messages;
}

export function WaitingMessages({ group }: { group: Group }) {
  const { client } = useChat();
  const scheduled = useMemo(() => new Scheduled(client, group.id), [client, group]);
  const messages = useScheduled(group, scheduled);
  const [isOpen, setOpen] = useState(false);
  const [moved, setMoved] = useState<bigint>();
  const [first] = messages;
  useEffect(() => setOpen((now) => now && first !== undefined), [first]);
  if (first === undefined) return null;
  const isRefused = messages.some(({ error }) => error !== undefined);
  const attempt = (work: Promise<void>): void => void work.catch((error: unknown) => tell(whyFailed(error))).finally(() => scheduledChanges.report());
  return (
    <>
      <button type="button" className={isRefused ? "scheduled-line is-refused" : "scheduled-line"} onClick={() => setOpen(true)}>
        <Icon name={isRefused ? "alert" : "clock"} size={16} />{isRefused ? words().refused : words().waiting(messages.length, timeInWords(first.time))}
      </button>
      {isOpen && (
        <Dialog title={words().title} onClose={() => setOpen(false)}>
          <ul className="scheduled-list">
            {messages.map(({ id, time, text, attachments, error }) => (
              <li key={id}>
                <p dir="auto">{plain(inWords({ text, attachments, poll: undefined, packet: undefined }))}</p>
                <div>
                  <small className={error === undefined ? "grow quiet" : "grow is-refused"}>{error === undefined ? timeInWords(time) : words().notSent(reason(error))}</small>
                  <IconButton icon="send" label={words().sendNow} onClick={() => attempt(scheduled.move(id, 0))} />
                  <IconButton icon="clock" label={words().changeTime} onClick={() => setMoved(id)} />
                  {text !== "" && <IconButton icon="copy" label={t.copy} onClick={() => void copy(text)} />}
                  <IconButton icon="trash" label={words().remove} onClick={() => attempt(scheduled.cancel(id))} />
                </div>
              </li>
            ))}
          </ul>
        </Dialog>
      )}
      {moved !== undefined && <ChooseTime title={words().changeTime} help={words().sendHelp} onTime={(time) => scheduled.move(moved, time)} onClose={() => setMoved(undefined)} />}
    </>
  );
}

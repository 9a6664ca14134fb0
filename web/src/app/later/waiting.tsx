/** A line above the composer while messages are scheduled, and their list. */
import { useEffect, useMemo, useReducer, useState } from "react";
import { useChat } from "../chat.ts";
import { draftKey } from "../composer/drafts.ts";
import { useExcerpts } from "../friends/blocked.tsx";
import { useEvents, useLoaded } from "../hooks.ts";
import { plain } from "../markup.ts";
import { inWords } from "../media/files.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Confirm, copy, Dialog, tell } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { Scheduled, type ScheduledMessage } from "../sdk_extras.ts";
import { scheduledChanges } from "./changes.ts";
import { words } from "./texts.ts";
import { ChooseTime, timeInWords, whyFailed } from "./time.tsx";

/** A push can be lost, so the list also asks again this long after a message was due. */
const ASK_AFTER_MS = 3_000;
/** Timers cannot wait for a year. */
const WAIT_MOST_MS = 3_600_000;

function useScheduled(group: Group, scheduled: Scheduled): readonly ScheduledMessage[] {
  const { client } = useChat();
  const [messages, setMessages] = useState<readonly ScheduledMessage[]>([]);
  const [turn, askAgain] = useReducer((count: number) => count + 1, 0);
  useEvents(client, "state");
  const isOnline = client.state === "online";
  useEffect(() => scheduledChanges.on("change", askAgain), []);
  useEffect(() => group.on("scheduled", askAgain), [group]);
  useEffect(() => {
    if (!isOnline) return; // a request would wait for the session, whose opening of the group may have the answer
    let [isCurrent, timer] = [true, 0];
    const show = (list: readonly ScheduledMessage[]): void => {
      if (!isCurrent) return;
      setMessages(list);
      const next = list.find(({ error }) => error === undefined);
      if (next !== undefined) timer = window.setTimeout(askAgain, Math.min(WAIT_MOST_MS, Math.max(0, next.time - Date.now()) + ASK_AFTER_MS));
    };
    scheduled.list({ cached: true }).then(show, () => {}); // the next session asks again
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [scheduled, turn, isOnline]);
  return messages;
}

function InThread({ group, root }: { group: Group; root: number }) {
  useEvents(group.view, "change");
  const excerptOf = useExcerpts(group.id);
  const { value } = useLoaded(() => group.message(root), group.view.get(root) ?? root);
  return <small className="scheduled-place quiet" dir="auto"><Icon name="thread" size={14} /><span className="grow">{words().inThread(value === undefined ? "" : excerptOf(value))}</span></small>;
}

/** A thread lists its own messages, and the group all. */
export function WaitingMessages({ group, thread, onEdit }: {
  group: Group; thread: number | undefined;
  /** `isRestored`: the user began this edit at an earlier visit. */
  onEdit: (message: ScheduledMessage, isRestored: boolean) => void;
}) {
  const { client, drafts } = useChat();
  const scheduled = useMemo(() => new Scheduled(client, group.id), [client, group]);
  const messages = useScheduled(group, scheduled).filter((message) => thread === undefined || message.thread === thread);
  const [isOpen, setOpen] = useState(false);
  const [moved, setMoved] = useState<ScheduledMessage>();
  const [asked, setAsked] = useState<bigint>();
  const begun = messages.find(({ id }) => String(id) === drafts.get(draftKey(group, thread))?.scheduled);
  useEffect(() => void (begun !== undefined && onEdit(begun, true)), [begun?.id]);
  const [first] = messages;
  useEffect(() => setOpen((now) => now && first !== undefined), [first]);
  if (first === undefined) return null;
  const isRefused = messages.some(({ error }) => error !== undefined);
  const attempt = (work: Promise<void>): void => void work.catch((error: unknown) => tell(whyFailed(error))).finally(() => scheduledChanges.report());
  return (
    <>
      <button type="button" className={isRefused ? "scheduled-line is-refused" : "scheduled-line"} onClick={() => setOpen(true)}>
        <Icon name={isRefused ? "alert" : "sendLater"} size={16} />{isRefused ? words().refused : words().waiting(messages.length, timeInWords(first.time))}
      </button>
      {isOpen && (
        <Dialog title={words().title} onClose={() => setOpen(false)}>
          <ul className="scheduled-list">
            {messages.map((message) => {
              const { id, time, text, error } = message;
              return (
                <li key={id}>
                  {message.thread !== undefined && thread === undefined && <InThread group={group} root={message.thread} />}
                  <p dir="auto">{plain(inWords({ ...message, poll: undefined, packet: undefined }))}</p>
                  <div>
                    <small className={error === undefined ? "grow quiet" : "grow is-refused"}>{error === undefined ? timeInWords(time) : words().notSent(reason(error))}</small>
                    <IconButton icon="send" label={t.sendNow} onClick={() => attempt(scheduled.move(id, 0))} />
                    <IconButton icon="edit" label={t.edit} onClick={() => { setOpen(false); onEdit(message, false); }} />
                    <IconButton icon="calendar" label={words().changeTime} onClick={() => setMoved(message)} />
                    {text !== "" && error !== undefined && <IconButton icon="copy" label={t.copy} onClick={() => void copy(text)} />}
                    <IconButton icon="trash" label={words().remove} onClick={() => setAsked(id)} />
                  </div>
                </li>
              );
            })}
          </ul>
        </Dialog>
      )}
      {moved !== undefined && (
        <ChooseTime title={words().changeTime} help={words().sendHelp} initial={moved.time} onTime={(time) => scheduled.move(moved.id, time)} onClose={() => setMoved(undefined)} />
      )}
      {asked !== undefined && <Confirm title={words().removeSure} action={words().remove} onClose={() => setAsked(undefined)} onConfirm={() => attempt(scheduled.cancel(asked))} />}
    </>
  );
}

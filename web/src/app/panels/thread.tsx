/** A thread: its first message, the replies, and a place to write another one. */
import { useCallback, useEffect, useRef, useState } from "react";
import { useChat } from "../chat.ts";
import { Composer, type ComposerHandle } from "../composer/composer.tsx";
import { useAbout } from "../composer/about.ts";
import { useEvents, useLoaded, useLooking } from "../hooks.ts";
import { useMe } from "../names.ts";
import { t } from "../preferences.ts";
import type { Group, Message } from "../sdk.ts";
import { ActionsProvider, useActions } from "../timeline/actions.ts";
import { useBubbles } from "../timeline/bubbles.ts";
import { MessageRow, OutgoingRow, WaitingRow } from "../timeline/message.tsx";
import { useReaders } from "../timeline/readers.ts";
import { continues, Rows } from "../timeline/rows.ts";
import { markRepliesSeen } from "../timeline/threads.tsx";

export function Thread({ group, root }: { group: Group; root: number }) {
  useEvents(group, "outbox", "presence", "members", "cursors");
  useEvents(group.view, "change");
  const chat = useChat();
  const { uploads } = chat;
  useEvents(uploads, "change");
  const me = useMe();
  const bubbles = useBubbles(group);
  const outer = useActions();
  const [about, setAbout] = useAbout(group, root);
  const composer = useRef<ComposerHandle>(null);
  const end = useRef<HTMLDivElement>(null);
  const rows = useRef(new Rows()).current;
  const first = useLoaded(() => group.message(root), root).value;
  // The view may not reach back to the first replies. The server has all of them.
  const [older, setOlder] = useState<{ messages: readonly Message[]; more: boolean }>({ messages: [], more: false });
  const load = useCallback(async (before?: number) => {
    try {
      const page = await group.thread(root, before === undefined ? {} : { before });
      setOlder((now) => ({ messages: before === undefined ? page.messages : [...page.messages, ...now.messages], more: page.more }));
    } catch {
      // Without a connection, the thread has what the timeline has.
    }
  }, [group, root]);
  useEffect(() => void load(), [load]);

  const bySeq = new Map(older.messages.map((message) => [message.seq, message]));
  for (const message of group.view.messages) if (message.thread === root) bySeq.set(message.seq, message);
  const replies = [...bySeq.values()].filter((message) => !message.recalled).sort((a, b) => a.seq - b.seq);
  const all = rows.of(replies, group.outgoing, root, uploads.waiting(group));
  const start = group.view.get(root) ?? first;
  useEffect(() => void end.current?.scrollIntoView({ block: "end" }), [all.length]);
  const isLooking = useLooking(chat.client);
  const latest = replies.at(-1);
  useEffect(() => {
    if (isLooking && latest !== undefined) markRepliesSeen(chat, group, [latest]);
  }, [chat, group, isLooking, latest]);
  const countReaders = useReaders(group, me, [start, ...replies].flatMap((message) => (message !== undefined && message.sender === me ? [message.seq] : [])));
  const readersOf = ({ sender, seq }: Message): number | undefined => (sender === me ? countReaders(seq) : undefined);

  const actions = {
    ...outer,
    reply: (message: Message) => setAbout({ kind: "reply", message }),
    edit: (message: Message) => setAbout({ kind: "edit", message }),
  };
  const quotedBy = ({ replyTo }: { replyTo: number | undefined }) => (replyTo === undefined ? undefined : bySeq.get(replyTo) ?? group.view.get(replyTo));
  return (
    <ActionsProvider value={actions}>
      <div className={`thread${bubbles}`}>
        {start !== undefined && <MessageRow group={group} message={start} isContinued={false} quoted={undefined} readers={readersOf(start)} inThread />}
        <div className="thread-count">{replies.length === 0 ? t.threadEmpty : t.replies(Math.max(replies.length, start?.replies ?? 0))}</div>
        {older.more && <button className="link-button" onClick={() => void load(replies[0]?.seq)}>{t.more}</button>}
        {all.map((row, at) => {
          if (row.kind === "events" || row.kind === "tentative" || row.kind === "notice") return null;
          const isContinued = continues(row, all[at - 1], me);
          if (row.kind === "waiting") return <WaitingRow key={row.key} group={group} waiting={row.waiting} isContinued={isContinued} quoted={quotedBy({ replyTo: row.waiting.post.replyTo })} />;
          return row.kind === "outgoing"
            ? <OutgoingRow key={row.key} group={group} outgoing={row.outgoing} time={row.time} isContinued={isContinued} quoted={quotedBy(row.outgoing)} />
            : <MessageRow key={row.key} group={group} message={row.message} isContinued={isContinued} quoted={quotedBy(row.message)} readers={readersOf(row.message)} inThread />;
        })}
        <div ref={end} />
      </div>
      <Composer
        ref={composer} group={group} about={about} onAbout={setAbout} thread={root} placeholder={t.writeReply} onSent={() => {}}
        lastOwn={() => replies.findLast((message) => message.sender === me)}
      />
    </ActionsProvider>
  );
}

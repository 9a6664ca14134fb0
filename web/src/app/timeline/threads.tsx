/** Replies in threads are not in the timeline. A line at its end leads to those that the user has not read. */
import { useEffect, useMemo, useRef } from "react";
import { useChat, type Chat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { plain } from "../markup.ts";
import { inWords } from "../media/files.ts";
import { useMe, useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { t } from "../preferences.ts";
import type { Group, Message } from "../sdk.ts";
import { useActions } from "./actions.ts";
import { unreadReplies } from "./unread.ts";

/** Threads that have a line. The next ones move up when the user has read these. */
const SHOWN_MOST = 3;

/** Notes that the user has seen these replies, and all earlier ones of their threads. */
export function markRepliesSeen({ threadMarks }: Chat, group: Group, replies: readonly Message[]): void {
  const { seen = {}, unreadAfter = group.readTo ?? 0 } = threadMarks.get(group.id) ?? {};
  const marks = [...Object.entries(seen), ...replies.map(({ thread, seq }) => [String(thread), seq] as const)]
    .filter(([, seq]) => seq > unreadAfter).sort(([, a], [, b]) => a - b);
  threadMarks.update(group.id, { seen: marks.length === 0 ? undefined : Object.fromEntries(marks) });
}

/** The unread replies among the loaded messages. `read` is undefined until the read position is known. */
export function useUnreadReplies(group: Group, read: number | undefined): readonly Message[] {
  const { threadMarks, client } = useChat();
  const me = useMe();
  useEvents(threadMarks, "change");
  const { messages } = group.view;
  const { seen, unreadAfter } = threadMarks.get(group.id) ?? {};
  /** Where the unread replies began at the last render, if there were any. */
  const pending = useRef<number>(undefined);
  const isMovedByWriting = read !== undefined && group.view.get(read)?.sender === me;
  const after = unreadAfter ?? (isMovedByWriting ? pending.current : undefined) ?? read;
  const replies = useMemo(
    () => (after === undefined ? [] : unreadReplies(messages, after, seen, me).filter(({ sender }) => !client.people.contacts.get(sender).blocked)),
    [client, messages, after, seen, me],
  );
  const hasReplies = replies.length > 0;
  useEffect(() => {
    pending.current = hasReplies ? after : undefined;
    if (read !== undefined && messages.length > 0) threadMarks.update(group.id, { unreadAfter: hasReplies && after !== read ? after : undefined });
  }, [threadMarks, group, hasReplies, after, read, messages.length > 0]);
  return replies;
}

export function UnreadThreads({ group, replies }: { group: Group; replies: readonly Message[] }) {
  const chat = useChat();
  const { openThread } = useActions();
  const senderName = useSenderNames(group);
  const threads = new Map<number, { count: number; latest: Message }>();
  for (const latest of replies) threads.set(latest.thread ?? 0, { count: (threads.get(latest.thread ?? 0)?.count ?? 0) + 1, latest });
  return [...threads].slice(-SHOWN_MOST).map(([root, { count, latest }], at) => (
    <div key={root} className="above unread-thread">
      <button className="above-text" onClick={() => openThread(root)}>
        <Icon name="thread" size={18} />
        <span className="above-line" dir="auto"><strong>{t.newReplies(count)}</strong> · {senderName(latest)}: {plain(inWords(latest))}</span>
      </button>
      {at === 0 && <IconButton icon="check" label={t.markThreadsRead} onClick={() => markRepliesSeen(chat, group, replies)} />}
    </div>
  ));
}

/** Replies in threads are not in the timeline. A line at its end leads to those that the user has not read. */
import { useEffect, useMemo, useRef } from "react";
import { useChat, type Chat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { useHost } from "../host.ts";
import { plain } from "../markup.ts";
import { inWords } from "../media/files.ts";
import { useMe, useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { t } from "../preferences.ts";
import type { Group, Message } from "../sdk.ts";
import { useActions } from "./actions.ts";
import { unreadReplies, type Threads } from "./unread.ts";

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

export function UnreadThreads({ group, threads }: { group: Group; threads: Threads }) {
  const chat = useChat();
  const { go } = useHost();
  const { openThread } = useActions();
  const senderName = useSenderNames(group);
  const all = [...threads.values()];
  const [only] = all;
  if (only === undefined) return null;
  const count = all.reduce((sum, thread) => sum + thread.count, 0);
  const { latest } = only;
  return (
    <div className="above unread-thread">
      <button className="above-text" onClick={() => (all.length > 1 ? go({ group: group.id, panel: "threads" }) : openThread(latest.thread ?? 0))}>
        <Icon name="thread" size={18} />
        <span className="above-line">
          {all.length > 1 ? <strong>{t.newRepliesIn(count, all.length)}</strong>
            : <><strong>{t.newReplies(count)}</strong> · <bdi>{senderName(latest)}</bdi>: <bdi>{plain(inWords(latest))}</bdi></>}
        </span>
      </button>
      <IconButton icon="check" label={t.markThreadsRead} onClick={() => markRepliesSeen(chat, group, all.map((thread) => thread.latest))} />
    </div>
  );
}

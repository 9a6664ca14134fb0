/** Updates or closes notifications, including pushed ones, when their messages are edited, removed or read. */
import type { Conversation } from "../sdk.ts";

/** The `data` of a notification. The service worker opens the group and the thread. */
export interface Subject {
  /** Null if a push is about several groups. */
  readonly group: string | null;
  readonly thread?: number | undefined;
  /** The message whose text the notification shows. */
  readonly seq?: number | undefined;
  /** How many messages a push is about. */
  readonly messages?: number | undefined;
}

type Notifier = Pick<ServiceWorkerRegistration, "getNotifications" | "showNotification">;
type ReadText = (group: string, seq: number) => Promise<{ text: string; isEdited: boolean } | undefined>;

const subjectOf = ({ data }: Notification): Subject => ({ group: null, ...data });

/**
 * Updates the notifications of `onlyGroup`, or of all groups. If a message cannot be read now, its notification stays
 * until the next attempt.
 */
export async function reviseNotifications(
  notifier: Notifier,
  list: readonly Conversation[],
  read: ReadText,
  onlyGroup?: string,
): Promise<void> {
  const revise = async (old: Notification): Promise<void> => {
    const { tag, title, body, icon } = old;
    const data = subjectOf(old);
    const { seq } = data;
    if (data.group === null || seq === undefined || data.group !== (onlyGroup ?? data.group)) return;
    const now = await read(data.group, seq);
    // Meanwhile the user may have closed it, or a newer one may have replaced it.
    const [shown] = await notifier.getNotifications({ tag });
    if (shown?.body !== body || JSON.stringify(shown.data) !== JSON.stringify(old.data)) return;
    // A push can be ahead of what the page knows.
    const isAhead = data.messages !== undefined && (list.find(({ group }) => group === data.group)?.headSeq ?? 0) < seq;
    if (now === undefined && !isAhead) shown.close();
    else if (now?.isEdited && now.text !== body)
      await notifier.showNotification(title, { body: now.text, tag, icon, data, silent: true });
  };
  await Promise.allSettled((await notifier.getNotifications({})).map(revise));
}

/**
 * Closes the notifications whose messages were read between two states of the list. One state is not enough: a push can
 * be ahead of the list.
 */
export async function closeRead(
  notifier: Notifier,
  before: readonly Conversation[],
  now: readonly Conversation[],
): Promise<void> {
  const inThreads = ({ threads = 0, threadMentions = 0 }: Conversation) => threads + threadMentions > 0;
  const inTimeline = ({ unread, mentions, mentionsAll = 0, muted, notify }: Conversation) =>
    mentions + (muted || notify === "mentions" ? mentionsAll : unread) > 0;
  const anywhere = (one: Conversation) => inThreads(one) || inTimeline(one);
  for (const shown of await notifier.getNotifications({})) {
    const { group, thread, messages, seq = 0 } = subjectOf(shown);
    if (messages !== undefined && now.some((one) => one.group === group && (one.headSeq ?? seq) < seq)) continue;
    const hasEnded = (isUnread: typeof anywhere): boolean => {
      const matches = (one: Conversation) => one.group === (group ?? one.group) && isUnread(one);
      return before.some(matches) && !now.some(matches);
    };
    if (hasEnded(anywhere) || (messages === 1 && hasEnded(thread ? inThreads : inTimeline))) shown.close();
  }
}

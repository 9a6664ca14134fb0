/** Replies in threads are not in the timeline. A line at its end leads to those that the user has not read. */
import { useMemo } from "react";
import { useChat } from "../chat.ts";
import { useExcerpts } from "../friends/blocked.tsx";
import { useEvents } from "../hooks.ts";
import { useHost } from "../host.ts";
import { useMe, useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { tellFailure } from "../parts/toasts.tsx";
import { t } from "../preferences.ts";
import { Emitter, type Group } from "../sdk.ts";
import { useActions } from "./actions.ts";
import { unreadThreads, type UnreadThreads } from "./unread.ts";

/**
 * In a group that does not count threads apart, replies are read together with the timeline. Until the user leaves the
 * group, the app still points to those that were new.
 */
class Visit extends Emitter<{ change: undefined }> {
  /** The read position when the user opened the group. */
  after: number | undefined;
  /** How far the user has read threads since, by their first message. */
  seen: ReadonlyMap<number, number> = new Map();

  change(after: number | undefined, seen = this.seen): void {
    Object.assign(this, { after, seen });
    this.emit("change", undefined);
  }
}

const visits = new WeakMap<Group, Visit>();

export function visitOf(group: Group): Visit {
  const visit = visits.get(group) ?? new Visit();
  visits.set(group, visit);
  return visit;
}

export function useUnreadThreads(group: Group): UnreadThreads {
  const { contacts } = useChat().client.people;
  const me = useMe();
  const visit = visitOf(group);
  useEvents(visit, "change");
  useEvents(group.threads, "change");
  const [{ messages }, { followed }, { after = Infinity, seen }] = [group.view, group.threads, visit];
  return useMemo(
    () => unreadThreads(followed.values(), messages, after, seen, me, (user) => contacts.get(user).blocked),
    [followed, messages, after, seen, me, contacts],
  );
}

/** The user has seen a thread up to this seq. */
export function markThreadRead(group: Group, root: number, seq: number): void {
  const visit = visitOf(group);
  visit.change(visit.after, new Map(visit.seen).set(root, seq));
  const { threads, entries, readTo = Infinity } = group;
  // A mark that a server refuses leaves the thread unread, which the user sees.
  if (threads.loaded ? threads.followed.has(root) : group.knownSettings?.threadsApart !== false) threads.markRead(root, seq, { keepMentions: true }).catch(() => {});
  // Replies that count in the group are read too, up to the first unread message outside this thread.
  const unread = (entries[0]?.seq ?? Infinity) > readTo + 1 ? [] : entries.filter((one) => one.seq > readTo && one.seq <= seq && one.header.countable);
  const other = unread.findIndex(({ header }) => Number(header.thread) !== root);
  const last = (other < 0 ? unread : unread.slice(0, other)).at(-1);
  if (last !== undefined) group.markSeen(last.seq, { keepMentions: true });
}

export function markAllThreadsRead(group: Group): void {
  visitOf(group).change(group.tip?.seq);
  // The mark below misses the replies that count in the group.
  group.markMentionsSeen(group.view.messages.flatMap(({ seq, thread, alsoInGroup }) => (thread === undefined || alsoInGroup ? [] : [seq])));
  if (group.threads.followed.size > 0) group.threads.markAllRead().catch(tellFailure);
}

export function UnreadThreadsLine({ group, threads }: { group: Group; threads: UnreadThreads }) {
  const { go } = useHost();
  const { openThread } = useActions();
  const senderName = useSenderNames(group);
  const excerptOf = useExcerpts(group.id);
  const all = [...threads.values()];
  const [only] = all;
  if (only === undefined) return null;
  const count = all.reduce((sum, thread) => sum + thread.count, 0);
  const latest = group.view.get(only.last);
  return (
    <div className="above unread-thread">
      <button className="above-text" onClick={() => (all.length > 1 ? go({ group: group.id, panel: "threads" }) : openThread(only.root))}>
        <Icon name={all.some(({ hasMention }) => hasMention) ? "at" : "thread"} size={18} />
        <span className="above-line">
          {all.length > 1 ? <strong>{t.newRepliesIn(count, all.length)}</strong>
            : <><strong>{t.newReplies(count)}</strong>{latest !== undefined && <> · <bdi>{senderName(latest)}</bdi>: <bdi>{excerptOf(latest)}</bdi></>}</>}
        </span>
      </button>
      <IconButton icon="check" label={t.markThreadsRead} onClick={() => markAllThreadsRead(group)} />
    </div>
  );
}

/** The threads of a group: first those with unread replies or a draft, and then the others, each time the latest first. */
import { useMemo, useState } from "react";
import { useChat } from "../chat.ts";
import { useExcerpts } from "../friends/blocked.tsx";
import { useMessage } from "../group/messages.ts";
import { useEvents } from "../hooks.ts";
import { plain } from "../markup.ts";
import { useSenderNames } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Icon } from "../parts/icon.tsx";
import { reason, short, t } from "../preferences.ts";
import { badge, type Group } from "../sdk.ts";
import { useActions } from "../timeline/actions.ts";
import { words } from "../timeline/texts.ts";
import { draftsInThreads } from "../timeline/thread_drafts.tsx";
import { markAllThreadsRead, useUnreadThreads } from "../timeline/threads.tsx";
import type { UnreadThread } from "../timeline/unread.ts";

const PAGE = 500;
const SHOWN_AT_ONCE = 30;

export function Threads({ group }: { group: Group }) {
  const { client, drafts } = useChat();
  const { contacts } = client.people;
  const draftsVersion = useEvents(drafts, "change");
  const drafted = useMemo(() => draftsInThreads(drafts, group), [drafts, group, draftsVersion]);
  useEvents(group.view, "change");
  const [shown, setShown] = useState(SHOWN_AT_ONCE);
  const [older, setOlder] = useState<{ isLoading: boolean; problem?: string }>({ isLoading: false });
  const loadOlder = (): void => {
    setOlder({ isLoading: true });
    group.loadOlder(PAGE).then(() => setOlder({ isLoading: false }), (error: unknown) => setOlder({ isLoading: false, problem: reason(error) }));
  };
  const unread = useUnreadThreads(group);
  const [{ messages }, { followed }] = [group.view, group.threads];
  const all = useMemo(() => {
    /** The latest reply of each thread. */
    const latest = new Map<number, number>([...drafted.keys()].map((root) => [root, root]));
    for (const { root, lastReply } of followed.values()) if (lastReply !== undefined) latest.set(root, lastReply);
    for (const { seq, thread, recalled, sender } of messages) {
      if (thread !== undefined && !recalled && !contacts.get(sender).blocked) latest.set(thread, seq);
    }
    const rank = (root: number): number => Number(unread.has(root) || drafted.has(root)) + Number(unread.get(root)?.hasMention === true);
    return [...latest].sort(([a, lastOfA], [b, lastOfB]) => rank(b) - rank(a) || lastOfB - lastOfA);
  }, [messages, followed, unread, contacts, drafted]);
  return (
    <div className="found thread-list">
      {unread.size > 0 && <button className="link-button" onClick={() => markAllThreadsRead(group)}>{t.markThreadsRead}</button>}
      <ul>
        {all.slice(0, shown).map(([root, last]) => (
          <ThreadLine key={root} group={group} root={root} last={last} draft={drafted.get(root)} unread={unread.get(root)} isFollowed={followed.get(root)?.isFollowed === true} />
        ))}
      </ul>
      <p className="panel-help" role="status">{older.isLoading ? t.loading : older.problem ?? (all.length === 0 && words().noThreads)}</p>
      {all.length > shown ? <button className="link-button" onClick={() => setShown(shown + SHOWN_AT_ONCE)}>{t.more}</button>
        : !group.complete && !older.isLoading && <button className="link-button" onClick={loadOlder}>{words().olderThreads}</button>}
    </div>
  );
}

function ThreadLine({ group, root, last, draft, unread, isFollowed }: {
  group: Group; root: number; last: number; draft: string | undefined; unread: UnreadThread | undefined; isFollowed: boolean;
}) {
  const { openThread } = useActions();
  const senderName = useSenderNames(group);
  const [first, latest] = [useMessage(group, root), useMessage(group, last)];
  const excerptOf = useExcerpts(group.id);
  const face = first ?? latest;
  return (
    <li>
      <button className={unread === undefined ? "found-item" : "found-item is-unread"} onClick={() => openThread(root)}>
        <Avatar id={face?.sender ?? ""} name={face === undefined ? "" : senderName(face)} size={36} />
        <span className="two-lines">
          <span className="line">
            <strong dir="auto">{first === undefined ? t.thread : excerptOf(first)}</strong>
            {isFollowed && <span title={words().following}><Icon name="bell" size={14} /></span>}
            {latest !== undefined && <time>{short(latest.time)}</time>}
          </span>
          <span className="line">
            <span className="last">
              {draft !== undefined && unread === undefined ? <><span className="draft">{t.draft}: </span><bdi>{plain(draft)}</bdi></>
                : latest !== undefined && <><bdi>{senderName(latest)}</bdi>: <bdi>{excerptOf(latest)}</bdi></>}
            </span>
            {unread?.hasMention === true && <span className="badge is-mention" title={t.mentionCount(1)}>@</span>}
            {unread !== undefined && <span className="badge" role="img" aria-label={t.unreadCount(badge(unread.count))}>{badge(unread.count)}</span>}
          </span>
        </span>
      </button>
    </li>
  );
}

/** The threads of a group: first those with unread replies, and then the others, each time the latest first. */
import { useEffect, useMemo, useState } from "react";
import { useChat } from "../chat.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import { plain } from "../markup.ts";
import { inWords } from "../media/files.ts";
import { useMe, useSenderNames } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { reason, short, t } from "../preferences.ts";
import { badge, type Group, type Message } from "../sdk.ts";
import { useActions } from "../timeline/actions.ts";
import { markRepliesSeen } from "../timeline/threads.tsx";
import { byThread, readOrJoined, unreadReplies } from "../timeline/unread.ts";

const PAGE = 500;
/** Pages that the list loads by itself to find all unread replies. */
const PAGES_MOST = 50;
const SHOWN_AT_ONCE = 30;

const en = { none: "No threads here. To begin one, choose “Reply in a thread” at a message.", older: "Look for older threads" };
const zh: typeof en = { none: "这里还没有话题。在消息菜单中选择在话题中回复即可开始。", older: "查找更早的话题" };

export function Threads({ group }: { group: Group }) {
  const words = t.language === "zh" ? zh : en;
  const chat = useChat();
  const me = useMe();
  useEvents(group, "cursors", "members");
  useEvents(group.view, "change");
  useEvents(chat.threadMarks, "change");
  const [shown, setShown] = useState(SHOWN_AT_ONCE);
  const [loads, setLoads] = useState<{ pages: number; isBusy: boolean; problem?: string }>({ pages: 0, isBusy: false });
  const { seen, unreadAfter } = chat.threadMarks.get(group.id) ?? {};
  const after = unreadAfter ?? (group.readTo === undefined ? Infinity : readOrJoined(group.readTo, group.members.get(me ?? "")?.joined ?? 0, group.entries, me));
  const loadOlder = (): void => {
    const pages = loads.pages + 1;
    setLoads({ pages, isBusy: true });
    group.loadOlder(PAGE).then(() => setLoads({ pages, isBusy: false }), (error: unknown) => setLoads({ pages, isBusy: false, problem: reason(error) }));
  };
  const lacksUnread = !group.complete && (group.entries[0]?.seq ?? 0) > after + 1 && loads.pages < PAGES_MOST && loads.problem === undefined;
  useEffect(() => {
    if (lacksUnread && !loads.isBusy) loadOlder();
  });

  const { messages } = group.view;
  const { contacts } = chat.client.people;
  const replies = useMemo(
    () => messages.filter(({ thread, recalled, sender }) => thread !== undefined && !recalled && !contacts.get(sender).blocked),
    [messages, contacts],
  );
  const unread = useMemo(() => byThread(unreadReplies(replies, after, seen, me)), [replies, after, seen, me]);
  const all = useMemo(
    () => [...byThread(replies)].sort(([a, first], [b, second]) => Number(unread.has(b)) - Number(unread.has(a)) || second.latest.seq - first.latest.seq),
    [replies, unread],
  );
  const isLoading = lacksUnread || loads.isBusy;
  return (
    <div className="found thread-list">
      {unread.size > 0 && (
        <button className="link-button" disabled={isLoading} onClick={() => markRepliesSeen(chat, group, [...unread.values()].map(({ latest }) => latest))}>
          {t.markThreadsRead}
        </button>
      )}
      <ul>
        {all.slice(0, shown).map(([root, { latest }]) => <ThreadLine key={root} group={group} root={root} latest={latest} unread={unread.get(root)?.count ?? 0} />)}
      </ul>
      <p className="panel-help" role="status">{isLoading ? t.loading : loads.problem ?? (all.length === 0 && words.none)}</p>
      {all.length > shown ? <button className="link-button" onClick={() => setShown(shown + SHOWN_AT_ONCE)}>{t.more}</button>
        : !group.complete && !isLoading && <button className="link-button" onClick={loadOlder}>{words.older}</button>}
    </div>
  );
}

function ThreadLine({ group, root, latest, unread }: { group: Group; root: number; latest: Message; unread: number }) {
  const { openThread } = useActions();
  const senderName = useSenderNames(group);
  const loaded = useLoaded(() => group.message(root), root).value;
  const first = group.view.get(root) ?? loaded;
  return (
    <li>
      <button className={unread > 0 ? "found-item is-unread" : "found-item"} onClick={() => openThread(root)}>
        <Avatar id={(first ?? latest).sender} name={senderName(first ?? latest)} size={36} />
        <span className="two-lines">
          <span className="line">
            <strong dir="auto">{first === undefined ? t.thread : first.recalled ? t.recalledShort : plain(inWords(first))}</strong><time>{short(latest.time)}</time>
          </span>
          <span className="line">
            <span className="last"><bdi>{senderName(latest)}</bdi>: <bdi>{plain(inWords(latest))}</bdi></span>
            {unread > 0 && <span className="badge" role="img" aria-label={t.unreadCount(badge(unread))}>{badge(unread)}</span>}
          </span>
        </span>
      </button>
    </li>
  );
}

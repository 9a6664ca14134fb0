/** The mentions, answers and followed threads of the user: first the unread ones. */
import { useEffect, useState } from "react";
import { readCallSummary } from "../../../../client-sdk/web/src/calls/read.ts";
import { CallIcon } from "../calls/icon.tsx";
import { lineWords } from "../calls/line_texts.ts";
import { isMissed, outcomeOf } from "../calls/outcome.ts";
import { useChat, useConversations } from "../chat.ts";
import { useExcerpts } from "../friends/blocked.tsx";
import { useLoaded } from "../hooks.ts";
import { useParser } from "../markup.ts";
import { isolated, useMe, useNames, withBotLabel } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { reason, short, t } from "../preferences.ts";
import { go } from "../route.ts";
import { badge, type Conversation, type InboxItem } from "../sdk.ts";
import { type InboxState, watchInbox } from "../sdk_extras.ts";
import { threadTargets } from "../timeline/thread_target.ts";
import { words } from "./texts.ts";

const SHOWN_AT_ONCE = 50;

const keyOf = ({ group, seq }: InboxItem): string => `${group} ${seq}`;
const isCall = ({ message, thread }: InboxItem): boolean => message?.call !== undefined && thread === undefined;

/** The texts for the calls that the user has not answered, by the `keyOf` their item. */
function useMissedCalls(items: readonly InboxItem[]): ReadonlyMap<string, string> | undefined {
  const { client } = useChat();
  const calls = items.filter(isCall);
  const read = async (item: InboxItem): Promise<[string, string][]> => {
    const call = await readCallSummary(client, item.group, item.seq).catch(() => undefined);
    // A call whose state is unknown stays in the list.
    if (call === undefined || call.endedAt === 0) return call?.own ? [] : [[keyOf(item), lineWords().call]];
    const { text } = outcomeOf(call, { isCaller: false, isDirect: false, wasRung: true });
    return isMissed(call) ? [[keyOf(item), text]] : [];
  };
  const load = async () => new Map((await Promise.all(calls.map(read))).flat());
  return useLoaded(load, calls.map((item) => `${keyOf(item)} ${item.unread}`).join()).value;
}

export function Items() {
  const { client } = useChat();
  const { contacts } = client.people;
  const conversations = useConversations();
  const [{ page, error }, setState] = useState<InboxState>({});
  useEffect(() => watchInbox(client, setState), [client]);
  const problem = error && reason(error);
  const [shown, setShown] = useState(SHOWN_AT_ONCE);
  useParser();
  const byId = new Map(conversations.map((one) => [one.group, one]));
  const missed = useMissedCalls(page?.items ?? []);
  const items = (page?.items ?? [])
    .filter((item) => !isCall(item) || item.unread > 0 || missed?.has(keyOf(item)))
    .filter(
      ({ group, message, unread }) => byId.has(group) && (unread > 0 || !contacts.get(message?.sender ?? "").blocked),
    )
    .sort((a, b) => Number(b.unread > 0) - Number(a.unread > 0));
  const section = (title: string, isUnread: boolean) => {
    const own = items.slice(0, shown).filter(({ unread }) => unread > 0 === isUnread);
    return (
      own.length > 0 && (
        <section aria-label={title}>
          <h2>{title}</h2>
          <ul>
            {own.map((item) => (
              <Item
                key={`${item.group} ${item.thread === undefined ? item.seq : `thread ${item.thread}`}`}
                item={item}
                conversation={byId.get(item.group)}
                call={isCall(item) ? (missed?.get(keyOf(item)) ?? lineWords().call) : undefined}
              />
            ))}
          </ul>
        </section>
      )
    );
  };
  const help = problem ?? (page?.unknown.length ? words().incomplete : undefined);
  return (
    <div className="inbox-items">
      {help !== undefined && (
        <p className="list-help" role="status">
          {help}
        </p>
      )}
      {page === undefined && problem === undefined && (
        <div role="status" aria-label={t.loading}>
          {[0, 1, 2].map((at) => (
            <div key={at} className="skeleton" />
          ))}
        </div>
      )}
      {section(words().unread, true)}
      {section(words().earlier, false)}
      {items.length > shown && <Button label={t.more} look="link" onClick={() => setShown(shown + SHOWN_AT_ONCE)} />}
      {page !== undefined && items.length === 0 && help === undefined && (
        <div className="empty">
          <Icon name="inbox" size={48} />
          <strong>{words().empty}</strong>
          <p>{words().emptyHelp}</p>
        </div>
      )}
      {page !== undefined && conversations.some((one) => one.hasArchive) && (
        <p className="list-help">{words().archived}</p>
      )}
    </div>
  );
}

interface ItemProps {
  item: InboxItem;
  conversation: Conversation | undefined;
  /** The text for the call's outcome, if the message is a call. */
  call: string | undefined;
}

function Item({ item, conversation, call }: ItemProps) {
  const { group, kind, seq, message, first, unread } = item;
  const names = useNames();
  const me = useMe();
  const excerptOf = useExcerpts(group);
  const sender = message?.sender ?? "";
  const name = message === undefined ? t.thread : names.get(sender) || message.nick || t.unknownPerson;
  // A thread reply that was also posted to the group opens in the group's timeline.
  const root = item.thread ?? (message?.alsoInGroup ? undefined : message?.thread);
  const open = (isAnswering: boolean): void => {
    // Without a mention, the thread opens at its first unread reply.
    if (root !== undefined) threadTargets.set({ group, root, seq: kind === "thread" ? undefined : seq, isAnswering });
    go(root === undefined ? { group, message: seq } : { group, panel: "thread", thread: root });
  };
  const place =
    root === undefined
      ? ""
      : first === undefined || first.recalled
        ? words().inSomeThread
        : words().inThread(isolated(excerptOf(first)));
  return (
    <li className={unread > 0 ? "inbox-item is-unread" : "inbox-item"}>
      <button type="button" className="found-item" onClick={() => open(false)}>
        <Avatar id={sender} name={name} size={40} />
        <span className="two-lines">
          <span className="line">
            <strong>
              <bdi>{sender === me ? t.you : withBotLabel(sender, name)}</bdi>
              {conversation?.peer === undefined && (
                <span className="quiet">
                  {" "}
                  · <bdi>{conversation?.name}</bdi>
                </span>
              )}
            </strong>
            {message !== undefined && <time>{short(message.time)}</time>}
          </span>
          <span className="line">
            {call === undefined ? (
              <Icon name={kind === "mention" ? "at" : kind === "answer" ? "reply" : "thread"} size={14} />
            ) : (
              <CallIcon name="phone" size={14} />
            )}
            <small className="last">
              {call ?? words()[kind]} {place}
            </small>
            {unread > 0 && (
              <span
                className={unread > 1 ? "badge" : "badge is-dot"}
                role="img"
                aria-label={t.unreadCount(badge(unread))}
              >
                {unread > 1 && badge(unread)}
              </span>
            )}
          </span>
          <span className="excerpt" dir="auto">
            {message === undefined ? t.originalGone : call === undefined && excerptOf(message)}
          </span>
        </span>
      </button>
      {root !== undefined && (
        <button type="button" className="link-button inbox-reply" onClick={() => open(true)}>
          <Icon name="reply" size={16} />
          {t.reply}
        </button>
      )}
    </li>
  );
}

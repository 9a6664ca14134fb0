/** Tells the user about new messages while the app is open: with a sound, a banner, or a notification of the page. */
import { useEffect, useRef, useState } from "react";
import { readCall } from "../../../../client-sdk/web/src/calls/read.ts";
import { notifies, readNewReplies, readNews } from "../../../../client-sdk/web/src/notify.ts";
import { type Chat, useChat } from "../chat.ts";
import { isUnread } from "../counts.ts";
import { SMALL_GROUP_MOST } from "../group/size.ts";
import { isElsewhere } from "../hooks.ts";
import { lastInWords } from "../media/files.ts";
import { useNames, withBotLabel } from "../names.ts";
import { showNotification, useNotifications } from "../notifications.ts";
import { Avatar } from "../parts/avatar.tsx";
import { IconButton } from "../parts/button.tsx";
import { tell } from "../parts/popover.tsx";
import { preferencesNow, t } from "../preferences.ts";
import { go, routeNow, useRoute } from "../route.ts";
import { CALL_TEXT, type Conversation, hlcMillis, isEncrypted } from "../sdk.ts";
import { threadTargets } from "../timeline/thread_target.ts";
import { isMarkedAsSaved, useTitle } from "../title.ts";
import {
  type Alert,
  currentLine,
  knownLine,
  onPossibleChange,
  watchAwaited,
  watchEditMentions,
  withMessage,
} from "./messages.ts";
import { type News, newsIn } from "./news.ts";
import { hasQuietHours, isQuiet } from "./quiet_time.ts";
import { playSound, prepareSound } from "./sound.ts";
import { words } from "./texts.ts";
import { UnfinishedAlerts } from "./unfinished.ts";
import { useUpdates } from "./updates.ts";

const BANNER_MS = 5_000;
/** Delay before a background tab alerts, because the user may be reading the message in another tab. */
const READ_ELSEWHERE_MS = 1_500;
/**
 * Time after connecting during which the list of conversations catches up. Thread replies that it reports meanwhile
 * cause no alert.
 */
const CATCH_UP_MS = 3_000;
/**
 * Maximum time by which an open group counts a reply before the list of conversations has its entry. The reply must not
 * alert twice.
 */
const SAME_REPLY_MS = 2_000;

async function isRinging(client: Chat["client"], group: string): Promise<boolean> {
  const call = await readCall(client, group).catch(() => undefined);
  return call !== undefined && call.ringMs > 0 && "RTCPeerConnection" in globalThis;
}

/**
 * Whether the user's settings for the conversation ask for a notification. `sizes` caches the number of members of each
 * group.
 */
async function isWanted({ client, me, openGroups }: Chat, news: News, sizes: Map<string, number>): Promise<boolean> {
  const { conversation, message, after, isMention, isInThread, unsureAfter } = news;
  const { group, peer, notify, muted } = conversation;
  // A ringing call has its own card and notification.
  if (message?.text === CALL_TEXT && (muted || (await isRinging(client, group)))) return false;
  const isBlocked = client.people.contacts.get(message?.sender ?? "").blocked;
  // An unread message among the saved ones is a reminder.
  const isOwn = message !== undefined && message.sender === me && !isMarkedAsSaved(conversation);
  const sender = isOwn ? "user" : isBlocked ? "blocked" : "member";
  const wants = (members: number, mentions: "user" | "all" | "nobody"): boolean =>
    notifies({ members, notify, muted, sender, mentions });
  if (unsureAfter !== undefined) {
    const replies = wants(2, "user") ? await readNewReplies(client, group, unsureAfter) : [];
    return replies.some((reply) => reply.sender !== me && !client.people.contacts.get(reply.sender).blocked);
  }
  if (isMention || isInThread || message === undefined) return wants(2, "user");
  if (peer !== undefined) return wants(2, "nobody");
  // Ask the server only if its answer can matter.
  if (!wants(2, "all")) return false;
  const size = openGroups.find(({ id }) => id === group)?.memberCount ?? sizes.get(group) ?? 0;
  if (size > SMALL_GROUP_MOST) return wants(size, news.isForAll ? "all" : "nobody");
  const { members, mentionsAll } = await readNews(client, group, after, message.seq);
  sizes.set(group, members);
  return wants(members, mentionsAll ? "all" : "nobody");
}

/** Calls `onNews` for each conversation in which a message arrives. Returns a function that unsubscribes. */
function watchNews({ client }: Chat, onNews: (news: News) => void): () => void {
  const byId = (list: readonly Conversation[]) => new Map(list.map((one) => [one.group, one]));
  let known = byId(client.conversations.list);
  let since = client.welcome && hlcMillis(client.welcome.stamp);
  let connectedAt = Date.now();
  /** For each open group, when it last counted a reply that the list of conversations did not have yet. */
  const countedAt = new Map<string, number>();
  const ends = [
    client.on("welcome", ({ stamp }) => {
      since ??= hlcMillis(stamp);
      connectedAt = Date.now();
    }),
    client.conversations.on("change", (list) => {
      const before = known;
      known = byId(list);
      for (const now of list) {
        for (const news of newsIn(now, before.get(now.group), since ?? Number.POSITIVE_INFINITY)) {
          if (news.unsureAfter !== undefined && Date.now() < (countedAt.get(now.group) ?? 0) + SAME_REPLY_MS) continue;
          if (news.isInThread && now.headSeq === before.get(now.group)?.headSeq) countedAt.set(now.group, Date.now());
          if (!news.isInThread || Date.now() > connectedAt + CATCH_UP_MS) onNews(news);
        }
      }
    }),
  ];
  return () => {
    for (const end of ends) end();
  };
}

const withoutText = ({ isMention, isInThread }: News): string =>
  isInThread && !isMention ? words().inThread : words().mentioned;

function useAlerts(onBanner: (news: Alert) => void): void {
  const chat = useChat();
  useEffect(() => {
    const { client } = chat;
    /**
     * The groups for which a request to the server is pending. A busy group must not cause a request for each message.
     */
    const asking = new Set<string>();
    const sizes = new Map<string, number>();
    const isOnScreen = (group: string): boolean => !isElsewhere(client) && routeNow().group === group;
    const unfinished = new UnfinishedAlerts(
      (group, seq) => knownLine(chat, group, seq),
      (news) => void alert(news).catch(() => {}),
    );
    const alert = async (first: Alert): Promise<void> => {
      const { group, name, peer } = first.conversation;
      const { notifications, isPushRefused, sound, banners } = preferencesNow();
      const notifiesInstead = client.away && notifications;
      // With a push subscription, the push service already notifies about these messages.
      const hasWork = notifiesInstead ? isPushRefused || first.isAwaited : (sound || banners) && !isOnScreen(group);
      if (!hasWork || !(await isWanted(chat, first, sizes))) return;
      await chat.names.renewOwn();
      if (isQuiet(chat.names.quietTime)) return;
      const found = await withMessage(chat, first);
      const news = isEncrypted(group) ? found : await unfinished.complete(found);
      if (news === undefined) return;
      if (notifiesInstead) {
        const { message } = news;
        if (message === undefined) return showNotification(chat, name, withoutText(news), { group });
        const author = withBotLabel(message.sender, message.nick);
        const title = peer === undefined ? `${author} · ${name}` : author;
        return showNotification(chat, title, lastInWords(group, message), {
          group,
          thread: message.thread,
          seq: message.seq,
        });
      }
      if (client.away) await new Promise((resolve) => setTimeout(resolve, READ_ELSEWHERE_MS));
      const hasUnread = client.conversations.list.some((one) => one.group === group && isUnread(one));
      if (isOnScreen(group) || !(hasUnread || news.isEdit || news.isAwaited)) return;
      if (sound) playSound().catch(() => {});
      if (banners && !document.hidden) onBanner(news);
    };
    const endEdits = watchEditMentions(
      chat,
      (news) => void alert(news).catch(() => {}),
      () => tell(words().editedMention, undefined, t.close),
    );
    const endNews = watchNews(chat, (news) => {
      const { group, peer } = news.conversation;
      if (asking.has(group) && peer === undefined && !news.isMention && !news.isInThread && !client.away) return;
      if (!news.isInThread) asking.add(group);
      alert(news)
        .catch(() => {}) // the list shows the message anyway
        .finally(() => news.isInThread || asking.delete(group));
    });
    const ends = [
      endEdits,
      endNews,
      watchAwaited(chat, isOnScreen, (news) => unfinished.hold(news)),
      onPossibleChange(chat, (group) => unfinished.check(group)),
      client.on("welcome", () => unfinished.check()),
    ];
    return () => {
      for (const end of ends) end();
    };
  }, [chat, onBanner]);
}

/**
 * Moves the user's quiet hours to this device's time zone. Each page does so only once, so that two devices do not keep
 * overwriting each other.
 */
function useOwnTimeZone(): void {
  const { client } = useChat();
  const { quietTime } = useNames();
  const isSet = useRef(false);
  useEffect(() => {
    if (isSet.current || client.away || client.state !== "online" || quietTime === undefined) return;
    if (!hasQuietHours(quietTime) || quietTime.zone === Intl.DateTimeFormat().resolvedOptions().timeZone) return;
    isSet.current = true;
    client.people.setQuietTime(quietTime).catch(() => {}); // the next visit tries again
  }, [client, quietTime]);
}

export function Alerts() {
  const [news, setNews] = useState<Alert>();
  const { group } = useRoute();
  useNotifications();
  useUpdates();
  useAlerts(setNews);
  useOwnTimeZone();
  useEffect(() => {
    const ended = new AbortController();
    for (const name of ["click", "keydown"]) addEventListener(name, prepareSound, { signal: ended.signal });
    return () => ended.abort();
  }, []);
  useEffect(() => {
    if (news === undefined) return;
    const timer = setTimeout(() => setNews(undefined), news.conversation.group === group ? 0 : BANNER_MS);
    return () => clearTimeout(timer);
  }, [news, group]);
  return (
    <div className="banners" role="status">
      {news !== undefined && <Banner key={news.conversation.group} news={news} onClose={() => setNews(undefined)} />}
    </div>
  );
}

function Banner({ news, onClose }: { news: Alert; onClose: () => void }) {
  const { conversation, message, isInThread, isEdit } = news;
  const { group, peer, picture } = conversation;
  const chat = useChat();
  const { names } = chat;
  // Closes the banner when its message is edited or recalled.
  useEffect(() => {
    if (message === undefined) return;
    let isShown = true;
    const check = async (): Promise<void> => {
      const now = await currentLine(chat, group, message.seq);
      if (isShown && (now === undefined || (now.isEdited && now.text !== message.text))) onClose();
    };
    const end = onPossibleChange(chat, (changed) => changed === group && void check().catch(() => {}));
    return () => {
      isShown = false;
      end();
    };
  }, [chat, group, message, onClose]);
  const open = (): void => {
    const { thread, seq } = message ?? {};
    if (thread !== undefined && news.isMention) threadTargets.set({ group, root: thread, seq });
    if (thread !== undefined) go({ group, panel: "thread", thread });
    else go(isEdit ? { group, message: seq } : { group, panel: isInThread ? "threads" : undefined });
  };
  const title = useTitle(conversation);
  const author =
    message && peer === undefined && withBotLabel(message.sender, names.get(message.sender) ?? message.nick);
  return (
    <div className="banner">
      <button type="button" onClick={open}>
        <Avatar id={peer ?? group} name={title} size={40} group={peer === undefined} picture={picture} />
        <span className="two-lines">
          <strong dir="auto">{title}</strong>
          <span className="last">
            {author && `${author}: `}
            <bdi>{message === undefined ? withoutText(news) : lastInWords(group, message)}</bdi>
          </span>
        </span>
      </button>
      <IconButton icon="close" label={t.close} onClick={onClose} />
    </div>
  );
}

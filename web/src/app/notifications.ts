/** Tells the user about new messages while they are away: through the push service, or from the page if there is none. */
import { useEffect } from "react";
import { notifies, readNews } from "../../../client-sdk/web/src/notify.ts";
import { storable } from "./account.ts";
import type { Chat } from "./chat.ts";
import { lineOf } from "./media/files.ts";
import { withBotLabel } from "./names.ts";
import { tell } from "./parts/popover.tsx";
import { preferencesNow, setPreferences, t } from "./preferences.ts";
import { keepRenewal } from "./push_renewal.ts";
import { endNotifications, registration } from "./push_subscription.ts";
import { go } from "./route.ts";
import { FolkmootError, hlcMillis, type Conversation, type LastLine } from "./sdk.ts";
import { useSession, type Session } from "./session.ts";

/** What the page knows of a conversation: its newest message, and the number of unread mentions. */
interface Seen {
  readonly seq: number;
  readonly mentions: number;
}

export const canNotify = "Notification" in globalThis && "serviceWorker" in navigator;

/** Phones show notifications only through the service worker, which then also receives the click. */
async function show(title: string, body: string, group: string): Promise<void> {
  // Without `renotify`, a notification that replaces another one makes no sound.
  const options = { body, tag: group, renotify: true, icon: "icon-192.png", data: { group } };
  await (await registration())?.showNotification(title, options);
}

/** Lets this browser receive notifications while the app is closed. */
async function subscribe({ chat: { client }, account, config }: Session): Promise<void> {
  const worker = await registration();
  if (worker === undefined) throw new Error("no service worker");
  await client.push.subscribe(worker, { language: t.language });
  // Without it, the next visit renews the subscription.
  await keepRenewal({ account: storable(account), signIn: config.signIn, device: String(client.device), language: t.language }).catch(() => {});
}

/** Turns notifications on or off. The browser asks the user first. */
export async function setNotifications(session: Session, isWanted: boolean): Promise<void> {
  const isAllowed = isWanted && (await Notification.requestPermission()) === "granted";
  await setPreferences({ notifications: isAllowed });
  if (!isWanted) return endNotifications(session.chat.client);
  if (!isAllowed) return tell(t.notificationsBlocked);
  const isPushRefused = await subscribe(session).then(() => false, () => true);
  await setPreferences({ isPushRefused });
  tell(isPushRefused ? t.notificationsOnlyOpen : t.saved);
}

/** Subscribes again: browsers and servers can lose a subscription. Returns whether another attempt would change nothing. */
async function renew(session: Session): Promise<boolean> {
  if (!preferencesNow().notifications || !canNotify) return true;
  if (Notification.permission !== "granted") {
    await setPreferences({ notifications: false });
    tell(t.notificationsEnded, undefined, t.close);
    return true;
  }
  try {
    await subscribe(session);
    await setPreferences({ isPushRefused: false });
    return true;
  } catch (error) {
    if (error instanceof FolkmootError && error.temporary) return false;
    if (!preferencesNow().isPushRefused) tell(t.notificationsOnlyOpen, undefined, t.close);
    await setPreferences({ isPushRefused: true });
    return false;
  }
}

/** Notifies about the newest message of a conversation, if the rule wants it. `before`: what the page knew until now. */
async function notifyAbout({ client, me }: Chat, now: Conversation, last: LastLine, before: Seen | undefined): Promise<void> {
  const { group, name, peer, notify, muted } = now;
  // An unread message in the notes to oneself is a reminder.
  const sender = last.sender === me && now.data?.["folkmoot.toSelf"] !== true ? "user" : client.people.contacts.get(last.sender).blocked ? "blocked" : "member";
  const wants = (members: number, mentions: "user" | "all" | "nobody"): boolean => notifies({ members, notify, muted, sender, mentions });
  const isMentioned = now.mentions > (before?.mentions ?? 0);
  // Ask the server only if its answer can matter.
  if (!wants(2, isMentioned ? "user" : "all")) return;
  if (!isMentioned) {
    const { members, mentionsAll } = peer === undefined ? await readNews(client, group, before?.seq ?? 0, last.seq) : { members: 2, mentionsAll: false };
    if (!wants(members, mentionsAll ? "all" : "nobody")) return;
  }
  const author = withBotLabel(last.sender, last.nick);
  await show(peer === undefined ? `${author} · ${name}` : author, lineOf(last.text), group);
}

/** Asks once, when the user waits for an answer. */
function ask(session: Session): void {
  const { notifications, askedToNotify } = preferencesNow();
  if (notifications || askedToNotify || !canNotify || Notification.permission !== "default") return;
  void setPreferences({ askedToNotify: true });
  tell(t.askToNotify, { text: t.turnOn, run: () => void setNotifications(session, true) }, t.notNow);
}

export function useNotifications(): void {
  const session = useSession();
  const { chat } = session;
  const { client } = chat;
  useEffect(() => {
    chat.onSent = () => ask(session);
  }, [chat, session]);
  useEffect(() => {
    const clicked = ({ data }: MessageEvent): void => {
      const { open } = (data ?? {}) as { open?: string };
      if (open !== undefined) go({ group: open });
    };
    // The user sees the messages now.
    const clear = async (): Promise<void> => {
      if (client.away) return;
      for (const shown of (await (await registration())?.getNotifications()) ?? []) shown.close();
    };
    void clear();
    const endClearing = client.on("away", () => void clear());
    navigator.serviceWorker?.addEventListener("message", clicked);
    return () => {
      endClearing();
      navigator.serviceWorker?.removeEventListener("message", clicked);
    };
  }, [client]);
  useEffect(() => {
    let isRenewed = false;
    const connected = async (): Promise<void> => {
      isRenewed ||= await renew(session);
    };
    if (client.state === "online") void connected();
    const ends = [
      client.on("welcome", () => void connected()),
      // The subscription of an account ends with its session, also if the user has begun another one here.
      client.on("error", ({ name }) => void (isRenewed &&= name !== "token_expired")),
    ];
    return () => ends.forEach((end) => end());
  }, [session, client]);
  useEffect(() => {
    const seen = new Map<string, Seen>();
    /** The server's time at the first connection. The list arrives in parts, so only the time tells which messages are old. */
    let since = client.welcome && hlcMillis(client.welcome.stamp);
    const ends = [
      client.on("welcome", ({ stamp }) => void (since ??= hlcMillis(stamp))),
      client.conversations.on("change", (list) => {
        const { notifications, isPushRefused } = preferencesNow();
        // With a subscription, the push service brings the same messages.
        const isWanted = notifications && isPushRefused && client.away;
        for (const conversation of list) {
          const { group, last, unread, mentions } = conversation;
          const before = seen.get(group);
          seen.set(group, { seq: Math.max(before?.seq ?? 0, last?.seq ?? 0), mentions });
          const isNew = last !== undefined && last.seq > (before?.seq ?? 0) && last.time >= (since ?? Infinity);
          if (isWanted && isNew && unread > 0 && !last.recalled) notifyAbout(chat, conversation, last, before).catch(() => {});
        }
      }),
    ];
    return () => ends.forEach((end) => end());
  }, [chat, client]);
}

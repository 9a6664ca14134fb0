/** Tells the user about new messages while they are away: through the push service, or from the page if there is none. */
import { useEffect } from "react";
import { storable } from "./account.ts";
import { currentLine, onPossibleChange } from "./alerts/messages.ts";
import { closeRead, reviseNotifications, type Subject } from "./alerts/revise.ts";
import type { Chat } from "./chat.ts";
import { lineOf } from "./media/files.ts";
import { tell } from "./parts/popover.tsx";
import { preferencesNow, setPreferences, t } from "./preferences.ts";
import { keepRenewal } from "./push_renewal.ts";
import { canNotify, endNotifications, registration } from "./push_subscription.ts";
import { go } from "./route.ts";
import { FolkmootError } from "./sdk.ts";
import { useSession, type Session } from "./session.ts";

/** Messages also end by their time, which nothing announces. */
const REVISE_MS = 60_000;

async function revise(chat: Chat, onlyGroup?: string): Promise<void> {
  const worker = await registration();
  if (worker?.getNotifications === undefined) return;
  await reviseNotifications(worker, chat.client.conversations.list, async (group, seq) => {
    const line = await currentLine(chat, group, seq);
    return line && { text: lineOf(line.text), isEdited: line.isEdited === true };
  }, onlyGroup);
}

/** Phones show notifications only through the service worker, which then also receives the click. */
export async function showNotification(chat: Chat, title: string, body: string, data: Subject & { group: string }): Promise<void> {
  // Without `renotify`, a notification that replaces another one makes no sound.
  const options = { body, tag: data.group, renotify: true, icon: "icon-192.png", data };
  await (await registration())?.showNotification(title, options);
  await revise(chat, data.group); // the message may have changed on its way here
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
      const { open, thread } = (data ?? {}) as { open?: string; thread?: number };
      if (open !== undefined) go({ group: open, panel: thread === undefined ? undefined : "thread", thread });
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
    const check = (group?: string): void => {
      if (client.away && preferencesNow().notifications) revise(chat, group).catch(() => {}); // the timer repeats it
    };
    const timer = setInterval(() => check(), REVISE_MS);
    const ends = [onPossibleChange(chat, check), client.on("welcome", () => check()), () => clearInterval(timer)];
    return () => ends.forEach((end) => end());
  }, [chat, client]);
  useEffect(() => {
    let known = client.conversations.list;
    return client.conversations.on("change", (list) => {
      const before = known;
      known = list;
      if (preferencesNow().notifications) registration().then((worker) => worker && closeRead(worker, before, list)).catch(() => {}); // the user's return closes them
    });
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
}

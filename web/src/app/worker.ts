/** The service worker: it keeps the files of the app, so that the app opens without a connection. */
import { isDirect, isEncrypted } from "../../../client-sdk/web/src/ids.ts";
import { CALL_TEXT } from "../../../client-sdk/web/src/limits.ts";
import { renewed } from "./account.ts";
import { plain } from "./markup_parser.ts";
import { keptRenewal, type Renewal } from "./push_renewal.ts";
import type { Folkmoot, PushedMessage, PushRegistration } from "./sdk.ts";

declare const FILES: readonly string[];
declare const VERSION: string;

interface Extendable extends Event {
  waitUntil(work: Promise<unknown>): void;
}
interface Fetching extends Event {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
}
/** Without a group, the messages are in several ones. */
interface Clicked extends Extendable {
  readonly notification: { readonly data: { readonly group: string | null; readonly thread?: number }; close(): void };
}
interface Pushed extends Extendable {
  readonly data: { json(): unknown } | null;
}
interface Push {
  readonly title: string;
  readonly body: string;
  readonly group: string | null;
  readonly thread?: number;
  readonly seq?: number;
  readonly messages: number;
  readonly recalled?: boolean;
  readonly encrypted?: PushedMessage;
  readonly call?: { readonly seq: number; readonly ring_ms: number };
}
interface Ring {
  readonly group: string;
  readonly seq: number;
  readonly ringMs: number;
}
interface Page {
  focus(): Promise<unknown>;
  postMessage(message: unknown): void;
}
interface Worker {
  skipWaiting(): Promise<void>;
  clients: { claim(): Promise<void>; matchAll(of: { type: "window" }): Promise<Page[]>; openWindow(url: string): Promise<unknown> };
  registration: PushRegistration & {
    scope: string;
    active: Pick<Page, "postMessage"> | null;
    showNotification(title: string, options: object): Promise<void>;
    getNotifications(of: { tag: string }): Promise<{ data: { call?: number }; close(): void }[]>;
  };
  addEventListener(name: "install" | "activate" | "pushsubscriptionchange", listener: (event: Extendable) => void): void;
  addEventListener(name: "fetch", listener: (event: Fetching) => void): void;
  addEventListener(name: "push", listener: (event: Pushed) => void): void;
  addEventListener(name: "notificationclick", listener: (event: Clicked) => void): void;
  addEventListener(name: "message", listener: (event: MessageEvent & Extendable) => void): void;
}
const worker = globalThis as unknown as Worker;

const CACHE = `folkmoot ${VERSION}`;
/** Longest time that the worker waits for a node, in milliseconds. Browsers end workers after half a minute. */
const RENEW_MS = 20_000;
/** How often the worker asks whether a call still rings. */
const RING_LOOK_MS = 700;
const AUTOMERGE = "automerge.wasm";
/** Only loaded when the user opens the emoji or a note. */
const isLarge = (name: string): boolean => name.startsWith("emoji-") || name === "licenses.txt" || name === AUTOMERGE;

worker.addEventListener("install", (event) => {
  const load = async (): Promise<void> => {
    const cache = await caches.open(CACHE);
    // Who has opened notes before can also open them without a connection after an update.
    const usesNotes = (await caches.match(AUTOMERGE)) !== undefined;
    await cache.addAll(FILES.filter((name) => !isLarge(name) || (usesNotes && name === AUTOMERGE)).map((name) => new Request(name, { cache: "no-cache" })));
  };
  // One failed request among 200 fails them all, and the browser would try again only at the next visit.
  event.waitUntil(load().catch(load));
});

worker.addEventListener("activate", (event) => {
  const clean = async (): Promise<void> => {
    const old = (await caches.keys()).filter((name) => name.startsWith("folkmoot ") && name !== CACHE);
    // Tabs with the previous version go on until nothing can be lost, and load their parts from its cache.
    await Promise.all(old.slice(0, -1).map((name) => caches.delete(name)));
    await worker.clients.claim();
  };
  event.waitUntil(clean());
});

worker.addEventListener("message", (event) => {
  // The page asks for it when the user wants the new version.
  if (event.data === "update") void worker.skipWaiting();
  if (event.data?.ring) event.waitUntil(endRing(event.data.ring));
});

async function answer(request: Request, name: string): Promise<Response> {
  const cache = await caches.open(CACHE);
  const kept = await cache.match(new URL(name, worker.registration.scope).href);
  if (kept !== undefined) return kept;
  const response = await fetch(request);
  if (response.ok) await cache.put(request, response.clone());
  return response;
}

worker.addEventListener("fetch", (event) => {
  const { scope } = worker.registration;
  const url = event.request.url.replace(/[?#].*/, "");
  if (event.request.method !== "GET" || !url.startsWith(scope)) return;
  const name = url.slice(scope.length) || "index.html";
  if (FILES.includes(name)) event.respondWith(answer(event.request, name));
  else if (name.startsWith("part-")) event.respondWith(caches.match(url).then((kept) => kept ?? fetch(event.request)));
});

const WITHOUT_TEXT = {
  en: { message: "Encrypted message", several: (count: number) => `${count} encrypted messages`, recalled: "This message was deleted.", missed: "Missed call" },
  zh: { message: "加密消息", several: (count: number) => `${count} 条加密消息`, recalled: "此消息已删除。", missed: "未接来电" },
};

const wordsFor = (renewal: Renewal | undefined) => WITHOUT_TEXT[(renewal?.language ?? navigator.language).startsWith("zh") ? "zh" : "en"];

/** Never rejects, and never returns words of the node: they would look like a text that the sender has signed. */
async function encryptedText({ group, encrypted, recalled, messages }: Push): Promise<string> {
  const renewal = await keptRenewal().catch(() => undefined);
  const words = wordsFor(renewal);
  if (recalled) return words.recalled;
  if (Number.isInteger(messages) && messages > 1) return words.several(messages);
  if (renewal === undefined || group === null || encrypted === undefined) return words.message;
  // The worker starts for each visit, and rarely needs the SDK.
  const opened = import("./encryption/push.ts").then(({ openPushed }) => openPushed(renewal.account, group, encrypted, CACHE));
  return (await opened.catch(() => undefined)) || words.message;
}

/** An open page uses the same one, so that a call has one notification. */
const ringTag = (group: string): string => `call in ${group}`;

/** Closes the notification of the call `seq`, or of an earlier one. */
async function closeRings(group: string, seq: number): Promise<void> {
  for (const shown of await worker.registration.getNotifications({ tag: ringTag(group) })) {
    if ((shown.data.call ?? Infinity) <= seq) shown.close();
  }
}

/** Removes the notification of a call when it rings no more. Without a connection, that is after its time. */
async function endRing({ group, seq, ringMs }: Ring): Promise<void> {
  const until = Date.now() + ringMs;
  const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
  const follow = async (client: Folkmoot): Promise<void> => {
    const { readCall } = await import("../../../client-sdk/web/src/calls/read.ts");
    for (;;) {
      const call = await readCall(client, group);
      if (call?.seq !== seq || call.ringMs === 0) return;
      await pause(RING_LOOK_MS);
    }
  };
  const renewal = await keptRenewal().catch(() => undefined);
  const hasEnded = renewal !== undefined && (await visit(renewal, ringMs, follow).then(() => true, () => false));
  if (!hasEnded) await pause(until - Date.now());
  await closeRings(group, seq);
}

async function notify(push: Push): Promise<void> {
  const { title, body, group, thread, seq, messages, recalled = false, encrypted, call } = push;
  if (call !== undefined && group !== null) {
    await worker.registration.showNotification(title, { body, tag: ringTag(group), renotify: true, requireInteraction: true, icon: "icon-192.png", data: { group, call: call.seq } });
    // In an event of its own: Chrome shows a notice if no notification is left at the end of a push.
    return worker.registration.active?.postMessage({ ring: { group, seq: call.seq, ringMs: call.ring_ms } });
  }
  const text = encrypted !== undefined || isEncrypted(group ?? "") ? await encryptedText(push) : body;
  // The message of a direct call is pushed only if the user has not answered.
  const isMissed = text === CALL_TEXT && group !== null && isDirect(group);
  // Only the text of a message has markup.
  const line = isMissed ? wordsFor(await keptRenewal().catch(() => undefined)).missed : seq === undefined ? text : plain(text) || text;
  // Each notification has the messages of the previous one, and replaces it. Without `renotify`, it would make no sound.
  await worker.registration.showNotification(title, { body: line, tag: "messages", renotify: !recalled, ...(recalled && { silent: true }), icon: "icon-192.png", data: { group, ...(!recalled && { seq, messages }), ...(thread && { thread }) } });
  // The browser may have ended the worker that followed the ring.
  if (group !== null && seq !== undefined && text === CALL_TEXT) await closeRings(group, seq);
}

/** The last push. A recall must not overtake the message that is still being opened. */
let notified: Promise<void> = Promise.resolve();

// Each push shows a notification, also while the app is visible: Safari ends the subscription after three that do not.
worker.addEventListener("push", (event) => {
  const push = event.data?.json() as Push;
  notified = notified.catch(() => {}).then(() => notify(push));
  event.waitUntil(notified);
});

/** Works with a session that lasts at most `mostMs`. Rejects if the user's token has ended. */
async function visit(renewal: Renewal, mostMs: number, work: (client: Folkmoot) => Promise<unknown>): Promise<void> {
  const { token = "" } = await renewed(renewal.account, renewal.signIn);
  const { Folkmoot } = await import("./sdk.ts");
  const urls = [new URL("v1/ws", worker.registration.scope).href.replace(/^http/, "ws")];
  const client = Folkmoot.connect({ urls, token, device: BigInt(renewal.device), carriers: ["websocket", "http"], visit: true });
  const timer = setTimeout(() => client.close(), mostMs);
  try {
    await client.ready;
    await work(client);
  } finally {
    clearTimeout(timer);
    client.close();
  }
}

/** Gives the server a new subscription. If that fails, it has to wait until the user opens the app. */
async function renewSubscription(): Promise<void> {
  const renewal = await keptRenewal();
  if (renewal === undefined) return;
  await visit(renewal, RENEW_MS, (client) => client.push.subscribe(worker.registration, { language: renewal.language }));
}

worker.addEventListener("pushsubscriptionchange", (event) => event.waitUntil(renewSubscription()));

worker.addEventListener("notificationclick", (event) => {
  const { data: { group, thread } } = event.notification;
  event.notification.close();
  const open = async (): Promise<void> => {
    const [page] = await worker.clients.matchAll({ type: "window" });
    if (page === undefined) return void (await worker.clients.openWindow(`${worker.registration.scope}#/${group ?? ""}${thread ? `/thread/${thread}` : ""}`));
    if (group !== null) page.postMessage({ open: group, ...(thread && { thread }) });
    await page.focus();
  };
  event.waitUntil(open());
});

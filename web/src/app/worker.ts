/** The service worker: it keeps the files of the app, so that the app opens without a connection. */
import { isEncrypted } from "../../../client-sdk/web/src/ids.ts";
import { renewed } from "./account.ts";
import type { Sealed } from "./encryption/push.ts";
import { plain } from "./markup_parser.ts";
import { keptRenewal } from "./push_renewal.ts";
import type { PushRegistration } from "./sdk.ts";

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
  readonly encrypted?: Sealed;
}
interface Page {
  focus(): Promise<unknown>;
  postMessage(message: unknown): void;
}
interface Worker {
  skipWaiting(): Promise<void>;
  clients: { claim(): Promise<void>; matchAll(of: { type: "window" }): Promise<Page[]>; openWindow(url: string): Promise<unknown> };
  registration: PushRegistration & { scope: string; showNotification(title: string, options: object): Promise<void> };
  addEventListener(name: "install" | "activate" | "pushsubscriptionchange", listener: (event: Extendable) => void): void;
  addEventListener(name: "fetch", listener: (event: Fetching) => void): void;
  addEventListener(name: "push", listener: (event: Pushed) => void): void;
  addEventListener(name: "notificationclick", listener: (event: Clicked) => void): void;
  addEventListener(name: "message", listener: (event: MessageEvent) => void): void;
}
const worker = globalThis as unknown as Worker;

const CACHE = `folkmoot ${VERSION}`;
/** Longest time that the worker waits for a node, in milliseconds. Browsers end workers after half a minute. */
const RENEW_MS = 20_000;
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
  event.waitUntil(load());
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

// The page asks for it when the user wants the new version.
worker.addEventListener("message", (event) => {
  if (event.data === "update") void worker.skipWaiting();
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
  en: { message: "Encrypted message", recalled: "This message was deleted." },
  zh: { message: "加密消息", recalled: "此消息已删除。" },
};

/** Never rejects, and never returns words of the node: they would look like a text that the sender has signed. */
async function encryptedText({ group, encrypted, recalled }: Push): Promise<string> {
  const renewal = await keptRenewal().catch(() => undefined);
  const words = WITHOUT_TEXT[(renewal?.language ?? navigator.language).startsWith("zh") ? "zh" : "en"];
  if (recalled) return words.recalled;
  if (renewal === undefined || group === null || encrypted === undefined) return words.message;
  // The worker starts for each visit, and rarely needs the SDK.
  const opened = import("./encryption/push.ts").then(({ openPushed }) => openPushed(renewal.account, group, encrypted, CACHE));
  return (await opened.catch(() => undefined)) || words.message;
}

async function notify(push: Push): Promise<void> {
  const { title, body, group, thread, seq, messages, recalled = false, encrypted } = push;
  const text = encrypted !== undefined || isEncrypted(group ?? "") ? await encryptedText(push) : body;
  // Only the text of a message has markup.
  const line = seq === undefined ? text : plain(text) || text;
  // Each notification has the messages of the previous one, and replaces it. Without `renotify`, it would make no sound.
  await worker.registration.showNotification(title, { body: line, tag: "messages", renotify: !recalled, ...(recalled && { silent: true }), icon: "icon-192.png", data: { group, ...(!recalled && { seq, messages }), ...(thread && { thread }) } });
}

/** The last push. A recall must not overtake the message that is still being opened. */
let notified: Promise<void> = Promise.resolve();

// Each push shows a notification, also while the app is visible: Safari ends the subscription after three that do not.
worker.addEventListener("push", (event) => {
  const push = event.data?.json() as Push;
  notified = notified.catch(() => {}).then(() => notify(push));
  event.waitUntil(notified);
});

/** Gives the server a new subscription. If the user's token has ended, this has to wait for their next visit. */
async function renewSubscription(): Promise<void> {
  const renewal = await keptRenewal();
  if (renewal === undefined) return;
  const { token = "" } = await renewed(renewal.account, renewal.signIn);
  const { Folkmoot } = await import("./sdk.ts");
  const urls = [new URL("v1/ws", worker.registration.scope).href.replace(/^http/, "ws")];
  const client = Folkmoot.connect({ urls, token, device: BigInt(renewal.device), carriers: ["websocket", "http"], visit: true });
  const timer = setTimeout(() => client.close(), RENEW_MS);
  try {
    await client.ready;
    await client.push.subscribe(worker.registration, { language: renewal.language });
  } finally {
    clearTimeout(timer);
    client.close();
  }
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

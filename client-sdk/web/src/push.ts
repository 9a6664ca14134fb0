/** Push notifications: this device learns of new messages while the user has no session in use. */
import type { MessageInitShape } from "@bufbuild/protobuf";
import { withRetries } from "./backoff.ts";
import { Code, LocalCode, refusalError } from "./errors.ts";
import type { PushTargetSchema } from "./gen/folkmoot/v1/push_pb.ts";
import { sameBytes } from "./ids.ts";
import { LIST_RETRY_MS, PUSH_TRIES } from "./limits.ts";
import type { Session } from "./session.ts";

/** What this needs of a browser's `PushSubscription`. */
interface Subscription {
  readonly endpoint: string;
  readonly options: { readonly applicationServerKey: ArrayBuffer | null };
  getKey(name: "p256dh" | "auth"): ArrayBuffer | null;
  unsubscribe(): Promise<boolean>;
}
/** The registration of a service worker, from `navigator.serviceWorker.ready`. */
export interface PushRegistration {
  readonly pushManager: {
    getSubscription(): Promise<Subscription | null>;
    subscribe(options: { userVisibleOnly: boolean; applicationServerKey: ArrayBuffer }): Promise<Subscription>;
  };
}

export interface PushSettings {
  /** Language of the notifications, as a tag such as `de-AT`. English by default, and if the cluster has no templates for it. */
  readonly language?: string;
  /** Leaves out what others have written. */
  readonly hideText?: boolean;
}

export interface PhonePushSettings extends PushSettings {
  /**
   * 32 random bytes, as from `newPushKey`. Nodes seal the notifications with it, so that the push service cannot read them.
   * The device then gets one for each conversation, and the number for its icon. The app must show them itself: see `openPush`.
   */
  readonly key?: Uint8Array;
  /** Instead of `key`: the system shows the notifications, and **the push service reads their names and texts**. */
  readonly unencrypted?: boolean;
  /** The bundle id of the app, if the cluster serves several Apple apps. */
  readonly app?: string;
  /** The token belongs to Apple's service for development, as in an app that Xcode has started. */
  readonly sandbox?: boolean;
  /**
   * With `apns`: the token of PushKit, in hex. Rings then arrive as VoIP pushes, and the app must report each to CallKit.
   */
  readonly call?: string;
}

/** The token of a device outside of browsers. `service` and `token`: for the push service of your application. */
export type PushToken = { readonly apns: string } | { readonly fcm: string } | { readonly service: string; readonly token: string };

const bytes = (key: ArrayBuffer | null): Uint8Array => new Uint8Array(key ?? new ArrayBuffer(0));

export class Push {
  readonly #session: () => Session;
  #registration: PushRegistration | undefined;

  /** `Folkmoot` makes it. `session` throws while the client is disconnected. */
  constructor(session: () => Session) {
    this.#session = session;
  }

  /**
   * Subscribes this browser. The user must have allowed notifications. Call it at each start of your application: it
   * renews what the browser or the server has lost. The service worker gets an event `push` with `data.json()`: `title`,
   * `body`, `messages`, `conversations`, and `group` if all messages are in the same one.
   */
  async subscribe(registration: PushRegistration, settings: PushSettings = {}): Promise<void> {
    this.#registration = registration;
    const { key } = await this.#patiently(() => this.#session().request({ case: "getPush", value: {} }, "pushOffer"));
    const { pushManager } = registration;
    let subscription = await pushManager.getSubscription();
    if (subscription !== null && !sameBytes(bytes(subscription.options.applicationServerKey), key)) {
      await subscription.unsubscribe(); // it is for another cluster
      subscription = null;
    }
    subscription ??= await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: new Uint8Array(key).buffer });
    const value = { endpoint: subscription.endpoint, key: bytes(subscription.getKey("p256dh")), secret: bytes(subscription.getKey("auth")) };
    await this.#set({ ...settings, service: { case: "web", value } });
  }

  /**
   * Registers a device that gets notifications through APNs, FCM or the push service of your application. It needs `key` or
   * `unencrypted`.
   */
  async register(token: PushToken, { unencrypted = false, ...settings }: PhonePushSettings = {}): Promise<void> {
    if (!settings.key?.length && !unencrypted) {
      const why = "without a key, the push service reads names and texts: pass a stored `newPushKey()` as `key`, or accept that with `unencrypted: true`";
      throw refusalError(Code.Invalid, why);
    }
    if ("apns" in token) return this.#set({ ...settings, service: { case: "apns", value: token.apns } });
    if ("fcm" in token) return this.#set({ ...settings, service: { case: "fcm", value: token.fcm } });
    return this.#set({ ...settings, service: { case: "other", value: token } });
  }

  /** Ends the notifications of this device. With a browser's registration, by default that of `subscribe`, it works without a connection too. */
  async remove(registration: PushRegistration | undefined = this.#registration): Promise<void> {
    const subscription = await registration?.pushManager.getSubscription();
    await subscription?.unsubscribe();
    await this.#session().request({ case: "setPush", value: {} }, "ok");
  }

  async #set(target: MessageInitShape<typeof PushTargetSchema>): Promise<void> {
    await this.#patiently(() => this.#session().request({ case: "setPush", value: { target } }, "ok"));
  }

  /** A new cluster supports push notifications after some seconds. */
  #patiently<T>(request: () => Promise<T>): Promise<T> {
    return withRetries(request, ({ code, temporary, retryAfterMs }, failures) => {
      const mayHelp = code === Code.UnknownRequest || (temporary && code !== LocalCode.Disconnected);
      return mayHelp && failures < PUSH_TRIES ? Math.max(retryAfterMs, LIST_RETRY_MS) : undefined;
    });
  }
}

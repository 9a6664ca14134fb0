import type { Session } from "./session.js";
/** What this needs of a browser's `PushSubscription`. */
interface Subscription {
    readonly endpoint: string;
    readonly options: {
        readonly applicationServerKey: ArrayBuffer | null;
    };
    getKey(name: "p256dh" | "auth"): ArrayBuffer | null;
    unsubscribe(): Promise<boolean>;
}
/** The registration of a service worker, from `navigator.serviceWorker.ready`. */
export interface PushRegistration {
    readonly pushManager: {
        getSubscription(): Promise<Subscription | null>;
        subscribe(options: {
            userVisibleOnly: boolean;
            applicationServerKey: ArrayBuffer;
        }): Promise<Subscription>;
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
export type PushToken = {
    readonly apns: string;
} | {
    readonly fcm: string;
} | {
    readonly service: string;
    readonly token: string;
};
export declare class Push {
    #private;
    /** `Folkmoot` makes it. `session` throws while the client is disconnected. */
    constructor(session: () => Session);
    /**
     * Subscribes this browser. The user must have allowed notifications. Call it at each start of your application: it
     * renews what the browser or the server has lost. The service worker gets an event `push` with `data.json()`: `title`,
     * `body`, `messages`, `conversations`, and `group` if all messages are in the same one.
     */
    subscribe(registration: PushRegistration, settings?: PushSettings): Promise<void>;
    /**
     * Registers a device that gets notifications through APNs, FCM or the push service of your application. It needs `key` or
     * `unencrypted`.
     */
    register(token: PushToken, { unencrypted, ...settings }?: PhonePushSettings): Promise<void>;
    /** Ends the notifications of this device. With a browser's registration, by default that of `subscribe`, it works without a connection too. */
    remove(registration?: PushRegistration | undefined): Promise<void>;
}
export {};

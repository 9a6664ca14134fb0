import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Creator } from "./accounts_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/push.proto.
 */
export declare const file_folkmoot_v1_push: GenFile;
/**
 * How a device receives push notifications.
 *
 * @generated from message folkmoot.v1.PushTarget
 */
export type PushTarget = Message<"folkmoot.v1.PushTarget"> & {
    /**
     * @generated from oneof folkmoot.v1.PushTarget.service
     */
    service: {
        /**
         * @generated from field: folkmoot.v1.WebPush web = 1;
         */
        value: WebPush;
        case: "web";
    } | {
        /**
         * device token of APNs, in hex
         *
         * @generated from field: string apns = 2;
         */
        value: string;
        case: "apns";
    } | {
        /**
         * registration token of FCM
         *
         * @generated from field: string fcm = 3;
         */
        value: string;
        case: "fcm";
    } | {
        /**
         * for the push service of the application
         *
         * @generated from field: folkmoot.v1.OtherPush other = 4;
         */
        value: OtherPush;
        case: "other";
    } | {
        case: undefined;
        value?: undefined;
    };
    /**
     * of the notifications: a language tag, such as "de-AT"
     *
     * @generated from field: string language = 5;
     */
    language: string;
    /**
     * notifications leave out what others have written
     *
     * @generated from field: bool hide_text = 6;
     */
    hideText: boolean;
    /**
     * An optional key of 32 random bytes; not for browsers. Nodes encrypt the notifications with it,
     * and never return it. With a key, the device gets one notification for each conversation, and a
     * badge count.
     *
     * @generated from field: bytes key = 7;
     */
    key: Uint8Array;
    /**
     * APNs: the bundle id, one of those in `apns_app`; empty: the first of them
     *
     * @generated from field: string app = 8;
     */
    app: string;
    /**
     * APNs: the token belongs to Apple's service for development
     *
     * @generated from field: bool sandbox = 9;
     */
    sandbox: boolean;
    /**
     * APNs: the PushKit token, in hex. Notifications of incoming calls go to it instead of `apns`.
     *
     * @generated from field: string call = 190;
     */
    call: string;
};
/**
 * Describes the message folkmoot.v1.PushTarget.
 * Use `create(PushTargetSchema)` to create a new message.
 */
export declare const PushTargetSchema: GenMessage<PushTarget>;
/**
 * A subscription that a browser has created.
 *
 * @generated from message folkmoot.v1.WebPush
 */
export type WebPush = Message<"folkmoot.v1.WebPush"> & {
    /**
     * URL
     *
     * @generated from field: string endpoint = 1;
     */
    endpoint: string;
    /**
     * `p256dh`, 65 bytes
     *
     * @generated from field: bytes key = 2;
     */
    key: Uint8Array;
    /**
     * `auth`, 16 bytes
     *
     * @generated from field: bytes secret = 3;
     */
    secret: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.WebPush.
 * Use `create(WebPushSchema)` to create a new message.
 */
export declare const WebPushSchema: GenMessage<WebPush>;
/**
 * @generated from message folkmoot.v1.OtherPush
 */
export type OtherPush = Message<"folkmoot.v1.OtherPush"> & {
    /**
     * a name that the application chooses
     *
     * @generated from field: string service = 1;
     */
    service: string;
    /**
     * @generated from field: string token = 2;
     */
    token: string;
};
/**
 * Describes the message folkmoot.v1.OtherPush.
 * Use `create(OtherPushSchema)` to create a new message.
 */
export declare const OtherPushSchema: GenMessage<OtherPush>;
/**
 * Asks which kinds of push notifications this cluster can send. Answered with PushOffer.
 *
 * @generated from message folkmoot.v1.GetPush
 */
export type GetPush = Message<"folkmoot.v1.GetPush"> & {};
/**
 * Describes the message folkmoot.v1.GetPush.
 * Use `create(GetPushSchema)` to create a new message.
 */
export declare const GetPushSchema: GenMessage<GetPush>;
/**
 * @generated from message folkmoot.v1.PushOffer
 */
export type PushOffer = Message<"folkmoot.v1.PushOffer"> & {
    /**
     * `applicationServerKey` for browsers, 65 bytes
     *
     * @generated from field: bytes key = 1;
     */
    key: Uint8Array;
    /**
     * @generated from field: bool apns = 2;
     */
    apns: boolean;
    /**
     * @generated from field: bool fcm = 3;
     */
    fcm: boolean;
    /**
     * @generated from field: bool other = 4;
     */
    other: boolean;
    /**
     * always true
     *
     * @generated from field: bool accepts_keys = 5;
     */
    acceptsKeys: boolean;
};
/**
 * Describes the message folkmoot.v1.PushOffer.
 * Use `create(PushOfferSchema)` to create a new message.
 */
export declare const PushOfferSchema: GenMessage<PushOffer>;
/**
 * Registers how this device receives push notifications, replacing its previous registration.
 *
 * @generated from message folkmoot.v1.SetPush
 */
export type SetPush = Message<"folkmoot.v1.SetPush"> & {
    /**
     * missing: this device receives none
     *
     * @generated from field: folkmoot.v1.PushTarget target = 1;
     */
    target?: PushTarget | undefined;
};
/**
 * Describes the message folkmoot.v1.SetPush.
 * Use `create(SetPushSchema)` to create a new message.
 */
export declare const SetPushSchema: GenMessage<SetPush>;
/**
 * The devices of a user that receive push notifications. Stored in the user's self group. The value
 * with the higher `changed` wins.
 *
 * @generated from message folkmoot.v1.PushValue
 */
export type PushValue = Message<"folkmoot.v1.PushValue"> & {
    /**
     * timestamp of the home at the latest change
     *
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * the oldest one first
     *
     * @generated from field: repeated folkmoot.v1.PushDevice devices = 2;
     */
    devices: PushDevice[];
    /**
     * Notifications about messages from this time on may not have reached a device yet, in
     * milliseconds since 1970. 0: none are pending.
     *
     * @generated from field: uint64 waiting_since_ms = 3;
     */
    waitingSinceMs: bigint;
};
/**
 * Describes the message folkmoot.v1.PushValue.
 * Use `create(PushValueSchema)` to create a new message.
 */
export declare const PushValueSchema: GenMessage<PushValue>;
/**
 * @generated from message folkmoot.v1.PushDevice
 */
export type PushDevice = Message<"folkmoot.v1.PushDevice"> & {
    /**
     * @generated from field: fixed64 device = 1;
     */
    device: bigint;
    /**
     * @generated from field: folkmoot.v1.PushTarget target = 2;
     */
    target?: PushTarget | undefined;
    /**
     * True if the directory records this user as the token's owner, so that the token's next owner
     * will remove this device.
     *
     * @generated from field: bool claimed = 3;
     */
    claimed: boolean;
    /**
     * the session of an account with which the device ends; 0: none
     *
     * @generated from field: fixed64 session = 4;
     */
    session: bigint;
    /**
     * Set if the device was registered with a client token from the admin API: the person or key that
     * requested the token. The device gets notifications only while that person or key is an owner.
     * From apply version 18 on.
     *
     * @generated from field: folkmoot.v1.Creator creator = 5;
     */
    creator?: Creator | undefined;
};
/**
 * Describes the message folkmoot.v1.PushDevice.
 * Use `create(PushDeviceSchema)` to create a new message.
 */
export declare const PushDeviceSchema: GenMessage<PushDevice>;
/**
 * Changes PushValue.
 *
 * @generated from message folkmoot.v1.ChangePush
 */
export type ChangePush = Message<"folkmoot.v1.ChangePush"> & {
    /**
     * @generated from field: fixed64 device = 1;
     */
    device: bigint;
    /**
     * missing: removes the device
     *
     * @generated from field: folkmoot.v1.PushTarget target = 2;
     */
    target?: PushTarget | undefined;
    /**
     * The push service no longer accepts `target`: removes the device if it still has this target.
     *
     * @generated from field: bool ended = 3;
     */
    ended: boolean;
    /**
     * as in PushDevice; from apply version 15 on
     *
     * @generated from field: bool claimed = 4;
     */
    claimed: boolean;
    /**
     * as in PushDevice; from apply version 15 on
     *
     * @generated from field: fixed64 session = 5;
     */
    session: bigint;
    /**
     * sets only this field of PushValue; from apply version 18 on
     *
     * @generated from field: optional uint64 waiting_since_ms = 6;
     */
    waitingSinceMs?: bigint | undefined;
    /**
     * As in PushDevice. With `ended`, the command does nothing but set this creator on each device
     * that has neither a creator nor a session. From apply version 18 on.
     *
     * @generated from field: folkmoot.v1.Creator creator = 7;
     */
    creator?: Creator | undefined;
};
/**
 * Describes the message folkmoot.v1.ChangePush.
 * Use `create(ChangePushSchema)` to create a new message.
 */
export declare const ChangePushSchema: GenMessage<ChangePush>;
/**
 * Makes a user the owner of a push token in the directory, unless a user other than `former` owns
 * it. Answered with Resolved, which names the resulting owner.
 *
 * @generated from message folkmoot.v1.ClaimPushToken
 */
export type ClaimPushToken = Message<"folkmoot.v1.ClaimPushToken"> & {
    /**
     * @generated from field: string token_hash = 1;
     */
    tokenHash: string;
    /**
     * @generated from field: bytes user = 2;
     */
    user: Uint8Array;
    /**
     * the owner whose devices no longer have the token; empty: none
     *
     * @generated from field: bytes former = 3;
     */
    former: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.ClaimPushToken.
 * Use `create(ClaimPushTokenSchema)` to create a new message.
 */
export declare const ClaimPushTokenSchema: GenMessage<ClaimPushToken>;

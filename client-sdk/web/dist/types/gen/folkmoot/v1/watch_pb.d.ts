import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/watch.proto.
 */
export declare const file_folkmoot_v1_watch: GenFile;
/**
 * Subscribes to the presence of users. `group` is an active group, to watch the members that the
 * client shows, or the user's self group, which need not be active, to watch friends. Replaces
 * earlier requests for this group. Changes are pushed until the next request or the end of the
 * session. The answer omits users who are simply offline.
 *
 * @generated from message folkmoot.v1.WatchPresence
 */
export type WatchPresence = Message<"folkmoot.v1.WatchPresence"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: repeated bytes users = 2;
     */
    users: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.WatchPresence.
 * Use `create(WatchPresenceSchema)` to create a new message.
 */
export declare const WatchPresenceSchema: GenMessage<WatchPresence>;
/**
 * @generated from message folkmoot.v1.Presences
 */
export type Presences = Message<"folkmoot.v1.Presences"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: repeated folkmoot.v1.UserPresence users = 2;
     */
    users: UserPresence[];
};
/**
 * Describes the message folkmoot.v1.Presences.
 * Use `create(PresencesSchema)` to create a new message.
 */
export declare const PresencesSchema: GenMessage<Presences>;
/**
 * @generated from message folkmoot.v1.UserPresence
 */
export type UserPresence = Message<"folkmoot.v1.UserPresence"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * the user has a session, or had one some seconds ago
     *
     * @generated from field: bool online = 2;
     */
    online: boolean;
    /**
     * the user is typing in this group
     *
     * @generated from field: bool typing = 3;
     */
    typing: boolean;
};
/**
 * Describes the message folkmoot.v1.UserPresence.
 * Use `create(UserPresenceSchema)` to create a new message.
 */
export declare const UserPresenceSchema: GenMessage<UserPresence>;
/**
 * The user is typing in an active group of up to 200 members. Repeat this every few
 * seconds; otherwise it ends by itself.
 *
 * @generated from message folkmoot.v1.Typing
 */
export type Typing = Message<"folkmoot.v1.Typing"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * the user has stopped typing
     *
     * @generated from field: bool stopped = 2;
     */
    stopped: boolean;
};
/**
 * Describes the message folkmoot.v1.Typing.
 * Use `create(TypingSchema)` to create a new message.
 */
export declare const TypingSchema: GenMessage<Typing>;

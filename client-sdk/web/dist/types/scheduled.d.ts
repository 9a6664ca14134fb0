import { type AppData } from "./app_data.js";
import { type Attachment } from "./attachments.js";
import type { Folkmoot } from "./client.js";
import { FolkmootError } from "./errors.js";
import type { Post } from "./group_types.js";
import { type LinkPreview } from "./link_preview.js";
/** What a scheduled message can have. Its preview loses the picture, which would take the room of many messages. */
export type ScheduledPost = Omit<Post, "poll" | "keepFor" | "action" | "forwarded" | "handoverId">;
export interface ScheduledMessage {
    readonly id: bigint;
    /** In milliseconds since 1970. */
    readonly time: number;
    readonly text: string;
    /** The application's own type of the message. `kind` and `data` mean the same as in `Post`. */
    readonly kind?: string | undefined;
    readonly data?: AppData | undefined;
    readonly attachments: readonly Attachment[];
    readonly thread: number | undefined;
    /** User ids. */
    readonly mentions: readonly string[];
    readonly preview: LinkPreview | undefined;
    /** All of the message, to change it for `replace`. */
    readonly post: ScheduledPost;
    /** Why the group refused it at its time. It stays until the user cancels it or gives it another time. */
    readonly error: FolkmootError | undefined;
}
export declare class Scheduled {
    #private;
    constructor(client: Folkmoot, group: string);
    /**
     * The messages of this user in the group, the earliest first. With `cached`, the first call needs no request if there
     * were none when the group was opened a moment ago.
     */
    list({ cached }?: {
        cached?: boolean;
    }): Promise<readonly ScheduledMessage[]>;
    /**
     * Lets the home post a message at `time`, at most a year ahead, if this user may post then. No device has to be connected.
     * A user can schedule 50 messages with 12 KiB in a group. If the answer is lost, it asks again. A call with the same `id` adds no second message.
     */
    add(post: ScheduledPost, time: number, id?: bigint): Promise<bigint>;
    /** Gives a message another content and time; its id stays. Rejects like `move`. After an unclear failure, repeat the call. */
    replace(id: bigint, post: ScheduledPost, time: number): Promise<void>;
    /** Gives a message another time; a past one means now. Rejects with `target_not_found` if it is already sent. */
    move(id: bigint, time: number): Promise<void>;
    /** Rejects like `move`. */
    cancel(id: bigint): Promise<void>;
}

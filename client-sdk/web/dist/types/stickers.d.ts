import { type Attachment } from "./attachments.js";
import type { Folkmoot } from "./client.js";
import type { Post } from "./group_types.js";
export interface Sticker {
    /** 1 to 32 lowercase letters, digits, `_` or `-`. */
    readonly name: string;
    /** `:name:` stands for it in texts and reactions. Otherwise it is sent alone. */
    readonly isEmoji: boolean;
    /** User id of the member who added it. */
    readonly by: string;
    readonly file: Attachment;
}
/** The message with a sticker, for `group.post`. */
export declare const stickerPost: ({ name, file }: Sticker) => Post;
export declare class Stickers {
    #private;
    constructor(client: Folkmoot, group: string);
    list(): Promise<readonly Sticker[]>;
    /**
     * Adds a picture that this user has uploaded with `group.media`: at most 1 MiB, and 1,024 pixels on each side. A group can
     * have 200. Rejects with `already_exists` if the name is taken.
     */
    add({ name, isEmoji, file }: Omit<Sticker, "by">): Promise<void>;
    /** Members remove their own ones, and admins all. Messages with the sticker keep it. */
    remove(name: string): Promise<void>;
}

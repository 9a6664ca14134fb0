import { type Attachment } from "./attachments.js";
import type { Folkmoot } from "./client.js";
import type { Group } from "./group.js";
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
export declare const stickerPost: ({ name, file }: Pick<Sticker, "name" | "file">) => Post;
/** A sticker of one group, with a copy of its file in another one: to post it there, or to add it. The user must be a member of both. */
export declare function copySticker({ name, isEmoji, file }: Omit<Sticker, "by">, from: Group, to: Group): Promise<Omit<Sticker, "by">>;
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

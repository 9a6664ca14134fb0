import { type Extras } from "./attachments.js";
import { type Send } from "./gen/folkmoot/v1/client_pb.js";
import type { Post, QueuedPost } from "./group_types.js";
import type { Media } from "./media.js";
import { type NewMessage, type Outgoing, type Preparations } from "./outbox_records.js";
import { Upload } from "./upload.js";
import type { Message } from "./view.js";
/** Throws a TypeError if no server would take this message. */
export declare function checkPost({ text, attach, files, poll, packet }: QueuedPost): void;
/** Returns the optional parts of a post as `Extras`. Throws a TypeError if `post.data` is not an object. */
export declare function extrasOf(post: Post): Extras;
/** A message or its seq. `author` is the name that the copy shows. */
export type Forwarded = number | ((Message | {
    readonly seq: number;
}) & {
    readonly author?: string | undefined;
});
/**
 * Copies the files of a message into other groups. Returns what `Group.forward` would post in each of them. Pass an
 * encrypted message as the user saw it: if you read it again by its seq, a node can exchange it.
 */
export declare function forwardedCopies<Target extends {
    readonly id: string;
}>(message: Message | undefined, media: Media, to: readonly Target[], author: string | undefined): Promise<{
    group: Target;
    post: Post;
}[]>;
/** Builds the outbox's form of a message. Throws a TypeError if `post.data` is not an object, or a red packet is malformed. */
export declare function newMessageOf(text: string, post: Omit<QueuedPost, "text">): NewMessage & Preparations;
/**
 * Adds a post's files to its message, and starts their uploads. Returns the message, and the uploads unless all are
 * done.
 */
export declare function withUploads(message: NewMessage, files: QueuedPost["files"], media: Media): [NewMessage & Preparations, Promise<Upload>[]?];
type Sendable = Extras & Pick<Outgoing, "text" | "action" | "mentions" | "replyTo" | "thread" | "clientMsgId">;
/** Builds the `Send` request for a message. Throws `invalid` for a wrong id or number, as a server would. */
export declare function sendOf(group: Uint8Array, item: Sendable): Send;
export {};

import { type AppData } from "./app_data.js";
import { type Attachment as WireAttachment, type Content } from "./gen/folkmoot/v1/entry_pb.js";
import type { LinkPreview } from "./link_preview.js";
import { type NewPoll } from "./polls.js";
/** A file of a message. `group.media` reads it. */
export interface Attachment {
    /** Id of the file. In an encrypted conversation it also has the key, like `thumbnail`: keep it as secret as the file. */
    readonly object: string;
    /** Media type according to the content, such as `image/jpeg`. */
    readonly type: string;
    readonly name: string;
    /** In bytes. */
    readonly size: number;
    /** Size in pixels of a picture or video, as it is shown. Show an attachment without it as a file. */
    readonly width: number | undefined;
    readonly height: number | undefined;
    /** Placeholder for a picture: a ThumbHash. */
    readonly thumbhash: Uint8Array | undefined;
    /** Length of a video or sound, in milliseconds. */
    readonly duration: number | undefined;
    /** Loudness of a sound over time, from 0 to 255. */
    readonly waveform: Uint8Array | undefined;
    /** Id of a smaller picture. Small pictures have none: show `object`. */
    readonly thumbnail: string | undefined;
}
/** What a message has beside its text. */
export interface Extras {
    readonly attachments: readonly Attachment[];
    /** How many times the message was forwarded. */
    readonly forwarded: number;
    /** The name of its first author, as the sender claims it. */
    readonly forwardedFrom?: string | undefined;
    readonly poll: NewPoll | undefined;
    readonly preview?: LinkPreview | undefined;
    /** What the message is in your application, such as `shop.order`. */
    readonly contentKind?: string | undefined;
    readonly data?: AppData | undefined;
    /** The message mentions all members. */
    readonly mentionsAll?: boolean | undefined;
    /** A reply in a thread that shows in the group too. */
    readonly alsoInGroup?: boolean | undefined;
    /** The timer of the message, in milliseconds. */
    readonly keepFor?: number | undefined;
}
export declare const NO_EXTRAS: Extras & {
    readonly data: undefined;
};
export declare function attachmentOf(wire: WireAttachment): Attachment;
/** The same for an attachment in an encrypted message. */
export declare function encryptedAttachmentOf(wire: WireAttachment): Attachment;
export declare function toWire(attachment: Attachment): WireAttachment;
/** Says in words what a message without text contains. */
export declare function inWords(attachments: readonly Attachment[]): string;
export declare function contentOf(text: string, { attachments, forwarded, forwardedFrom, poll, preview, contentKind, data }: Extras, isEncrypted?: boolean): Content;

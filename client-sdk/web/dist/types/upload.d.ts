/** Uploads a file in pieces, and continues after lost connections (tus 1.0). */
import type { Attachment } from "./attachments.js";
import { Emitter } from "./emitter.js";
import { FolkmootError } from "./errors.js";
import type { MediaAccess } from "./media_http.js";
import type { FileData } from "./platform/platform.js";
/** What the server cannot find out by itself, because it does not decode videos and sounds. */
export interface UploadOptions {
    /** Default: the name of the file. */
    readonly name?: string;
    /** Media type. The server checks it against the content. Default: that of the file. */
    readonly type?: string;
    /** Picture to show until the video plays. For a picture, the server makes it. */
    readonly preview?: FileData | undefined;
    /** Size of a video in pixels. */
    readonly width?: number;
    readonly height?: number;
    /** Length of a video or sound, in milliseconds. */
    readonly duration?: number;
    /** Loudness of a sound over time, from 0 to 255. At most 64 values. */
    readonly waveform?: Uint8Array;
    /** The `address` of an upload of the same file that an earlier visit began: it continues there. An encrypted one begins again. */
    readonly begun?: string | undefined;
    /** It is for `group.set({ picture })`. The server sees the picture of an encrypted group too. */
    readonly isGroupPicture?: boolean;
}
/** `waiting`: the connection is lost, and the upload continues by itself. */
export type UploadState = "sending" | "waiting" | "paused" | "done" | "failed" | "cancelled";
export type UploadEvents = {
    /** The state or the number of sent bytes changed. */
    change: Upload;
};
export declare class Upload extends Emitter<UploadEvents> {
    #private;
    readonly name: string;
    readonly type: string;
    /** In bytes. */
    readonly size: number;
    /** The file and the options that `group.media.upload` got. */
    readonly file: FileData;
    readonly options: UploadOptions;
    /** Resolves with the attachment for `group.post`. Rejects if the upload fails or is cancelled. */
    readonly done: Promise<Attachment>;
    /** `group.media.upload` makes it. */
    constructor(access: MediaAccess, group: string, file: FileData, options: UploadOptions);
    get state(): UploadState;
    /** Number of bytes that the server has or is receiving. */
    get sent(): number;
    /** Where the server keeps the upload. After a restart, pass it on as `begun`. */
    get address(): string | undefined;
    /** The result, once the state is `done`. */
    get attachment(): Attachment | undefined;
    /** Why the upload failed, or why it waits. */
    get error(): FolkmootError | undefined;
    /** Stops sending until `resume`. The server keeps what it has for a day. */
    pause(): void;
    /** Continues after `pause`, and tries a failed upload again at once while it waits. */
    resume(): void;
    /** Ends the upload, and deletes what the server has. */
    cancel(): void;
}

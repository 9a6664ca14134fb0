import { type MediaAccess } from "./media_http.js";
import { Upload, type UploadOptions } from "./upload.js";
import type { FileData, Signal } from "./platform/platform.js";
/** Makes addresses that browsers can load without the user's token. All groups of a client share it. */
export declare class MediaKeys {
    #private;
    readonly access: MediaAccess;
    constructor(access: MediaAccess);
    /** Returns a key for the current node, and the address of its media service. */
    get(): Promise<{
        base: string;
        key: string;
    }>;
}
export declare class Media {
    #private;
    /** `Group` makes it. */
    constructor(group: string, keys: MediaKeys);
    /** Uploads a file for this group. When it is `done`, send it with `group.post`. */
    upload(file: FileData, options?: UploadOptions): Upload;
    /**
     * Returns the address of a file for an `img`, `video` or link: `object` or `thumbnail` of an attachment. It is valid
     * for at least half an hour, and only while this user is a member. An encrypted file is first read as a whole.
     */
    url(object: string): Promise<string>;
    /** Reads a file: `object` or `thumbnail` of an attachment. */
    read(object: string, signal?: Signal): Promise<FileData>;
}

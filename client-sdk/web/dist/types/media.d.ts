import { Downloads } from "./cdn.js";
import { type MediaAccess } from "./media_http.js";
import { Upload, type UploadOptions } from "./upload.js";
import type { FileData, Signal } from "./platform/platform.js";
/** Makes addresses that browsers can load without the user's token. All groups of a client share it. */
export declare class MediaKeys {
    #private;
    readonly access: MediaAccess;
    readonly downloads: Downloads;
    constructor(access: MediaAccess);
    /** Returns a key for the current node, the address of its media service, and whether it has a CDN. */
    get(): Promise<{
        base: string;
        key: string;
        hasCdn: boolean;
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
     * for at least half an hour (a visitor's: until the token ends), and only while this user is a member or a watcher.
     * An encrypted file is first read as a whole.
     */
    url(object: string): Promise<string>;
    /**
     * Returns the address of a file at the CDN, for a `video` with `crossOrigin="anonymous"`. It is valid for at least an
     * hour. Only the first MiB is checked. Use `url` if there is no such address, or if the player fails or hangs.
     */
    cdnUrl(object: string): Promise<string | undefined>;
    /** Reads a file: `object` or `thumbnail` of an attachment. */
    read(object: string, signal?: Signal): Promise<FileData>;
}

import { type MediaAccess } from "./media_http.js";
import type { FileData, Signal } from "./platform/platform.js";
/** Downloads files, from the CDN where possible. All groups of a client share one instance. */
export declare class Downloads {
    #private;
    constructor(access: MediaAccess);
    /** Reads a whole file. Any part that the CDN fails to deliver comes from the node. */
    read(path: string, signal: Signal | undefined): Promise<FileData>;
    /** Returns the URL of a file at the CDN, if the first part there has the expected hash. */
    address(path: string): Promise<string | undefined>;
}

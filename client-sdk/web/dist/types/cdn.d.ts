import { type MediaAccess } from "./media_http.js";
import type { FileData, Signal } from "./platform/platform.js";
/** All groups of a client share it. */
export declare class Downloads {
    #private;
    constructor(access: MediaAccess);
    /** Reads a whole file. The node sends what the CDN does not. */
    read(path: string, signal: Signal | undefined): Promise<FileData>;
    /** Returns the address of a file at the CDN, if the first part there is right. */
    address(path: string): Promise<string | undefined>;
}

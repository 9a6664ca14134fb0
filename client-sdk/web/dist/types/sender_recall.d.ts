import type { Folkmoot } from "./client.js";
import type { Signal } from "./platform/platform.js";
/**
 * Finds a sender's messages by reading the log backwards, and recalls them. It does not use the search, which lags
 * behind, and covers neither encrypted messages nor the archive.
 */
export declare class SenderRecall {
    #private;
    /** Number of messages that were recalled, in all runs together. */
    recalled: number;
    /** Number of messages whose recall the server has refused, such as red packets that still contain money. */
    refused: number;
    /**
     * Only messages from the time `since` on, in milliseconds since 1970, are recalled. Messages that this user cannot
     * read stay.
     */
    constructor(client: Folkmoot, group: string, sender: string, since: number);
    /**
     * Recalls one message after the other, the newest first. Resolves to true when done, and to false if it has stopped
     * at its limits or because of `signal`. Rejects with a FolkmootError. After false or an error, the next run continues
     * where this one stopped.
     */
    run(signal?: Signal): Promise<boolean>;
}

import type { Folkmoot } from "./client.js";
import type { Signal } from "./platform/platform.js";
/** It reads the log back from its end: the search lags behind, and knows neither encrypted messages nor the archive. */
export declare class SenderRecall {
    #private;
    /** Messages that all runs have recalled. */
    recalled: number;
    /** Messages whose recall the server has refused, such as red packets that still contain money. */
    refused: number;
    /** `since` is in milliseconds since 1970. Messages that this user cannot read stay. */
    constructor(client: Folkmoot, group: string, sender: string, since: number);
    /**
     * Recalls one message after the other, the newest first. Resolves to false if it has stopped at its limits or at
     * `signal`, and rejects with a FolkmootError. In both cases, the next run continues at that place.
     */
    run(signal?: Signal): Promise<boolean>;
}

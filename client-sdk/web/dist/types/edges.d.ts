import { type EdgeInfo } from "./gen/folkmoot/v1/client_pb.js";
import type { Platform } from "./platform/platform.js";
import type { Session, SocketConstructor } from "./session.js";
/** The name of a cluster, or a function that returns the address of a node, or of any node if there is no argument. */
export type ClusterName = string | ((edge?: EdgeInfo) => string);
/** The addresses that a client tries, in their order. */
export declare class EdgeList {
    #private;
    /** Whether nodes recommend others to this client. */
    readonly follows: boolean;
    /** When the client has last left a node because it was silent. */
    leftSilentAt: number;
    /** Returns the address of a node, or of any node without an argument. */
    readonly url: (edge?: EdgeInfo) => string;
    constructor(urls: readonly string[], cluster: ClusterName | undefined, platform: Platform);
    /** The address to try next. */
    get first(): string;
    /** All addresses, in their order. */
    get all(): readonly string[];
    /** Tries another address next. */
    firstFailed(): void;
    /** Tries these nodes first from now on, and after a restart of the application. */
    recommend(edges: readonly EdgeInfo[]): void;
}
/** Looks for nearer nodes. */
export declare class EdgeFinder {
    #private;
    /** `found` receives the recommended nodes, the best one first. */
    constructor(list: EdgeList, random: () => number, found: (edges: readonly EdgeInfo[]) => void);
    /** Looks again now, because the device may be in another network. There, another node may be nearer. */
    look(): void;
    /** Resolves with the address of a nearer node if there is one. Otherwise it stays pending. */
    nearer(session: Session, Socket: SocketConstructor): Promise<string>;
}

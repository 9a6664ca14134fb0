import type { SocketConstructor } from "./session.js";
/** How a client can reach a node: `http` is for networks that block all others, and slower. */
export type Carrier = "websocket" | "webtransport" | "http";
/** Returns the classes for connections, the preferred one first. */
export declare function carrierSockets(carriers: readonly Carrier[], webSocket: () => Promise<SocketConstructor>): Promise<SocketConstructor[]>;

import type { Folkmoot } from "../client.js";
import type { CallOptions } from "./types.js";
/** `udp`: the best way. `relay`: UDP is closed, and calls use the port of HTTPS. `closed`: neither works. */
export type CallWay = "udp" | "relay" | "closed";
/** Connects to the node as a call does, without other people and without a microphone. Takes up to 16 seconds. */
export declare function testCalls(client: Folkmoot, options?: CallOptions): Promise<CallWay>;

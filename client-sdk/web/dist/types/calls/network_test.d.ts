/** Tests which transport calls can use on this device's network. */
import type { Folkmoot } from "../client.js";
import type { CallOptions } from "./types.js";
/**
 * The transport that calls can use. `udp`: the best one. `relay`: UDP is blocked, and calls use the HTTPS port.
 * `closed`: neither works.
 */
export type CallWay = "udp" | "relay" | "closed";
/** Connects to the node as a call does, without other people and without a microphone. Takes up to 16 seconds. */
export declare function testCalls(client: Folkmoot, options?: CallOptions): Promise<CallWay>;

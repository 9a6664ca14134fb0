/** Tests which transport calls can use on this device's network. */
import type { Folkmoot } from "../client.ts";
import { CallActionKind } from "../gen/folkmoot/v1/call_channel_pb.ts";
import { Link } from "./link.ts";
import type { CallOptions } from "./types.ts";

/** Timeout for connecting over one transport. After it, the transport counts as blocked. */
const WITHIN_MS = 8_000;

/**
 * The transport that calls can use. `udp`: the best one. `relay`: UDP is blocked, and calls use the HTTPS port.
 * `closed`: neither works.
 */
export type CallWay = "udp" | "relay" | "closed";

async function isOpen(client: Folkmoot, options: CallOptions, only: "udp" | "relay"): Promise<boolean> {
  let hasOpened = false;
  const opened = (): void => {
    hasOpened = true;
    link.sendMessage({ case: "action", value: { kind: CallActionKind.LEAVE } });
    link.close();
  };
  const link: Link = new Link({ ...options, pictures: 0 }, { opened, received: () => {} });
  const join = (offer: string) => client.request({ case: "joinCall", value: { offer } }, "callSeat");
  try {
    await link.connect(join, WITHIN_MS, only);
    await link.closed;
    return hasOpened;
  } finally {
    link.close();
  }
}

/** Connects to the node as a call does, without other people and without a microphone. Takes up to 16 seconds. */
export async function testCalls(client: Folkmoot, options: CallOptions = {}): Promise<CallWay> {
  if (await isOpen(client, options, "udp")) return "udp";
  return (await isOpen(client, options, "relay")) ? "relay" : "closed";
}

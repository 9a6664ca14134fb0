/** Devices with keys at a real node. A test sees, changes and drops the frames of its own clients. */
import { pathToFileURL } from "node:url";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { WebSocket } from "ws";
import type { Folkmoot } from "../../src/client.ts";
import type { ConnectOptions } from "../../src/client_types.ts";
import { startInThread } from "../../src/encryption/in_thread.ts";
import type { Encryption, KeyStorage } from "../../src/encryption/types.ts";
import {
  type ClientFrame,
  ClientFrameSchema,
  type ServerFrame,
  ServerFrameSchema,
} from "../../src/gen/folkmoot/v1/client_pb.ts";
import type { Group } from "../../src/group.ts";
import type { SocketConstructor } from "../../src/session.ts";
import type { Message } from "../../src/view.ts";
import { eventually } from "./harness.ts";
import { idOf, RealNode } from "./real_node.ts";

const port = startInThread(pathToFileURL("wasm/keys.wasm"));
export const encryption = async () => ({ startKeys: () => port });

export class MemoryKeys implements KeyStorage {
  readonly values: Map<string, Uint8Array>;
  /** Further writes fail. */
  writesLeft = Infinity;

  constructor(copyOf?: MemoryKeys) {
    this.values = new Map(copyOf?.values);
  }
  get = (name: string) => this.values.get(name);
  names = () => this.values.keys();
  set(name: string, value: Uint8Array | undefined): void {
    if (this.writesLeft-- <= 0) throw new Error("the disk is full");
    if (value === undefined) this.values.delete(name);
    else this.values.set(name, value);
  }
}

export class Wire {
  readonly sent: Buffer[] = [];
  #pushes: ServerFrame["body"]["case"][] | undefined;
  /** Both may change the frame. With "cut", the connection breaks instead. */
  onRequest: (request: ClientFrame["request"]) => unknown = () => {};
  onAnswer: (body: ServerFrame["body"]) => unknown = () => {};

  /** From now on, the client hears only the answers to its requests, except for these pushes. */
  dropPushes(...except: ServerFrame["body"]["case"][]): void {
    this.#pushes = except;
  }

  get Socket(): SocketConstructor {
    const wire = this;
    return class extends WebSocket {
      override send(data: Uint8Array): void {
        const frame = fromBinary(ClientFrameSchema, data);
        const { request } = frame;
        if (request.case === "hello")
          request.value.features = request.value.features.filter((name) => name !== "deflate");
        wire.sent.push(Buffer.from(data));
        if (wire.onRequest(request) === "cut") this.terminate();
        else super.send(toBinary(ClientFrameSchema, frame));
      }
      override emit(name: string, ...args: unknown[]): boolean {
        if (name !== "message") return super.emit(name, ...args);
        const frame = fromBinary(ServerFrameSchema, new Uint8Array(args[0] as ArrayBuffer));
        if (frame.id === 0n && wire.#pushes?.includes(frame.body.case) === false) return false;
        if (wire.onAnswer(frame.body) === "cut") this.terminate();
        return (
          this.readyState === this.OPEN && super.emit(name, toBinary(ServerFrameSchema, frame).slice().buffer, true)
        );
      }
    };
  }
}

export interface Device {
  readonly name: string;
  readonly user: string;
  readonly client: Folkmoot;
  readonly keys: Encryption;
  readonly storage: MemoryKeys;
  readonly wire: Wire;
}

export async function startNode(): Promise<RealNode> {
  const node = await RealNode.start({ flags: ["--sends-per-second", "100000", "--added-daily", "1000"] });
  await eventually(async () => {
    const { client, keys } = await device(node, "first");
    const { mode } = keys;
    client.close();
    return mode === "offer";
  }, "the node offers encryption");
  return node;
}

export async function device(
  node: RealNode,
  name: string,
  storage = new MemoryKeys(),
  options: Partial<ConnectOptions> = {},
  wire = new Wire(),
): Promise<Device> {
  const urls = [`ws://${node.local}/v1/ws`];
  const client = node.client({
    urls,
    token: await node.token(name),
    WebSocket: wire.Socket,
    encryption,
    keys: storage,
    ...options,
  });
  await client.ready;
  return { name, user: idOf(client), client, keys: await client.encryption(), storage, wire };
}

/** A device with stolen keys, which never hears of their end. */
export function thiefOf(node: RealNode, name: string, storage: MemoryKeys): Promise<Device> {
  const wire = new Wire();
  wire.onRequest = (request) => request.case === "hello" && Object.assign(request.value, { keys: false });
  wire.onAnswer = (body) => body.case === "ownKeys" && Object.assign(body, { case: undefined });
  return device(node, name, storage, {}, wire);
}

let people = 0;

/** A new user with keys. */
export async function person(node: RealNode): Promise<Device & { readonly recoveryKey: string }> {
  const made = await device(node, `person${++people}`);
  return { ...made, recoveryKey: await made.keys.setUp() };
}

export async function groupOf(owner: Device, ...others: Device[]): Promise<Group> {
  const group = await owner.client.createGroup({ name: "Practice", nick: owner.name, encrypted: true });
  for (const { user, name } of others) await group.moderation.add(user, name);
  return group;
}

export const written = ({ client }: Device, id: string): Message[] =>
  client.group(id).view.messages.filter(({ kind }) => kind === "message");

/** Waits until a device shows exactly these texts, or reasons in brackets. */
export async function shows(on: Device, id: string, ...texts: string[]): Promise<void> {
  const shown = () => written(on, id).map(({ text, unreadable }) => (unreadable ? `[${unreadable.reason}]` : text));
  await eventually(() => shown().join() === texts.join(), texts.join()).catch((error) => {
    throw new Error(`${error.message}; ${on.name} shows ${shown()} after ${JSON.stringify(on.keys.keyEvents)}`);
  });
}

export const say = ({ client }: Device, id: string, text: string): Promise<number> => client.group(id).send(text).done;

/** What calls need of a client and of WebRTC, without a node and without a browser. */
import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import type { Folkmoot } from "../../src/client.ts";
import type { ClientState } from "../../src/client_types.ts";
import type { Conversation } from "../../src/conversations.ts";
import { Emitter } from "../../src/emitter.ts";
import { FromForwarderSchema, type ToForwarder, ToForwarderSchema } from "../../src/gen/folkmoot/v1/call_channel_pb.ts";
import { userIdBytes } from "../../src/ids.ts";
import type { Request } from "../../src/session.ts";
import type { Message } from "../../src/view.ts";
import { BOB, GROUP } from "./harness.ts";

export const DIRECT = `d${GROUP.slice(1)}`;

/** Lets all promises settle. */
export const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

class Events extends Emitter<Record<string, unknown>> {
  fire(name: string, event?: unknown): void {
    this.emit(name, event);
  }
}

/** Each of its groups has the same running call. */
export class FakeClient extends Events {
  readonly client = this as unknown as Folkmoot;
  readonly welcome = { calls: true };
  readonly conversations = Object.assign(new Events(), { list: [] as Partial<Conversation>[] });
  readonly call = { seq: 7n, camera: false };
  /** The errors that answer the next requests, by their names. */
  readonly refuse: { [Name in Request["case"]]?: Error[] } = {};
  ringMs = 45_000;
  onRequest: (name: Request["case"]) => unknown = () => {};
  readonly #requests: Request[] = [];
  readonly #view = Object.assign(new Events(), { get: () => this.#message });
  #message: Partial<Message> = {};

  now(): number {
    return Date.now();
  }

  group(): unknown {
    return Object.assign(new Events(), { view: this.#view });
  }

  async request(request: Request): Promise<unknown> {
    this.#requests.push(request);
    this.onRequest(request.case);
    const error = this.refuse[request.case]?.shift();
    if (error !== undefined) throw error;
    if (request.case === "joinCall") return { seat: 5n, answer: "v=0", relayUrl: "turns:node" };
    if (request.case !== "getCall") return { stamp: 1n, seq: this.call.seq };
    const { call, ringMs } = this;
    return { call: { ...call }, ringMs, caller: userIdBytes(BOB), callerName: "Bob", people: [], seats: 1 };
  }

  sent<Name extends Request["case"]>(name: Name): Extract<Request, { case: Name }>["value"][] {
    return this.#requests.filter((request) => request.case === name).map(({ value }) => value as never);
  }

  bump(group: string): void {
    this.fire("bump", { group, mentioned: true });
  }

  reconnect(): void {
    this.fire("welcome", this.welcome);
  }

  setState(state: ClientState): void {
    this.fire("state", state);
  }

  list(conversation: Partial<Conversation>): void {
    this.conversations.list = [conversation];
    this.conversations.fire("change");
  }

  /** Changes the message of the call. */
  show(message: Partial<Message>): void {
    this.#message = message;
    this.#view.fire("change");
  }
}

class FakeSender {
  track: unknown = null;

  async replaceTrack(track: unknown): Promise<void> {
    this.track = track;
  }
}

export class FakePeer extends EventTarget {
  static all: FakePeer[] = [];
  connectionState = "new";
  readonly steps: string[] = [];
  readonly transceivers: { sender: FakeSender; receiver: object }[] = [];
  /** What the forwarder has received. */
  readonly said: ToForwarder["what"][] = [];
  readonly #channel = Object.assign(new EventTarget(), {
    readyState: "connecting",
    send: (bytes: Uint8Array) => this.said.push(fromBinary(ToForwarderSchema, bytes).what),
  });

  constructor() {
    super();
    FakePeer.all.push(this);
  }

  static get last(): FakePeer {
    return FakePeer.all.at(-1) as FakePeer;
  }

  addTransceiver(kind: string): unknown {
    this.transceivers.push({ sender: new FakeSender(), receiver: { track: { kind } } });
    return this.transceivers.at(-1);
  }

  createDataChannel(): unknown {
    return this.#channel;
  }

  async createOffer(): Promise<unknown> {
    this.steps.push("offer");
    return { sdp: "v=0\r\n" };
  }

  setConfiguration({ iceServers }: RTCConfiguration): void {
    this.steps.push(`relay ${iceServers?.[0]?.urls}`);
  }

  async setLocalDescription(): Promise<void> {
    this.steps.push("local");
  }

  async setRemoteDescription(): Promise<void> {
    this.steps.push("remote");
  }

  close(): void {
    this.connectionState = "closed";
  }

  open(): void {
    this.become("connected");
    this.#channel.readyState = "open";
    this.#channel.dispatchEvent(new Event("open"));
  }

  become(state: string): void {
    this.connectionState = state;
    this.dispatchEvent(new Event("connectionstatechange"));
  }

  /** Passes on a message of the forwarder. */
  tell(what: MessageInitShape<typeof FromForwarderSchema>["what"]): void {
    const data = toBinary(FromForwarderSchema, create(FromForwarderSchema, { what }));
    this.#channel.dispatchEvent(Object.assign(new Event("message"), { data }));
  }
}

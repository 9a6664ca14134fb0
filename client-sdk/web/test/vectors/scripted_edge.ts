/** An edge and a clock that do only what a case tells them, and a whole client that is connected to them. */
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { create, fromBinary, toBinary, type MessageInitShape } from "@bufbuild/protobuf";
import { Folkmoot } from "../../src/client.ts";
import { seal } from "../support/seal.ts";
import { Code } from "../../src/errors.ts";
import {
  ClientFrameSchema, ServerFrameSchema, type Error as WireError, type GroupSummary, type History, type Resume, type Send,
} from "../../src/gen/folkmoot/v1/client_pb.ts";
import { EntryHeaderSchema, Kind, type SealedEntry } from "../../src/gen/folkmoot/v1/entry_pb.ts";
import { groupIdBytes, sameBytes, userIdBytes } from "../../src/ids.ts";
import type { Socket } from "../../src/session.ts";
import { ANN, GROUP } from "../support/harness.ts";

type Body = NonNullable<MessageInitShape<typeof ServerFrameSchema>["body"]>;

/** Lets the client and the edge finish what they can do without time. They use only microtasks. */
export const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export class ScriptedEdge {
  readonly group = groupIdBytes(GROUP);
  readonly user = userIdBytes(ANN);
  readonly client: Folkmoot;
  log: SealedEntry[] = [];
  /** The answer to ListGroups. */
  groups: GroupSummary[] = [];
  /** The Send requests that the runner has not looked at. */
  readonly sends: Send[] = [];
  /** The ids of the Send requests without an answer. */
  openSends: bigint[] = [];
  /** The limits of the History requests that the runner has not looked at. */
  readonly pages: number[] = [];
  refusePage: WireError | undefined;
  #heldPages: [bigint, Body][] | undefined;
  #history = 0;
  #isReachable = true;
  #socket: Socket | undefined;
  #now = 0;
  readonly #timers = new Map<unknown, { at: number; run: () => void }>();

  constructor(test: TestContext) {
    const { clearTimeout: clearRealTimeout } = globalThis;
    test.mock.method(globalThis, "setTimeout", (run: () => void, ms = 0) => {
      const timer = {};
      this.#timers.set(timer, { at: this.#now + ms, run });
      return timer;
    });
    test.mock.method(globalThis, "clearTimeout", (timer: NodeJS.Timeout) => this.#timers.delete(timer) || clearRealTimeout(timer));
    const edge = this;
    class WebSocket implements Socket {
      binaryType = "";
      onopen: Socket["onopen"] = null;
      onmessage: Socket["onmessage"] = null;
      onclose: Socket["onclose"] = null;
      onerror: Socket["onerror"] = null;
      constructor() {
        edge.#socket = this;
        queueMicrotask(() => (edge.#isReachable ? this.onopen?.(undefined as never) : edge.#hangUp()));
      }
      send(bytes: Uint8Array): void {
        queueMicrotask(() => edge.#receive(bytes));
      }
      close(): void {}
    }
    this.client = Folkmoot.connect({ urls: ["ws://a"], token: "ann", WebSocket, random: () => 0.5 });
    test.after(() => this.client.close());
  }

  async wait(ms: number): Promise<void> {
    const end = this.#now + ms;
    for (;;) {
      await settle();
      const [next] = [...this.#timers].filter(([, { at }]) => at <= end).sort(([, a], [, b]) => a.at - b.at);
      if (next === undefined) break;
      const [timer, { at, run }] = next;
      this.#timers.delete(timer);
      this.#now = at;
      run();
    }
    this.#now = end;
  }

  async connect(connected: boolean): Promise<void> {
    this.#isReachable = connected;
    if (connected) this.client.reconnectNow();
    else this.#hangUp();
    await settle();
    assert.equal(this.client.state === "online", connected);
  }

  grow(length: number, fields: MessageInitShape<typeof EntryHeaderSchema> = {}): void {
    while (this.log.length < length) {
      const header = toBinary(EntryHeaderSchema, create(EntryHeaderSchema, { seq: BigInt(this.log.length + 1), kind: Kind.MESSAGE, ...fields }));
      this.log.push(seal(this.#chain(this.log.length), header, new Uint8Array(16).fill(this.#history), new Uint8Array()));
    }
  }

  replace(length: number): void {
    this.#history++;
    this.log = [];
    this.grow(length);
  }

  holdPages(holds: boolean): void {
    for (const [id, page] of this.#heldPages ?? []) this.reply(id, page);
    this.#heldPages = holds ? [] : undefined;
  }

  get head(): { seq: bigint; chain: Uint8Array } {
    return { seq: BigInt(this.log.length), chain: this.#chain(this.log.length) };
  }

  push(body: Body): void {
    this.reply(0n, body);
  }

  reply(id: bigint, body: Body): void {
    this.#socket?.onmessage?.({ data: toBinary(ServerFrameSchema, create(ServerFrameSchema, { id, body })).slice().buffer } as never);
  }

  #chain(seq: number): Uint8Array {
    return this.log[seq - 1]?.chain ?? new Uint8Array(32);
  }

  #hangUp(): void {
    this.openSends = [];
    this.#socket?.onclose?.({ code: 1006, reason: "" } as never);
    this.#socket = undefined;
  }

  #receive(bytes: Uint8Array): void {
    const { id, request } = fromBinary(ClientFrameSchema, bytes);
    switch (request.case) {
      case "hello":
        return this.reply(id, { case: "welcome", value: { version: 1, user: this.user, stamp: 1n, active: request.value.active.map((point) => this.#activated(point)) } });
      case "activate":
        return this.reply(id, { case: "activated", value: this.#activated(request.value.groups[0] as Resume) });
      case "send":
        this.sends.push(request.value);
        return void this.openSends.push(id);
      case "history": {
        this.pages.push(request.value.limit);
        const page: Body = this.refusePage === undefined ? this.#page(request.value) : { case: "error", value: this.refusePage };
        this.refusePage = undefined;
        return this.#heldPages === undefined ? this.reply(id, page) : void this.#heldPages.push([id, page]);
      }
      case "listGroups":
        return this.reply(id, { case: "groups", value: { groups: this.groups } });
      default:
        return this.reply(id, { case: "error", value: { code: Code.UnknownRequest } });
    }
  }

  #activated({ seq, chain }: Resume) {
    const resumed = seq === 0n || sameBytes(chain, this.#chain(Number(seq)));
    return { group: this.group, head: this.head, liveFrom: this.head.seq, resumed };
  }

  #page({ after, before, limit, backward }: History): Body {
    const end = before === 0n ? this.log.length : Math.min(this.log.length, Number(before) - 1);
    const start = backward ? Math.max(0, end - limit) : Number(after);
    const entries = this.log.slice(start, Math.min(end, start + limit));
    const covers = { from: BigInt(start + 1), to: BigInt(start + entries.length) };
    return { case: "log", value: { group: this.group, covers, chainBefore: this.#chain(start), entries, head: this.head } };
  }
}

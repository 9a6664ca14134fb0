/** The part of `stores.mjs` that runs in the browser: it fills a local store, and opens it as an application does. */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { Folkmoot } from "../../client-sdk/web/src/client.ts";
import { Conversations, type Conversation } from "../../client-sdk/web/src/conversations.ts";
import { seal } from "../../client-sdk/web/test/support/seal.ts";
import { ClientFrameSchema, GroupSummarySchema } from "../../client-sdk/web/src/gen/folkmoot/v1/client_pb.ts";
import { ContentSchema, EntryHeaderSchema, Kind, type SealedEntry } from "../../client-sdk/web/src/gen/folkmoot/v1/entry_pb.ts";
import { groupIdText } from "../../client-sdk/web/src/ids.ts";
import { OWN_WAIT_MS } from "../../client-sdk/web/src/limits.ts";
import { Own } from "../../client-sdk/web/src/own.ts";
import type { Session } from "../../client-sdk/web/src/session.ts";
import { BrowserStore } from "../../client-sdk/web/src/store/browser.ts";

const GROUPS = 1_000;
/** The groups of which the store has messages... */
const READ = 50;
/** ...and their number in each. */
const MESSAGES = 100;
/** Nobody listens there. */
const NOWHERE = "ws://127.0.0.1:9/v1/ws";
const TEXT = "the ferry leaves at noon, and the next one only in the evening. Who else wants to take it?";

const id = (kind: number, n: number): Uint8Array => {
  const bytes = new Uint8Array(16);
  bytes.set([0, 1, 0, n & 255, kind]);
  bytes[14] = n >> 8;
  return bytes;
};
const groupOf = (n: number): Uint8Array => id(1, n);
const hlcOf = (n: number): bigint => BigInt(1_790_000_000_000 + 1_000 * n) << 16n;

function log(): SealedEntry[] {
  const entries: SealedEntry[] = [];
  for (let seq = 1; seq <= MESSAGES; seq++) {
    const header = create(EntryHeaderSchema, {
      seq: BigInt(seq), hlc: hlcOf(seq), id: new Uint8Array(12).fill(seq), kind: Kind.MESSAGE, sender: id(4, seq % 20), nick: `user ${seq % 20}`,
      device: 1n, clientMsgId: new Uint8Array(16).fill(seq), countable: true, count: BigInt(seq),
    });
    const body = toBinary(ContentSchema, create(ContentSchema, { text: `${seq}: ${TEXT}` }));
    entries.push(seal(entries.at(-1)?.chain ?? new Uint8Array(32), toBinary(EntryHeaderSchema, header), new Uint8Array(16).fill(seq), body));
  }
  return entries;
}

const listed = (conversations: Conversations, isRight: (list: readonly Conversation[]) => boolean): Promise<void> => {
  return new Promise((resolve) => void conversations.on("change", (list) => isRight(list) && resolve()));
};

/** Waits until the store has written the list that the client has shown. */
async function written(store: BrowserStore): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve));
  await store.rememberDevice(1n); // writes happen one after the other
}

/** Keeps a user's conversations and messages. */
async function fill(): Promise<void> {
  const store = new BrowserStore({ name: "filled" });
  await store.open();
  const entries = log();
  for (let n = 0; n < READ; n++) await store.keep(groupIdText(groupOf(n)), entries);
  const groups = Array.from({ length: GROUPS }, (_, n) => create(GroupSummarySchema, {
    group: groupOf(n), name: `conversation ${n}`, unread: BigInt(n % 7), listed: true,
    head: { seq: BigInt(MESSAGES), hlc: hlcOf(n), chain: new Uint8Array(32), count: BigInt(MESSAGES) },
    last: { seq: BigInt(MESSAGES), hlc: hlcOf(n), kind: Kind.MESSAGE, sender: id(4, n % 20), nick: `user ${n % 20}`, text: TEXT },
  }));
  const session = { welcome: {}, request: async () => ({ groups, next: new Uint8Array() }) } as unknown as Session;
  const conversations = new Conversations(() => session, store, new Own(store, () => {}));
  await listed(conversations, (list) => list.length === GROUPS);
  await written(store);
  store.close();
  if (store.problem !== undefined && !store.problem.includes("closed")) throw new Error(store.problem);
}

/** Milliseconds until a new client shows all conversations, and then the timelines of these groups. */
async function open(groups: readonly number[]): Promise<{ list: number; timelines: number[] }> {
  const begin = performance.now();
  const client = Folkmoot.connect({ urls: [NOWHERE], token: "none", store: new BrowserStore({ name: "filled" }) });
  await listed(client.conversations, (list) => list.length === GROUPS);
  const list = performance.now() - begin;
  // The user looks at the list. This store has never heard what the user has deleted, so the client waits for that.
  await new Promise((resolve) => setTimeout(resolve, OWN_WAIT_MS));
  const timelines: number[] = [];
  for (const n of groups) {
    const start = performance.now();
    const group = client.group(groupIdText(groupOf(n)));
    await group.restored;
    if (!group.view.messages.at(-1)?.text.startsWith(`${MESSAGES}:`)) throw new Error("the timeline lacks its last message");
    timelines.push(performance.now() - start);
  }
  return { list, timelines };
}

/** Connects until the list is right: all groups have this last line and unread count. Returns the client's requests. */
async function connect(url: string, token: string, groups: number, text: string, unread: number): Promise<string[]> {
  const requests: string[] = [];
  class Counted extends WebSocket {
    override send(data: Uint8Array<ArrayBuffer>): void {
      requests.push(fromBinary(ClientFrameSchema, data).request.case ?? "none");
      super.send(data);
    }
  }
  const store = new BrowserStore({ name: "a day offline" });
  const client = Folkmoot.connect({ urls: [url], token, store, WebSocket: Counted });
  let sent: string[] | undefined;
  await listed(client.conversations, (list) => {
    const isRight = list.length === groups && list.every((one) => one.last?.text === text && one.unread === unread);
    if (isRight) sent ??= [...requests]; // the client can ask for more right after this
    return isRight;
  });
  await written(store);
  client.close();
  store.close();
  return sent ?? [];
}

Object.assign(globalThis, { bench: { fill, open, connect } });

/** Runs the cases in which a client talks to an edge: the outbox, gaps, and the list of conversations. */
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { fromBinary, fromJson } from "@bufbuild/protobuf";
import { ErrorSchema, GroupSummarySchema, SentSchema, SettledSchema } from "../../src/gen/folkmoot/v1/client_pb.ts";
import { ContentSchema, EntryHeaderSchema, Kind, OwnValueSchema } from "../../src/gen/folkmoot/v1/entry_pb.ts";
import { groupIdBytes, hex } from "../../src/ids.ts";
import { LIST_PAUSE_MS } from "../../src/limits.ts";
import { GROUP, groupOf, range } from "../support/harness.ts";
import { noMore, withoutEmpty, type Fields } from "./fields.ts";
import { ScriptedEdge, settle } from "./scripted_edge.ts";

/** Does what a step says about the log. Returns its other fields. */
function changeLog(edge: ScriptedEdge, { grow, replace, refusePage, holdPages, deliver, damaged, gap, ...rest }: Fields): Fields {
  const { group } = edge;
  if (grow !== undefined) edge.grow(grow);
  if (replace !== undefined) edge.replace(replace);
  if (refusePage !== undefined) edge.refusePage = fromJson(ErrorSchema, refusePage);
  if (holdPages !== undefined) edge.holdPages(holdPages);
  if (deliver !== undefined) {
    const [from, to] = deliver;
    const entries = edge.log.slice(from - 1, to).map((entry, at) => (damaged === true && at === 0 ? { ...entry, body: Uint8Array.of(10, 0) } : entry));
    edge.push({ case: "deliver", value: { group, covers: { from: BigInt(from), to: BigInt(to) }, entries } });
  }
  if (gap === true) edge.push({ case: "gap", value: { group, head: edge.head } });
  return rest;
}

export async function runSession({ entries = 0, steps, ...rest }: Fields, test: TestContext): Promise<void> {
  noMore(rest);
  const edge = new ScriptedEdge(test);
  edge.grow(entries);
  const group = edge.client.group(GROUP);
  const { view } = group;
  await settle();
  const ids = new Map<string, Uint8Array>();
  const learned = new Map<string, number | "failed">();
  for (const [at, step] of (steps as Fields[]).entries()) {
    const where = `step ${at + 1}`;
    edge.pages.length = 0;
    const { connected, send = [], settle: settled, reply, waitMs = 0, sent = [], results = {}, fetches = false, shown, ...unknown } = changeLog(edge, step);
    noMore(unknown);
    if (connected !== undefined) await edge.connect(connected);
    for (const text of send) group.send(text).done.then((seq) => learned.set(text, seq), () => learned.set(text, "failed"));
    if (settled !== undefined) {
      const { text, ...result } = settled;
      const report = { ...fromJson(SettledSchema, result), sender: edge.user, device: edge.client.device, clientMsgId: ids.get(text) ?? assert.fail(where) };
      edge.push({ case: "tentative", value: { group: edge.group, settled: [report] } });
    }
    if (reply !== undefined) {
      const { error, ...answer } = reply;
      const value = fromJson(SentSchema, answer);
      edge.reply(edge.openSends.shift() ?? assert.fail(where), error === undefined ? { case: "sent", value } : { case: "error", value: fromJson(ErrorSchema, error) });
    }
    await edge.wait(waitMs);

    const texts = edge.sends.splice(0).map(({ body, clientMsgId }) => {
      const { text } = fromBinary(ContentSchema, body);
      assert.equal(hex(clientMsgId), hex(ids.get(text) ?? clientMsgId), `${where}: all attempts have one id`);
      ids.set(text, clientMsgId);
      return text;
    });
    assert.equal(new Set([...ids.values()].map(hex)).size, ids.size, `${where}: each message has its own id`);
    assert.deepEqual({ sent: texts, results: Object.fromEntries(learned), fetches: edge.pages.length > 0 }, { sent, results, fetches }, where);
    learned.clear();
    if (shown === undefined) continue;
    const first = shown[0] ?? Math.max(2, view.messages[0]?.seq ?? 0);
    assert.ok(first <= shown[1], where);
    const have = view.messages.map(({ seq, entry }) => [seq, hex(entry.chain)]);
    assert.deepEqual(have, range(first, shown[1]).map((seq) => [seq, hex(edge.log[seq - 1]?.chain ?? new Uint8Array())]), where);
  }
}

export async function runPages({ log, steps, ...rest }: Fields, test: TestContext): Promise<void> {
  noMore(rest);
  const edge = new ScriptedEdge(test);
  for (const { count, kind = "message", ...header } of log as Fields[]) {
    const { seq: _, $typeName: __, ...fields } = fromJson(EntryHeaderSchema, { ...header, kind: Kind[kind.toUpperCase() as keyof typeof Kind] });
    edge.grow(edge.log.length + count, fields);
  }
  const group = edge.client.group(GROUP);
  for (const [at, { older, pages, first, ...unknown }] of (steps as Fields[]).entries()) {
    noMore(unknown);
    if (older !== undefined) void group.loadOlder(older);
    // The client pauses while it verifies a page.
    for (let turn = 0; turn < 1_000; turn++) await edge.wait(0);
    assert.deepEqual({ pages: edge.pages.splice(0), first: group.entries[0]?.seq }, { pages, first }, `step ${at + 1}`);
  }
}

export async function runConversations({ steps, ...rest }: Fields, test: TestContext): Promise<void> {
  noMore(rest);
  const edge = new ScriptedEdge(test);
  const { conversations } = edge.client;
  await settle();
  for (const [at, { groups, hide = [], shown, ...unknown }] of (steps as Fields[]).entries()) {
    noMore(unknown);
    edge.groups = groups.map(({ group, ...summary }: Fields) => ({ ...fromJson(GroupSummarySchema, summary), group: groupIdBytes(groupOf(group)) }));
    edge.push({ case: "ownChanged", value: { groups: [{ group: edge.group, value: fromJson(OwnValueSchema, { changed: at + 1, hidden: hide }) }] } });
    // A new session asks for the whole list.
    await edge.connect(false);
    await edge.connect(true);
    await edge.wait(LIST_PAUSE_MS);
    const list = conversations.list.map(({ group, last, unread, mentions, pinned, muted }) => (
      withoutEmpty({ group: groupIdBytes(group).at(-1), last: last?.text, unread, mentions, pinned, muted })
    ));
    assert.deepEqual(list, shown, `step ${at + 1}`);
  }
}

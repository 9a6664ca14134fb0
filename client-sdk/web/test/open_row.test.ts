import assert from "node:assert/strict";
import { test } from "node:test";
import { create } from "@bufbuild/protobuf";
import type { Known } from "../src/conversation_types.ts";
import type { Entry } from "../src/entry.ts";
import { EntryHeaderSchema } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { advanced, type OpenLog } from "../src/open_row.ts";
import type { Kept } from "../src/own_values.ts";

const NOW = 1_700_000_000_000;

function entry(seq: number, kind: string, saidMs = 0): Entry {
  const header = create(EntryHeaderSchema, { saidMs: BigInt(saidMs) });
  const fields = { seq, kind, header, time: saidMs || NOW, hlc: BigInt(NOW) << 16n, count: 1 };
  return { ...fields, sender: "ann", nick: "Ann", text: `Text ${seq}`, mentions: [] } as unknown as Entry;
}

test("migrated messages do not replace a newer last message in the row of an open group", () => {
  const entries = [entry(1, "message"), entry(2, "message", NOW - 1_000_000), entry(3, "join")];
  const log = { me: "bob", entries, after: 0, tip: 3, readTo: 3, keepFor: 0, isBlocked: () => false };
  const last = { seq: 1, sender: "ann", nick: "Ann", time: NOW, text: "Text 1", recalled: false };
  const from = (headSeq: number): Known | undefined => {
    const known = { shown: { headSeq, last }, time: "live", count: 1, readTo: 1 } as unknown as Known;
    return advanced(known, log as unknown as OpenLog, { hidden: [] } as unknown as Kept, NOW);
  };
  assert.equal(from(1), undefined, "the server compares the times");
  assert.deepEqual([from(2)?.shown.last, from(2)?.time], [last, "live"]);
});

/** Runs the cases that need neither a log nor an edge: unread messages, drafts, and words for older clients. */
import assert from "node:assert/strict";
import { create, fromJson } from "@bufbuild/protobuf";
import { attachmentOf, contentOf } from "../../src/attachments.ts";
import { badge } from "../../src/badge.ts";
import { AttachmentSchema, OwnValueSchema, PollSchema } from "../../src/gen/folkmoot/v1/entry_pb.ts";
import { OwnStateSchema } from "../../src/gen/folkmoot/v1/own_pb.ts";
import { groupIdBytes } from "../../src/ids.ts";
import { OwnValues, clearedTo, hiddenUnread, keptOf, type Kept } from "../../src/own_values.ts";
import { pollFromWire } from "../../src/polls.ts";
import { GROUP } from "../support/harness.ts";
import { noMore, withoutEmpty, type Fields } from "./fields.ts";

/** Reads an `OwnValue`. */
export function ownValue(value: Fields): Kept {
  return keptOf(create(OwnStateSchema, { group: groupIdBytes(GROUP), value: fromJson(OwnValueSchema, value) }))[1];
}

export function runUnread({ hidden = [], read = 0, unread = 0, ...expected }: Fields): void {
  const own = ownValue({ hidden });
  assert.deepEqual(withoutEmpty({ hiddenUnread: hiddenUnread(own, read), clearedTo: clearedTo(own), badge: badge(unread) }), expected);
}

export function runDrafts({ steps, ...rest }: Fields): void {
  noMore(rest);
  const own = new OwnValues();
  for (const [at, { write, times = 1, state, saves, draft, ...unknown }] of (steps as Fields[]).entries()) {
    noMore(unknown);
    if (write !== undefined) own.write(GROUP, write.repeat(times));
    if (state !== undefined) own.take(GROUP, ownValue(state));
    if (saves !== undefined) assert.deepEqual(own.toSave.map((group) => own.sending(group)), saves, `step ${at + 1}`);
    if (draft !== undefined) assert.equal(own.draft(GROUP), draft, `step ${at + 1}`);
  }
}

export function runWords({ text = "", poll, attachments = [], ...expected }: Fields): void {
  const files = attachments.map(({ type, name = "", voice, ...rest }: Fields) => {
    noMore(rest);
    return attachmentOf(create(AttachmentSchema, { object: new Uint8Array(20), type, name, waveform: new Uint8Array(voice === true ? 1 : 0) }));
  });
  const content = contentOf(text, { attachments: files, forwarded: 0, poll: poll && pollFromWire(fromJson(PollSchema, poll)) });
  assert.deepEqual(withoutEmpty({ words: content.text, fallback: content.fallback }), expected);
}

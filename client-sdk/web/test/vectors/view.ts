/** Runs the cases about what a view shows. */
import assert from "node:assert/strict";
import { create, fromJson, toBinary } from "@bufbuild/protobuf";
import { readEntry, type Entry } from "../../src/entry.ts";
import { seal } from "../support/seal.ts";
import { ResponsesSchema } from "../../src/gen/folkmoot/v1/responses_pb.ts";
import { ContentSchema, EntryHeaderSchema, Kind } from "../../src/gen/folkmoot/v1/entry_pb.ts";
import { isHidden } from "../../src/own_values.ts";
import { View, type Change, type Message } from "../../src/view.ts";
import { noMore, withoutEmpty, type Fields } from "./fields.ts";
import { ownValue } from "./rules.ts";

/** Makes the entry that an element of `log` describes. */
export function entryOf(written: Fields, seq: number): Entry {
  const { kind: name, target = 0, replyTo = 0, thread = 0, holds = 0, cipher = 0, erased, files = [], contentKind = "", ...fields } = written;
  const kind = name === "unknown" ? 999 : Kind[name.toUpperCase() as keyof typeof Kind];
  assert.ok(kind !== undefined, `the runner does not know the kind ${name}`);
  const header = fromJson(EntryHeaderSchema, { seq, kind, target, replyTo, thread, holds, cipher });
  const attachments = files.map((file: string) => ({ name: file, object: new Uint8Array(20) }));
  const body = toBinary(ContentSchema, create(ContentSchema, { ...fromJson(ContentSchema, fields), $typeName: undefined, attachments, kind: contentKind }));
  const sealed = seal(new Uint8Array(32), toBinary(EntryHeaderSchema, header), new Uint8Array(16), body);
  return readEntry(erased === true ? { ...sealed, body: new Uint8Array(), bodyHash: new Uint8Array(32) } : sealed);
}

function shownOf(message: Message): Fields {
  const { seq, text, contentKind, data, edited, recalled, replyTo, thread, forwarded, replies, lastReply, poll, packet } = message;
  return withoutEmpty({
    seq, text, contentKind, data, edited, recalled, replyTo, thread, forwarded, replies, lastReply,
    files: message.attachments.map(({ name }) => name),
    preview: message.preview?.url,
    reactions: message.reactions.map(withoutEmpty),
    poll: poll && withoutEmpty({ ...poll, options: poll.options.map(withoutEmpty), closesAt: undefined, closesAtMs: poll.closesAt }),
    packet: packet && withoutEmpty({ ...packet, endsAt: undefined, endsAtMs: packet.endsAt }),
  });
}

const nameOf = (change: Change): string => ("seq" in change ? `${change.kind} ${change.seq}` : change.kind);

export function runView({ log, steps, shown: atEnd, ...rest }: Fields): void {
  noMore(rest);
  const entries: Entry[] = log.map((written: Fields, at: number) => entryOf(written, at + 1));
  const page = ([from, to]: [number, number]): Entry[] => entries.slice(from - 1, to);
  const view = new View();
  const reported: string[] = [];
  view.on("change", (changes) => reported.push(...changes.filter(({ kind }) => kind !== "older").map(nameOf)));
  let requestMoment: number | undefined;
  for (const [at, { append, older, request, push, answer, asked, hide, changes = [], shown, ...unknown }] of (steps as Fields[]).entries()) {
    noMore(unknown);
    if (append !== undefined) view.append(page(append), 1);
    if (older !== undefined) view.prepend(page(older));
    if (request === true) requestMoment = view.moment;
    if (push !== undefined) view.respond(fromJson(ResponsesSchema, push));
    if (answer !== undefined) {
      view.respond(fromJson(ResponsesSchema, answer), { from: asked[0], to: asked[1], since: requestMoment ?? view.moment });
      requestMoment = undefined;
    }
    if (hide !== undefined) view.hide((seq) => isHidden(ownValue({ hidden: hide }), seq));
    assert.deepEqual(reported.splice(0), changes, `step ${at + 1}`);
    if (shown !== undefined) assert.deepEqual(view.messages.map(shownOf), shown, `step ${at + 1}`);
  }
  assert.deepEqual(view.messages.map(shownOf), atEnd);
}

/** The decisions of the stream of new messages, with the vectors that the Rust SDK runs too. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { readEntry } from "../src/entry.ts";
import { LogSliceSchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import { EntryHeaderSchema, HeadSchema, Kind, SealedEntrySchema } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { hex, hlcText, userIdBytes } from "../src/ids.ts";
import { answerId, originOf, resumeAt, takePage } from "../src/incoming/rules.ts";
import { ANN, BOB } from "./support/harness.ts";

const { turns, answers } = JSON.parse(readFileSync("test/incoming_vectors.json", "utf8"));
const KINDS: Record<string, Kind> = { a: Kind.ACTION, j: Kind.JOIN, e: Kind.EDIT };
const chainAt = (seq: number) => new Uint8Array(32).fill(seq);

const positionOf = ({ seq, chain, hlc }: { seq: number; chain?: string; hlc?: number }) => ({
  seq,
  chain: chain === undefined ? "" : hex(chainAt(chain === "same" ? seq : 255)),
  hlc: hlc === undefined ? "" : hlcText(BigInt(hlc)),
});

function entryOf(letter: string, seq: number) {
  const header = create(EntryHeaderSchema, {
    seq: BigInt(seq),
    hlc: BigInt(10 * seq),
    kind: KINDS[letter] ?? Kind.MESSAGE,
    sender: userIdBytes(letter === "o" ? ANN : BOB),
    saidMs: letter === "i" ? 1n : 0n,
  });
  const bodyHash = new Uint8Array(letter === "x" ? 32 : 0);
  return readEntry(
    create(SealedEntrySchema, { header: toBinary(EntryHeaderSchema, header), bodyHash, chain: chainAt(seq) }),
  );
}

for (const { name, log, joined, start = "joined", floor = 0, position, gap, messages, end } of turns) {
  test(`incoming: ${name}`, () => {
    const origin = originOf(start, joined);
    const from = resumeAt(origin, positionOf(position));
    const after = Math.max(from.seq, floor);
    const entries = [...log].map((letter, at) => entryOf(letter, at + 1)).slice(after);
    const head = create(HeadSchema, {
      seq: BigInt(log.length),
      chain: chainAt(log.length),
      floor: { seq: BigInt(floor) },
    });
    const slice = create(LogSliceSchema, {
      covers: { from: BigInt(after + 1), to: head.seq },
      chainBefore: chainAt(after),
      gone: from.seq < floor,
    });
    const step = takePage(from, origin, ANN, { ...slice, head, entries });
    assert.deepEqual(
      { ...step, messages: step.messages.map(({ seq }) => seq) },
      { gap, messages, end: positionOf(end) },
    );
  });
}

test("incoming: the ids of answers", () => {
  for (const { hlc, question, key, id } of answers) {
    assert.equal(hex(answerId({ hlc: BigInt(`0x${hlc}`), id: Buffer.from(question, "hex") }, key)), id);
  }
});

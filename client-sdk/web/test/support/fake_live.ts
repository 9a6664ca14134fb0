/** How a simulated server answers about signals and streamed messages. */
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { readEntry } from "../../src/entry.ts";
import { Code, FolkmootError } from "../../src/errors.ts";
import { type ClientFrame, OkSchema, type ServerFrame } from "../../src/gen/folkmoot/v1/client_pb.ts";
import { Kind, type SealedEntry } from "../../src/gen/folkmoot/v1/entry_pb.ts";
import {
  AppendedSchema,
  FoundGroupSchema,
  SignalsSchema,
  Streaming,
  StreamPieceSchema,
} from "../../src/gen/folkmoot/v1/live_pb.ts";
import { userIdBytes } from "../../src/ids.ts";
import type { FakeCluster, FakeLog } from "./fake_cluster.ts";

/** What one edge knows beside the log. */
export class FakeLive {
  /** The texts so far, by the seq of their message. */
  readonly texts = new Map<number, { revision: bigint; bytes: Buffer }>();
  readonly pieces: { seq: number; offset: number; text: string }[] = [];
  readonly counts: [string, number][] = [];
  revision = 0n;

  textOf(seq: number): string | undefined {
    return this.texts.get(seq)?.bytes.toString();
  }
}

export function pushSignals(log: FakeLog, fields: MessageInitShape<typeof SignalsSchema>): void {
  const signals = { ...create(SignalsSchema, fields), group: log.bytes };
  for (const listener of [...log.listeners]) listener({ log, seq: 0, signals });
}

/** The state of a streamed message. */
export function stateOf(log: FakeLog, seq: number): Streaming {
  const entries = log.entries.slice(seq - 1).map(readEntry);
  const latest = entries.findLast((entry) => entry.seq === seq || Number(entry.header.target) === seq);
  return latest?.kind === "recall" ? Streaming.STOPPED : (latest?.header.streaming ?? Streaming.NONE);
}

/** Undefined for other requests. */
export function answerLive(
  request: ClientFrame["request"],
  { cluster, user }: { cluster: FakeCluster; user: string },
  live: FakeLive,
): Exclude<ServerFrame["body"], { case: undefined }> | undefined {
  const ok = { case: "ok", value: create(OkSchema) } as const;
  const log = cluster.find((request.value as { group?: Uint8Array }).group ?? new Uint8Array()) as FakeLog;
  const seq = Number((request.value as { seq?: bigint }).seq);
  const writer = () => readEntry(log.entries[seq - 1] as SealedEntry);
  switch (request.case) {
    case "findGroup": {
      const found = cluster.logs.find(({ name }) => name === request.value.key);
      if (found === undefined) throw FolkmootError.of(Code.NotFound);
      return { case: "foundGroup", value: create(FoundGroupSchema, { group: found.bytes }) };
    }
    case "sendSignal": {
      const { name, signal } = request.value;
      if (signal.case === "count") live.counts.push([name, signal.value]);
      if (signal.case === "count") pushSignals(log, { counts: [{ name, count: BigInt(signal.value) }] });
      else pushSignals(log, { values: [{ sender: userIdBytes(user), name, value: signal.value }] });
      return ok;
    }
    case "appendPiece": {
      const { offset, text } = request.value;
      const streaming = stateOf(log, seq);
      live.pieces.push({ seq, offset, text });
      const isOpen = streaming === Streaming.WRITING || streaming === Streaming.INTERRUPTED;
      if (isOpen && text !== "" && offset <= (live.texts.get(seq)?.bytes.length ?? 0)) {
        const before = offset === 0 ? undefined : live.texts.get(seq);
        const revision = before?.revision ?? ++live.revision;
        const bytes = Buffer.concat([before?.bytes.subarray(0, offset) ?? Buffer.of(), Buffer.from(text)]);
        live.texts.set(seq, { revision, bytes });
        pushSignals(log, { pieces: [{ seq: BigInt(seq), revision, offset, text, sender: userIdBytes(user) }] });
      }
      return {
        case: "appended",
        value: create(AppendedSchema, { length: live.texts.get(seq)?.bytes.length, streaming }),
      };
    }
    case "getStreamText": {
      const whole = { revision: live.texts.get(seq)?.revision, text: live.textOf(seq), sender: writer().header.sender };
      return { case: "streamText", value: create(StreamPieceSchema, { ...whole, seq: BigInt(seq) }) };
    }
    case "stopStream": {
      const text = live.textOf(seq) ?? writer().text;
      log.append({ kind: Kind.EDIT, sender: user, nick: "", target: seq, text, streaming: Streaming.STOPPED });
      return ok;
    }
    default:
      return undefined;
  }
}

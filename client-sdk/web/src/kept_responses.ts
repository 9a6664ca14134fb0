/** Keeps the reactions, the votes, the red packets, the calls and the numbers of replies of a group's newest messages for visits without a connection. */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { answerToWire } from "./calls/summary.ts";
import { ResponsesSchema } from "./gen/folkmoot/v1/responses_pb.ts";
import { userIdBytes } from "./ids.ts";
import { KEEP_RESPONSES_MS, RESPONSES_MAX } from "./limits.ts";
import { packetToWire } from "./packets.ts";
import type { Store } from "./store/store.ts";
import type { View } from "./view.ts";

/** The `change` of a kept value. Each value of a server is later. */
const OLDEST = 0n;

function bytesOf(view: View): Uint8Array {
  const newest = view.messages.slice(-RESPONSES_MAX).map((message) => ({ ...message, reactions: view.confirmedReactions(message), poll: view.confirmedPoll(message) }));
  const answered = newest.filter(({ reactions, poll, packet, call, replies }) => (
    reactions.length > 0 || poll !== undefined || packet !== undefined || call !== undefined || replies > 0
  ));
  return toBinary(ResponsesSchema, create(ResponsesSchema, {
    countedTo: BigInt(newest.at(-1)?.seq ?? 0),
    messages: answered.map(({ seq, reactions, poll, packet, call, replies, lastReply = 0, repliers }) => ({
      seq: BigInt(seq), replies: BigInt(replies), lastReply: BigInt(lastReply), repliers: repliers.map(userIdBytes),
      reactions: {
        change: OLDEST, counts: reactions.map(({ emoji, count }) => ({ emoji, count: BigInt(count) })),
        ...(poll && { poll: { votes: poll.options.map(({ votes }) => BigInt(votes)), voters: BigInt(poll.voters), closed: poll.closed } }),
        ...(packet && { packet: packetToWire(packet) }),
        ...(call && { call: { ...call, answeredMs: BigInt(call.answeredAt), endedMs: BigInt(call.endedAt) } }),
      },
      own: {
        change: OLDEST, emoji: reactions.filter((one) => one.own).map((one) => one.emoji),
        shareCents: BigInt(packet?.own ?? 0), ringAnswer: answerToWire(call),
        choices: poll?.options.flatMap(({ own }, at) => (own ? [at] : [])) ?? [],
      },
    })),
  }));
}

/** Shows the kept reactions of a group in its view, and then keeps the later ones. */
export async function keepResponses(store: Store, group: string, view: View): Promise<void> {
  const kept = await store.responses(group);
  const hasAnswer = view.moment > 0; // a server was faster than the store
  if (kept !== undefined && !hasAnswer) {
    const answer = fromBinary(ResponsesSchema, kept);
    view.respond(answer, { from: view.messages[0]?.seq ?? 1, to: Number(answer.countedTo), since: 0 });
  }
  let timer: ReturnType<typeof setTimeout> | undefined;
  const keepSoon = (): void => {
    timer ??= setTimeout(() => {
      timer = undefined;
      void store.keepResponses(group, bytesOf(view));
    }, KEEP_RESPONSES_MS);
  };
  if (hasAnswer) keepSoon();
  view.on("change", (changes) => changes.some((one) => one.kind === "responses") && keepSoon());
}

/**
 * Encrypts and decrypts reactions and votes. The node counts reactions as equal ciphertexts, and votes by positions
 * whose mapping to the options only members know.
 */
import { fromBinary } from "@bufbuild/protobuf";
import { Code, refusalError } from "../errors.ts";
import { ContentSchema } from "../gen/folkmoot/v1/entry_pb.ts";
import type { MessageResponses, Reactor } from "../gen/folkmoot/v1/responses_pb.ts";
import { POLL_OPTIONS_MAX } from "../limits.ts";
import { type Core, ifRefused } from "./core.ts";
import type { KnownMessage } from "./opener.ts";

const EMOJI_MAX = 59;

/** Whether the text is a single emoji or letter. In unencrypted conversations, the edge checks this. */
function isEmoji(text: string): boolean {
  if (text.trim() === "" || /\p{Cc}|\p{Bidi_Control}/u.test(text) || new TextEncoder().encode(text).length > EMOJI_MAX)
    return false;
  return Intl.Segmenter === undefined || [...new Intl.Segmenter().segment(text)].length === 1;
}

export function sealEmoji(core: Core, { key, message }: KnownMessage, text: string): Promise<string> {
  if (!isEmoji(text)) throw refusalError(Code.Invalid, "emoji: must be one emoji or letter");
  return core.call("sealReaction", { key, message, text });
}

/** Decrypts the emoji of a reaction. Returns an empty string if that fails, or the result is no emoji. */
async function openEmoji(core: Core, known: KnownMessage | undefined, text: string): Promise<string> {
  const emoji =
    known && (await core.call("openReaction", { key: known.key, message: known.message, text }).catch(ifRefused));
  return emoji !== undefined && isEmoji(emoji) ? emoji : "";
}

function optionsIn(content: Uint8Array): number {
  try {
    return Math.min(fromBinary(ContentSchema, content).poll?.options.length ?? 0, POLL_OPTIONS_MAX);
  } catch {
    return 0;
  }
}

/**
 * Returns the poll's secret order: for each position that the node counts, the index of the option that it stands for.
 */
export async function pollOrder(core: Core, known: KnownMessage | undefined): Promise<number[]> {
  if (known?.content === undefined) return [];
  const { key, message } = known;
  const ranked = Array.from({ length: optionsIn(known.content) }, async (_, option) => {
    return { option, rank: await core.call("sealReaction", { key, message, text: `option ${option}` }) };
  });
  return (await Promise.all(ranked)).sort((a, b) => (a.rank < b.rank ? -1 : 1)).map(({ option }) => option);
}

/** Decrypts the reactions and votes of these members, in place. */
export async function openReactors(
  core: Core,
  known: KnownMessage | undefined,
  members: readonly Pick<Reactor, "emoji" | "choices">[],
): Promise<void> {
  const order = await pollOrder(core, known);
  for (const member of members) {
    member.emoji = (await Promise.all(member.emoji.map((text) => openEmoji(core, known, text)))).filter(Boolean);
    member.choices = member.choices.flatMap((position) => order[position] ?? []).sort((a, b) => a - b);
  }
}

/** Decrypts a message's counts of reactions and votes, and the user's own responses, in place. */
export async function openResponses(
  core: Core,
  known: KnownMessage | undefined,
  { reactions, own }: MessageResponses,
): Promise<void> {
  if (own !== undefined) await openReactors(core, known, [own]);
  if (reactions === undefined) return;
  for (const count of reactions.counts) count.emoji = await openEmoji(core, known, count.emoji);
  reactions.counts = reactions.counts.filter(({ emoji }) => emoji !== "");
  const { poll } = reactions;
  if (poll === undefined) return;
  const order = await pollOrder(core, known);
  poll.votes = order.map((_, option) => poll.votes[order.indexOf(option)] ?? 0n);
}

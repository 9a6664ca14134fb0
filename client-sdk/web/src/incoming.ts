/** The stream of new messages: each at least once, in the order of its group. A client loads this module at its first use. */
import { userIdText } from "./ids.ts";
import type { IncomingHost } from "./incoming/host.ts";
import { Delivery } from "./incoming/message.ts";
import { SavedPositions } from "./incoming/positions.ts";
import { Reader, type Turn } from "./incoming/reader.ts";
import { advance } from "./incoming/rules.ts";
import type { IncomingGap, IncomingMessage, IncomingOptions, IncomingStart } from "./incoming/types.ts";

function warn({ group, reason }: IncomingGap): void {
  const what = reason === "expired" ? "has deleted old entries" : "was restored from a backup";
  console.warn(`Folkmoot: the group ${group} ${what}, so incoming() may have missed messages`);
}

/** Throws a TypeError if this stream would repeat or miss messages. */
function checkStream({ options, streams }: IncomingHost, start: IncomingStart, only: string | undefined): void {
  const { positions, store, visit } = options;
  if (!["joined", "now", "history"].includes(start))
    throw new TypeError('`start` must be "joined", "now" or "history"');
  if (visit) throw new TypeError("a client with `visit` hears of no new messages");
  if (positions === undefined && store === undefined && start !== "now") {
    const help = 'pass a folder as `positions` to Folkmoot.connect, or read with { start: "now" }';
    throw new TypeError(`without saved positions, each run would get all messages again: ${help}`);
  }
  const hasCalls =
    typeof positions === "object" && [positions?.load, positions?.save].every((call) => typeof call === "function");
  if (positions !== undefined && !hasCalls && (typeof positions !== "string" || positions === "")) {
    throw new TypeError("`positions` must be the path of a folder, or { load, save }");
  }
  if (only === undefined ? streams.size > 0 : streams.has(only) || streams.has(undefined)) {
    throw new TypeError(
      "another loop of this client reads these messages, and a group has only one position: end that loop first",
    );
  }
}

/** Reads the group `only`, or all groups of the user. */
export async function* readIncoming(
  host: IncomingHost,
  { start = "joined", onGap = warn, signal }: IncomingOptions,
  only: string | undefined,
): AsyncGenerator<IncomingMessage, void> {
  checkStream(host, start, only);
  let reader: Reader | undefined;
  let positions: SavedPositions | undefined;
  let resume = (): void => {};
  const wake = (): void => resume();
  const isOver = (): boolean => signal?.aborted === true || host.stopped() !== undefined;

  async function* deliver(turn: Turn, saved: SavedPositions): AsyncGenerator<IncomingMessage, void> {
    const { group, gap, from, end } = turn;
    if (gap !== undefined) await onGap({ group: group.id, reason: gap });
    for (const entry of turn.messages) {
      if (isOver() || group.isLost) return;
      const delivery = new Delivery(host, group.id, entry, turn.ownIds, signal);
      yield delivery.message;
      if (!(await delivery.isFinished())) return;
      await saved.save(group.id, advance(from, entry));
    }
    if (!group.isLost) await saved.save(group.id, end);
  }

  host.streams.set(only, {
    heard: (group, seq) => reader?.heard(group, seq),
    pushed: (group, body) => reader?.pushed(group, body),
  });
  const stops = [host.on("state", wake), host.on("welcome", wake)];
  signal?.addEventListener("abort", wake);
  try {
    while (!isOver()) {
      const session = host.session();
      if (session?.alive && session !== reader?.session) {
        await reader?.close();
        positions ??= await SavedPositions.load(host.options, userIdText(session.welcome.user));
        reader = new Reader(session, { host, positions, start, only, wake });
        continue;
      }
      const turn = reader?.take();
      if (turn === undefined || positions === undefined) {
        await new Promise<void>((resolve) => {
          resume = resolve;
        });
        continue;
      }
      yield* deliver(turn, positions);
      reader?.finished(turn);
    }
    if (!signal?.aborted && !host.isClosed()) throw host.stopped();
  } finally {
    for (const stop of stops) stop();
    signal?.removeEventListener("abort", wake);
    await reader?.close();
    host.streams.delete(only);
  }
}

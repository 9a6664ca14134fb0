/** The stream of new messages: each at least once, in the order of its group. A client loads this module at its first use. */
import { Sleeper } from "./backoff.ts";
import { userIdText } from "./ids.ts";
import type { IncomingHost } from "./incoming/host.ts";
import { Delivery } from "./incoming/message.ts";
import { SavedPositions } from "./incoming/positions.ts";
import { Reader, type Turn } from "./incoming/reader.ts";
import { advance } from "./incoming/rules.ts";
import type { IncomingGap, IncomingMessage, IncomingOptions, IncomingStart } from "./incoming/types.ts";
import { INCOMING_CONCURRENCY_MAX } from "./limits.ts";

function warnOfGap({ group, reason }: IncomingGap): void {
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

/** A message that is waiting to be yielded to the application's loop. */
interface Offer {
  readonly turn: Turn;
  readonly message: IncomingMessage;
  /**
   * Called with true when the loop has handled the message and asks for the next one, and with false if it was not
   * handled.
   */
  resolve(isHandled: boolean): void;
}

/** Reads the group `only`, or all groups of the user. */
export async function* readIncoming(
  host: IncomingHost,
  { start = "joined", onGap = warnOfGap, signal, concurrency = 1 }: IncomingOptions,
  only: string | undefined,
): AsyncGenerator<IncomingMessage, void> {
  checkStream(host, start, only);
  if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > INCOMING_CONCURRENCY_MAX) {
    throw new TypeError(`\`concurrency\` must be 1 to ${INCOMING_CONCURRENCY_MAX}`);
  }
  let reader: Reader | undefined;
  let positions: SavedPositions | undefined;
  /** One task for each page of messages that is being delivered. */
  const tasks = new Set<Promise<void>>();
  /** The groups that have a page being delivered, or a postponed message. */
  const taken = new Set<string>();
  /** The messages for the loop, in order. The loop is handling the first one, or gets it next. */
  const offers: Offer[] = [];
  let failure: { readonly error: unknown } | undefined;
  let hasEnded = false;
  const sleeper = new Sleeper();
  const wake = (): void => sleeper.wake();
  const isOver = (): boolean =>
    hasEnded || failure !== undefined || signal?.aborted === true || host.stopped() !== undefined;
  // A reader whose session has ended cannot tell whether other groups are waiting, so assume that they are.
  const holdsUpOthers = (): boolean =>
    only === undefined && !isOver() && (offers.length > 1 || reader?.hasTurn === true || !reader?.session.alive);

  /**
   * Delivers the messages of a page, and saves the position after each. If it stops at an unfinished message, it
   * returns that delivery.
   */
  async function deliver(turn: Turn, saved: SavedPositions): Promise<Delivery | undefined> {
    const { group, gap, from, end, ownIds } = turn;
    if (gap !== undefined) await onGap({ group: group.id, reason: gap });
    for (const entry of turn.messages) {
      if (isOver()) return undefined;
      const delivery = new Delivery(host, group.id, entry, { ownIds, signal, holdsUpOthers });
      const isHandled = await new Promise((resolve) => {
        offers.push({ turn, message: delivery.message, resolve });
        wake();
      });
      if (!isHandled || !(await delivery.waitForCompletion())) return delivery;
      await saved.save(group.id, advance(from, entry));
    }
    if (!group.isLost) await saved.save(group.id, end);
    return undefined;
  }

  async function work(turn: Turn, source: Reader, saved: SavedPositions): Promise<void> {
    const { id } = turn.group;
    taken.add(id);
    const postponement = (await deliver(turn, saved))?.postponement;
    const release = (): void => {
      taken.delete(id);
      if (source === reader && !postponement && !turn.group.isLost) source.finished(turn);
      else reader?.readAgain(turn);
    };
    if (postponement === undefined) release();
    else void postponement.then(release);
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
        reader = new Reader(session, { host, positions, start, only, taken, wake });
        continue;
      }
      const [offer] = offers;
      if (offer !== undefined) {
        const { isLost } = offer.turn.group;
        if (!isLost) yield offer.message;
        offers.shift()?.resolve(!isLost);
        continue;
      }
      const turn = tasks.size < concurrency ? reader?.take() : undefined;
      if (turn === undefined || reader === undefined || positions === undefined) {
        await sleeper.sleep();
        continue;
      }
      const task = work(turn, reader, positions)
        .catch((error) => {
          failure ??= { error };
        })
        .then(() => {
          tasks.delete(task);
          wake();
        });
      tasks.add(task);
    }
  } finally {
    hasEnded = true;
    for (const offer of offers) offer.resolve(false);
    for (const stop of stops) stop();
    signal?.removeEventListener("abort", wake);
    // Wait for the unfinished deliveries, so that the next stream of this client finds their positions.
    await Promise.all([reader?.close(), ...tasks]);
    host.streams.delete(only);
  }
  if (failure !== undefined) throw failure.error;
  if (!signal?.aborted && !host.isClosed()) throw host.stopped();
}

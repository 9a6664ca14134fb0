/** Asks the server for the reactions to the messages of a view, and for the replies in their threads. */
import { create } from "@bufbuild/protobuf";
import { fullJitter, sleep } from "./backoff.ts";
import { Code, asError } from "./errors.ts";
import type { Opening } from "./gen/folkmoot/v1/client_pb.ts";
import { GetResponsesSchema, type Responses } from "./gen/folkmoot/v1/responses_pb.ts";
import { FIRST_PAGE, PAGE, RESPONSES_MAX } from "./limits.ts";
import type { Asked } from "./responses.ts";
import type { Session } from "./session.ts";
import type { Timeline } from "./timeline.ts";
import type { View } from "./view.ts";

interface Range {
  readonly from: number;
  readonly to: number;
}

export class ResponseRequests {
  readonly #group: Uint8Array;
  readonly #random: () => number;
  readonly #view: () => View | undefined;
  readonly #timeline: Timeline;
  #session: Session | undefined;
  /** The `moment` of the view when the client asked for an `Opening`. Undefined: a push has found no view since. */
  #since: number | undefined;
  /** The responses of the `Opening`, until a view takes them. */
  #opened: [Responses, Asked] | undefined;
  /** The `Opening` and the pushes after it have all responses from this seq on. */
  #coveredFrom = Infinity;
  /** What remains to be asked for. */
  #ranges: readonly Range[] = [];
  #running = false;

  /** `Group` makes it. */
  constructor(group: Uint8Array, random: () => number, timeline: Timeline, view: () => View | undefined) {
    this.#group = group;
    this.#random = random;
    this.#timeline = timeline;
    this.#view = view;
  }

  /** Returns the number of entries whose responses an `Opening` should have, with room for those that are still missing. */
  asking(): number {
    const { started, entries } = this.#timeline;
    this.#since = this.#view()?.moment ?? 0;
    return Math.min(RESPONSES_MAX, started ? entries.length + PAGE : 2 * FIRST_PAGE);
  }

  /** Uses a session in which the group is active, so that no change is missed after the answer. `head`: its newest seq. */
  attach(session: Session, head: number, opening: Opening | undefined): void {
    const [from, since] = [Number(opening?.responsesFrom), this.#since];
    this.forgetOpening();
    if (opening?.responses !== undefined && from > 0 && since !== undefined) {
      this.#opened = [opening.responses, { from, to: Number(opening.info?.head?.seq ?? head), since }];
      this.#coveredFrom = from;
      this.#ranges = this.#ranges.filter((range) => range.from < from).map((range) => ({ ...range, to: Math.min(range.to, from - 1) }));
    }
    this.askNewest(head);
    this.#session = session;
    void this.#run();
  }

  detach(): void {
    this.#session = undefined;
    this.forgetOpening();
  }

  /** From now on, the view lacks what the `Opening` had. */
  forgetOpening(): void {
    this.#opened = undefined;
    this.#coveredFrom = Infinity;
  }

  pushed(responses: Responses): void {
    const view = this.#view();
    if (view !== undefined) return view.respond(responses);
    this.#since = undefined;
    this.forgetOpening();
  }

  /** Asks for the newest messages up to the seq `head`, including those that are still missing. */
  askNewest(head: number): void {
    const [view, opened, { started, first, tip, skipped }] = [this.#view(), this.#opened, this.#timeline];
    if (view === undefined || !started) return;
    this.#opened = undefined;
    if (opened !== undefined) view.respond(...opened);
    const last = Math.max(tip, head);
    this.ask(Math.max(first, last - RESPONSES_MAX + 1), Math.min(last, this.#coveredFrom - 1));
    // The messages before a skipped run are among the newest ones too.
    for (const [at, { from }] of skipped.entries()) this.ask(Math.max(skipped[at + 1]?.to ?? first, from - RESPONSES_MAX), from - 1);
  }

  /** Asks for the messages `from` to `to`, in this session or in the next one. */
  ask(from: number, to: number): void {
    const others = this.#ranges.filter((range) => range.from < from || range.to > to);
    const added: Range[] = [];
    for (let end = to; end >= from; end -= RESPONSES_MAX) added.push({ from: Math.max(from, end - RESPONSES_MAX + 1), to: end });
    this.#ranges = [...others, ...added];
    void this.#run();
  }

  async #run(): Promise<void> {
    if (this.#running) return;
    this.#running = true;
    let attempt = 0;
    try {
      for (;;) {
        const [session, range, view] = [this.#session, this.#ranges[0], this.#view()];
        if (session === undefined || range === undefined || view === undefined) return;
        const asked = { ...range, since: view.moment };
        const value = create(GetResponsesSchema, { group: this.#group, from: BigInt(range.from), to: BigInt(range.to) });
        try {
          const answer = await session.request({ case: "getResponses", value }, "responses");
          attempt = 0;
          this.#ranges = this.#ranges.filter((one) => one !== range);
          view.respond(answer, asked);
        } catch (thrown) {
          const error = asError(thrown);
          if (!session.alive) {
            if (this.#session === session) return; // the next session continues
          } else if (error.temporary) {
            const wait = Math.max(error.retryAfterMs, fullJitter(attempt++, this.#random));
            await sleep(wait);
          } else if (error.code === Code.TooLarge && range.from < range.to) {
            const middle = Math.floor((range.from + range.to) / 2); // encrypted reactions are long
            this.#ranges = this.#ranges.flatMap((one) => (one === range ? [{ ...one, from: middle + 1 }, { ...one, to: middle }] : [one]));
          } else {
            this.#ranges = this.#ranges.filter((one) => one !== range);
          }
        }
      }
    } finally {
      this.#running = false;
    }
  }
}

/** Asks the server for the reactions to the messages of a view, and for the replies in their threads. */
import { create } from "@bufbuild/protobuf";
import { fullJitter } from "./backoff.ts";
import { Code, asError } from "./errors.ts";
import { GetResponsesSchema } from "./gen/folkmoot/v1/responses_pb.ts";
import { RESPONSES_MAX } from "./limits.ts";
import type { Session } from "./session.ts";
import type { View } from "./view.ts";

interface Range {
  readonly from: number;
  readonly to: number;
}

export class ResponseRequests {
  readonly #group: Uint8Array;
  readonly #random: () => number;
  readonly #view: () => View | undefined;
  #session: Session | undefined;
  /** What remains to be asked for. */
  #ranges: readonly Range[] = [];
  #running = false;

  /** `Group` makes it. */
  constructor(group: Uint8Array, random: () => number, view: () => View | undefined) {
    this.#group = group;
    this.#random = random;
    this.#view = view;
  }

  /** Uses a session in which the group is active, so that no change is missed after the answer. */
  attach(session: Session): void {
    this.#session = session;
    this.#kick();
  }

  detach(): void {
    this.#session = undefined;
  }

  /** Asks for the messages `from` to `to`, in this session or in the next one. */
  ask(from: number, to: number): void {
    const others = this.#ranges.filter((range) => range.from < from || range.to > to);
    const added: Range[] = [];
    for (let end = to; end >= from; end -= RESPONSES_MAX) added.push({ from: Math.max(from, end - RESPONSES_MAX + 1), to: end });
    this.#ranges = [...others, ...added];
    this.#kick();
  }

  #kick(): void {
    if (!this.#running) void this.#run();
  }

  async #run(): Promise<void> {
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
            await new Promise((resolve) => setTimeout(resolve, wait));
          } else if (error.code === Code.TooLarge && range.from < range.to) {
            const middle = Math.floor((range.from + range.to) / 2); // encrypted reactions are long
            this.#ranges = this.#ranges.flatMap((one) => (one === range ? [{ ...one, from: middle + 1 }, { ...one, to: middle }] : [one]));
          } else if (error.code === Code.UnknownRequest) {
            this.#session = undefined; // an older server: the next session may be with a newer one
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

/**
 * Asks for the `Opening` of a group, and passes its parts on. It then answers for a short time the questions with which
 * an application begins to show the group, if they allow a `cached` answer.
 */
import type { GetOpening, Opening } from "./gen/folkmoot/v1/client_pb.ts";
import type { GroupSettings, LiveSettings } from "./group_settings.ts";
import { OPENING_FRESH_MS } from "./limits.ts";
import type { ResponseRequests } from "./response_requests.ts";
import type { Session } from "./session.ts";
import type { Threads } from "./threads.ts";

const PARTS = ["settings", "inbox", "nothingScheduled"] as const;
type Part = (typeof PARTS)[number];

export class GroupOpening {
  readonly #settings: LiveSettings;
  readonly #threads: Threads;
  readonly #responses: ResponseRequests;
  /** Set while the first attempt to activate the group is under way. */
  activation: Promise<void> | undefined;
  /** The parts that nothing has changed since the client asked. */
  #parts = new Set<Part>();
  #arrivedAt = -Infinity;

  /** `Group` makes it. */
  constructor(settings: LiveSettings, threads: Threads, responses: ResponseRequests) {
    this.#settings = settings;
    this.#threads = threads;
    this.#responses = responses;
  }

  /** Returns the request. */
  asking(): Omit<GetOpening, "$typeName"> {
    this.#parts = new Set(PARTS);
    this.#arrivedAt = -Infinity;
    this.#threads.asking();
    return { profileVersion: this.#settings.asking(), responses: this.#responses.asking(), inbox: true };
  }

  /** Lets questions wait until `ended` resolves. */
  activating(ended: Promise<unknown>): void {
    const activation: Promise<void> = ended.then(() => {
      if (this.activation === activation) this.activation = undefined;
    });
    this.activation = activation;
  }

  /** The group is active, with its newest entry at `head`. Each part that is missing takes a request. */
  take(session: Session, head: number, opening: Opening | undefined, isWatching: boolean): void {
    this.#arrivedAt = opening === undefined ? -Infinity : Date.now();
    if (opening?.hasScheduled) this.outdate("nothingScheduled");
    this.#responses.attach(session, head, opening);
    this.#threads.attach(isWatching ? undefined : session, opening);
    if (this.#settings.opened(opening)) return;
    this.outdate("settings");
    if (this.#settings.known !== undefined) this.#settings.read(session).catch(() => {});
  }

  /** Pushes may be missing from now on. */
  doubt(): void {
    this.#arrivedAt = -Infinity;
    this.#settings.current = {};
    this.#responses.forgetOpening();
  }

  outdate(part: Part): void {
    this.#parts.delete(part);
  }

  /** Undefined: ask a server. A program that reads them again expects a change of which no push has told yet. */
  async settings(): Promise<GroupSettings | undefined> {
    const isEarly = this.#settings.known === undefined || this.activation !== undefined;
    return isEarly && (await this.#has("settings")) ? this.#settings.use() : undefined;
  }

  /** Whether the user has neither mentions nor threads in the group. False: ask a server. */
  async hasEmptyInbox(): Promise<boolean> {
    return (await this.#has("inbox")) && this.#threads.hasEmptyInbox;
  }

  /** True at most once, because no push reports what other devices schedule. */
  async hasNothingScheduled(): Promise<boolean> {
    return (await this.#has("nothingScheduled")) && this.#parts.delete("nothingScheduled");
  }

  async #has(part: Part): Promise<boolean> {
    await undefined; // listeners learn of a new session before the groups do
    await this.activation;
    return this.#parts.has(part) && Math.abs(Date.now() - this.#arrivedAt) < OPENING_FRESH_MS;
  }
}

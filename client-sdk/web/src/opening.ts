/**
 * Requests a group's `Opening`, the data that comes with its activation, and distributes its parts. For a short time
 * afterwards, it answers the first queries with which an application shows the group, if they allow a `cached` result.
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
  /** The parts of the `Opening` that have not changed since the client requested it. */
  #parts = new Set<Part>();
  #arrivedAt = -Infinity;

  /** Only `Group` calls this constructor. */
  constructor(settings: LiveSettings, threads: Threads, responses: ResponseRequests) {
    this.#settings = settings;
    this.#threads = threads;
    this.#responses = responses;
  }

  /** Notes that an `Opening` is being requested, and returns the request. */
  asking(): Omit<GetOpening, "$typeName"> {
    this.#parts = new Set(PARTS);
    this.#arrivedAt = -Infinity;
    this.#threads.asking();
    return { profileVersion: this.#settings.asking(), responses: this.#responses.asking(), inbox: true };
  }

  /** Makes queries wait for the activation, until `ended` resolves. */
  activating(ended: Promise<unknown>): void {
    const activation: Promise<void> = ended.then(() => {
      if (this.activation === activation) this.activation = undefined;
    });
    this.activation = activation;
  }

  /**
   * Distributes the `Opening` once the group is active, with its newest entry at `head`. Each missing part is fetched
   * with a separate request.
   */
  take(session: Session, head: number, opening: Opening | undefined, isWatching: boolean): void {
    this.#arrivedAt = opening === undefined ? -Infinity : Date.now();
    if (opening?.hasScheduled) this.outdate("nothingScheduled");
    this.#responses.attach(session, head, opening);
    this.#threads.attach(isWatching ? undefined : session, opening);
    if (this.#settings.opened(opening)) return;
    this.outdate("settings");
    if (this.#settings.known !== undefined) this.#settings.read(session).catch(() => {});
  }

  /** Marks the `Opening` as outdated, because pushes may be missed from now on. */
  doubt(): void {
    this.#arrivedAt = -Infinity;
    this.#settings.current = {};
    this.#responses.forgetOpening();
  }

  outdate(part: Part): void {
    this.#parts.delete(part);
  }

  /**
   * Returns the settings from the `Opening`, or undefined if the caller must ask a server. Only early reads get them: a
   * program that reads again expects a change that no push has reported yet.
   */
  async settings(): Promise<GroupSettings | undefined> {
    const isEarly = this.#settings.known === undefined || this.activation !== undefined;
    return isEarly && (await this.#isFresh("settings")) ? this.#settings.use() : undefined;
  }

  /**
   * True if the `Opening` shows that the user has neither mentions nor threads in the group. If false, ask a server.
   */
  async hasEmptyInbox(): Promise<boolean> {
    return (await this.#isFresh("inbox")) && this.#threads.hasEmptyInbox;
  }

  /**
   * Whether the `Opening` shows that the user has no scheduled messages in the group. True at most once, because
   * the push about what other devices schedule can be lost.
   */
  async hasNothingScheduled(): Promise<boolean> {
    return (await this.#isFresh("nothingScheduled")) && this.#parts.delete("nothingScheduled");
  }

  async #isFresh(part: Part): Promise<boolean> {
    await undefined; // listeners learn of a new session before the groups do
    await this.activation;
    return this.#parts.has(part) && Math.abs(Date.now() - this.#arrivedAt) < OPENING_FRESH_MS;
  }
}

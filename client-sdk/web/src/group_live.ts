/**
 * The methods of a group for live rooms: signals, watching, and streamed messages. Most of their work is in `live/`.
 */
import { asError, Code, type FolkmootError, ignorable } from "./errors.ts";
import type { Activated } from "./gen/folkmoot/v1/client_pb.ts";
import type { Signals } from "./gen/folkmoot/v1/live_pb.ts";
import { GroupRequests } from "./group_requests.ts";
import type { OpenOptions } from "./group_types.ts";
import { userIdOrEmpty } from "./ids.ts";
import { WATCH_AGAIN_MAX_MS, WATCH_AGAIN_MS } from "./limits.ts";
import type { GrowingTexts } from "./live/growing_texts.ts";
import type { CountSender } from "./live/requests.ts";
import type { StreamOptions, StreamPost, StreamWriter } from "./live/types.ts";
import type { Session } from "./session.ts";
import type { View } from "./view.ts";

/** A base class of `Group`, with the methods for live rooms. */
export abstract class GroupLive extends GroupRequests {
  #wanted: OpenOptions = {};
  /** The session in which the group is active. */
  #session: Session | undefined;
  /** Whether the user is a watcher. Undefined until a server has answered. */
  #watching: boolean | undefined;
  #viewers: number | undefined;
  #counts: CountSender | undefined;
  #view: View | undefined;
  #growingTexts: Promise<GrowingTexts> | undefined;
  /** The highest seq of the streamed messages whose pieces this client may have missed. */
  #missedUpToSeq = 0;
  /**
   * Number of consecutive refusals to watch the group. It sets the backoff of `#retryTimer`, the timer of the next attempt.
   */
  #refusals = 0;
  #retryTimer: ReturnType<typeof setTimeout> | undefined;

  abstract flush(): Promise<void>;

  /** Whether the user reads the group without being a member. A watcher sends only counts, and has no read position. */
  get watching(): boolean {
    return this.#watching === true;
  }

  /** Number of sessions that have the group open, in all regions; undefined until a server has named it, and while `lost`. */
  get viewers(): number | undefined {
    return this.#viewers;
  }

  /**
   * Adds to a count that all viewers get as the event "counts", such as hearts. Call it for each tap: the client sends
   * the sums. Nothing is stored, so a count is lost without a connection or if the server refuses it. A `name` longer
   * than 64 bytes causes an "error" event.
   */
  sendCount(name: string, count: number = 1): void {
    if (!name || !Number.isInteger(count) || count < 1)
      throw new TypeError("a count needs a name and a whole number above 0");
    const report = (error: unknown): void => this.emit("error", asError(error));
    import("./live/requests.ts").then(({ CountSender }) => {
      this.#counts ??= new CountSender(this.idBytes, () => this.#session, report);
      this.#counts.add(name, count);
    }, report);
  }

  /**
   * Sends a value of at most 1 KiB to the current viewers, who get it as the event "value". It is not stored, and can
   * be lost or replaced by this user's next value of that name. With more than 200 members, see `membersSendValues`.
   * You need not await or catch the result.
   */
  sendValue(name: string, value: string): Promise<void> {
    return ignorable(
      import("./live/requests.ts").then(({ sendValue }) =>
        sendValue(this.need(), this.idBytes, name, value, this.watching),
      ),
    );
  }

  /**
   * Begins a streamed message, whose text grows, after the messages that are waiting in the outbox. It waits for a
   * connection, but is not saved in the store.
   */
  async stream(post: StreamPost = {}, { signal }: StreamOptions = {}): Promise<StreamWriter> {
    return (await import("./live/writer.ts")).streamInGroup(
      this.options.host,
      this.idBytes,
      post,
      this.flush(),
      signal,
    );
  }

  /** Ends a streamed message with its text so far. For its writer, the user whom it answers, and admins. */
  async stopStream(seq: number): Promise<void> {
    await (await import("./live/requests.ts")).stopStream(this.need(), this.idBytes, seq);
  }

  /** @internal Turns on the given options, and keeps those that are on already. */
  want(options: OpenOptions): void {
    this.#wanted = {
      watch: options.watch || this.#wanted.watch,
      stayAtEnd: options.stayAtEnd || this.#wanted.stayAtEnd,
    };
  }

  /** @internal The options that `want` has turned on. */
  get wanted(): OpenOptions {
    return this.#wanted;
  }

  /** @internal Whether the user is a watcher, or may turn out to be one. */
  protected get mayWatch(): boolean {
    return this.#watching ?? this.#wanted.watch === true;
  }

  /**
   * @internal Records that the group is active in `session`. Without arguments, records that it is no longer active.
   */
  protected setActive(session?: Session, answer?: Activated): void {
    this.#session = session;
    clearTimeout(this.#retryTimer);
    if (answer === undefined) return;
    this.#refusals = 0;
    const before = this.watching;
    this.#watching = answer.watching;
    if (before !== answer.watching) this.emit("watching", answer.watching);
    this.missedPieces(Number(answer.head?.seq ?? 0));
  }

  /**
   * @internal Marks the group as inactive after a refusal. A watcher then retries, because no server announces that a
   * group is watchable again. The retries are rare, because thousands may be waiting.
   */
  protected loseAccess(why: FolkmootError, activate: () => void): void {
    this.setActive();
    if (this.#wanted.watch && why.code === Code.NotFound) {
      const longest = Math.min(WATCH_AGAIN_MAX_MS, WATCH_AGAIN_MS * 2 ** this.#refusals++);
      this.#retryTimer = setTimeout(activate, (longest * (1 + this.options.random())) / 2);
    }
    if (this.#viewers === undefined) return;
    this.#viewers = undefined;
    this.emit("viewers", undefined);
  }

  /** @internal Records that pieces of the streamed messages up to the seq `head` may have been missed. */
  protected missedPieces(head: number): void {
    this.#missedUpToSeq = head;
    this.#withTexts((texts) => texts.missed(head));
  }

  /** @internal Shows the pieces of streamed messages in this view as they arrive. */
  protected growIn(view: View): void {
    this.#view = view;
    const refresh = (): void => this.#withTexts((texts) => texts.refresh());
    view.on("change", ([change]) => change?.kind === "streamed" || refresh());
    refresh();
  }

  /** @internal Handles a push of signals: emits its counts, values and viewers, and applies its pieces of text. */
  protected takeSignals({ counts, values, pieces, viewers }: Signals): void {
    if (counts.length > 0) this.emit("counts", new Map(counts.map(({ name, count }) => [name, Number(count)])));
    for (const { sender, name, value } of values) {
      this.emit("value", { sender: userIdOrEmpty(sender), name, value });
    }
    if (viewers !== undefined && Number(viewers) !== this.#viewers) {
      this.#viewers = Number(viewers);
      this.emit("viewers", this.#viewers);
    }
    for (const piece of pieces) {
      if (this.#growingTexts === undefined) this.#missedUpToSeq = Math.max(this.#missedUpToSeq, Number(piece.seq));
      this.#withTexts((texts) => texts.take(piece));
    }
  }

  #withTexts(use: (texts: GrowingTexts) => void): void {
    const view = this.#view;
    if (this.#growingTexts === undefined && view?.messages.some(({ streaming }) => streaming === "writing")) {
      this.#growingTexts = import("./live/growing_texts.ts").then(
        ({ GrowingTexts }) => new GrowingTexts(this.idBytes, view, () => this.#session, this.#missedUpToSeq),
      );
    }
    // If the module cannot be loaded now, the next change tries again.
    this.#growingTexts?.then(use, () => {
      this.#growingTexts = undefined;
    });
  }
}

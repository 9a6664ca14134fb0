/** The calls of a group for live rooms: signals, watching, and streamed messages. Most of their work is in `live/`. */
import { asError, Code, type FolkmootError, ignorable } from "./errors.ts";
import type { Activated } from "./gen/folkmoot/v1/client_pb.ts";
import type { Signals } from "./gen/folkmoot/v1/live_pb.ts";
import { GroupRequests } from "./group_requests.ts";
import type { GroupOptions, OpenOptions } from "./group_types.ts";
import { userIdText } from "./ids.ts";
import type { IncomingHost } from "./incoming/host.ts";
import { WATCH_AGAIN_MAX_MS, WATCH_AGAIN_MS } from "./limits.ts";
import type { GrowingTexts } from "./live/growing_texts.ts";
import type { CountSender } from "./live/requests.ts";
import type { StreamOptions, StreamPost, StreamWriter } from "./live/types.ts";
import type { Session } from "./session.ts";
import type { View } from "./view.ts";

/** A writer outlasts its group, so it uses the client's sessions. */
export type LiveOptions = GroupOptions & { readonly host: IncomingHost };

/** A part of `Group`. */
export abstract class GroupLive extends GroupRequests {
  readonly #bytes: Uint8Array;
  readonly #host: IncomingHost;
  readonly #random: () => number;
  #wanted: OpenOptions = {};
  /** The session in which the group is active. */
  #session: Session | undefined;
  /** Undefined until a server has said it. */
  #watching: boolean | undefined;
  #viewers: number | undefined;
  #counts: CountSender | undefined;
  #view: View | undefined;
  #texts: Promise<GrowingTexts> | undefined;
  /** The newest seq at the last time when pieces may have been missed. */
  #missedTo = 0;
  /** The refusals in a row, and the timer of the next attempt to watch. */
  #refusals = 0;
  #retry: ReturnType<typeof setTimeout> | undefined;

  constructor(bytes: Uint8Array, options: LiveOptions) {
    super(bytes, options);
    this.#bytes = bytes;
    this.#host = options.host;
    this.#random = options.random;
  }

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
   * Adds to a count that all viewers get as "counts", such as hearts. Call it for each tap: the client sends the sums.
   * Nothing is stored, and it is lost without a connection or if the server refuses it. A `name` above 64 bytes is an "error" event.
   */
  sendCount(name: string, count: number = 1): void {
    if (!name || !Number.isInteger(count) || count < 1)
      throw new TypeError("a count needs a name and a whole number above 0");
    const report = (error: unknown): void => this.emit("error", asError(error));
    import("./live/requests.ts").then(({ CountSender }) => {
      this.#counts ??= new CountSender(this.#bytes, () => this.#session, report);
      this.#counts.add(name, count);
    }, report);
  }

  /**
   * Sends at most 1 KiB to the current viewers, who get it as "value". It is not stored, and can be lost or replaced by
   * this user's next value of that name. With more than 200 members, see `membersSendValues`. You need not await or catch it.
   */
  sendValue(name: string, value: string): Promise<void> {
    return ignorable(
      import("./live/requests.ts").then(({ sendValue }) =>
        sendValue(this.need(), this.#bytes, name, value, this.watching),
      ),
    );
  }

  /** Begins a message whose text grows, after the messages that wait. It waits for a connection, but no store keeps it. */
  async stream(post: StreamPost = {}, { signal }: StreamOptions = {}): Promise<StreamWriter> {
    return (await import("./live/writer.ts")).streamInGroup(this.#host, this.#bytes, post, this.flush(), signal);
  }

  /** Ends a streamed message with its text so far. For its writer, the user whom it answers, and admins. */
  async stopStream(seq: number): Promise<void> {
    await (await import("./live/requests.ts")).stopStream(this.need(), this.#bytes, seq);
  }

  /** @internal Adds options. */
  want(options: OpenOptions): void {
    this.#wanted = {
      watch: options.watch || this.#wanted.watch,
      stayAtEnd: options.stayAtEnd || this.#wanted.stayAtEnd,
    };
  }

  /** @internal */
  get wanted(): OpenOptions {
    return this.#wanted;
  }

  /** @internal Whether the user is a watcher, or may turn out to be one. */
  protected get mayWatch(): boolean {
    return this.#watching ?? this.#wanted.watch === true;
  }

  /** @internal Without arguments: the group is no longer active. */
  protected setActive(session?: Session, answer?: Activated): void {
    this.#session = session;
    clearTimeout(this.#retry);
    if (answer === undefined) return;
    this.#refusals = 0;
    const before = this.watching;
    this.#watching = answer.watching;
    if (before !== answer.watching) this.emit("watching", answer.watching);
    this.missedPieces(Number(answer.head?.seq ?? 0));
  }

  /** @internal No server tells a watcher that a group is watchable again, so it asks: rarely, as thousands may wait. */
  protected loseAccess(why: FolkmootError, activate: () => void): void {
    this.setActive();
    if (this.#wanted.watch && why.code === Code.NotFound) {
      const longest = Math.min(WATCH_AGAIN_MAX_MS, WATCH_AGAIN_MS * 2 ** this.#refusals++);
      this.#retry = setTimeout(activate, (longest * (1 + this.#random())) / 2);
    }
    if (this.#viewers === undefined) return;
    this.#viewers = undefined;
    this.emit("viewers", undefined);
  }

  /** @internal */
  protected missedPieces(head: number): void {
    this.#missedTo = head;
    this.#withTexts((texts) => texts.missed(head));
  }

  /** @internal Lets the texts of this view grow. */
  protected growIn(view: View): void {
    this.#view = view;
    const look = (): void => this.#withTexts((texts) => texts.look());
    view.on("change", ([change]) => change?.kind === "streamed" || look());
    look();
  }

  /** @internal */
  protected takeSignals({ counts, values, pieces, viewers }: Signals): void {
    if (counts.length > 0) this.emit("counts", new Map(counts.map(({ name, count }) => [name, Number(count)])));
    for (const { sender, name, value } of values) {
      this.emit("value", { sender: sender.length === 0 ? "" : userIdText(sender), name, value });
    }
    if (viewers !== undefined && Number(viewers) !== this.#viewers) {
      this.#viewers = Number(viewers);
      this.emit("viewers", this.#viewers);
    }
    for (const piece of pieces) {
      if (this.#texts === undefined) this.#missedTo = Math.max(this.#missedTo, Number(piece.seq));
      this.#withTexts((texts) => texts.take(piece));
    }
  }

  #withTexts(use: (texts: GrowingTexts) => void): void {
    const view = this.#view;
    if (this.#texts === undefined && view?.messages.some(({ streaming }) => streaming === "writing")) {
      this.#texts = import("./live/growing_texts.ts").then(
        ({ GrowingTexts }) => new GrowingTexts(this.#bytes, view, () => this.#session, this.#missedTo),
      );
    }
    // If the module cannot be loaded now, the next change tries again.
    this.#texts?.then(use, () => {
      this.#texts = undefined;
    });
  }
}

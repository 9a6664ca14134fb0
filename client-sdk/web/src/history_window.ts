/** Shows messages far back in a group, without loading the entries between them and the timeline. */
import { create } from "@bufbuild/protobuf";
import type { Folkmoot } from "./client.ts";
import { Emitter } from "./emitter.ts";
import { type Entry, readEntry } from "./entry.ts";
import { asError } from "./errors.ts";
import { type ExpiringGroup, expireGroup } from "./expiry.ts";
import { GetMessagesSchema } from "./gen/folkmoot/v1/client_pb.ts";
import type { Group } from "./group.ts";
import { groupIdBytes } from "./ids.ts";
import { LIST_PAUSE_MS, MESSAGES_AT_ONCE } from "./limits.ts";
import { isChange, type Message, View } from "./view.ts";

export type HistoryWindowEvents = {
  /** The window's messages or its range have changed. */
  change: undefined;
};

/**
 * A range of a group's history, from the seq `first` to `last`. Its edits, recalls, reactions, votes and numbers of
 * replies stay up to date until `close`, or the group's event "reset". Its entries are not verified against the hash
 * chain, and not saved in the store.
 */
export class HistoryWindow extends Emitter<HistoryWindowEvents> {
  readonly #client: Folkmoot;
  readonly #group: Group;
  readonly #view = new View();
  readonly #expiring: ExpiringGroup;
  readonly #unsubscribes: readonly (() => void)[];
  #first: number;
  #last: number;
  #isClosed = false;
  #loading: Promise<void> = Promise.resolve();
  /** The first seq of each page whose reactions and replies must be fetched again. */
  readonly #outdated = new Set<number>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #mergedCache: { own: readonly Message[]; live: readonly Message[]; all: readonly Message[] } | undefined;

  /** Opens a window around `seq`, which lies before `group.entries`. Rejects with a FolkmootError. */
  static async open(client: Folkmoot, group: Group, seq: number): Promise<HistoryWindow> {
    const opened = new HistoryWindow(client, group, Math.max(1, seq - MESSAGES_AT_ONCE / 2));
    try {
      await opened.loadNewer();
      return opened;
    } catch (error) {
      opened.close();
      throw error;
    }
  }

  private constructor(client: Folkmoot, group: Group, first: number) {
    super();
    this.#client = client;
    this.#group = group;
    this.#first = first;
    this.#last = first - 1;
    this.#expiring = {
      id: group.id,
      store: undefined,
      now: () => client.now(),
      entries: () => this.#view.messages.map(({ entry }) => entry),
      drop: (seqs) => this.#view.drop(seqs),
    };
    this.#unsubscribes = [
      group.view.link(this.#view),
      this.#view.on("change", () => this.emit("change", undefined)),
      group.on("entries", (entries) => this.#applyChanges(entries)),
      group.on("reset", () => this.close()), // the client has missed changes
      // Refresh all pages, because pushes that were missed while offline are not sent again.
      client.on("welcome", () => {
        for (let seq = this.#first; seq <= this.#last; seq++) this.#scheduleRefresh(seq);
      }),
    ];
  }

  get first(): number {
    return this.#first;
  }
  get last(): number {
    return this.#last;
  }
  get hasOlder(): boolean {
    return this.#first > this.#group.bounds()[0];
  }
  /** Whether entries are missing between the window and `group.entries`. */
  get hasNewer(): boolean {
    return this.#last + 1 < this.#timelineStart;
  }
  /** The window's messages, oldest first. If `hasNewer` is false, the messages of `group.view` follow them. */
  get messages(): readonly Message[] {
    const [own, live] = [this.#view.messages, this.#group.view.messages];
    if (this.hasNewer) return own;
    if (this.#mergedCache?.own !== own || this.#mergedCache.live !== live) {
      this.#mergedCache = { own, live, all: [...own.filter(({ seq }) => seq < this.#timelineStart), ...live] };
    }
    return this.#mergedCache.all;
  }

  /** Adds up to 100 older entries at the start of the window. Rejects with a FolkmootError. */
  loadOlder(): Promise<void> {
    return this.#load(() => [Math.max(1, this.#first - MESSAGES_AT_ONCE), this.#first - 1]);
  }

  /** Adds up to 100 newer entries at the end of the window. Rejects with a FolkmootError. */
  loadNewer(): Promise<void> {
    return this.#load(() => [this.#last + 1, Math.min(this.#last + MESSAGES_AT_ONCE, this.#timelineStart - 1)]);
  }

  close(): void {
    this.#isClosed = true;
    for (const end of this.#unsubscribes) end();
    clearTimeout(this.#timer);
    this.#view.restart();
    this.#expire(); // this ends its timer
  }

  get #timelineStart(): number {
    return this.#group.entries[0]?.seq ?? this.#group.head.seq + 1;
  }

  /** Loads a page after all earlier loads have finished, because each page begins where the previous one ended. */
  #load(range: () => [number, number]): Promise<void> {
    const done = this.#loading.then(() => this.#add(...range()));
    this.#loading = done.catch(() => {});
    return done;
  }

  async #add(from: number, to: number): Promise<void> {
    if (from > to || this.#isClosed) return;
    const tip = this.#group.tip?.seq ?? 0;
    const [entries, respond] = await Promise.all([this.#readEntries(from, to), this.#readResponses(from, to)]);
    if (this.#isClosed) return;
    const isOlder = from < this.#first;
    this.#first = Math.min(this.#first, from);
    this.#last = Math.max(this.#last, to);
    if (isOlder) this.#view.prepend(entries);
    else this.#view.append(entries, 0);
    respond();
    // The answers may be older than the entries that have arrived meanwhile.
    this.#applyChanges(this.#group.entries.filter(({ seq }) => seq > tip));
    this.emit("change", undefined);
  }

  /** Fetches the messages from `from` to `to`, followed by the latest change of each. */
  async #readEntries(from: number, to: number): Promise<Entry[]> {
    const seqs = Array.from({ length: to - from + 1 }, (_, at) => BigInt(from + at));
    const value = create(GetMessagesSchema, { group: groupIdBytes(this.#group.id), seqs });
    const answer = await this.#client.request({ case: "getMessages", value }, "messages");
    const entries = answer.entries.map((sealed) => readEntry(sealed)).filter(({ seq }) => seq >= from && seq <= to);
    // If the messages do not fit into one response, the server sends the newest ones.
    const oldest = entries[0]?.seq ?? from;
    const rest = answer.more && oldest > from ? await this.#readEntries(from, oldest - 1) : [];
    // Drop the edits in the range, which may be older than the latest change of their message.
    return [...rest, ...entries.filter((entry) => !isChange(entry)), ...answer.changes.map((one) => readEntry(one))];
  }

  /**
   * Fetches the reactions, votes and numbers of replies for a range. Returns a function that applies them to the view.
   */
  async #readResponses(from: number, to: number): Promise<() => void> {
    const asked = { from, to, since: this.#view.moment };
    const value = { group: groupIdBytes(this.#group.id), from: BigInt(from), to: BigInt(to) };
    const answer = await this.#client.request({ case: "getResponses", value }, "responses");
    return () => this.#view.respond(answer, asked);
  }

  #covers(seq: number): boolean {
    return seq >= this.#first && seq <= this.#last;
  }

  /** Applies new entries of the log that affect messages in the window. */
  #applyChanges(entries: readonly Entry[]): void {
    const changes = entries.filter((entry) => isChange(entry) && this.#covers(Number(entry.header.target)));
    if (changes.length > 0) this.#view.append(changes, 0);
    for (const { kind, header } of entries) {
      const root = kind === "recall" ? this.#group.view.get(Number(header.target))?.thread : Number(header.thread);
      if (root !== undefined && this.#covers(root)) this.#scheduleRefresh(root);
    }
    this.#expire();
  }

  #expire(): void {
    const [start, keepFor] = this.#group.bounds();
    expireGroup(this.#expiring, start - 1, keepFor);
  }

  #scheduleRefresh(seq: number): void {
    if (this.#isClosed) return;
    this.#outdated.add(seq - ((seq - 1) % MESSAGES_AT_ONCE));
    this.#timer ??= setTimeout(() => void this.#refresh(), LIST_PAUSE_MS);
  }

  async #refresh(): Promise<void> {
    const failed: number[] = [];
    for (const from of [...this.#outdated]) {
      if (this.#isClosed) return;
      this.#outdated.delete(from);
      try {
        (await this.#readResponses(from, from + MESSAGES_AT_ONCE - 1))();
      } catch (error) {
        // No retry is needed while offline, because a new connection refreshes all pages.
        if (asError(error).temporary && this.#client.state === "online") failed.push(from);
      }
    }
    this.#timer = undefined;
    for (const from of [...failed, ...this.#outdated]) this.#scheduleRefresh(from);
  }
}

/**
 * The outgoing messages of one group. The outbox sends one message at a time, in order, and repeats it with the same
 * client message id until the server commits, accepts or refuses it. An accepted message is stored in the region of
 * the node, and the next message can follow. The outbox sends an accepted message again in the next session, or if its
 * result takes too long.
 */
import { dataFromWire } from "./app_data.ts";
import { NO_EXTRAS, type Extras } from "./attachments.ts";
import { fullJitter } from "./backoff.ts";
import { Code, FolkmootError, LocalCode, asError, canSucceedLater, closedError } from "./errors.ts";
import type { Sent } from "./gen/folkmoot/v1/client_pb.ts";
import { clientMsgIdText, hex, randomBytes } from "./ids.ts";
import { ACCEPTED_ASK_MS, OUTBOX_MAX } from "./limits.ts";

/** Start of the id of a kept message that has a `handoverId`. */
export const HANDED_OVER = "handed over ";

/** `accepted`: stored in this region; the group's home is unreachable, so the message is not in the log yet. */
export type SendState = "sending" | "accepted" | "committed" | "failed";

/** An outgoing message. */
export interface Outgoing extends Extras {
  /** Identifies the message in this outbox. */
  readonly key: number;
  readonly text: string;
  readonly action: boolean;
  /** Ids of the mentioned users. */
  readonly mentions: readonly string[];
  /** Seq of the message that this one answers. */
  readonly replyTo: number | undefined;
  /** Seq of the first message of the thread. */
  readonly thread: number | undefined;
  readonly state: SendState;
  /** Set at the first attempt to send. */
  readonly clientMsgId: Uint8Array | undefined;
  /** Set when the message is committed. */
  readonly seq: number | undefined;
  /** Set when the message has failed. */
  readonly error: FolkmootError | undefined;
  /** Why the server has last put the message off, such as a full disk. The client tries again while the state is "sending". */
  readonly delayedBy?: FolkmootError;
  /** Resolves with the seq of the committed message, or with 0 if a bot got it as a command. Rejects if the message fails; `retry` sets a new promise. */
  readonly done: Promise<number>;
}

/** A message that is not in the log yet, as the local store keeps it. */
export interface KeptMessage extends Omit<Extras, "data"> {
  /** Identifies the message in the store. */
  readonly id: string;
  readonly group: string;
  readonly text: string;
  readonly action: boolean;
  readonly mentions: readonly string[];
  readonly replyTo: number | undefined;
  readonly thread: number | undefined;
  /** As a text, so that the store takes no part of it for its own notation of bytes. */
  readonly data?: string | undefined;
  readonly clientMsgId: Uint8Array | undefined;
  /** Why a server refused the message. */
  readonly error: { code: number; name: string; message: string; temporary: boolean } | undefined;
}

type Item = { -readonly [K in keyof Outgoing]: Outgoing[K] } & {
  resolve: (seq: number) => void;
  reject: (error: FolkmootError) => void;
  /** Identifies the message in the local store. */
  id: string;
  /** The result, if it arrives before the answer that the message was accepted. */
  became: number | FolkmootError | undefined;
  /** A region has stored it. It is `sending` again while the client asks for its result. */
  wasAccepted?: boolean;
};

/** Makes the promise of a message, and the functions that settle it. */
function outcome(): Pick<Item, "done" | "resolve" | "reject"> {
  let resolve!: Item["resolve"];
  let reject!: Item["reject"];
  const done = new Promise<number>((yes, no) => ([resolve, reject] = [yes, no]));
  done.catch(() => {}); // applications can read `state` instead
  return { done, resolve, reject };
}

export interface OutboxHooks {
  /** Makes a client message id. Returns undefined while disconnected. */
  newId(): Uint8Array | undefined;
  /** Sends the message once. Rejects with a FolkmootError. */
  transmit(item: Outgoing): Promise<Sent>;
  /** Called when a message changes its state. */
  changed(): void;
  /** Keeps the message for later visits. Resolves when it is stored. */
  keep(id: string, item: Outgoing): Promise<void>;
  /** Deletes the message from the local store. */
  forget(id: string): void;
  /** The user has cancelled a message that a server may have got. */
  recall(clientMsgId: Uint8Array): void;
  random(): number;
}

/** Temporary errors that can last long: the message fails, so that the user knows. */
const REFUSED = new Set<number>([Code.Muted]);

export class Outbox {
  readonly #hooks: OutboxHooks;
  #items: Item[] = [];
  /** Number of messages from an earlier visit, which come first. */
  #restored = 0;
  /** Messages that failed because the outbox was full. `retry` adds them. */
  readonly #overflow = new WeakSet<Outgoing>();
  #next = 1;
  #running = false;
  #closed: FolkmootError | undefined;
  #ask: ReturnType<typeof setTimeout> | undefined;

  constructor(hooks: OutboxHooks) {
    this.#hooks = hooks;
  }

  /** All messages that are not in the timeline yet, oldest first. */
  get items(): readonly Outgoing[] {
    return this.#items;
  }

  /** Queues a message. It fails at once if the outbox is closed, and with `queue_full` if too many messages are waiting. */
  add(
    text: string, action: boolean, mentions: readonly string[], replyTo?: number, thread?: number, extras: Extras = NO_EXTRAS, handoverId?: string,
  ): Outgoing {
    const id = handoverId === undefined ? hex(randomBytes(8)) : HANDED_OVER + handoverId;
    const item: Item = {
      key: this.#next++, text, action, mentions, replyTo, thread, ...extras, state: "sending", id,
      clientMsgId: undefined, seq: undefined, error: undefined, became: undefined, ...outcome(),
    };
    if (this.#items.length >= OUTBOX_MAX) {
      const full = new FolkmootError(LocalCode.QueueFull, "queue_full", `${OUTBOX_MAX} messages are already waiting`, true);
      this.#fail(item, this.#closed ?? full, false);
      this.#overflow.add(item);
      return item;
    }
    this.#items.push(item);
    if (this.#closed === undefined) void this.#hooks.keep(item.id, item);
    // After a refused token, the next visit shows the message as failed. The store of a closed client may be another user's.
    else this.#fail(item, this.#closed, this.#closed.code !== LocalCode.Closed);
    this.#hooks.changed();
    this.kick();
    return item;
  }

  /** Takes over a message from an earlier visit, in their order. */
  restore({ group: _, data = "", error, replyTo, thread, clientMsgId, ...message }: KeptMessage): void {
    const refused = error && new FolkmootError(error.code, error.name, error.message, error.temporary);
    this.#items.splice(this.#restored++, 0, {
      ...message, key: this.#next++, replyTo, thread, clientMsgId, data: dataFromWire(data),
      state: refused === undefined ? "sending" : "failed", seq: undefined, error: refused, became: undefined, ...outcome(),
    });
    this.#hooks.changed();
    this.kick();
  }

  /** Sends a failed message again. */
  retry(outgoing: Outgoing): void {
    if (this.#items.length < OUTBOX_MAX && this.#overflow.delete(outgoing)) this.#items.push(outgoing as Item);
    const item = this.#items.find((i) => i.key === outgoing.key);
    if (item === undefined || item.state !== "failed" || this.#closed !== undefined) return;
    // The group's home remembers the ids that it refused, so this message needs a new id.
    const code = item.error?.code ?? 0;
    if (code >= 300 && code < 500) item.clientMsgId = undefined;
    item.state = "sending";
    item.error = item.became = undefined;
    item.wasAccepted = false;
    Object.assign(item, outcome());
    void this.#hooks.keep(item.id, item);
    this.#hooks.changed();
    this.kick();
  }

  /** Removes a failed message. */
  discard(outgoing: Outgoing): void {
    const item = this.#items.find((i) => i.key === outgoing.key && i.state === "failed");
    if (item !== undefined) this.#remove(item);
  }

  /** Removes a message that waits or has failed. Returns false if a server has confirmed it. */
  cancel(outgoing: Outgoing): boolean {
    const item = this.#items.find((i) => i.key === outgoing.key && ((i.state === "sending" && !i.wasAccepted) || i.state === "failed"));
    if (item === undefined) return false;
    if (item.clientMsgId !== undefined) this.#hooks.recall(item.clientMsgId);
    if (item.state === "sending") this.#fail(item, closedError("the message was cancelled"), false);
    this.#remove(item);
    return true;
  }

  /** Sends the accepted messages again, before any new message, to learn their results. */
  again(): void {
    clearTimeout(this.#ask);
    this.#ask = undefined;
    for (const item of this.#items) if (item.state === "accepted") item.state = "sending";
    this.kick();
  }

  /** Takes the result of an accepted message: its seq or an error. */
  settled(clientMsgId: Uint8Array, result: number | FolkmootError): void {
    const id = clientMsgIdText(clientMsgId);
    const item = this.#items.find((i) => i.clientMsgId !== undefined && clientMsgIdText(i.clientMsgId) === id);
    if (item?.state === "sending") item.became = result; // the answer to `transmit` has not arrived yet
    if (item?.state !== "accepted") return;
    this.#settle(item, result);
    this.#hooks.changed();
  }

  /** Starts to send, if there is a session and something to send. */
  kick(): void {
    if (!this.#running && this.#closed === undefined) void this.#run();
  }

  /** Removes a message whose entry is now in the timeline. */
  seen(clientMsgId: Uint8Array, seq: number): void {
    const id = clientMsgIdText(clientMsgId);
    const at = this.#items.findIndex((i) => i.clientMsgId !== undefined && clientMsgIdText(i.clientMsgId) === id);
    const item = this.#items[at];
    if (item === undefined) return;
    this.#commit(item, seq);
    this.#items.splice(at, 1);
    this.#hooks.changed();
  }

  /** Removes the committed messages up to the seq `tip`: the timeline includes them. */
  covered(tip: number): void {
    const left = this.#items.filter((i) => i.state !== "committed" || (i.seq ?? 0) > tip);
    if (left.length === this.#items.length) return;
    this.#items = left;
    this.#hooks.changed();
  }

  /** Fails the remaining messages. Further ones fail with `why` too. */
  close(why: FolkmootError): void {
    this.#closed = why;
    clearTimeout(this.#ask);
    const open = this.#items.filter((item) => item.state === "sending" || item.state === "accepted");
    // They stay in the local store: a later visit sends them.
    for (const item of open) this.#fail(item, why, false);
    if (open.length > 0) this.#hooks.changed();
  }

  #remove(item: Item): void {
    this.#items = this.#items.filter((i) => i !== item);
    this.#hooks.forget(item.id);
    this.#hooks.changed();
  }

  #accept(item: Item): void {
    if (item.became !== undefined) return this.#settle(item, item.became);
    item.state = "accepted";
    item.wasAccepted = true;
    this.#ask ??= setTimeout(() => this.again(), ACCEPTED_ASK_MS);
  }

  #settle(item: Item, result: number | FolkmootError): void {
    if (typeof result === "number") this.#commit(item, result);
    else if (result.code !== Code.RekeyFirst && result.code !== Code.OldKey) this.#fail(item, result);
    else {
      // The members have changed while the region was cut off. Each attempt is encrypted anew.
      item.became = undefined;
      this.again();
    }
  }

  #commit(item: Item, seq: number): void {
    item.state = "committed";
    item.error = undefined;
    item.seq = seq;
    item.resolve(seq);
    this.#hooks.forget(item.id);
  }

  #fail(item: Item, error: FolkmootError, keep = true): void {
    item.state = "failed";
    item.error = error;
    item.reject(error);
    if (keep) void this.#hooks.keep(item.id, item);
  }

  async #run(): Promise<void> {
    this.#running = true;
    let attempt = 0;
    try {
      for (;;) {
        const item = this.#items.find((i) => i.state === "sending");
        if (item === undefined || this.#closed !== undefined) return;
        if (item.clientMsgId === undefined) {
          item.clientMsgId = this.#hooks.newId();
          if (item.clientMsgId === undefined) return; // disconnected: the next session calls `kick`
          // A later visit must use the same id, or the message could appear twice.
          await this.#hooks.keep(item.id, item);
          if (item.state !== "sending") continue;
        }
        try {
          const sent = await this.#hooks.transmit(item);
          if (item.state === "sending") {
            if (sent.accepted) this.#accept(item);
            else this.#commit(item, Number(sent.seq));
            // A bot got it, and not the group.
            if (item.seq === 0) this.#items = this.#items.filter((one) => one !== item);
          }
          attempt = 0;
          this.#hooks.changed();
        } catch (thrown) {
          if (item.state !== "sending") continue; // its entry arrived in the meantime, or the user cancelled it
          const error = asError(thrown);
          if (error.code === LocalCode.Disconnected) return; // the next session calls `kick`
          if (error.name === "earlier_first") this.again();
          if (canSucceedLater(error) && !REFUSED.has(error.code)) {
            item.delayedBy = error;
            this.#hooks.changed();
            const wait = Math.max(error.retryAfterMs, fullJitter(attempt++, this.#hooks.random));
            await new Promise((resolve) => setTimeout(resolve, wait));
          } else {
            attempt = 0;
            this.#fail(item, error);
            this.#hooks.changed();
          }
        }
      }
    } finally {
      this.#running = false;
    }
  }
}

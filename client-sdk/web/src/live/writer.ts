/** Writes a streamed message, and further ones if its text is long. A client loads this module at its first use. */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { Sleeper, sleep } from "../backoff.ts";
import { readEntry } from "../entry.ts";
import { asError, Code, FolkmootError, ignorable, LocalCode, refusalError } from "../errors.ts";
import { GetMessagesSchema, type Send, SendSchema } from "../gen/folkmoot/v1/client_pb.ts";
import { type Content, ContentSchema, Kind } from "../gen/folkmoot/v1/entry_pb.ts";
import { AppendPieceSchema, GetStreamTextSchema, Streaming } from "../gen/folkmoot/v1/live_pb.ts";
import { groupIdText, newClientMsgId } from "../ids.ts";
import { type IncomingHost, persist } from "../incoming/host.ts";
import {
  BODY_MAX,
  PIECE_INTERVAL_MS,
  STREAM_ASK_MS,
  STREAM_CUT_RANGE,
  STREAM_IDLE_ASKS,
  STREAM_TEXT_MAX,
} from "../limits.ts";
import { extrasOf, sendOf } from "../posts.ts";
import type { Session } from "../session.ts";
import { refuseEncrypted } from "./requests.ts";
import { byteLength, fitting, fullPart, isBlank, tooLarge } from "./text.ts";
import type { StreamOptions, StreamPost, StreamWriter } from "./types.ts";

const PLACEHOLDER = "…";
/** Bytes that Protobuf needs for the tag and the length of the field `text`. */
const TEXT_OVERHEAD = 4;

/** Repeats work across connections, as `persist` does. */
export type Persist = <T>(work: (session: Session) => Promise<T>) => Promise<T>;

export interface StreamStart {
  readonly host: IncomingHost;
  /**
   * `first` runs the requests that begin the writer, and `last` those that finish a message or begin a next one. Both
   * can reject with an `ending`.
   */
  readonly first: Persist;
  readonly last: Persist;
  /**
   * Returns the client message id for one message of a streamed answer, given the number of messages before it. The id
   * is the same in each run of a bot. The other optional fields are also only for answers.
   */
  readonly clientMsgId?: (earlier: number) => Uint8Array;
  readonly replyTo?: number;
  readonly thread?: number | undefined;
  /** Gets the promise of each `end`. */
  readonly onEnd?: (end: Promise<void>) => void;
}

const ENDINGS = {
  stopped: "the message was stopped or recalled",
  finished: "the message is finished",
  superseded: "this client has a newer writer for the message",
  postponed: "the group does not answer for now: the question comes again later",
};
/** Makes the error that tells why a streamed message takes no further text. */
export const ending = (name: keyof typeof ENDINGS): FolkmootError =>
  new FolkmootError(LocalCode.Closed, name, ENDINGS[name], false);
const isEnding = ({ name }: FolkmootError): boolean => Object.hasOwn(ENDINGS, name);

/** The writers that are sending, by client and message. Two writers of one message would overwrite each other. */
const active = new WeakMap<object, Map<string, Writer>>();

/** Sends an entry once. It gets a new id if it has none, or if its id is too old for a node to recognize it. */
function sendEntry(retry: Persist, value: Send): Promise<{ seq: number; repeated: boolean }> {
  let isNew = false;
  return retry(async (session) => {
    for (;;) {
      if (value.clientMsgId.length === 0) [value.clientMsgId, isNew] = [newClientMsgId(session.stamp), true];
      try {
        const { seq, accepted, duplicate } = await session.request({ case: "send", value }, "sent");
        if (accepted) throw FolkmootError.of(Code.Unavailable); // it has no seq yet
        return { seq: Number(seq), repeated: duplicate && !isNew };
      } catch (error) {
        const { code, message } = asError(error);
        // A conflict means that an earlier run has sent this message with another placeholder.
        const earlier = code === Code.Conflict && value.kind !== Kind.EDIT && /entry (\d+)/.exec(message);
        if (earlier) return { seq: Number(earlier[1]), repeated: true };
        if (code !== Code.Expired || isNew) throw error;
        value.clientMsgId = new Uint8Array();
      }
    }
  });
}

/**
 * Reads the text and the state that an earlier run has left. If this node's replica lacks the message, the response to
 * the first piece tells its state instead.
 */
async function readEarlier(session: Session, group: Uint8Array, seq: number) {
  const wanted = create(GetMessagesSchema, { group, seqs: [BigInt(seq)] });
  const { entries, changes } = await session.request({ case: "getMessages", value: wanted }, "messages");
  const [first, latest = first] = [entries[0], changes[0]].map((sealed) => sealed && readEntry(sealed));
  if (first === undefined || latest === undefined) return { text: "" };
  if (first.erased || latest.kind === "recall") return { text: "", over: ending("stopped") };
  const state = latest.header.streaming;
  const isOpen = state === Streaming.WRITING || state === Streaming.INTERRUPTED;
  const isPlaceholder = latest.text === first.text && first.header.streaming === Streaming.WRITING;
  const text = isPlaceholder ? "" : latest.text;
  if (!isOpen) return { text, over: ending(state === Streaming.STOPPED ? "stopped" : "finished") };
  if (state === Streaming.INTERRUPTED) return { text };
  // Readers have seen more than the log has.
  const value = create(GetStreamTextSchema, { group, seq: BigInt(seq) });
  const shown = await session.request({ case: "getStreamText", value }, "streamText").catch(() => undefined);
  return { text: shown?.text && shown.text !== first.text ? shown.text : text };
}

/** Begins a streamed message and returns its writer. Sends the placeholder, unless an earlier run has sent it. */
export async function beginStream(group: Uint8Array, given: StreamPost, start: StreamStart): Promise<StreamWriter> {
  refuseEncrypted(group);
  const post = typeof given === "string" ? { text: given } : given;
  const { action = false, mentions = [], replyTo = start.replyTo, thread = start.thread } = post;
  const first = { ...extrasOf(post), text: post.text || PLACEHOLDER, action, mentions, replyTo, thread };
  const messages = new Messages(start, {
    ...sendOf(group, { ...first, clientMsgId: undefined }),
    streaming: Streaming.WRITING,
  });
  try {
    const repeated = await messages.begin(start.first);
    let finished = "";
    for (let hasPast = repeated; hasPast; hasPast = await messages.begin(start.first)) {
      const earlier = await start.first((session) => readEarlier(session, group, messages.seq));
      const isFull = earlier.over?.name === "finished" && byteLength(earlier.text) + STREAM_CUT_RANGE >= messages.most;
      if (!isFull) return new Writer(start, messages, repeated, { ...earlier, finished });
      finished += earlier.text;
    }
    return new Writer(start, messages, repeated, { finished, text: "" });
  } catch (thrown) {
    const over = asError(thrown);
    if (!isEnding(over)) throw thrown;
    return new Writer(start, messages, false, { finished: "", text: "", over });
  }
}

/** Begins a streamed message in an open group. `queued` resolves when the group's earlier messages have been sent. */
export function streamInGroup(
  host: IncomingHost,
  group: Uint8Array,
  post: StreamPost,
  queued: Promise<void>,
  signal: StreamOptions["signal"],
): Promise<StreamWriter> {
  const first: Persist = (work) => persist(host, (session) => queued.then(() => work(session)), signal);
  return beginStream(group, post, { host, first, last: (work) => persist(host, work, undefined) });
}

/** Begins and finishes the messages of one text. */
class Messages {
  readonly group: Uint8Array;
  /** The content that each final edit must repeat. Its text is the placeholder. */
  readonly content: Content;
  /** Longest text of one message, in bytes. */
  readonly most: number;
  readonly seqs: number[] = [];
  readonly #start: StreamStart;
  readonly #placeholder: Send;

  constructor(start: StreamStart, placeholder: Send) {
    [this.#start, this.#placeholder, this.group] = [start, placeholder, placeholder.group];
    const { text, kind, data, preview } = fromBinary(ContentSchema, placeholder.body);
    this.content = create(ContentSchema, { text, kind, data, ...(preview && { preview }) });
    const room = BODY_MAX - toBinary(ContentSchema, { ...this.content, text: "" }).length - TEXT_OVERHEAD;
    this.most = Math.max(2 * STREAM_CUT_RANGE, Math.min(STREAM_TEXT_MAX, room));
  }

  /** The seq of the current message. */
  get seq(): number {
    return this.seqs.at(-1) ?? 0;
  }

  /** Sends the next placeholder, and resolves with whether an earlier run has sent it. */
  async begin(retry: Persist): Promise<boolean> {
    const earlier = this.seqs.length;
    const clientMsgId = this.#start.clientMsgId?.(earlier) ?? new Uint8Array();
    // Only the first message has the files and the mentions.
    const plain = earlier > 0 && { body: toBinary(ContentSchema, this.content), mentions: [], mentionsAll: false };
    const { seq, repeated } = await sendEntry(retry, { ...this.#placeholder, ...plain, clientMsgId });
    if (seq === 0) throw refusalError(Code.Invalid, "the placeholder is a command of a bot");
    this.seqs.push(seq);
    return repeated;
  }

  /** Stores the whole text of the current message. Rejects with `stopped` if somebody has ended it first. */
  async finish(text: string): Promise<void> {
    const body = toBinary(ContentSchema, { ...this.content, text: isBlank(text) ? this.content.text : text });
    const edit = { group: this.group, kind: Kind.EDIT, target: BigInt(this.seq), streaming: Streaming.FINISHED, body };
    try {
      await sendEntry(this.#start.last, create(SendSchema, edit));
    } catch (thrown) {
      const { code } = asError(thrown);
      throw code === Code.Conflict || code === Code.TargetNotFound ? ending("stopped") : thrown;
    }
  }
}

class Writer implements StreamWriter {
  readonly repeated: boolean;
  readonly #aborter = new AbortController();
  readonly signal = this.#aborter.signal;
  readonly #start: StreamStart;
  readonly #messages: Messages;
  readonly #activeWriters: Map<string, Writer>;
  readonly #key: string;
  /** The start of the text that is already stored in finished messages. */
  #finishedText: string;
  /** The rest of the text, in whole characters. `#bytes` is its length in UTF-8. */
  #text: string;
  #bytes: number;
  /** Whether the current message is full and finished, and the next one has not begun. */
  #isBetweenMessages = false;
  #rollover: Promise<void> | undefined;
  /** The first half of a surrogate pair whose second half comes with the next piece. */
  #highSurrogate = "";
  /**
   * How much of the text the edge of this session has, in UTF-16 code units and in bytes. If undefined, the whole text
   * must be sent.
   */
  #sent: { readonly session: Session; readonly length: number; readonly bytes: number } | undefined;
  #hasUnsentText = false;
  #idlePolls = 0;
  #isRunning = false;
  /** The wait between two idle requests. */
  readonly #sleeper = new Sleeper();
  /** Why the writer has stopped sending pieces. Undefined while it can continue. */
  #abortReason: FolkmootError | undefined;
  #ending: Promise<void> | undefined;

  constructor(
    start: StreamStart,
    messages: Messages,
    repeated: boolean,
    earlier: { finished: string; text: string; over?: FolkmootError },
  ) {
    this.repeated = repeated;
    this.#start = start;
    this.#messages = messages;
    this.#finishedText = earlier.finished;
    this.#text = earlier.text;
    this.#bytes = byteLength(earlier.text);
    this.#key = `${groupIdText(messages.group)} ${messages.seqs[0]}`;
    this.#activeWriters = active.get(start.host) ?? new Map();
    active.set(start.host, this.#activeWriters);
    if (earlier.over === undefined) void this.#run();
    else this.#abort(earlier.over);
  }

  get seq(): number {
    return this.#messages.seq;
  }

  get text(): string {
    return this.#finishedText + this.#text + this.#highSurrogate;
  }

  append(text: string): void {
    this.#write(text, false);
  }

  replace(text: string): void {
    this.#write(text, true);
  }

  end(text?: string): Promise<void> {
    this.#ending ??= ignorable(
      this.#finish(text).catch((error) => {
        this.#ending = undefined;
        void this.#run();
        throw error;
      }),
    );
    this.#start.onEnd?.(this.#ending);
    this.#sleeper.wake();
    return this.#ending;
  }

  #write(piece: string, replaces: boolean): void {
    if (this.#abortReason !== undefined) return;
    if (this.#ending !== undefined) throw new TypeError("this message has ended: write its text before end()");
    if (!this.#applyPiece(piece, replaces)) return;
    this.#hasUnsentText = true;
    this.#idlePolls = 0;
    this.#sleeper.wake();
    void this.#run();
  }

  /** Adds a piece to the text, or replaces the text with it. Returns whether the text that readers see has changed. */
  #applyPiece(piece: string, replaces: boolean): boolean {
    if (typeof piece !== "string") throw new TypeError(`the text of a message must be a string, not ${typeof piece}`);
    if (replaces && !piece.startsWith(this.#finishedText)) this.#finishedText = "";
    const joined = replaces ? piece.slice(this.#finishedText.length) : this.#highSurrogate + piece;
    const half = /[\ud800-\udbff]/.test(joined.slice(-1)) ? joined.slice(-1) : "";
    const whole = joined.slice(0, joined.length - half.length);
    const size = byteLength(whole);
    if (!replaces && size > STREAM_TEXT_MAX) throw tooLarge("the text so far stays, but one piece", STREAM_TEXT_MAX);
    const bytes = (replaces ? 0 : this.#bytes) + size;
    const before = this.#text;
    [this.#text, this.#bytes, this.#highSurrogate] = [replaces ? whole : before + whole, bytes, half];
    // Some language models return the whole text each time, so send all of it only if it does not extend the old text.
    if (replaces && (before === "" || !whole.startsWith(before))) this.#sent = undefined;
    return replaces ? whole !== before : whole !== "";
  }

  #abort(why: FolkmootError): void {
    this.#abortReason ??= why;
    this.#sleeper.wake();
    this.#aborter.abort(this.#abortReason);
  }

  get #isOpen(): boolean {
    return this.#abortReason === undefined && this.#ending === undefined;
  }

  /**
   * Sends the pieces, one request at a time. Without new text, it keeps asking whether somebody has stopped the
   * message, which also shows that the writer is alive.
   */
  async #run(): Promise<void> {
    if (this.#isRunning || !this.#isOpen) return;
    this.#isRunning = true;
    const older = this.#activeWriters.get(this.#key);
    this.#activeWriters.set(this.#key, this);
    if (older !== undefined) older.#abort(ending("superseded"));
    const { host } = this.#start;
    const stopListening = host.on("state", () => this.#sleeper.wake());
    try {
      while (this.#isOpen && (this.#hasUnsentText || this.#idlePolls++ < STREAM_IDLE_ASKS)) {
        if (!this.#hasUnsentText) await this.#sleeper.sleep(STREAM_ASK_MS - PIECE_INTERVAL_MS);
        if (this.#isOpen && this.#needsNextMessage) await this.#rollOver();
        await persist(host, (session) => this.#sendPiece(session), this.signal);
        if (this.#isOpen) await sleep(PIECE_INTERVAL_MS);
      }
    } catch (thrown) {
      const error = asError(thrown);
      if (this.#isOpen) this.#abort(error.code === Code.TargetNotFound ? ending("stopped") : error);
    }
    stopListening();
    if (this.#activeWriters.get(this.#key) === this) this.#activeWriters.delete(this.#key);
    this.#isRunning = false;
  }

  /** The start of the remaining text that fits into the current message. */
  get #fitting(): string {
    return this.#bytes > this.#messages.most ? fitting(this.#text, this.#messages.most) : this.#text;
  }

  get #needsNextMessage(): boolean {
    // White space alone would make an empty next message.
    const isFull = !isBlank(this.#text.slice(this.#fitting.length));
    return isFull || this.#isBetweenMessages || this.#rollover !== undefined;
  }

  /** Finishes the current message, which is full, and begins the next one. Concurrent calls share the work. */
  #rollOver(): Promise<void> {
    const work = async (): Promise<void> => {
      if (!this.#isBetweenMessages) {
        const full = fullPart(this.#text, this.#messages.most);
        await this.#messages.finish(full);
        this.#isBetweenMessages = true;
        // The text may have been replaced meanwhile.
        if (this.#text.startsWith(full)) {
          this.#finishedText += full;
          this.#text = this.#text.slice(full.length);
          this.#bytes = byteLength(this.#text);
        }
      }
      await this.#messages.begin(this.#start.last);
      [this.#isBetweenMessages, this.#sent, this.#hasUnsentText] = [false, undefined, true];
    };
    this.#rollover ??= work().finally(() => {
      this.#rollover = undefined;
    });
    return this.#rollover;
  }

  async #sendPiece(session: Session): Promise<void> {
    if (!this.#isOpen || this.#needsNextMessage) return;
    // A new session sends the whole text, because its edge may have a text from before a `replace`.
    const from = this.#sent?.session === session ? this.#sent : { length: 0, bytes: 0 };
    const { group, seq, content } = this.#messages;
    // An empty piece only asks for the state, so an empty text is sent as the placeholder.
    const isCleared = this.#hasUnsentText && this.#text === "";
    const whole = this.#fitting;
    const text = isCleared ? content.text : whole.slice(from.length);
    const value = create(AppendPieceSchema, { group, seq: BigInt(seq), offset: from.bytes, text });
    const hadNews = this.#hasUnsentText;
    this.#hasUnsentText = false;
    this.#sent = { session, length: whole.length, bytes: this.#bytes - byteLength(this.#text.slice(whole.length)) };
    try {
      const { length, streaming } = await session.request({ case: "appendPiece", value }, "appended");
      if (streaming === Streaming.STOPPED) this.#abort(ending("stopped"));
      else if (streaming === Streaming.FINISHED && this.#isOpen) this.#abort(ending("finished"));
      else if (length < from.bytes) [this.#sent, this.#hasUnsentText] = [undefined, true];
    } catch (error) {
      this.#sent = undefined;
      this.#hasUnsentText ||= hadNews;
      throw error;
    }
  }

  async #finish(text: string | undefined): Promise<void> {
    if (this.#abortReason !== undefined && isEnding(this.#abortReason)) return;
    if (text === undefined && this.#abortReason !== undefined) throw this.#abortReason;
    if (text !== undefined) this.#applyPiece(text, true);
    this.#highSurrogate = "";
    try {
      while (this.#needsNextMessage) await this.#rollOver();
      await this.#messages.finish(this.#fitting);
    } catch (thrown) {
      const error = asError(thrown);
      if (!isEnding(error)) throw thrown;
      this.#abort(error);
    }
  }
}

/** Writes a streamed message. A client loads this module at its first use. */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { readEntry } from "../entry.ts";
import { asError, Code, FolkmootError, ignorable, LocalCode } from "../errors.ts";
import { GetMessagesSchema, type Send, SendSchema } from "../gen/folkmoot/v1/client_pb.ts";
import { type Content, ContentSchema, Kind } from "../gen/folkmoot/v1/entry_pb.ts";
import { AppendPieceSchema, GetStreamTextSchema, Streaming } from "../gen/folkmoot/v1/live_pb.ts";
import { groupIdText, newClientMsgId } from "../ids.ts";
import { type IncomingHost, persist } from "../incoming/host.ts";
import { BODY_MAX, PIECE_INTERVAL_MS, STREAM_ASK_MS, STREAM_IDLE_ASKS, STREAM_TEXT_MAX } from "../limits.ts";
import { extrasOf, sendOf } from "../posts.ts";
import type { Session } from "../session.ts";
import { refuseEncrypted } from "./requests.ts";
import { byteLength, tooLarge } from "./text.ts";
import type { StreamOptions, StreamPost, StreamWriter } from "./types.ts";

const PLACEHOLDER = "…";
/** Bytes that Protobuf needs for the tag and the length of the field `text`. */
const TEXT_OVERHEAD = 4;

/** Repeats work across connections, as `persist` does. */
export type Persist = <T>(work: (session: Session) => Promise<T>) => Promise<T>;

export interface StreamStart {
  readonly host: IncomingHost;
  /**
   * `first` runs the requests that send the placeholder, and `last` those for the edit that finishes the message. Both
   * can reject with an `ending`.
   */
  readonly first: Persist;
  readonly last: Persist;
  /**
   * The client message id of an answer, which is the same in each run of a bot. `replyTo` and `thread` are also only
   * for answers.
   */
  readonly clientMsgId?: Uint8Array;
  readonly replyTo?: number;
  readonly thread?: number | undefined;
}

const ENDINGS = {
  stopped: "the message was stopped or recalled",
  finished: "the message is finished",
  superseded: "this client has a newer writer for the message",
  postponed: "the group does not answer for now: the question comes again later",
};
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

/** Sends the placeholder, or finds the one of an earlier run. */
export async function beginStream(group: Uint8Array, given: StreamPost, start: StreamStart): Promise<StreamWriter> {
  refuseEncrypted(group);
  const post = typeof given === "string" ? { text: given } : given;
  const { action = false, mentions = [], replyTo = start.replyTo, thread = start.thread } = post;
  const first = { ...extrasOf(post), text: post.text || PLACEHOLDER, action, mentions, replyTo, thread };
  const send = { ...sendOf(group, { ...first, clientMsgId: start.clientMsgId }), streaming: Streaming.WRITING };
  try {
    const { seq, repeated } = await sendEntry(start.first, send);
    if (seq === 0) throw new FolkmootError(Code.Invalid, "invalid", "the placeholder is a command of a bot", false);
    const earlier = repeated ? await start.first((session) => readEarlier(session, group, seq)) : { text: "" };
    return new Writer(start, send, seq, repeated, earlier);
  } catch (thrown) {
    const over = asError(thrown);
    if (!isEnding(over)) throw thrown;
    return new Writer(start, send, 0, false, { text: "", over });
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

class Writer implements StreamWriter {
  readonly seq: number;
  readonly repeated: boolean;
  readonly #aborter = new AbortController();
  readonly signal = this.#aborter.signal;
  readonly #start: StreamStart;
  readonly #group: Uint8Array;
  /** The content that the final edit must repeat. Its text is the placeholder. */
  readonly #content: Content;
  readonly #most: number;
  readonly #others: Map<string, Writer>;
  readonly #key: string;
  /** The text so far, in whole characters. `#bytes` is its length in UTF-8. */
  #text: string;
  #bytes: number;
  /** The first half of a surrogate pair whose second half comes with the next piece. */
  #half = "";
  /**
   * How much of the text the edge of this session has, in UTF-16 code units and in bytes. If undefined, the whole text
   * must be sent.
   */
  #sent: { readonly session: Session; readonly length: number; readonly bytes: number } | undefined;
  #hasNews = false;
  #idleAsks = 0;
  #isRunning = false;
  /** Ends the wait between two idle requests. */
  #wake: (() => void) | undefined;
  /** Why no server takes further pieces. */
  #over: FolkmootError | undefined;
  #ending: Promise<void> | undefined;

  constructor(
    start: StreamStart,
    send: Send,
    seq: number,
    repeated: boolean,
    earlier: { text: string; over?: FolkmootError },
  ) {
    this.seq = seq;
    this.repeated = repeated;
    this.#start = start;
    this.#group = send.group;
    const { text, kind, data, preview } = fromBinary(ContentSchema, send.body);
    this.#content = create(ContentSchema, { text, kind, data, ...(preview && { preview }) });
    const rest = toBinary(ContentSchema, { ...this.#content, text: "" }).length;
    this.#most = Math.min(STREAM_TEXT_MAX, BODY_MAX - rest - TEXT_OVERHEAD);
    this.#text = earlier.text;
    this.#bytes = byteLength(earlier.text);
    this.#key = `${groupIdText(send.group)} ${seq}`;
    this.#others = active.get(start.host) ?? new Map();
    active.set(start.host, this.#others);
    if (earlier.over === undefined) void this.#run();
    else this.#abort(earlier.over);
  }

  get text(): string {
    return this.#text + this.#half;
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
    this.#wake?.();
    return this.#ending;
  }

  #write(piece: string, replaces: boolean): void {
    if (this.#over !== undefined) return;
    if (this.#ending !== undefined) throw new TypeError("this message has ended: write its text before end()");
    if (!this.#take(piece, replaces)) return;
    this.#hasNews = true;
    this.#idleAsks = 0;
    this.#wake?.();
    void this.#run();
  }

  /** Adds a piece to the text, or replaces the text with it. Returns whether the text that readers see has changed. */
  #take(piece: string, replaces: boolean): boolean {
    if (typeof piece !== "string") throw new TypeError(`the text of a message must be a string, not ${typeof piece}`);
    const joined = replaces ? piece : this.#half + piece;
    const half = /[\ud800-\udbff]/.test(joined.slice(-1)) ? joined.slice(-1) : "";
    const whole = joined.slice(0, joined.length - half.length);
    const bytes = (replaces ? 0 : this.#bytes) + byteLength(whole);
    if (bytes > this.#most) throw tooLarge("the text so far stays, but a streamed message", this.#most);
    const before = this.#text;
    [this.#text, this.#bytes, this.#half] = [replaces ? whole : before + whole, bytes, half];
    // Some language models return the whole text each time, so send all of it only if it does not extend the old text.
    if (replaces && (before === "" || !whole.startsWith(before))) this.#sent = undefined;
    return replaces ? whole !== before : whole !== "";
  }

  #abort(why: FolkmootError): void {
    this.#over ??= why;
    this.#wake?.();
    this.#aborter.abort(this.#over);
  }

  get #isOpen(): boolean {
    return this.#over === undefined && this.#ending === undefined;
  }

  /**
   * Sends the pieces, one request at a time. Without new text, it keeps asking for a minute whether somebody has
   * stopped the message.
   */
  async #run(): Promise<void> {
    if (this.#isRunning || !this.#isOpen) return;
    this.#isRunning = true;
    const older = this.#others.get(this.#key);
    this.#others.set(this.#key, this);
    if (older !== undefined) older.#abort(ending("superseded"));
    const { host } = this.#start;
    const stopListening = host.on("state", () => this.#wake?.());
    try {
      while (this.#isOpen && (this.#hasNews || this.#idleAsks++ < STREAM_IDLE_ASKS)) {
        if (!this.#hasNews) await this.#idle();
        await persist(host, (session) => this.#sendPiece(session), this.signal);
        if (this.#isOpen) await new Promise((resolve) => setTimeout(resolve, PIECE_INTERVAL_MS));
      }
    } catch (thrown) {
      const error = asError(thrown);
      if (this.#isOpen) this.#abort(error.code === Code.TargetNotFound ? ending("stopped") : error);
    }
    stopListening();
    if (this.#others.get(this.#key) === this) this.#others.delete(this.#key);
    this.#isRunning = false;
  }

  #idle(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, STREAM_ASK_MS - PIECE_INTERVAL_MS);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  async #sendPiece(session: Session): Promise<void> {
    if (!this.#isOpen) return;
    // A new session sends the whole text, because its edge may have a text from before a `replace`.
    const from = this.#sent?.session === session ? this.#sent : { length: 0, bytes: 0 };
    // An empty piece only asks for the state, so an empty text is sent as the placeholder.
    const isCleared = this.#hasNews && this.#text === "";
    const text = isCleared ? this.#content.text : this.#text.slice(from.length);
    const value = create(AppendPieceSchema, { group: this.#group, seq: BigInt(this.seq), offset: from.bytes, text });
    const hadNews = this.#hasNews;
    this.#hasNews = false;
    this.#sent = { session, length: this.#text.length, bytes: this.#bytes };
    try {
      const { length, streaming } = await session.request({ case: "appendPiece", value }, "appended");
      if (streaming === Streaming.STOPPED) this.#abort(ending("stopped"));
      else if (streaming === Streaming.FINISHED && this.#isOpen) this.#abort(ending("finished"));
      else if (streaming === Streaming.INTERRUPTED && text === "" && !this.#hasNews) this.#idleAsks = STREAM_IDLE_ASKS;
      else if (length < from.bytes) [this.#sent, this.#hasNews] = [undefined, true];
    } catch (error) {
      this.#sent = undefined;
      this.#hasNews ||= hadNews;
      throw error;
    }
  }

  async #finish(text: string | undefined): Promise<void> {
    if (this.#over !== undefined && isEnding(this.#over)) return;
    if (text === undefined && this.#over !== undefined) throw this.#over;
    if (text !== undefined) this.#take(text, true);
    this.#half = "";
    const body = toBinary(ContentSchema, { ...this.#content, text: this.#text || this.#content.text });
    const edit = { group: this.#group, kind: Kind.EDIT, target: BigInt(this.seq), streaming: Streaming.FINISHED, body };
    try {
      await sendEntry(this.#start.last, create(SendSchema, edit));
    } catch (thrown) {
      const error = asError(thrown);
      const isStopped = error.code === Code.Conflict || error.code === Code.TargetNotFound;
      if (!isStopped && !isEnding(error)) throw thrown;
      this.#abort(isStopped ? ending("stopped") : error);
    }
  }
}

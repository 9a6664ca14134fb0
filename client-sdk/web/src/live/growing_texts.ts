/** Puts the pieces of streamed messages together for a view. A client loads this module with the first such message. */
import { create } from "@bufbuild/protobuf";
import { asError } from "../errors.ts";
import { GetStreamTextSchema, type StreamPiece } from "../gen/folkmoot/v1/live_pb.ts";
import { userIdOrEmpty } from "../ids.ts";
import { GROWING_TEXTS_MAX, STREAM_ASK_MS, STREAM_TEXT_MAX } from "../limits.ts";
import type { Session } from "../session.ts";
import type { View } from "../view.ts";
import { afterBytes, byteLength } from "./text.ts";

interface Growing {
  revision: bigint | undefined;
  /** The text of this revision, from its start up to the first gap. */
  text: string;
  bytes: number;
  /** The byte offset at which the furthest piece of this revision ends. If it exceeds `bytes`, there is a gap. */
  end: number;
  /** Whether the next text replaces the one on the screen, even if it is shorter. */
  isReplaced: boolean;
  /** Whether pieces may have been missed although no gap shows it. */
  isDoubted: boolean;
  /** Whether a request for the text is in flight, or the pause after it is still running. */
  isAsking: boolean;
}

export class GrowingTexts {
  readonly #group: Uint8Array;
  readonly #view: View;
  readonly #session: () => Session | undefined;
  readonly #texts = new Map<number, Growing>();
  /** The messages up to this seq may have had pieces that did not arrive here. */
  #missedTo: number;

  constructor(group: Uint8Array, view: View, session: () => Session | undefined, missedTo: number) {
    this.#missedTo = missedTo;
    this.#group = group;
    this.#view = view;
    this.#session = session;
  }

  /** Records that pushes may have been missed for the messages up to the seq `head`, and requests their texts. */
  missed(head: number): void {
    this.#missedTo = head;
    for (const growing of this.#texts.values()) growing.isDoubted = true;
    this.refresh();
  }

  /** Forgets the messages that have ended, and asks for the start of those that are new in the view. */
  refresh(): void {
    for (const seq of this.#texts.keys()) if (this.#view.get(seq)?.streaming !== "writing") this.#texts.delete(seq);
    const writing = this.#view.messages.filter(({ streaming }) => streaming === "writing");
    for (const { seq } of writing.reverse()) this.#track(seq);
    for (const [seq, growing] of this.#texts) void this.#fetchText(seq, growing);
  }

  take(piece: StreamPiece): void {
    const seq = Number(piece.seq);
    const message = this.#view.get(seq);
    // A piece can overtake its message, or the edit that continues an interrupted one.
    if (message?.streaming !== "writing") this.#missedTo = Math.max(this.#missedTo, seq);
    else if (message.sender === userIdOrEmpty(piece.sender)) this.#add(seq, piece);
  }

  #track(seq: number): Growing | undefined {
    if (!this.#texts.has(seq) && this.#texts.size < GROWING_TEXTS_MAX) {
      const empty = { revision: undefined, text: "", bytes: 0, end: 0, isReplaced: false, isAsking: false };
      this.#texts.set(seq, { ...empty, isDoubted: seq <= this.#missedTo });
    }
    return this.#texts.get(seq);
  }

  #add(seq: number, { revision, offset, text }: StreamPiece): void {
    const growing = this.#track(seq);
    const end = offset + byteLength(text);
    if (growing === undefined || revision < (growing.revision ?? 0n) || end > STREAM_TEXT_MAX) return;
    if (revision !== growing.revision) {
      Object.assign(growing, { revision, text: "", bytes: 0, end: 0, isReplaced: growing.revision !== undefined });
    }
    growing.end = Math.max(growing.end, end);
    if (offset <= growing.bytes && end > growing.bytes) {
      growing.text += afterBytes(text, growing.bytes - offset);
      growing.bytes = end;
      // Entries can overtake pieces, so the log may already have a longer text.
      const isBehind = !growing.isReplaced && this.#view.get(seq)?.text.startsWith(growing.text);
      growing.isReplaced = false;
      if (!isBehind) this.#view.grow(seq, growing.text);
    }
    void this.#fetchText(seq, growing);
  }

  async #fetchText(seq: number, growing: Growing): Promise<void> {
    const session = this.#session();
    const lacksText = growing.isDoubted || growing.end > growing.bytes;
    if (!lacksText || growing.isAsking || session === undefined || this.#texts.get(seq) !== growing) return;
    growing.isAsking = true;
    // If the answer does not close the gap, only a further piece asks again.
    growing.isDoubted = false;
    growing.end = growing.bytes;
    let pause = STREAM_ASK_MS;
    try {
      const value = create(GetStreamTextSchema, { group: this.#group, seq: BigInt(seq) });
      const whole = await session.request({ case: "getStreamText", value }, "streamText");
      if (whole.text !== "") this.take(whole);
    } catch (thrown) {
      const error = asError(thrown);
      growing.isDoubted ||= error.temporary;
      pause = Math.max(pause, error.retryAfterMs);
    }
    setTimeout(() => {
      growing.isAsking = false;
      void this.#fetchText(seq, growing);
    }, pause);
  }
}

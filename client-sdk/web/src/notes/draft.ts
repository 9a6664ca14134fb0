/** A note as one device has it: what the home has confirmed, and the edits that it has not. This module does no I/O. */
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";
import { Code } from "../errors.ts";
import type { NoteValue } from "../gen/folkmoot/v1/notes_pb.ts";
import { hex, randomBytes } from "../ids.ts";
import type { Automerge, NoteDoc } from "./automerge.ts";
import { moved, spliced, splitsCharacter, type Splice } from "./splice.ts";

const TEXT = ["text"];
/** Bytes of unsent changes from which on the draft makes one change of them. A write can have twice as many. */
const UNSENT_MOST = 16 * 1024;

/** It stays the same until its answer is known. */
interface Write {
  /** Numbers of 64 bits are in hex. */
  readonly write: string;
  readonly previous: string;
  readonly generation: number;
  readonly changes: Uint8Array[];
  readonly caret: string;
}

/** Everything that survives the end of the program, apart from the confirmed document. */
interface Progress {
  /** 0: the home does not have the note yet. */
  generation: number;
  /** Number of changes that were read from the list of this generation. */
  known: number;
  changedMs: number;
  previous: string;
  sent: Write | undefined;
  unsent: Uint8Array[];
  /** Edits that are in no change yet: a change for each key would fill the history. */
  typed: Splice[];
  /** The unsent changes must be made again, on the whole note as the home has it. */
  mustReload: boolean;
}

export const newId = (): string => hex(randomBytes(8));
export const idNumber = (id: string): bigint => BigInt(`0x${id}`);

const toText = (_: string, value: unknown): unknown => (value instanceof Uint8Array ? { base64: base64Encode(value) } : value);
const fromText = (_: string, value: { base64?: string } | null): unknown => (value?.base64 === undefined ? value : base64Decode(value.base64));

export class NoteDraft {
  readonly #automerge: Automerge;
  readonly #progress: Progress;
  #confirmed: NoteDoc;
  /** With the unconfirmed changes. */
  #local: NoteDoc;
  #text: string;
  /** The position behind the user's last edit. */
  #caret = 0;

  /** `kept`: a result of `save`. */
  constructor(automerge: Automerge, kept?: string) {
    const fresh: Progress = { generation: 0, known: 0, changedMs: 0, previous: "0", sent: undefined, unsent: [], typed: [], mustReload: false };
    const { confirmed, ...progress } = { ...fresh, ...(JSON.parse(kept ?? "{}", fromText) as { confirmed?: Uint8Array }) };
    this.#automerge = automerge;
    this.#progress = progress;
    this.#confirmed = confirmed === undefined ? automerge.init() : automerge.load(confirmed);
    [this.#local] = automerge.applyChanges(automerge.clone(this.#confirmed), [...(progress.sent?.changes ?? []), ...progress.unsent]);
    this.#text = progress.typed.reduce(spliced, this.#local.text ?? "");
  }

  save(): string {
    return JSON.stringify({ ...this.#progress, confirmed: this.#automerge.save(this.#confirmed) }, toText);
  }

  get text(): string {
    return this.#text;
  }

  /** What the unconfirmed edits insert, each piece in a line of its own. It has nothing of the note around them. */
  get unsentText(): string {
    const confirmed = this.#confirmed.text ?? "";
    const edits = [...this.#editsSince(this.#automerge.getHeads(this.#confirmed)), ...this.#progress.typed];
    const pieces = edits.reduce(spliced, "\0".repeat(confirmed.length)).split("\0");
    // An edit that moves or replaces lines inserts those of other members again.
    const known = new Set(confirmed.split("\n").filter((line) => line !== ""));
    const lines = pieces.filter((piece) => piece.trim() !== "").flatMap((piece) => piece.replace(/^\n+|\n+$/g, "").split("\n"));
    return lines.filter((line) => !known.has(line)).join("\n").trim();
  }

  /** Whether the home has accepted the note. */
  get exists(): boolean {
    return this.#progress.generation > 0;
  }

  get isSaved(): boolean {
    const { sent, unsent, typed } = this.#progress;
    return sent === undefined && unsent.length === 0 && typed.length === 0;
  }

  edit(splice: Splice): void {
    this.#progress.typed.push(splice);
    this.#text = spliced(this.#text, splice);
    this.#caret = splice.at + splice.inserted.length;
  }

  /** Where the caret of a writer is in the text. Undefined if the draft lacks the character before it. */
  positionOf(caret: string): number | undefined {
    try {
      const before = this.#automerge.getCursorPosition(this.#local, TEXT, caret);
      const position = before + (splitsCharacter(this.#local.text ?? "", before + 1) ? 2 : 1);
      return Math.min(moved(position, this.#progress.typed), this.#text.length);
    } catch {
      return undefined;
    }
  }

  /** The next write. Undefined: there is none, or the note must be read first. */
  nextWrite(): Write | undefined {
    const progress = this.#progress;
    if (progress.sent !== undefined) return progress.sent;
    this.#commit();
    if (progress.mustReload && !this.exists) this.#rebase(this.#automerge.init());
    if (progress.mustReload || progress.unsent.length === 0) return undefined;
    const before = this.#caret - (splitsCharacter(this.#text, this.#caret - 1) ? 2 : 1);
    const caret = before < 0 ? "" : this.#automerge.getCursor(this.#local, TEXT, before);
    return (progress.sent = { write: newId(), previous: progress.previous, generation: progress.generation, changes: progress.unsent.splice(0), caret });
  }

  /** The home has accepted the write. */
  accepted(): void {
    const progress = this.#progress;
    [this.#confirmed] = this.#automerge.applyChanges(this.#confirmed, progress.sent?.changes ?? []);
    progress.previous = progress.sent?.write ?? progress.previous;
    progress.generation ||= 1;
    progress.sent = undefined;
  }

  /** The home has refused the write for good. Its edits stay. */
  refused(code: number): void {
    const progress = this.#progress;
    progress.unsent.unshift(...(progress.sent?.changes ?? []));
    progress.sent = undefined;
    progress.mustReload ||= code === Code.Conflict || code === Code.TooLarge;
  }

  /** What the draft has, for the next `GetNote`. */
  nextRead(): { generation: bigint; known: number } {
    const { mustReload, generation, known } = this.#progress;
    return { generation: BigInt(mustReload ? 0 : generation), known };
  }

  /** Takes the answer. Returns how the text has changed; undefined if the note must be read again after the open write. */
  read(skipped: number, value: NoteValue): readonly Splice[] | undefined {
    const [progress, automerge] = [this.#progress, this.#automerge];
    const [generation, count, changedMs] = [Number(value.generation), skipped + value.changes.length, Number(value.changedMs)];
    const isShorter = generation < progress.generation || (generation === progress.generation && count < progress.known);
    // An old copy has answered, unless its last change is newer: then an operator has restored a backup.
    if (isShorter && changedMs > progress.changedMs) progress.mustReload = true;
    const isOtherHistory = progress.mustReload || generation > progress.generation;
    if (isOtherHistory && (progress.sent !== undefined || skipped > 0)) return undefined;
    if (!isOtherHistory && (isShorter || value.changes.length === 0)) return [];
    this.#commit();
    let splices: Splice[];
    if (isOtherHistory) {
      splices = this.#rebase(automerge.applyChanges(automerge.init(), value.changes)[0]);
    } else {
      [this.#confirmed] = automerge.applyChanges(this.#confirmed, value.changes);
      splices = this.#merge(value.changes);
    }
    Object.assign(progress, { generation, known: count, changedMs });
    this.#text = this.#local.text ?? "";
    this.#caret = Math.min(moved(this.#caret, splices), this.#text.length);
    return splices;
  }

  #commit(): void {
    const progress = this.#progress;
    const typed = progress.typed.splice(0);
    if (typed.length === 0) return;
    const [local, changes] = this.#spliced(this.#local, typed);
    this.#local = local;
    progress.unsent.push(...changes);
    progress.mustReload ||= progress.unsent.reduce((sum, change) => sum + change.length, 0) > UNSENT_MOST && progress.unsent.length > 1;
  }

  /** Returns the edited document and its new change, if there is one. */
  #changed(before: NoteDoc, edit: (doc: NoteDoc) => void): [NoteDoc, Uint8Array[]] {
    const after = this.#automerge.change(before, (doc) => {
      doc.text ??= "";
      edit(doc);
    });
    const change = after === before ? undefined : this.#automerge.getLastLocalChange(after);
    return [after, change === undefined ? [] : [change]];
  }

  #spliced(before: NoteDoc, splices: readonly Splice[]): [NoteDoc, Uint8Array[]] {
    return this.#changed(before, (doc) => {
      for (const { at, deleted, inserted } of splices) this.#automerge.splice(doc, TEXT, at, deleted, inserted);
    });
  }

  /** Adds changes of others to the local document. */
  #merge(changes: Uint8Array[]): Splice[] {
    const before = this.#automerge.getHeads(this.#local);
    [this.#local] = this.#automerge.applyChanges(this.#local, changes);
    return this.#editsSince(before);
  }

  /** The edits that lead from an earlier state of the local document to the current one. */
  #editsSince(heads: string[]): Splice[] {
    const patches = this.#automerge.diff(this.#local, heads, this.#automerge.getHeads(this.#local));
    return patches.flatMap(({ action, path: [, at], value, length = 1 }) => {
      if (typeof at !== "number") return [];
      return action === "del" ? [{ at, deleted: length, inserted: "" }] : action === "splice" ? [{ at, deleted: 0, inserted: String(value) }] : [];
    });
  }

  /**
   * Continues on another history. What the others have written meanwhile becomes a change of the old one, where automerge
   * merges it with the unsent edits. That gives the places of these edits in the new text.
   */
  #rebase(theirs: NoteDoc): Splice[] {
    const [progress, automerge] = [this.#progress, this.#automerge];
    let splices: Splice[] = [];
    let mine: Splice[] = [{ at: 0, deleted: 0, inserted: this.#local.text ?? "" }];
    if (this.exists) {
      const [updated, changes] = this.#changed(automerge.clone(this.#confirmed), (doc) => automerge.updateText(doc, TEXT, theirs.text ?? ""));
      splices = this.#merge(changes);
      // A comparison of the two texts could put a new line into the middle of one that begins alike.
      mine = this.#editsSince(automerge.getHeads(updated));
    }
    const local = automerge.clone(theirs);
    [this.#local, progress.unsent] = progress.unsent.length > 0 ? this.#spliced(local, mine) : [local, []];
    this.#confirmed = theirs;
    progress.mustReload = false;
    return splices;
  }
}

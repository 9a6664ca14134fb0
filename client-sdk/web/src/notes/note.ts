/** An open note: it sends the edits of the user, and merges those of the other members. */
import { create } from "@bufbuild/protobuf";
import { fullJitter, sleep } from "../backoff.ts";
import type { Folkmoot } from "../client.ts";
import { Emitter } from "../emitter.ts";
import { Code, FolkmootError, asError, canSucceedLater } from "../errors.ts";
import { GetNoteSchema, WriteNoteSchema, type Notes } from "../gen/folkmoot/v1/notes_pb.ts";
import { groupIdBytes, sameBytes } from "../ids.ts";
import { idNumber, type NoteDraft } from "./draft.ts";
import { spliceBetween, type Splice } from "./splice.ts";
import { writerOf, type NoteWriter } from "./summary.ts";

/** Time between two writes. The keys of this time become one change. */
const WRITE_EVERY_MS = 600;
/** A write without an answer after this time counts as waiting. */
const SLOW_MS = 2_500;
/** Pushes can get lost, so an open note also asks this often. */
const READ_EVERY_MS = 10_000;
/** Time after an edit until the store has it. */
const KEEP_AFTER_MS = 200;

/** `waiting`: the home of the group is unreachable or busy. `refused`: see `error`. In both states, the device keeps the edits. */
export type NoteStatus = "loading" | "saved" | "saving" | "waiting" | "refused";

export type NoteEvents = {
  /** Other members have edited the text. The application must show it before the next edit. */
  text: readonly Splice[];
  /** The status, the error or the writers have changed. */
  change: undefined;
};

/** An earlier text of a note. */
export interface NoteVersion {
  readonly text: string;
  /** When an edit deleted some of it, in milliseconds since 1970. */
  readonly time: number;
}

export interface NoteHost {
  readonly client: Folkmoot;
  /** Keeps the draft on the device. Without one, it deletes what it has kept. */
  keep(draft: NoteDraft | undefined): Promise<void>;
  /** The note is closed and has nothing left to send. */
  ended(): void;
}

export class Note extends Emitter<NoteEvents> {
  readonly group: string;
  readonly id: string;
  readonly #host: NoteHost;
  readonly #draft: NoteDraft;
  readonly #ends: (() => void)[];
  #isLoaded: boolean;
  #users = 0;
  #edits = 0;
  /** Number of edits that the store has. */
  #keptEdits = 0;
  #isEnded = false;
  #isWriting = false;
  #isWaiting = false;
  #isHeld = false;
  #wantsRead = false;
  #reading: Promise<void> | undefined;
  #keepTimer: ReturnType<typeof setTimeout> | undefined;
  #error: FolkmootError | undefined;
  #writers: readonly (NoteWriter & { readonly caret: string })[] = [];

  /** @internal `Notebook` makes it. */
  constructor(host: NoteHost, group: string, id: string, draft: NoteDraft, isLoaded: boolean) {
    super();
    this.#host = host;
    this.group = group;
    this.id = id;
    this.#draft = draft;
    this.#isLoaded = isLoaded;
    const { client } = host;
    const timer = setInterval(() => this.#users > 0 && this.#read(), READ_EVERY_MS);
    this.#ends = [
      () => clearInterval(timer),
      client.on("notes", (push) => this.#pushed(push)),
      client.on("welcome", () => this.#begin()),
      client.on("state", (state) => (state === "closed" ? this.#end() : this.emit("change", undefined))),
    ];
    this.#begin();
  }

  /** With the edits that are not sent yet. The first line is the title. */
  get text(): string {
    return this.#draft.text;
  }

  get status(): NoteStatus {
    if (this.#error !== undefined) return "refused";
    if (!this.#isLoaded) return "loading";
    if (this.#draft.isSaved) return "saved";
    const waits = this.#isWaiting || this.#host.client.state !== "online";
    return waits && this.#keptEdits === this.#edits ? "waiting" : "saving";
  }

  /** Whether the home of the group has all edits. */
  get isSaved(): boolean {
    return this.#draft.isSaved;
  }

  /** Why the group refuses the note: `too_large` beyond 16 KiB, `target_not_found` if it was deleted. The next edit tries again. */
  get error(): FolkmootError | undefined {
    return this.#error;
  }

  /** The members who are writing, this user too, with the position of each one's caret in the text. */
  get writers(): readonly (NoteWriter & { readonly position: number | undefined })[] {
    const writing = this.#writers.filter(({ until }) => until > Date.now());
    return writing.map(({ user, until, caret }) => ({ user, until, position: this.#draft.positionOf(caret) }));
  }

  /** Replaces a part of the text. Needs no connection, but throws until the note is loaded. */
  edit(splice: Splice): void {
    const { at, deleted, inserted } = splice;
    if (!this.#isLoaded || this.#isEnded) throw new TypeError("the note is not loaded, or closed");
    if (!(at >= 0 && deleted >= 0 && at + deleted <= this.text.length)) throw new RangeError("the edit lies outside of the text");
    if (deleted === 0 && inserted === "") return;
    this.#draft.edit(splice);
    this.#edits++;
    this.#error = undefined;
    this.#keepTimer ??= setTimeout(() => void this.#keep(), KEEP_AFTER_MS);
    void this.#write();
    this.emit("change", undefined);
  }

  /** Replaces the part between the first and the last difference. */
  setText(text: string): void {
    this.edit(spliceBetween(this.text, text));
  }

  /** Asks for the other texts that the note has had and this user may see, the newest first. `setText` restores one. */
  async versions(): Promise<readonly NoteVersion[]> {
    if (this.#isLoaded && !this.#draft.exists) return [];
    const versions = (await this.#ask({ versions: true })).notes[0]?.versions ?? [];
    const others = versions.filter(({ text }, at) => text !== this.text && versions.findIndex((one) => one.text === text) === at);
    return others.map(({ text, replacedMs }) => ({ text, time: Number(replacedMs) }));
  }

  /** Delays the edits of others, which would end the composition of an input method. */
  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    if (!isHeld && this.#wantsRead) void this.#read();
  }

  /** @internal */
  opened(): this {
    this.#users++;
    return this;
  }

  /** Call it once for each `open`. The note still sends its edits. */
  close(): void {
    this.#users--;
    // An editor that still has the note open may be composing a word with an input method.
    if (this.#users === 0) this.hold(false);
    void this.#keep();
    this.#endIfDone();
  }

  /** Closes the note for all who have opened it, and forgets the edits that the group lacks. */
  async discard(): Promise<void> {
    this.#end();
    await this.#host.keep(undefined);
  }

  #begin(): void {
    this.#error = undefined;
    void this.#read();
    void this.#write();
  }

  #pushed({ group, notes }: Notes): void {
    if (sameBytes(group, groupIdBytes(this.group)) && notes.some(({ id }) => id === idNumber(this.id))) void this.#read();
  }

  /** Reads until no push has come meanwhile. */
  #read(): Promise<void> {
    this.#wantsRead = true;
    const readAll = async (): Promise<void> => {
      while (this.#wantsRead && !this.#isHeld && !this.#isEnded) {
        this.#wantsRead = false;
        await this.#readOnce().catch((thrown: unknown) => {
          const error = asError(thrown);
          if (!canSucceedLater(error) && error.code !== Code.UnknownRequest) this.#error = error;
        });
        this.emit("change", undefined);
      }
    };
    return (this.#reading ??= readAll().finally(() => (this.#reading = undefined)));
  }

  #ask({ versions }: { versions: boolean }): Promise<Notes> {
    const value = create(GetNoteSchema, { group: groupIdBytes(this.group), id: idNumber(this.id), versions, ...this.#draft.nextRead() });
    return this.#host.client.request({ case: "getNote", value }, "notes");
  }

  async #readOnce(): Promise<void> {
    if (this.#isLoaded && !this.#draft.exists) return;
    const { notes: [note], nowMs } = await this.#ask({ versions: false });
    if (note?.value === undefined || note.value.deleted) throw FolkmootError.of(Code.TargetNotFound);
    // The message that tells of a new note can arrive before the note.
    if (this.#error?.code === Code.TargetNotFound && !this.#isLoaded) this.#error = undefined;
    if (this.#isHeld) return void (this.#wantsRead = true);
    this.#writers = note.value.writers.map((writer) => ({ ...writerOf(writer, nowMs), caret: writer.caret }));
    const before = this.text;
    const splices = this.#draft.read(note.skipped, note.value);
    if (splices === undefined) return;
    this.#isLoaded = true;
    if (this.text !== before) this.emit("text", splices);
    if (note.value.changes.length > 0) this.#keepTimer ??= setTimeout(() => void this.#keep(), KEEP_AFTER_MS);
  }

  async #write(): Promise<void> {
    if (this.#isWriting || this.#draft.isSaved) return;
    this.#isWriting = true;
    let [failures, pause] = [0, WRITE_EVERY_MS];
    while (!this.#draft.isSaved && this.#error === undefined) {
      await sleep(pause);
      if (this.#isEnded || this.#host.client.state !== "online") break; // the next session continues
      const slow = setTimeout(() => this.#wait(true), SLOW_MS);
      try {
        await this.#writeOnce();
        [failures, pause] = [0, WRITE_EVERY_MS];
        this.#wait(false);
      } catch (thrown) {
        const error = asError(thrown);
        const isOpen = error.code !== Code.Muted && (canSucceedLater(error) || error.code === Code.UnknownRequest);
        if (!isOpen) this.#draft.refused(error.code);
        if (!isOpen && error.code !== Code.Conflict) this.#error = error;
        // After a first conflict, the note can be read and written at once.
        pause = error.retryAfterMs + fullJitter(failures++) * Number(isOpen || failures > 1);
        this.#wait(isOpen);
      }
      clearTimeout(slow);
      await this.#keep();
    }
    this.#isWriting = false;
    // The user is no member any longer, and cannot open the note to save the text.
    if (this.#users === 0 && (this.#error?.code === Code.NotFound || this.#error?.code === Code.Banned)) await this.discard();
    this.#endIfDone();
  }

  async #writeOnce(): Promise<void> {
    let write = this.#draft.nextWrite();
    if (write === undefined && !this.#draft.isSaved) {
      await this.#read();
      write = this.#draft.nextWrite();
    }
    if (write === undefined) return;
    // The next run of the program must repeat this write, and not make its edits again.
    await this.#keep();
    const value = create(WriteNoteSchema, {
      group: groupIdBytes(this.group), id: idNumber(this.id), generation: BigInt(write.generation), changes: write.changes,
      write: idNumber(write.write), previous: idNumber(write.previous), caret: write.caret,
    });
    await this.#host.client.request({ case: "writeNote", value }, "ok");
    this.#draft.accepted();
    void this.#read();
  }

  #wait(isWaiting: boolean): void {
    this.#isWaiting = isWaiting;
    this.emit("change", undefined);
  }

  async #keep(): Promise<void> {
    clearTimeout(this.#keepTimer);
    this.#keepTimer = undefined;
    if (this.#isEnded || !this.#isLoaded) return;
    const edits = this.#edits;
    await this.#host.keep(this.#draft);
    this.#keptEdits = Math.max(this.#keptEdits, edits);
    this.emit("change", undefined);
  }

  #endIfDone(): void {
    if (this.#users === 0 && !this.#isWriting && this.#draft.isSaved) this.#end();
  }

  #end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    clearTimeout(this.#keepTimer);
    for (const end of this.#ends) end();
    this.#host.ended();
  }
}

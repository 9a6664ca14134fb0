/** What lists show of a note. */
import type { NoteState } from "../gen/folkmoot/v1/notes_pb.ts";
import { userIdText } from "../ids.ts";

/** A member counts as writing for this time after an edit. */
const WRITING_MS = 15_000;

export interface NoteWriter {
  readonly user: string;
  /** The member counts as writing until `Date.now()` reaches this time. */
  readonly until: number;
}

export interface NoteSummary {
  readonly id: string;
  /** The first line. */
  readonly title: string;
  /** The beginning of the text after the title. */
  readonly preview: string;
  /** User id. Empty while only this device has the note. */
  readonly creator: string;
  /** Of the last change, in milliseconds since 1970. */
  readonly time: number;
  /** The last members who have written, the latest first. */
  readonly writers: readonly NoteWriter[];
  /** This device has edits that the group lacks. */
  readonly isUnsent: boolean;
}

export const idText = (id: bigint): string => id.toString(16).padStart(16, "0");

/** `nowMs` is the time of the server, because the clock of the device may be wrong. */
export const writerOf = ({ user, atMs }: { user: Uint8Array; atMs: bigint }, nowMs: bigint): NoteWriter =>
  ({ user: userIdText(user), until: Date.now() + WRITING_MS - Number(nowMs - atMs) });

/** Undefined for a deleted note. */
export function summaryOf({ id, value }: NoteState, nowMs: bigint): NoteSummary | undefined {
  if (value === undefined || value.deleted) return undefined;
  const { title, preview, creator, changedMs, writers } = value;
  return {
    id: idText(id), title, preview, creator: userIdText(creator), time: Number(changedMs), isUnsent: false,
    writers: writers.map((writer) => writerOf(writer, nowMs)),
  };
}

/** A message that waits for an upload, and the forms in which the browser keeps it. */
import type { TypedNames } from "../composer/typed_names.ts";
import type { Post } from "../sdk.ts";

export interface KeptFile {
  readonly file: File;
  /** What the app knew of the file. */
  readonly about: object | undefined;
  /** Address of the upload at the server, if it has begun. */
  readonly begun: string | undefined;
}

export interface KeptMessage {
  readonly id: string;
  readonly group: string;
  readonly post: Post;
  /** Set until the server has found the members whom it mentions. */
  readonly unchosen?: TypedNames | undefined;
  readonly time: number;
  readonly files: readonly KeptFile[];
}

/** A message without the bytes of its files, which have a table of their own: an address changes often. */
export type Row = Omit<KeptMessage, "files"> & {
  readonly size: number;
  readonly files: readonly Omit<KeptFile, "file">[];
};
/** A row as the database has it. Its other fields may be sealed. */
export type StoredRow = Pick<Row, "id" | "size">;

/** Converts rows and files to what the database has, and back. */
export interface Format {
  writeRow(row: Row): Promise<StoredRow>;
  readRow(stored: StoredRow): Promise<Row>;
  writeFile(file: File): Promise<object>;
  readFile(stored: object): Promise<File>;
}

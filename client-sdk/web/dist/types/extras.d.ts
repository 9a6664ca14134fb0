/** The other public names. A bundler loads all that one file exports together, so the app imports these apart. */
export type { Automerge } from "./notes/automerge.js";
export type { Note, NoteEvents, NoteStatus } from "./notes/note.js";
export { Notebook, type NotebookEvents } from "./notes/notebook.js";
export { moved, spliceBetween, type Splice } from "./notes/splice.js";
export type { NoteSummary, NoteWriter } from "./notes/summary.js";
export { Scheduled, type ScheduledMessage } from "./scheduled.js";
export { Stickers, stickerPost, type Sticker } from "./stickers.js";

/** The other public names. A bundler loads all that one file exports together, so the app imports these apart. */
export { readBan, type Ban } from "./ban.ts";
export { Directory, type Colleague, type DirectoryPage, type DirectoryQuery, type OpenGroup } from "./directory.ts";
export { watchInbox, type InboxState } from "./inbox_watch.ts";
export type { Automerge } from "./notes/automerge.ts";
export type { Note, NoteEvents, NoteStatus, NoteVersion } from "./notes/note.ts";
export { Notebook, type NotebookEvents } from "./notes/notebook.ts";
export { moved, spliceBetween, type Splice } from "./notes/splice.ts";
export type { NoteSummary, NoteWriter } from "./notes/summary.ts";
export { Scheduled, type ScheduledMessage } from "./scheduled.ts";
export { Stickers, copySticker, stickerPost, type Sticker } from "./stickers.ts";

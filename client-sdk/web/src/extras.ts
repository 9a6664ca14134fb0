/** The other public names. A bundler loads all that one file exports together, so the app imports these apart. */
export { readBan, type Ban } from "./ban.ts";
export { Call, type CallEvents } from "./calls/call.ts";
export { testCalls, type CallWay } from "./calls/network_test.ts";
export { readCall, readCallSummary, type CallInfo } from "./calls/read.ts";
export type { NewCall } from "./calls/requests.ts";
export { Rings, type RingsEvents, type RingsOptions } from "./calls/rings.ts";
export type { CallEnd, CallOptions, CallPerson, CallSource, CallState, CallTrack, CallTracks, JoinOptions, WantedPicture } from "./calls/types.ts";
export { Directory, type Colleague, type DirectoryPage, type DirectoryQuery, type OpenGroup } from "./directory.ts";
export { HistoryWindow, type HistoryWindowEvents } from "./history_window.ts";
export { readUnreadMentions, watchInbox, type InboxState } from "./inbox_watch.ts";
export type { Automerge } from "./notes/automerge.ts";
export type { Note, NoteEvents, NoteStatus, NoteVersion } from "./notes/note.ts";
export { Notebook, type NotebookEvents } from "./notes/notebook.ts";
export { moved, spliceBetween, type Splice } from "./notes/splice.ts";
export type { NoteSummary, NoteWriter } from "./notes/summary.ts";
export { Scheduled, type ScheduledMessage } from "./scheduled.ts";
export { SenderRecall } from "./sender_recall.ts";
export { Stickers, copySticker, stickerPost, type Sticker } from "./stickers.ts";

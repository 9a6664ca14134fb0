/** The other public names. A bundler loads all that one file exports together, so the app imports these apart. */
export { readBan, type Ban } from "./ban.js";
export { Call, type CallEvents } from "./calls/call.js";
export { testCalls, type CallWay } from "./calls/network_test.js";
export { readCall, readCallSummary, type CallInfo } from "./calls/read.js";
export type { NewCall } from "./calls/requests.js";
export { Rings, type RingsEvents, type RingsOptions } from "./calls/rings.js";
export type { CallEnd, CallOptions, CallPerson, CallSource, CallState, CallTrack, CallTracks, JoinOptions, WantedPicture } from "./calls/types.js";
export { Directory, type Colleague, type DirectoryPage, type DirectoryQuery, type OpenGroup } from "./directory.js";
export { HistoryWindow, type HistoryWindowEvents } from "./history_window.js";
export { readUnreadMentions, watchInbox, type InboxState } from "./inbox_watch.js";
export type { Automerge } from "./notes/automerge.js";
export type { Note, NoteEvents, NoteStatus, NoteVersion } from "./notes/note.js";
export { Notebook, type NotebookEvents } from "./notes/notebook.js";
export { moved, spliceBetween, type Splice } from "./notes/splice.js";
export type { NoteSummary, NoteWriter } from "./notes/summary.js";
export { Scheduled, type ScheduledMessage } from "./scheduled.js";
export { SenderRecall } from "./sender_recall.js";
export { Stickers, copySticker, stickerPost, type Sticker } from "./stickers.js";

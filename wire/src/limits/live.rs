//! Limits of signals, viewers and streamed messages.
//!
//! A signal is a short-lived value or count that is sent to a group's viewers and never stored.

use std::time::Duration;

/// Interval at which each node on the path forwards its merged signals.
pub const SIGNAL_INTERVAL: Duration = Duration::from_millis(250);
/// Maximum length of the name of a signal, in bytes. Beyond it: `too_large`.
pub const SIGNAL_NAME_MAX: usize = 64;
/// Maximum size of the value of a signal, in bytes. Beyond it: `too_large`.
pub const SIGNAL_VALUE_MAX: usize = 1024;
/// Maximum count in one signal of a client. Beyond it: `too_large`.
pub const SIGNAL_COUNT_MAX: u32 = 100;
/// Number of signals per second that a user may send to a node, and the size of a burst. Beyond it:
/// `too_many_requests`.
pub const SIGNALS_PER_SECOND: u32 = 20;
/// Maximum number of names of count signals for one group in one interval. Further names are
/// dropped.
pub const MERGED_COUNTS: usize = 32;
/// Maximum size of the value signals for one group in one interval, in bytes. Further values are
/// dropped.
pub const MERGED_VALUE_BYTES: usize = 32 * 1024;
/// Maximum size of the pieces of streamed messages for one group in one interval, in bytes. Further
/// pieces are dropped. Together with the values, the pieces fit into a frame.
pub const MERGED_PIECE_BYTES: usize = 128 * 1024;
/// Maximum size of the signals that a node accepts for all groups in one interval, in bytes.
/// Further ones are dropped.
pub const MERGED_BYTES: usize = 4 * 1024 * 1024;
/// Timeout of a request with signals or viewer counts. Signals are never retried.
pub const SIGNAL_DEADLINE: Duration = Duration::from_secs(3);
/// With this many frames in its queue, a session is slow, and gets no signals.
pub const SIGNAL_BACKLOG: usize = 8;
/// With this many bytes in its queue, a session is slow, and gets no signals.
pub const SIGNAL_BACKLOG_BYTES: usize = 64 * 1024;
/// Maximum number of streamed messages whose text a node keeps. Beyond it, the node drops the text
/// that has been idle longest.
pub const KEPT_TEXTS: usize = 2_048;
/// How long a node keeps the text of a streamed message after its last piece.
pub const TEXT_KEPT_FOR: Duration = Duration::from_secs(180);

/// Interval at which an edge renews its reports of viewers, and pushes changed viewer counts to its
/// sessions.
pub const VIEWERS_INTERVAL: Duration = Duration::from_secs(2);
/// Sessions are told of a change of the viewer count only if it exceeds this percentage. In a large
/// room somebody is always coming or going, and each update costs a frame for every viewer.
pub const VIEWERS_CHANGE_PERCENT: u64 = 1;
/// Sessions get no viewer count in a group with at most this many members, unless it admits
/// watchers. In so small a group, the count would reveal a member's presence to somebody whom they
/// have blocked.
pub const TINY_GROUP: u32 = 10;
/// How long the viewers at an edge still count after the edge has stopped reporting.
pub const VIEWERS_KEPT_FOR: Duration = Duration::from_secs(5);
/// Maximum number of groups in one report of viewers, or in its answer. The others follow in the
/// next one.
pub const REPORTED_GROUPS: usize = 20_000;
/// Maximum number of (group, edge) pairs with viewers that a hub tracks. Further ones get no
/// signals.
pub const VIEWED_GROUPS: usize = 4_000_000;

/// Maximum size of the text of a streamed message, in bytes. Beyond it: `too_large`.
pub const STREAM_TEXT_MAX: usize = 60 * 1024;
/// When a streamed text overflows into a next message, the number of bytes before the size limit in
/// which a line break or a space is sought as the place to split.
pub const STREAM_CUT_RANGE: usize = 1024;
/// Minimum interval between the edits that store the text of a streamed message while it is being
/// written.
pub const STREAM_SAVE_INTERVAL: Duration = Duration::from_secs(10);
/// How long a writer may send no piece, not even an empty one. Then its message is marked as
/// interrupted.
pub const STREAM_SILENCE: Duration = Duration::from_secs(60);

/// Maximum length of the application's key of a group, in bytes. Beyond it: `too_large`.
pub const GROUP_KEY_MAX: usize = 256;
/// Maximum number of group keys whose groups a node caches. Beyond it, the node asks the directory
/// again.
pub const GROUP_KEYS_CACHED: u64 = 10_000;
/// Maximum number of groups in the token of a visitor. Beyond it: `token_malformed`.
pub const VISITOR_GROUPS: usize = 32;
/// Visitors get a session only while an edge uses at most this percentage of its session limit, so
/// that a public token cannot keep users out. Beyond it: `busy`.
pub const VISITOR_SESSIONS_PERCENT: usize = 90;
/// Maximum number of events in a page of the HTTP API whose limit counts only messages. Beyond it,
/// the page ends.
pub const PAGE_EVENTS: usize = 500;

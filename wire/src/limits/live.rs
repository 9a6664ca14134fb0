//! Limits of signals, viewers and streamed messages.

use std::time::Duration;

/// How often each hop passes merged signals on.
pub const SIGNAL_INTERVAL: Duration = Duration::from_millis(250);
/// Maximum length of the name of a signal, in bytes. Beyond it: `too_large`.
pub const SIGNAL_NAME_MAX: usize = 64;
/// Maximum size of the value of a signal, in bytes. Beyond it: `too_large`.
pub const SIGNAL_VALUE_MAX: usize = 1024;
/// Maximum count in one signal of a client. Beyond it: `too_large`.
pub const SIGNAL_COUNT_MAX: u32 = 100;
/// Signals that a user may send to a node in a second, and at once. Beyond it: `too_many_requests`.
pub const SIGNALS_PER_SECOND: u32 = 20;
/// Most names with counts that a group has in one interval. Further names are dropped.
pub const MERGED_COUNTS: usize = 32;
/// Most bytes of values that a group has in one interval. Further values are dropped.
pub const MERGED_VALUE_BYTES: usize = 32 * 1024;
/// The same for the pieces of streamed messages. With the values, they fit into a frame.
pub const MERGED_PIECE_BYTES: usize = 128 * 1024;
/// Bytes of signals that a hop takes in one interval, for all groups. Further ones are dropped.
pub const MERGED_BYTES: usize = 4 * 1024 * 1024;
/// How long a node waits for the answer to signals or viewers. It never sends signals again.
pub const SIGNAL_DEADLINE: Duration = Duration::from_secs(3);
/// With this many frames in its queue, a session is slow, and gets no signals.
pub const SIGNAL_BACKLOG: usize = 8;
/// The same in bytes.
pub const SIGNAL_BACKLOG_BYTES: usize = 64 * 1024;
/// Most streamed messages whose text a node keeps. Beyond it, it forgets the one that has rested longest.
pub const KEPT_TEXTS: usize = 2_048;
/// How long a node keeps such a text after its last piece.
pub const TEXT_KEPT_FOR: Duration = Duration::from_secs(180);

/// How often an edge renews its reports of viewers, and tells its sessions of changed numbers.
pub const VIEWERS_INTERVAL: Duration = Duration::from_secs(2);
/// Sessions learn of a change of the viewers only if it exceeds this percentage. Somebody comes or
/// goes in a large room at all times, and each change costs a frame for every viewer.
pub const VIEWERS_CHANGE_PERCENT: u64 = 1;
/// Sessions get no number of viewers in a group with at most this many members, unless it admits
/// watchers. Among so few, the number would show a member to somebody whom they have blocked.
pub const TINY_GROUP: u32 = 10;
/// How long the viewers of a silent edge still count.
pub const VIEWERS_KEPT_FOR: Duration = Duration::from_secs(5);
/// Most groups in one report of viewers, or in its answer. The others follow with the next one.
pub const REPORTED_GROUPS: usize = 20_000;
/// Most pairs of a group and an edge with viewers that a hub keeps. Further ones get no signals.
pub const VIEWED_GROUPS: usize = 4_000_000;

/// Maximum size of the text of a streamed message, in bytes. Beyond it: `too_large`.
pub const STREAM_TEXT_MAX: usize = 60 * 1024;
/// The shortest time between two edits that store the text of a message while it is being written.
pub const STREAM_SAVE_INTERVAL: Duration = Duration::from_secs(10);
/// How long a writer may be silent. Then its message is marked as interrupted.
pub const STREAM_SILENCE: Duration = Duration::from_secs(60);

/// Maximum length of the application's key of a group, in bytes. Beyond it: `too_large`.
pub const GROUP_KEY_MAX: usize = 256;
/// Keys whose groups a node remembers. Beyond it, the node asks the directory again.
pub const GROUP_KEYS_CACHED: u64 = 10_000;
/// Maximum number of groups in the token of a visitor. Beyond it: `token_malformed`.
pub const VISITOR_GROUPS: usize = 32;
/// Visitors get a session while an edge has at most this percentage of its sessions, so that a
/// public token cannot keep users out. Beyond it: `busy`.
pub const VISITOR_SESSIONS_PERCENT: usize = 90;
/// Events in a page of the HTTP API that counts only messages. Beyond it, the page ends.
pub const PAGE_EVENTS: usize = 500;

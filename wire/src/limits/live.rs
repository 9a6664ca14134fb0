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
/// Signals that a session may send in a second, and at once. Beyond it: `rate_limited`.
pub const SIGNALS_PER_SECOND: u32 = 20;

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

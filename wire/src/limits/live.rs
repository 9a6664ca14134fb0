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

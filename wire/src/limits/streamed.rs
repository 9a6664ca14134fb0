//! Limits of the resources that nodes spend on streamed messages. `live.rs` has the limits that
//! clients know too.

use std::time::Duration;

/// After this many milliseconds without an entry, the home marks a streamed message as interrupted.
/// The writer's edge does so earlier, unless it has died.
pub const ABANDONED_MS: u64 = 75_000;
/// The default of [`StreamLimits::of_user`].
pub const OF_USER: usize = 256;
/// The default of [`StreamLimits::of_edge`].
pub const OF_EDGE: usize = 2_048;
/// An edit that stores a streamed message's text so far counts against the daily byte quota with
/// its size divided by this. The text has been counted already, but a writer must not fill the
/// disks with copies of it.
pub const SAVE_DIVISOR: usize = 8;
/// Interval between repeated checks of the API key of a running HTTP API request, and of the user
/// who streams a message.
pub const JUDGE_INTERVAL: Duration = Duration::from_secs(1);
/// How long a streamed message continues while its user's home does not answer: longer than a
/// change of leaders takes. Beyond it: the home's error, and the message is interrupted.
pub const UNJUDGED_TIME: Duration = Duration::from_secs(10);

/// The limits that an operator can change while a node runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StreamLimits {
    /// Maximum number of messages that one user streams through one edge. Beyond it:
    /// `too_many_requests`.
    pub of_user: usize,
    /// Maximum number of messages that all writers stream through one edge. Beyond it: `busy`.
    pub of_edge: usize,
    /// Maximum size of the text of one HTTP request, in bytes. Beyond it: `too_large`, and the last
    /// message is interrupted.
    pub request_bytes: usize,
    /// How long an HTTP request may send no text. Beyond it: `invalid`, and the last message is
    /// interrupted.
    pub request_pause: Duration,
}

impl Default for StreamLimits {
    fn default() -> Self {
        Self {
            of_user: OF_USER,
            of_edge: OF_EDGE,
            request_bytes: 1024 * 1024,
            request_pause: Duration::from_hours(1),
        }
    }
}

//! What nodes spend on streamed messages. `live.rs` has the limits that clients know too.

use std::time::Duration;

/// After so long without an entry, the home marks a message that is being written as interrupted.
/// The writer's edge is earlier, unless it has died.
pub const ABANDONED_MS: u64 = 75_000;
/// Messages that one user streams through one edge. Beyond them: `too_many_requests`.
pub const OF_USER: usize = 256;
/// Messages that all writers stream through one edge. Beyond them: `busy`.
pub const OF_EDGE: usize = 2_048;
/// An edit that stores the text so far counts for the daily amount with its size divided by this.
/// The text itself has counted already, but a writer must not fill the disks with copies of it.
pub const SAVE_DIVISOR: usize = 8;
/// The longest request that streams a message through the HTTP API. Beyond it: `invalid`, and the
/// message is interrupted.
pub const REQUEST_TIME: Duration = Duration::from_mins(15);
/// How often the key of a running request of that API is judged again, and the user of a streamed message.
pub const JUDGE_INTERVAL: Duration = Duration::from_secs(1);
/// How long such a message goes on while the home of its user does not answer, which outlasts a change
/// of leaders. Beyond it: the home's error, and the message is interrupted.
pub const UNJUDGED_TIME: Duration = Duration::from_secs(10);

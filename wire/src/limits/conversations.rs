//! Limits of the sorted list of a user's conversations, and of the unread total.

use std::time::Duration;

/// Maximum number of conversations of a user that are sorted or added up. Beyond it: `too_large`.
pub const LISTED: usize = 100_000;
/// Maximum number of members of a group whose row in the list names them.
pub const NAMED_MEMBERS: u32 = 10;
/// How long the list waits for a shard, or for the names of members. Later, the shard's
/// conversations count as missing, and the names are empty.
pub const WAIT: Duration = Duration::from_secs(2);
/// How long a message may take from its timestamp to the node that reads the list, in milliseconds.
/// A slower one can move its conversation onto a page that was already read.
pub const IN_FLIGHT_MS: u64 = 10_000;
/// Maximum number of conversations with such recent messages that a page token remembers. Beyond
/// it, all messages count as arrived.
pub const REMEMBERED: usize = 200;

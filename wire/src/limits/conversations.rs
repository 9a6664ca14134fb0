//! Limits of the sorted list of a user's conversations, and of the unread total.

use std::time::Duration;

/// Maximum number of conversations of a user that are sorted or added up. Beyond it: `too_large`.
pub const LISTED: usize = 100_000;
/// Default of the setting `named_members`: the list includes the members' names for groups with at
/// most this many members.
pub const NAMED_MEMBERS: u32 = 10;
/// The highest allowed value of the setting `named_members`.
pub const NAMED_MEMBERS_MAX: u32 = 100;
/// Maximum number of joins and other events that the list skips to find an imported message.
/// Beyond it, a group without a live message is sorted by when the user joined.
pub const EVENTS_AFTER_IMPORT: u32 = 10_000;
/// How long the list waits for a shard, or for the names of members. Later, the shard's
/// conversations count as missing, and the names are empty.
pub const WAIT: Duration = Duration::from_secs(2);
/// How long a message may take from its timestamp to the node that reads the list, in milliseconds.
/// A slower one can move its conversation onto a page that was already read.
pub const IN_FLIGHT_MS: u64 = 10_000;
/// Maximum number of conversations with such recent messages that a page token remembers. Beyond
/// half of it, all messages from before the first page count as arrived, and beyond it, all.
pub const REMEMBERED: usize = 200;

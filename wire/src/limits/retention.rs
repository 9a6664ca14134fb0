//! Limits of retention periods, message timers and legal holds, and of the commands that delete.
//!
//! A cut deletes expired entries from the start of a log.

use std::ops::RangeInclusive;
use std::time::Duration;

const DAY_MS: u64 = 24 * 3600 * 1000;

/// The allowed lengths of a retention period or a timer, in milliseconds. Outside this range:
/// `invalid`.
pub const KEEP_MS: RangeInclusive<u64> = 1_000..=36_500 * DAY_MS;
/// Maximum number of entries that one command deletes. Further commands delete the rest.
pub const CUT_ENTRIES: u64 = 1_000;
/// Maximum number of member rows that one command deletes. Further commands delete the rest.
pub const CUT_ROWS: u32 = 512;
/// Maximum number of messages that one command recalls. Further commands recall the rest.
pub const CUT_TIMERS: u32 = 64;
/// Minimum interval between cuts of a group, because many small deleted ranges slow down all reads.
pub const CUT_EVERY: Duration = Duration::from_mins(1);
/// A group with a longer period than this, in milliseconds, is cut only every [`SCAN_EVERY_MS`].
pub const SHORT_PERIOD_MS: u64 = 7 * DAY_MS;
/// Interval at which a leader scans all its groups while anything can expire, in milliseconds.
pub const SCAN_EVERY_MS: u64 = 3600 * 1000;
/// Maximum number of a shard's groups whose deadlines a leader remembers. A scan finds the others.
pub const DEADLINES: usize = 50_000;
/// How long the deletion of an expired entry waits for a lagging hook, in milliseconds. Then the
/// hook gets `folkmoot.lost`. The limit does not apply while a hook is paused, nor for this time
/// afterwards.
pub const HOOK_WAIT_MS: u64 = 7 * DAY_MS;
/// Maximum number of legal holds in a cluster. Beyond it: `too_large`.
pub const HOLDS: usize = 100;
/// Maximum number of groups that one hold names. Beyond it: `too_large`.
pub const HOLD_GROUPS: usize = 100;
/// Maximum length of the name of a hold, in bytes. Beyond it: `invalid`.
pub const HOLD_NAME_MAX: usize = 64;
/// Maximum number of people that one hold names. Beyond it: `too_large`.
pub const HOLD_USERS: usize = 100;
/// Maximum number of people in all holds together, because a recall reads a row for each of them.
/// Beyond it: `too_large`.
pub const HELD_USERS: usize = 500;
/// Maximum number of groups that people under a hold had left before it began, for all holds
/// together. Beyond it: `too_large`.
pub const HELD_LEFT_GROUPS: usize = 10_000;
/// Maximum number of entries between the copying of a held message and its recall. Beyond it, the
/// node copies the message again.
pub const ENTRIES_SINCE_COPY: u64 = 10_000;
/// Maximum number of held copies that one command erases. Further commands erase the rest.
pub const DROPPED_COPIES: u32 = 128;
/// Maximum number of `Links` rows that one read or command examines. A thread has one for each
/// archive part with replies.
pub const LINK_ROWS: usize = 20_000;
/// Maximum number of mentions in the row of one archive part. The part's earlier mentions are not
/// counted as unread.
pub const PART_MENTIONS: usize = 2_000;
/// Maximum number of archive parts that an unread count reads. In older parts, it counts no
/// mentions, and includes recalled messages.
pub const UNREAD_PARTS: usize = 64;
/// How long a reply, an edit or the end of a poll waits for the header of an archived message, in
/// milliseconds. Beyond it, the reply does not notify the author, and the others are refused.
pub const HEADERS_WAIT_MS: u64 = 2_000;

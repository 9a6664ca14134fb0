//! Limits of periods, timers and holds, and of the commands that delete.

use std::ops::RangeInclusive;
use std::time::Duration;

const DAY_MS: u64 = 24 * 3600 * 1000;

/// The length of a period or a timer, in milliseconds. Outside it: `invalid`.
pub const KEEP_MS: RangeInclusive<u64> = 1_000..=36_500 * DAY_MS;
/// Most entries that one command deletes. Further commands delete the rest.
pub const CUT_ENTRIES: u64 = 1_000;
/// Most rows of members that one command deletes, with the same rule.
pub const CUT_ROWS: u32 = 512;
/// Most messages that one command recalls, with the same rule.
pub const CUT_TIMERS: u32 = 64;
/// Least time between two cuts of a group: many small deleted ranges slow down all reads.
pub const CUT_EVERY: Duration = Duration::from_mins(1);
/// A group with a longer period than this, in milliseconds, is cut only every [`SCAN_EVERY_MS`].
pub const SHORT_PERIOD_MS: u64 = 7 * DAY_MS;
/// How often a leader reads all its groups while something can expire, in milliseconds.
pub const SCAN_EVERY_MS: u64 = 3600 * 1000;
/// Most groups of a shard whose deadlines a leader remembers. A scan finds the others.
pub const DEADLINES: usize = 50_000;
/// How long an expired entry waits for a hook that is behind, in milliseconds. Then the hook gets
/// `folkmoot.lost`. The limit does not apply while a hook is paused, nor for this time afterwards.
pub const HOOK_WAIT_MS: u64 = 7 * DAY_MS;
/// Most holds of a cluster. Beyond it: `too_large`.
pub const HOLDS: usize = 100;
/// Most groups that one hold names. Beyond it: `too_large`.
pub const HOLD_GROUPS: usize = 100;
/// Longest name of a hold, in bytes. Beyond it: `invalid`.
pub const HOLD_NAME_MAX: usize = 64;
/// Most people of one hold. Beyond it: `too_large`.
pub const HOLD_USERS: usize = 100;
/// The same for all holds together: a recall reads a row for each of them.
pub const HELD_USERS: usize = 500;
/// Most groups that held people have left before their holds, for all holds together. Beyond it:
/// `too_large`.
pub const HELD_LEFT_GROUPS: usize = 10_000;
/// Most entries between the copy of a held message and its recall. Beyond it, the node copies again.
pub const ENTRIES_SINCE_COPY: u64 = 10_000;
/// Most copies that one command erases. Further commands erase the rest.
pub const DROPPED_COPIES: u32 = 128;
/// Most rows of links that one read or command looks at. A thread has one for each part with replies.
pub const LINK_ROWS: usize = 20_000;
/// Most mentions that the row of one part of the archive lists. Earlier ones of the part are not
/// counted as unread mentions.
pub const PART_MENTIONS: usize = 2_000;
/// Most parts of the archive that an unread count reads. In older parts, it counts no mentions, and
/// includes recalled messages.
pub const UNREAD_PARTS: usize = 64;
/// How long a reply, an edit or the end of a poll waits for the header of an archived message, in
/// milliseconds. Beyond it, the reply does not notify the author, and the others are refused.
pub const HEADERS_WAIT_MS: u64 = 2_000;

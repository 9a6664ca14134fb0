//! Limits of word lists, of the application's check, and for new people.

use std::ops::RangeInclusive;
use std::time::Duration;

/// Size of all word lists as JSON, in bytes. Every change of the cluster sends them to all nodes.
/// Beyond it: `too_large`.
pub const SETTING_BYTES: usize = 256 * 1024;
/// Most word lists. Beyond them: `too_large`.
pub const LISTS: usize = 20;
/// Length of the name of a list, in bytes. Beyond it: `invalid`.
pub const LIST_NAME_MAX: usize = 32;
/// Length of a word or phrase, in characters. Beyond it: `too_large`.
pub const WORD_MAX: usize = 100;
/// Size of a file with words, in bytes. Beyond it: `too_large`.
pub const FILE_BYTES: usize = 1024 * 1024;

/// Most messages in one call of the check. Further ones get another call.
pub const CHECK_MESSAGES: usize = 20;
/// The same for their bytes, unless a single message is larger.
pub const CHECK_BYTES: usize = 64 * 1024;
/// Calls of one node at the same time. Beyond them: `busy`.
pub const CHECKS_AT_ONCE: usize = 1_024;
/// The deadlines that an operator can choose, in milliseconds.
pub const CHECK_DEADLINES_MS: RangeInclusive<u64> = 200..=3_000;
/// The deadline of a new check, in milliseconds.
pub const CHECK_DEADLINE_MS: u64 = 1_000;
/// After this many failures in a row, a node makes no calls for [`CHECK_PAUSE`].
pub const CHECK_FAILURES: u32 = 5;
/// See [`CHECK_FAILURES`].
pub const CHECK_PAUSE: Duration = Duration::from_secs(10);

/// The longest time for which people count as new, in hours.
pub const NEW_USER_HOURS_MAX: u32 = 720;
/// Messages of a new person in a minute. Beyond them: `too_many_requests`.
pub const NEW_USER_MESSAGES: u32 = 10;
/// New groups and direct chats of a new person in a day. Beyond them: `too_many_requests`.
pub const NEW_USER_GROUPS: u32 = 5;

//! Limits of word lists and of the moderation webhook ("the check"), and the limits for new people.

use std::ops::RangeInclusive;
use std::time::Duration;

/// Maximum size of all word lists as JSON, in bytes, because every change of the cluster sends them
/// to all nodes. Beyond it: `too_large`.
pub const SETTING_BYTES: usize = 256 * 1024;
/// Maximum number of word lists. Beyond it: `too_large`.
pub const LISTS: usize = 20;
/// Maximum length of the name of a list, in bytes. Beyond it: `invalid`.
pub const LIST_NAME_MAX: usize = 32;
/// Maximum length of a word or phrase, in characters. Beyond it: `too_large`.
pub const WORD_MAX: usize = 100;
/// Maximum size of a file with words, in bytes. Beyond it: `too_large`.
pub const FILE_BYTES: usize = 1024 * 1024;

/// Maximum number of messages in one request to the check. Further ones get another request.
pub const CHECK_MESSAGES: usize = 20;
/// Maximum size of the messages in one request to the check, in bytes, unless a single message is
/// larger. Further ones get another request.
pub const CHECK_BYTES: usize = 64 * 1024;
/// Maximum number of concurrent requests to the check from one node. Beyond it: `busy`.
pub const CHECKS_AT_ONCE: usize = 1_024;
/// The timeouts that an operator can choose for the check, in milliseconds.
pub const CHECK_DEADLINES_MS: RangeInclusive<u64> = 200..=3_000;
/// Default timeout of the check, in milliseconds.
pub const CHECK_DEADLINE_MS: u64 = 1_000;
/// After this many failures in a row, a node sends no requests to the check for [`CHECK_PAUSE`].
pub const CHECK_FAILURES: u32 = 5;
/// How long a node sends no requests to the check after [`CHECK_FAILURES`] failures in a row.
pub const CHECK_PAUSE: Duration = Duration::from_secs(10);

/// The longest time for which people count as new, in hours.
pub const NEW_USER_HOURS_MAX: u32 = 720;
/// Number of messages that a new person may send per minute. Beyond it: `too_many_requests`.
pub const NEW_USER_MESSAGES: u32 = 10;
/// Number of groups and direct chats that a new person may create per day. Beyond it:
/// `too_many_requests`.
pub const NEW_USER_GROUPS: u32 = 5;

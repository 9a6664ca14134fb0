//! Limits of a change of a user's name, which is copied into each group of the user.

/// Maximum number of groups that get a new name. Further groups keep the old one.
pub const GROUPS: usize = 100_000;
/// Number of former names that a self group remembers. It drops the oldest.
pub const FORMER: usize = 4;
/// For this long after a change of name, in milliseconds, a join with a former name counts as
/// outdated, and gets the new name. Later, that name counts as a chosen nick. For as long, a token
/// without `iat` cannot bring a former name back.
pub const LATE_JOIN_MS: u64 = 24 * 3_600_000;
/// A user whose self group has at most this many rows needs no pause between two changes of name.
pub const ROWS_WITHOUT_PAUSE: u64 = 200;
/// The pause between two changes of name by a user, in milliseconds for each further row of their
/// self group. Before its end: `too_many_requests`. It does not apply to the HTTP API.
pub const PAUSE_PER_ROW_MS: u64 = 10;

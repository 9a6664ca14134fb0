//! Limits of the migration of old messages through the HTTP API.

/// Maximum number of messages in one request. They are one command, and the other groups of the
/// shard wait while it is applied. Beyond it: `too_large`.
pub const MESSAGES: usize = 500;
/// The earliest time of a message, in milliseconds since 1970. It lies in 1973, so every time in
/// seconds is below it. Before it: `invalid`.
pub const EARLIEST_MS: u64 = 100_000_000_000;
/// How far the clock of the other system may be ahead, in milliseconds. Beyond it: `invalid`.
pub const AHEAD_MS: u64 = 60_000;
/// In a group with more members than this, a migration moves no read cursors. Its messages are not
/// unread there either.
pub const CURSORS: usize = 200;

//! Limits of sweeps and erasures.
//!
//! A sweep recalls one user's messages in all their groups, or erases that user.

/// Maximum number of entries in one `RecallAll`. Beyond it: `too_large`.
pub const RECALLS: usize = 64;
/// Maximum number of rows of a self group that one command deletes. The leader repeats the command.
pub const DELETED_ROWS: usize = 500;
/// Maximum number of members that one `TakeDown` removes. The proposer repeats the command.
pub const REMOVED_MEMBERS: usize = 200;
/// Maximum number of entries of the user directory that one command reads. The leader repeats the
/// command.
pub const SUBJECTS: usize = 4_000;
/// A self group with this many rows no longer notes where its user has asked to join, or has sent a
/// private notice.
pub const TRACE_ROWS: u64 = super::CONTACT_ROWS / 2;
/// Maximum number of sweeps that the leader of a shard runs at once. Further ones wait.
pub const SWEEPS: usize = 1_000;
/// After an erasure, a token without `iat` counts as this old, in milliseconds.
pub const UNDATED_TOKEN_MS: u64 = 3_600_000;
/// How long the HTTP API and the hooks may still name the `sub` of an erased user.
pub const SUB_CACHED: std::time::Duration = std::time::Duration::from_mins(5);

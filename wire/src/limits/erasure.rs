//! Limits of sweeps and erasures.

/// Maximum number of entries in one `RecallAll`. Beyond it: `too_large`.
pub const RECALLS: usize = 64;
/// Number of rows of a self group that one command deletes. The leader repeats it.
pub const DELETED_ROWS: usize = 500;
/// Number of members that one `TakeDown` removes. The proposer repeats it.
pub const REMOVED_MEMBERS: usize = 200;
/// Number of entries of the directory that one command reads. The leader repeats it.
pub const SUBJECTS: usize = 4_000;
/// A self group with this many rows no longer notes where its user has asked to join, or has sent a
/// private notice.
pub const TRACE_ROWS: u64 = super::CONTACT_ROWS / 2;
/// Number of sweeps that the leader of a shard runs. Further ones wait.
pub const SWEEPS: usize = 1_000;
/// After an erasure, a token without `iat` counts as this old, in milliseconds.
pub const UNDATED_TOKEN_MS: u64 = 3_600_000;
/// How long the HTTP API and the hooks may still name the `sub` of an erased user.
pub const SUB_CACHED: std::time::Duration = std::time::Duration::from_mins(5);

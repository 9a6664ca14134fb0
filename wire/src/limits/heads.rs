//! Limits of the heads that nodes keep in memory and name to each other.

/// Number of heads in each cache of a shard. Older ones come from the store or the upstream.
pub const RECENT_HEADS: usize = 2_048;
/// Maximum number of groups that one follower names in one shard. Beyond it the follower gets
/// the heads of all groups.
pub const FOLLOW_NAMES: usize = 4_000_000;
/// Maximum number of names in one frame. Further names follow in the next frame.
pub const NAMES_IN_FRAME: usize = 50_000;

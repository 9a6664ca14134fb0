//! Limits of the group heads that nodes cache and subscribe to at each other.
//!
//! A head is a group's summary record, with the seq of its last entry and the digest of its rows.

/// Number of heads in each cache of a shard. Older ones come from the store or the upstream.
pub const RECENT_HEADS: usize = 2_048;
/// Maximum number of groups in one shard whose heads a follower subscribes to individually. Beyond
/// it the follower gets the heads of all groups.
pub const FOLLOW_NAMES: usize = 4_000_000;
/// Maximum number of group ids in one frame that subscribes to heads. Further ids follow in the
/// next frame.
pub const NAMES_IN_FRAME: usize = 50_000;

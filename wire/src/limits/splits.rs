//! When a shard splits by itself. Shards cannot be merged, so a short peak must not split one.

use std::time::Duration;

/// Time between two checks of how busy a shard is.
pub const CHECK_EVERY: Duration = Duration::from_secs(60);
/// A shard is busy if applying its commands takes this part of the time between two checks.
pub const BUSY_SHARE: f64 = 0.7;
/// A shard that is busy at this many checks in a row is overloaded, and its leader tries to split
/// it.
pub const BUSY_CHECKS: u32 = 5;
/// The part of the recent entries that each of the two shards must get. If there is no such
/// division, the shard stays whole.
pub const SMALLER_SHARE: f64 = 0.3;
/// No shard splits by itself until every node with votes has run for this long, because a recent
/// start suggests an upgrade or a repair.
pub const UPTIME_MIN: Duration = Duration::from_secs(300);
/// Time between two checks of how large a shard is.
pub const SIZE_CHECK_EVERY: Duration = Duration::from_secs(300);
/// A shard is large if each half of its slots fills this part of the leader's disk.
pub const HALF_DISK_PERCENT: u64 = 10;
/// Minimum size of each half of a shard, in bytes, for the shard to count as large. It matters on
/// small disks, where [`HALF_DISK_PERCENT`] of the disk is less than this.
pub const HALF_BYTES_MIN: u64 = 500_000_000;

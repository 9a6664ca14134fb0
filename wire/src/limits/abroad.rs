//! Limits of the copies that a node keeps in memory, because their home is in another jurisdiction.

use std::time::Duration;

/// Interval at which a node shortens these copies to their newest
/// [`CATCH_UP_ENTRIES`](super::CATCH_UP_ENTRIES), and deletes those that nobody has had open since
/// the last time. A client that reconnects sooner finds its groups still there.
pub const EVICT_EVERY: Duration = Duration::from_secs(30);
/// Number of entries that each copy keeps while the memory for these copies is full. Older entries
/// are read from the home.
pub const ENTRIES_WHEN_FULL: u64 = 50;
/// Time after which a client should try again to open a group while that memory is full, in
/// milliseconds.
pub const RETRY_MS: u64 = 3_000;

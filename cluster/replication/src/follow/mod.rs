//! Follows a shard: a node that holds the shard runs a [`feed::Feed`], and a node that wants a
//! replica runs a [`follower::Follower`]. Neither does any I/O.
//!
//! A push only states which range of the log it accounts for. The follower fetches what is missing,
//! so the live stream never carries large amounts of old data. The feed may drop pushes and then
//! marks the next one as `lossy`; the heads after it show what to fetch. Between nodes a push is
//! compact: it leaves out everything that the follower can derive.

mod compact_push;
pub mod feed;
pub mod follower;
mod recent_heads;
pub mod stored_heads;

#[cfg(test)]
mod tests;

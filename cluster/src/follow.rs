//! The followers: copies of shards that this node keeps up to date without a vote.

pub mod follow_stream;
pub mod follower;
pub mod followers;
pub mod named_groups;

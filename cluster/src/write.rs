//! Commands on their way to the leader of a shard.

pub mod apply_version;
pub mod cursor_batcher;
pub mod handover;
pub(crate) mod home_search;
mod lanes;
pub mod offline_authorization;
pub mod outcome;
pub mod router;
pub mod store_and_forward;

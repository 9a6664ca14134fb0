//! Commands that may touch the whole shard: its directory, its outbox, its slots and the homes of
//! its groups.

pub(crate) mod acks;
pub(crate) mod directory;
pub(crate) mod import_group;
pub(crate) mod moves;
pub(crate) mod positions;
pub(crate) mod split;

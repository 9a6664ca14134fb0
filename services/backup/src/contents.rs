//! The formats of two kinds of objects in a backup: a point, which lists the pages of a shard's
//! state, and a piece of a shard's log.

use anyhow::Context;
use bytes::Bytes;
use folkmoot_storage::keys::slots::Slots;
use folkmoot_storage::{Read, Table, keys, value};
use folkmoot_wire::RegionId;
use folkmoot_wire::proto::Head;
use serde::{Deserialize, Serialize};

use crate::keys::PublicKey;
use crate::named_files::each_in_range;
use crate::repository::Repository;

/// The state of a shard after one log entry. It is JSON and not encrypted, so that nodes can check
/// that the backup is complete.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Point {
    /// The names of the pages.
    pub(crate) pages: Vec<String>,
    /// The last slot of the shard, which a split lowers.
    pub(crate) last_slot: u16,
    /// The result of [`digest_of_groups`] in the running cluster.
    pub(crate) groups: String,
}

impl Point {
    pub(crate) async fn read(repository: &Repository, name: &str) -> anyhow::Result<Self> {
        let json = repository.get(name).await?;
        serde_json::from_slice(&json).with_context(|| format!("cannot read {name}"))
    }
}

/// A hash of the chains and of the digests of the rows of all groups in these slots.
pub(crate) fn digest_of_groups(
    read: &dyn Read,
    (region, slots): (RegionId, Slots),
    key: &PublicKey,
) -> anyhow::Result<String> {
    let (from, to) = keys::slots::range(region, slots.0, slots.1);
    let mut hasher = blake3::Hasher::new();
    each_in_range(read, Table::Heads, (from, &to[..]), |group, head| {
        let head: Head = value::decode_value(head)?;
        hasher.update(&group).update(&head.seq.to_be_bytes());
        hasher.update(&head.chain).update(&head.rows_digest);
        Ok(())
    })?;
    Ok(key.hash("groups", hasher.finalize().as_bytes()))
}

/// Consecutive committed batches of a shard.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Batches {
    #[prost(message, repeated, tag = "1")]
    pub(crate) batches: Vec<CommittedBatch>,
}

/// A payload of the Raft log, with its position.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct CommittedBatch {
    #[prost(uint64, tag = "1")]
    pub(crate) index: u64,
    #[prost(uint64, tag = "2")]
    pub(crate) term: u64,
    #[prost(uint32, tag = "3")]
    pub(crate) leader: u32,
    #[prost(bytes = "bytes", tag = "4")]
    pub(crate) payload: Bytes,
}

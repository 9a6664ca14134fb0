//! Table Node: data of this node alone, under ASCII names.

use bytes::Bytes;
use folkmoot_wire::{GroupId, MessageId, NodeId, RegionId, ShardId, Slot};

use super::reader::Reader;
use crate::{StoreError, Table};

const FOLLOW: &[u8] = b"follow/";
const COPY: &[u8] = b"copy/";
const TENTATIVE: &[u8] = b"tentative/";
const REPLICA: &[u8] = b"replica/";
const START: &[u8] = b"start/";
const MARK: &[u8] = b"mark/";
const REMEMBERED: &[u8] = b"remembered/";
const HORIZON: &[u8] = b"horizon/";
const LEASE: &[u8] = b"lease/";
const ERASED: &[u8] = b"erased/";
const PURGE: &[u8] = b"purge/";
const QUEUED_REVOCATION: &[u8] = b"ending/";
const CUT: &[u8] = b"cut/";
const GROUP: &[u8] = b"group/";
const NAMED: &[u8] = b"named/";
const ACCOUNT: &[u8] = b"account/";
const WAITING_ERASURE: &[u8] = b"erasure/waiting/";
const PURGED_ERASURE: &[u8] = b"erasure/purged/";

/// The number of this node's last start: u64.
pub const INCARNATION: &[u8] = b"incarnation";
/// The start number at which this node found that its data folder is outdated or incomplete: u64.
pub const OLDER: &[u8] = b"older";

/// The node's identity, a `StoredIdentity`.
pub const IDENTITY: &[u8] = b"identity";
/// The format version of the values, in case it changes while the format of the store does not.
pub const FORMAT: &[u8] = b"format";
/// The version of all indexes that [`Indexed`](crate::Indexed) maintains. The key exists only if
/// they are complete.
pub const INDEXED: &[u8] = b"indexed";
/// The position at which the scrub (the check of all logs for damage) continues: the seq as u64,
/// then the key of a head.
pub const SCRUBBED: &[u8] = b"scrubbed";
/// The position at which the background update of groups that no client has open continues, encoded
/// like [`SCRUBBED`].
pub const UPDATED: &[u8] = b"updated";
/// Exists if another process has started with this node's number, from a copy of this data
/// folder.
pub const REPLACED: &[u8] = b"replaced";

/// Checks that `key` begins with `name`, and returns a reader for the rest. `not` is the error text
/// for another name.
fn after_name<'a, const N: usize>(
    key: &'a [u8],
    name: &[u8; N],
    not: &str,
) -> Result<Reader<'a>, StoreError> {
    let mut reader = Reader::new(Table::Node, key);
    if reader.take::<N>("a name")? != *name {
        return Err(reader.error(not));
    }
    Ok(reader)
}

/// The key of this node's progress as a follower of a shard: a `StoredFollow`.
#[must_use]
pub fn follow(shard: ShardId) -> Bytes {
    Bytes::from([FOLLOW, &shard.0.to_be_bytes()].concat())
}

/// The key that stores which change of voters (`Shard::change`) gave this node its replica of a
/// shard: u64.
#[must_use]
pub fn replica(shard: ShardId) -> Bytes {
    Bytes::from([REPLICA, &shard.0.to_be_bytes()].concat())
}

/// The key of the time when the home of a shard last answered this node, in milliseconds since
/// 1970: u64.
#[must_use]
pub fn lease(shard: ShardId) -> Bytes {
    Bytes::from([LEASE, &shard.0.to_be_bytes()].concat())
}

/// The key that exists if this node has stored the ordinary group with the key prefix `place`.
#[must_use]
pub fn group(place: &[u8]) -> Bytes {
    Bytes::from([GROUP, place].concat())
}

/// The key that exists if the group with the key prefix `place` has a name with this checksum. With
/// an empty `place`, the prefix of all such keys.
#[must_use]
pub fn named(checksum: [u8; 2], place: &[u8]) -> Bytes {
    Bytes::from([NAMED, &checksum[..], place].concat())
}

/// The key that exists if the account in the group with the key prefix `place` has an e-mail
/// address or a user name with this checksum.
#[must_use]
pub fn account(checksum: [u8; 2], place: &[u8]) -> Bytes {
    Bytes::from([ACCOUNT, &checksum[..], place].concat())
}

/// The key ranges of [`account`], [`group`] and [`named`]. They are derived from the rows, and
/// are built again if [`INDEXED`] is missing.
#[must_use]
pub fn indexes() -> [(Bytes, Bytes); 3] {
    [ACCOUNT, GROUP, NAMED].map(super::prefix_range)
}

/// The key prefix of the group in a key of [`indexes`]. `None` for other keys.
#[must_use]
pub fn place_in_index(key: &[u8]) -> Option<&[u8]> {
    match key.strip_prefix(NAMED).or(key.strip_prefix(ACCOUNT)) {
        Some(with_checksum) => with_checksum.get(2..),
        None => key.strip_prefix(GROUP),
    }
}

/// The keys of all records of [`lease`].
#[must_use]
pub fn leases() -> (Bytes, Bytes) {
    super::prefix_range(LEASE)
}

/// Reads a key of [`lease`].
///
/// # Errors
/// If it is another key.
pub fn parse_lease(key: &[u8]) -> Result<ShardId, StoreError> {
    let mut reader = after_name(key, b"lease/", "this is not the key of a lease")?;
    let shard = reader.shard()?;
    reader.end()?;
    Ok(shard)
}

/// The key of a revocation of access that is queued during an outage. The value is JSON, and `hash`
/// is its hash.
#[must_use]
pub fn queued_revocation(queue: u8, hash: &[u8]) -> Bytes {
    Bytes::from([QUEUED_REVOCATION, &[queue], hash].concat())
}

/// The keys of all records of [`queued_revocation`].
#[must_use]
pub fn all_queued_revocations() -> (Bytes, Bytes) {
    super::prefix_range(QUEUED_REVOCATION)
}

/// The keys of all records of [`queued_revocation`] in a queue.
#[must_use]
pub fn queued_revocations(queue: u8) -> (Bytes, Bytes) {
    super::prefix_range(&queued_revocation(queue, &[]))
}

/// The key of the highest start number that `node` has reported: u64.
#[must_use]
pub fn start_of(node: NodeId) -> Bytes {
    Bytes::from([START, &node.0.to_be_bytes()].concat())
}

/// The keys of all records of [`start_of`].
#[must_use]
pub fn starts() -> (Bytes, Bytes) {
    super::prefix_range(START)
}

/// Reads a key of [`start_of`].
///
/// # Errors
/// If it is another key.
pub fn parse_start(key: &[u8]) -> Result<NodeId, StoreError> {
    let mut reader = after_name(key, b"start/", "this is not the key of a start number")?;
    let node = reader.node()?;
    reader.end()?;
    Ok(node)
}

/// The key of the last Raft term and index of `shard` that another node reported to have on disk:
/// two u64.
#[must_use]
pub fn mark(shard: ShardId, node: NodeId) -> Bytes {
    Bytes::from([MARK, &shard.0.to_be_bytes(), &node.0.to_be_bytes()].concat())
}

/// The keys of all records of [`mark`].
#[must_use]
pub fn marks() -> (Bytes, Bytes) {
    super::prefix_range(MARK)
}

/// Reads a key of [`mark`].
///
/// # Errors
/// If it is another key.
pub fn parse_mark(key: &[u8]) -> Result<(ShardId, NodeId), StoreError> {
    let mut reader = after_name(key, b"mark/", "this is not the key of a mark")?;
    let (shard, node) = (reader.shard()?, reader.node()?);
    reader.end()?;
    Ok((shard, node))
}

/// The key that records that this node's replica of `shard` has relearned from the other voters
/// what it may have lost. The value is the [`OLDER`] value of the latest such loss: u64.
#[must_use]
pub fn remembered(shard: ShardId) -> Bytes {
    Bytes::from([REMEMBERED, &shard.0.to_be_bytes()].concat())
}

/// The key of the id of the first shard that was created after a data loss: u64. `older` is the
/// [`OLDER`] value of that loss. This node cannot have lost anything of that shard or later ones.
#[must_use]
pub fn horizon(older: u64) -> Bytes {
    Bytes::from([HORIZON, &older.to_be_bytes()].concat())
}

/// The range of the [`copy`] keys of all groups in slots `first..=last` of `region`.
#[must_use]
pub fn copies_of(region: RegionId, first: Slot, last: Slot) -> (Bytes, Bytes) {
    let (from, to) = super::slots::range(region, first, last);
    let key = |slots: Bytes| Bytes::from([COPY, &slots[..]].concat());
    (key(from), key(to))
}

/// The key of this node's progress in replicating a group as a follower: a `StoredCopy`.
#[must_use]
pub fn copy(group: &GroupId) -> Bytes {
    Bytes::from([COPY, group.as_bytes()].concat())
}

/// The key of a tentative message, which this node keeps until the home of its group has answered:
/// a `Command` with an append.
#[must_use]
pub fn tentative(group: &GroupId, id: &MessageId) -> Bytes {
    Bytes::from([TENTATIVE, group.as_bytes(), &id.to_array()].concat())
}

/// The keys of the tentative messages of a group.
#[must_use]
pub fn tentatives_of(group: &GroupId) -> (Bytes, Bytes) {
    super::prefix_range(&[TENTATIVE, group.as_bytes()].concat())
}

/// The keys of all tentative messages.
#[must_use]
pub fn tentatives() -> (Bytes, Bytes) {
    super::prefix_range(TENTATIVE)
}

/// The key that exists while files of the store may contain the former text of an erased entry.
/// `entry` is the entry's key in table Log.
#[must_use]
pub fn erased(entry: &[u8]) -> Bytes {
    Bytes::from([ERASED, entry].concat())
}

/// The key range of all records of [`erased`]. The start of the range is their common prefix.
#[must_use]
pub fn all_erased() -> (Bytes, Bytes) {
    super::prefix_range(ERASED)
}

/// The key that exists while files of the store may contain a range of deleted entries. `from` is
/// the first key of the range in table Log, and the value is the key after its end.
#[must_use]
pub fn cut(from: &[u8]) -> Bytes {
    Bytes::from([CUT, from].concat())
}

/// The key range of all records of [`cut`]. The start of the range is their common prefix.
#[must_use]
pub fn all_cut() -> (Bytes, Bytes) {
    super::prefix_range(CUT)
}

/// The key of table Log in a key of [`erased`] or [`cut`]. `None` for other keys.
#[must_use]
pub fn entry_in_note(key: &[u8]) -> Option<&[u8]> {
    key.strip_prefix(ERASED).or(key.strip_prefix(CUT))
}

/// The key of the index of the last command in a shard's Raft log that may still contain erased
/// text: u64.
#[must_use]
pub fn purge(shard: ShardId) -> Bytes {
    Bytes::from([PURGE, &shard.0.to_be_bytes()].concat())
}

/// The key that exists until this node has purged its files after the erasure of a user. `erasure`
/// is also the value: the user (16), and when the erasure's sweep ended, in milliseconds as u64.
#[must_use]
pub fn waiting_erasure(erasure: &[u8]) -> Bytes {
    Bytes::from([WAITING_ERASURE, erasure].concat())
}

/// The keys of all records of [`waiting_erasure`].
#[must_use]
pub fn waiting_erasures() -> (Bytes, Bytes) {
    super::prefix_range(WAITING_ERASURE)
}

/// The key of the time when this node finished purging its files after `erasure`, in milliseconds
/// since 1970: u64. A hash of the shards' replicas at the start of that purge follows (8).
#[must_use]
pub fn purged_erasure(erasure: &[u8]) -> Bytes {
    Bytes::from([PURGED_ERASURE, erasure].concat())
}

//! Stores what a replica has applied, and installs snapshots.
//!
//! All chunks are on disk before the installation begins, and a marker says that it has
//! begun, so the next start finishes an installation that a crash interrupted. Installing
//! twice has the same result as installing once. Each stored part of a snapshot is a chunk
//! and the range that it replaces; all other ranges stay.

use std::io;

use folkmoot_storage::keys::raft as keys;
use folkmoot_storage::{Batch, Commit, Read, Store, Table};
use folkmoot_wire::ShardId;
use serde::{Deserialize, Serialize};

use crate::codec::{damaged, decode_record, encode_record};
use crate::durable::make_durable;
use crate::snapshot::pages;
use crate::types::SnapshotMeta;
use crate::wire::WireRange;

/// Describes an installation in progress.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Marker {
    pub(crate) meta: SnapshotMeta,
    /// Ranges that are deleted first, because no part replaces them.
    pub(crate) ranges: Vec<WireRange>,
    /// Number of parts on disk.
    pub(crate) parts: u64,
}

/// Adds the record of the applied position to `batch`.
pub(crate) fn put_applied(
    shard: ShardId,
    applied: &SnapshotMeta,
    batch: &mut Batch,
) -> io::Result<()> {
    batch.put(Table::Raft, keys::snapshot(shard), encode_record(applied)?);
    Ok(())
}

/// The applied position.
pub(crate) fn read_applied(shard: ShardId, store: &dyn Read) -> io::Result<Option<SnapshotMeta>> {
    read(store, "the applied mark", &keys::snapshot(shard))
}

/// The interrupted installation, if there is one.
pub(crate) fn read_marker(shard: ShardId, store: &dyn Read) -> io::Result<Option<Marker>> {
    let key = keys::key(shard, keys::Kind::Installing, 0);
    read(store, "the marker of a snapshot installation", &key)
}

fn read<T: serde::de::DeserializeOwned>(
    store: &dyn Read,
    what: &str,
    key: &[u8],
) -> io::Result<Option<T>> {
    store
        .get(Table::Raft, key)
        .map_err(io::Error::other)?
        .map(|bytes| decode_record(what, &bytes))
        .transpose()
}

/// Adds to `batch` the deletion of all snapshot parts that wait on disk.
pub(crate) fn clear_stage(shard: ShardId, batch: &mut Batch) {
    batch.delete_range(
        Table::Raft,
        keys::key(shard, keys::Kind::Stage, 0),
        keys::key(shard, keys::Kind::Stage, u64::MAX),
    );
}

/// Makes the marker and all parts durable. From then on the installation is certain to finish, if
/// necessary after a restart.
pub(crate) async fn begin(shard: ShardId, marker: &Marker, commit: &dyn Commit) -> io::Result<()> {
    let mut batch = Batch::new();
    let key = keys::key(shard, keys::Kind::Installing, 0);
    batch.put(Table::Raft, key, encode_record(marker)?);
    make_durable(commit, batch).await
}

/// Replaces the state with the parts on disk.
pub(crate) async fn finish(shard: ShardId, marker: &Marker, store: &dyn Store) -> io::Result<()> {
    let mut batch = Batch::new();
    pages::delete(&marker.ranges, &mut batch)?;
    for number in 0..marker.parts {
        let key = keys::key(shard, keys::Kind::Stage, number);
        let page = store
            .get(Table::Raft, &key)
            .map_err(io::Error::other)?
            .ok_or_else(|| damaged(format!("part {number} of the received snapshot is missing")))?;
        pages::put(page, store, &mut batch)?;
        write(store, std::mem::take(&mut batch))?;
        // A large snapshot must not block the other tasks of this thread.
        tokio::task::yield_now().await;
    }
    put_applied(shard, &marker.meta, &mut batch)?;
    batch.delete(Table::Raft, keys::key(shard, keys::Kind::Installing, 0));
    clear_stage(shard, &mut batch);
    write(store, batch)
}

fn write(store: &dyn Store, batch: Batch) -> io::Result<()> {
    store.write(batch).map_err(io::Error::other)
}

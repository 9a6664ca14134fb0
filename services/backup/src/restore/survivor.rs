//! Restores from the store of the last surviving node of a cluster, instead of from a backup.
//!
//! The node's whole log is applied, because a voter may not have heard that its last entries were
//! committed.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, ensure};
use bytes::Bytes;
use folkmoot_chat::{At, ChatMachine, applied, slots_held};
use folkmoot_consensus::export::{StatePages, applied_index, batch_of_page, read_log};
use folkmoot_consensus::is_installing;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_replication::{meta, state_ranges};
use folkmoot_storage::{
    Batch, Direction, Indexed, Read, RocksOptions, RocksStore, Store, Table, keys, value,
};
use folkmoot_wire::proto::{MetaCommand, MetaState};
use folkmoot_wire::{NodeId, ShardId};
use prost::Message;

use super::one_node::hand_to_founder;
use super::replay::{apply_batch, finish_split, open_machine};
use crate::shard_writer::ranges_of;

/// Maximum size of one read from a Raft log, in bytes.
const PART_BYTES: usize = 4 * 1024 * 1024;
/// Limit for the scan of queued sign-outs, which is higher than the number that a node can hold.
const REVOCATIONS_MAX: usize = 10_000;
/// An index that no log reaches.
const END: u64 = u64::MAX - 1;

/// The stores of a stopped node. They are only read.
pub struct Survivor {
    state: Arc<dyn Read>,
    journal: Arc<dyn Read>,
    /// The cluster, as far as the node knows it.
    pub meta: MetaState,
}

impl Survivor {
    /// Opens the stores of a stopped node. `known` is the node's copy of the meta state.
    ///
    /// # Errors
    /// When the stores are damaged, or lack a shard.
    pub fn new(
        state: Arc<dyn Read>,
        journal: Arc<dyn Read>,
        known: MetaState,
    ) -> anyhow::Result<Self> {
        let mut survivor = Self {
            state,
            journal,
            meta: known,
        };
        if let Some(own) = survivor.replica_of_meta()?
            && own.version > survivor.meta.version
        {
            survivor.meta = own;
        }
        ensure!(!survivor.meta.nodes.is_empty(), "the node knows no cluster");
        meta::check_build(&survivor.meta)?;
        let placement = Placement::new(Arc::new(survivor.meta.clone()));
        let mut missing = Vec::new();
        for shard in placement.shards() {
            let is_there = survivor.has_replica(shard.id)?
                || survivor.is_in_parent(shard, &placement)?
                || survivor.has_whole_log(shard)?;
            if !is_there {
                missing.push(shard.id.0);
            }
        }
        ensure!(
            missing.is_empty(),
            "the node was no voter of the shards {missing:?}, so it lacks their groups and users: use the folder of another node, or the backup"
        );
        Ok(survivor)
    }

    fn has_replica(&self, shard: ShardId) -> anyhow::Result<bool> {
        Ok(applied_index(shard, &*self.state)?.is_some() && !is_installing(shard, &*self.state)?)
    }

    /// Whether the shard can be rebuilt from its log alone. A new voter may have stopped before it
    /// stored a state.
    fn has_whole_log(&self, shard: &Shard) -> anyhow::Result<bool> {
        let first = read_log(shard.id, &*self.journal, (0, END), 1)?;
        Ok(shard.parent.is_none() && first.after == 0)
    }

    /// Whether the parent's stored state still contains this shard's slots, because it is from
    /// before the split.
    fn is_in_parent(&self, shard: &Shard, placement: &Placement) -> anyhow::Result<bool> {
        let Some(parent) = shard.parent.and_then(|id| placement.shard(id)) else {
            return Ok(false);
        };
        let slots = slots_held(&*self.state, parent.id)?.unwrap_or(parent.made);
        Ok(slots.1 >= shard.made.0)
    }

    /// Returns the meta state from the node's own replica with its whole log applied, or `None` if
    /// the node has no replica of the meta shard.
    fn replica_of_meta(&self) -> anyhow::Result<Option<MetaState>> {
        let stored = self
            .state
            .get(Table::Shards, &keys::shards::key(ShardId::META))?;
        let after = applied_index(ShardId::META, &*self.state)?;
        let Some((stored, after)) = stored.zip(after) else {
            return Ok(None);
        };
        let mut state: MetaState = value::decode_value(stored)?;
        self.each_batch(ShardId::META, after, &mut |at, payload| {
            meta::apply(&mut state, at.index, MetaCommand::decode(payload)?);
            Ok(())
        })?;
        Ok(Some(state))
    }

    fn each_batch(
        &self,
        shard: ShardId,
        mut after: u64,
        apply: &mut dyn FnMut(At, Bytes) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        loop {
            let part = read_log(shard, &*self.journal, (after, END), PART_BYTES)?;
            if part.last == END {
                return Ok(());
            }
            ensure!(
                part.after == after,
                "the log of shard {shard} lacks the entries after {after}: run `folkmoot node verify`"
            );
            for (position, payload) in part.payloads {
                let at = At {
                    index: position.index,
                    term: position.term,
                    leader: position.leader,
                };
                apply(at, payload)?;
            }
            after = part.last;
        }
    }

    /// Builds a store in `folder` for a new cluster whose only node has all shards, and takes the
    /// place of the node `me`. Returns the new cluster's meta state.
    ///
    /// # Errors
    /// When the stores are damaged, or the disk fails.
    pub fn restore(&self, folder: &Path, me: NodeId, now_ms: u64) -> anyhow::Result<MetaState> {
        let files: Arc<dyn Store> = Arc::new(RocksStore::open(folder, &RocksOptions::default())?);
        let store: Arc<dyn Store> = Indexed::over(files)?;
        let cluster = <[u8; 16]>::try_from(&self.meta.cluster[..]);
        let cluster = cluster.context("the node has no valid id of its cluster")?;
        let placement = Placement::new(Arc::new(self.meta.clone()));
        let mut machines: BTreeMap<ShardId, ChatMachine> = BTreeMap::new();
        // Parents come before their children.
        for shard in placement.shards() {
            if let Some(parent) = shard.parent.and_then(|id| machines.get_mut(&id)) {
                finish_split(parent, &*store, shard, now_ms)?;
            }
            let has_replica = self.has_replica(shard.id)?;
            if has_replica {
                self.copy_state(shard, &placement, &*store)?;
            }
            let after = match has_replica {
                true => applied_index(shard.id, &*self.state)?,
                false if shard.parent.is_none() => Some(0),
                false => applied(&*store, shard.id)?.map(|state| state.index),
            };
            let after = after.with_context(|| format!("the node lacks shard {}", shard.id))?;
            let mut machine = open_machine(shard, cluster, &store)?;
            self.each_batch(shard.id, after, &mut |at, payload| {
                apply_batch(&mut machine, &*store, at, &payload)
            })?;
            machines.insert(shard.id, machine);
        }
        self.copy_revocations(&*store)?;
        let meta = hand_to_founder(&*store, (self.meta.clone(), 1), me, now_ms)?;
        store.close()?;
        Ok(meta)
    }

    /// Copies the sign-outs that were queued until the cluster has a majority again, so that the
    /// new node completes them.
    fn copy_revocations(&self, store: &dyn Store) -> anyhow::Result<()> {
        let ((from, to), mut batch) = (keys::node::all_queued_revocations(), Batch::new());
        let endings =
            self.state
                .scan(Table::Node, &from, &to, REVOCATIONS_MAX, Direction::Forward)?;
        for (key, ending) in endings {
            batch.put(Table::Node, key, ending);
        }
        Ok(store.write(batch)?)
    }

    /// Copies the node's state of a shard into `store`, replacing what the shard inherited from its
    /// parent.
    fn copy_state(
        &self,
        shard: &Shard,
        placement: &Placement,
        store: &dyn Store,
    ) -> anyhow::Result<()> {
        if shard.parent.is_some() {
            let mut batch = Batch::new();
            for (table, from, to) in state_ranges(shard, shard.made, &[]) {
                batch.delete_range(table, from, to);
            }
            store.write(batch)?;
        }
        let (_, ranges) = ranges_of(shard, placement, &*self.state)?;
        let mut pages = StatePages::new(Arc::clone(&self.state), ranges);
        while let Some(page) = pages.next_page()? {
            store.write(batch_of_page(page)?)?;
        }
        Ok(())
    }
}

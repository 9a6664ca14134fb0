//! Starts and stops this node's replica of the meta shard.

use std::sync::Arc;

use folkmoot_consensus::{RaftShard, delete_replica, has_replica};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_storage::{Batch, Table, keys};
use folkmoot_wire::proto::MetaCommand;
use folkmoot_wire::{Code, NodeId, ShardId};

use super::Reconciler;
use crate::deps::StartError;
use crate::leader::voter_change::VoterChange;
use crate::replica::meta_shard::MetaReplica;
use crate::replica::state_machine::MetaMachine;

impl Reconciler {
    /// Creates the cluster, on its first node.
    ///
    /// # Errors
    /// When the meta shard does not start or rejects the command.
    pub async fn found(&self, command: MetaCommand) -> Result<(), StartError> {
        self.start_meta(&[self.shared.me], true).await?;
        match self.shared.router.meta(&self.shared.meta, command).await {
            Ok(_) => {}
            // An earlier start created the cluster, but stopped before it stored this.
            Err(fault) if fault.code == Code::AlreadyExists => {}
            Err(fault) => return Err(StartError::Found(fault)),
        }
        // The next start reads this state.
        self.shared.meta.keep_current()?;
        Ok(())
    }

    /// Starts or stops the replica to match the placement.
    pub(super) async fn reconcile_meta(&self, placement: &Placement) -> Result<(), StartError> {
        let Some(shard) = placement.shard(ShardId::META) else {
            return Ok(());
        };
        let here = self.shared.meta.raft();
        match (self.should_have_replica(shard)?, here) {
            (true, None) if self.vote_eligibility.may_begin(shard) => self.begin_meta(shard).await,
            (true, Some(raft)) if self.is_mistimed(&raft, shard.id) => {
                self.hand_over(shard.id, &raft).await;
                self.end_meta().await;
                self.start_meta(&shard.voters, false).await?;
                if let Some(restarted) = self.shared.meta.raft() {
                    restarted.keep_log_after(raft.log_kept_after());
                }
                Ok(())
            }
            (false, _) => self.leave_meta().await,
            _ => Ok(()),
        }
    }

    /// Starts the replica. If it is a new one, first deletes any older state of the meta shard.
    async fn begin_meta(&self, shard: &Shard) -> Result<(), StartError> {
        // The first node of the cluster has no older state to delete.
        if shard.change > 0 && !has_replica(shard.id, self.stores.stored())? {
            let mut batch = deletion();
            let since = shard.change.to_be_bytes().to_vec();
            batch.put(Table::Node, keys::node::replica(shard.id), since);
            self.write_durably(batch)?;
        }
        self.start_meta(&shard.voters, shard.change == 0).await
    }

    /// Stops the replica and deletes its data.
    async fn leave_meta(&self) -> Result<(), StartError> {
        self.end_meta().await;
        if has_replica(ShardId::META, self.stores.stored())? {
            let mut batch = deletion();
            batch.delete(Table::Node, keys::node::replica(ShardId::META));
            delete_replica(ShardId::META, &self.stores, batch).await?;
            tracing::info!("this node no longer votes on the meta shard");
        }
        Ok(())
    }

    /// Stops the replica and keeps its data.
    pub(super) async fn end_meta(&self) {
        if let Some(replica) = self.shared.meta.take() {
            replica.end().await;
        }
    }

    /// Opens the stored state and starts Raft on it. `first`: this node may create the Raft group.
    async fn start_meta(&self, voters: &[NodeId], first: bool) -> Result<(), StartError> {
        let machine = MetaMachine::open(
            Arc::clone(&self.shared.store),
            Arc::clone(&self.shared.view),
        )
        .map_err(|error| StartError::Meta(error.to_string()))?;
        let mut options = self.raft_options(ShardId::META);
        // Only the first node creates the shard. Other replicas start from a snapshot,
        // because an older version may have applied old entries differently.
        options.bootstrap &= first;
        options.snapshot_first = !first;
        let raft = RaftShard::start(
            ShardId::META,
            self.shared.me,
            voters,
            self.stores.clone(),
            Box::new(machine),
            Arc::clone(&self.heartbeat),
            options,
        )
        .await?;
        let stop = self.stop.child_token();
        self.watch_replica(&raft, stop.clone());
        self.spawn_until(&stop, self.voter_change(ShardId::META, &raft).run());
        self.shared.meta.set(MetaReplica { raft, stop });
        Ok(())
    }

    /// Builds the task that changes a shard's voters. The caller spawns it.
    pub(super) fn voter_change(&self, shard: ShardId, raft: &Arc<RaftShard>) -> VoterChange {
        VoterChange {
            shared: Arc::clone(&self.shared),
            shard,
            raft: Arc::clone(raft),
            timing: self.raft.clone(),
        }
    }
}

/// Returns a batch that deletes the state of the meta shard.
fn deletion() -> Batch {
    let mut batch = Batch::new();
    let (from, to) = keys::shards::range(ShardId::META);
    batch.delete_range(Table::Shards, from, to);
    batch
}

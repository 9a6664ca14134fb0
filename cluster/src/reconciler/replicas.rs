//! Starts and stops this node's replicas of shards. A new replica starts empty and copies the
//! shard. A replica that is removed for good deletes everything except its Raft promises.

use std::sync::Arc;

use folkmoot_chat::rows::digest_key;
use folkmoot_chat::{ChatMachine, ShardConfig, slots_held};
use folkmoot_consensus::{RaftShard, Sequencer, delete_replica, has_replica, is_installing};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_replication::state_ranges;
use folkmoot_storage::keys::slots::Slots;
use folkmoot_storage::{Batch, StoreError, Table, keys};
use folkmoot_wire::proto::DirectoryRange;
use folkmoot_wire::version;
use folkmoot_wire::{ShardId, safeguard};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use super::Reconciler;
use crate::deps::{StartError, node_number};
use crate::health::snapshot_verifier::{ReplicaSlots, SnapshotVerifier};
use crate::leader::archiver::Archiver;
use crate::leader::cuts::Cuts;
use crate::leader::event_stream::EventStream;
use crate::leader::ledger_tasks::LedgerTasks;
use crate::leader::outbox::Outbox;
use crate::leader::rehome::Rehomer;
use crate::leader::reports::RuleReports;
use crate::leader::split::Splitter;
use crate::leader::succession;
use crate::leader::tasks::Tasks;
use crate::leader::tombstone_gc::TombstoneGc;
use crate::leader::version_raiser::VersionRaiser;
use crate::replica::change_feed::Applied;
use crate::replica::local_replica::LocalReplica;
use crate::replica::slot_ownership::{SlotOwnership, overlap};
use crate::replica::state_machine::ShardMachine;

impl Reconciler {
    /// Whether this node should keep a replica of the shard. An existing replica is also kept if
    /// this node's placement is outdated and predates that replica.
    pub(super) fn should_have_replica(&self, shard: &Shard) -> Result<bool, StartError> {
        if shard.replicas.contains(&self.shared.me) {
            return Ok(true);
        }
        if self.shared.followers.get(shard.id).is_some() {
            return Ok(false);
        }
        let late = shard.change <= self.change_that_added_replica(shard)?;
        Ok(late && has_replica(shard.id, self.stores.stored())?)
    }

    /// The number of the voter change (`Shard::change`) that created this node's replica.
    fn change_that_added_replica(&self, shard: &Shard) -> Result<u64, StoreError> {
        node_number(&*self.shared.store, &keys::node::replica(shard.id))
    }

    /// The ranges of the user directory that the shard stores.
    fn directory_of(&self, shard: &Shard) -> Vec<DirectoryRange> {
        let placement = self.shared.view.placement();
        let ranges = placement.state().directory.iter();
        ranges
            .filter(|range| range.shard == shard.id.0)
            .cloned()
            .collect()
    }

    /// Returns a batch that deletes this node's data of a shard. `slots` are the slots that this
    /// data covers.
    pub(super) fn deletion(&self, shard: &Shard, slots: Slots) -> Batch {
        let mut batch = Batch::new();
        for (table, from, to) in state_ranges(shard, slots, &self.directory_of(shard)) {
            batch.delete_range(table, from, to);
        }
        let (from, to) = keys::node::copies_of(shard.region, slots.0, slots.1);
        batch.delete_range(Table::Node, from, to);
        batch.delete(Table::Node, keys::node::follow(shard.id));
        batch
    }

    /// Starts a replica, new or existing.
    pub(super) async fn start_replica(&self, shard: &Shard) -> Result<(), StartError> {
        let followed = self.shared.followers.remove(shard.id);
        if let Some(follower) = &followed {
            follower.end().await;
        }
        // The first voters of a shard have no older copy to delete, unless it replaces a lost one.
        let may_have_copy = shard.change > 0 || shard.generation > 1;
        if may_have_copy && !has_replica(shard.id, self.stores.stored())? {
            // A follower's copy differs from the state that the log builds. Apply must
            // start from an empty state or from a snapshot.
            let mut batch = self.deletion(shard, self.initial_slots(shard)?);
            let since = shard.change.to_be_bytes().to_vec();
            batch.put(Table::Node, keys::node::replica(shard.id), since);
            self.write_durably(batch)?;
        }
        self.start_voter(shard).await
    }

    /// Stops and deletes a replica, if this node has one.
    pub(super) async fn remove_replica(&self, shard: &Shard) -> Result<(), StartError> {
        if let Some(voter) = self.shared.local_replicas.remove(shard.id) {
            voter.end().await;
        }
        if let Some(slots) = self.slots_on_disk(shard)? {
            let mut batch = self.deletion(shard, slots);
            batch.delete(Table::Node, keys::node::replica(shard.id));
            delete_replica(shard.id, &self.stores, batch).await?;
            self.restart_feed(shard, 0).await;
            tracing::info!(shard = shard.id.0, "this node no longer votes on the shard");
        }
        Ok(())
    }

    /// Restarts replicas whose election timeouts no longer suit their voters, for example because
    /// those are now in other regions. The replicas keep their data. Leaders restart last, and hand
    /// their leadership over first.
    pub(super) async fn restart_mistimed(&self, placement: &Placement) -> Result<(), StartError> {
        let mut late = self.shared.local_replicas.all();
        late.retain(|voter| self.is_mistimed(&voter.raft, voter.id));
        late.sort_by_key(|voter| voter.raft.status().is_leader);
        for voter in late {
            let Some(shard) = placement.shard(voter.id) else {
                continue;
            };
            self.hand_over(voter.id, &voter.raft).await;
            self.shared.local_replicas.remove(voter.id);
            voter.end().await;
            self.start_voter(shard).await?;
            if let Some(restarted) = self.shared.local_replicas.get(shard.id) {
                restarted.raft.keep_log_after(voter.raft.log_kept_after());
            }
            tracing::info!(
                shard = shard.id.0,
                across_regions = placement.is_across_regions(shard),
                "restarted the replica with other election timeouts"
            );
        }
        Ok(())
    }

    /// Whether a replica's election timeouts do not suit the regions or the disks of its voters.
    pub(super) fn is_mistimed(&self, raft: &RaftShard, shard: ShardId) -> bool {
        raft.lease() != self.raft_options(shard).election_max
    }

    /// Hands leadership over before a replica restarts, unless the node stops and must not wait.
    pub(super) async fn hand_over(&self, shard: ShardId, raft: &RaftShard) {
        let handed = succession::hand_over(&self.shared.view, shard, raft);
        self.ending.run_until_cancelled(handed).await;
    }

    /// Spawns a task that is dropped, without another poll, when `stop` is cancelled.
    pub(crate) fn spawn_until(
        &self,
        stop: &CancellationToken,
        task: impl Future<Output = ()> + Send + 'static,
    ) {
        let stop = stop.clone();
        self.tasks.spawn(async move {
            tokio::select! {
                biased;
                () = stop.cancelled() => {}
                () = task => {}
            }
        });
    }

    pub(super) fn write_durably(&self, batch: Batch) -> Result<(), StoreError> {
        self.shared.store.write(batch)?;
        self.shared.store.sync()
    }

    /// Tells the nodes that follow the shard through this node that its state was replaced, so that
    /// they compare their replicas with it.
    pub(super) async fn restart_feed(&self, shard: &Shard, version: u64) {
        if let Some(feed) = self.shared.feeds.get(shard.id) {
            let replaced = Applied {
                version,
                replaced: true,
                ..Applied::default()
            };
            // Sending fails only when the node stops.
            let _ = feed.sink().send(replaced).await;
        }
    }

    /// Starts a replica on its stored state, with its change feed and the tasks that work while it
    /// leads.
    async fn start_voter(&self, shard: &Shard) -> Result<(), StartError> {
        let held = self.slots_on_disk(shard)?;
        let slots = match held {
            Some(slots) => slots,
            None => self.initial_slots(shard)?,
        };
        let apply = ChatMachine::open(
            ShardConfig {
                shard: shard.id,
                region: shard.region,
                slots,
                generation: shard.generation,
                cluster: self.shared.cluster,
                digest_key: digest_key(&self.shared.cluster),
            },
            Arc::clone(&self.shared.store) as Arc<dyn folkmoot_storage::Read>,
        )?;
        let applied = apply.applied_index();
        let is_upgraded = folkmoot_chat::applied(&*self.shared.store, shard.id)?
            .is_some_and(|stored| stored.apply_version < version::APPLY);
        let extent = Arc::new(SlotOwnership::new(
            slots,
            held.is_some(),
            Arc::clone(&self.shared.view),
        ));
        let known = self.shared.feeds.get(shard.id).is_some();
        let kept = Shard {
            slots,
            ..shard.clone()
        };
        let feed = self.shared.feeds.start(&kept, applied)?;
        if known {
            self.restart_feed(shard, applied).await;
        }
        let chains = Arc::new(SnapshotVerifier {
            cluster: self.shared.cluster,
            damaged: Arc::clone(&self.shared.reads.damaged),
            keeps: ReplicaSlots {
                shard: shard.id,
                made: shard.made,
                extent: Arc::clone(&extent),
            },
        });
        let directory = self.directory_of(shard);
        let machine = ShardMachine::new(
            apply,
            shard.clone(),
            directory,
            chains,
            Arc::clone(&extent),
            feed.sink(),
        );
        let work = machine.leader_work();
        let mut options = self.raft_options(shard.id);
        // Only the first voters create the Raft group.
        options.bootstrap &= shard.may_be_new();
        // An empty replica must not replay entries from before a split.
        options.snapshot_first = shard.parent.is_some() || slots != shard.made;
        let raft = RaftShard::start(
            shard.id,
            self.shared.me,
            &shard.voters,
            self.stores.clone(),
            Box::new(machine),
            Arc::clone(&self.heartbeat),
            options,
        )
        .await?;
        let stop = self.stop.child_token();
        let leadership = self.watch_replica(&raft, stop.clone());
        let stamps = Arc::clone(&self.shared.stamps);
        let (reads, view) = (
            Arc::clone(&self.shared.reads),
            Arc::clone(&self.shared.view),
        );
        let keys = Box::new(move |group: &_| reads.group_keys(&view.place_of(group)));
        let voter = LocalReplica::start(
            shard.id,
            raft,
            leadership,
            extent,
            stamps,
            (Arc::clone(&self.shared.store), keys),
            stop.clone(),
        );
        let outbox = Outbox {
            voter: voter.clone(),
            added: work.outbox.subscribe(),
            awaited: Arc::default(),
            shared: Arc::clone(&self.shared),
        };
        let ledger_tasks = LedgerTasks {
            shared: Arc::clone(&self.shared),
            ledger: Arc::clone(&self.ledger),
            port: Arc::clone(&self.sweeper.port),
        };
        let ledger_tasks = self.tasks_of(&voter, work.dues.subscribe(), ledger_tasks);
        let port = Arc::clone(&self.sweeper.port);
        let reports = self.tasks_of(&voter, work.dues.subscribe(), RuleReports { port });
        let sweeper = Arc::clone(&self.sweeper);
        let sweeps = sweeper.run(voter.clone(), work.dues.subscribe());
        let events = EventStream {
            voter: voter.clone(),
            region: shard.region,
            feed: feed.clone(),
            shared: Arc::clone(&self.shared),
            consumers: Arc::clone(&self.consumers),
            progress: Arc::clone(&self.events),
        };
        let mover = self.voter_change(shard.id, &voter.raft);
        let collector = TombstoneGc {
            voter: voter.clone(),
            shared: Arc::clone(&self.shared),
        };
        let cuts = Cuts {
            voter: voter.clone(),
            deadlines: work.deadlines.clone(),
            shared: Arc::clone(&self.shared),
            consumers: Arc::clone(&self.consumers),
            progress: Arc::clone(&self.cuts),
            blocking: Arc::clone(&self.blocking),
        };
        let raiser = VersionRaiser {
            voter: voter.clone(),
            shared: Arc::clone(&self.shared),
        };
        let rehomer = Rehomer {
            voter: voter.clone(),
            has_moves: work.has_moves.subscribe(),
            outbox_awaited: Arc::clone(&outbox.awaited),
            shared: Arc::clone(&self.shared),
            announced: Default::default(),
        };
        let splitter = Splitter {
            voter: voter.clone(),
            outbox_awaited: Arc::clone(&outbox.awaited),
            shared: Arc::clone(&self.shared),
        };
        self.shared.local_replicas.insert(voter);
        self.spawn_until(&stop, splitter.run());
        self.spawn_until(&stop, collector.run());
        self.spawn_until(&stop, Archiver::new(&cuts, &self.shared).run());
        self.tasks.spawn(cuts.run(stop.clone()));
        self.spawn_until(&stop, raiser.run());
        self.spawn_until(&stop, rehomer.run());
        self.spawn_until(&stop, outbox.run());
        self.spawn_until(&stop, ledger_tasks.run());
        self.spawn_until(&stop, reports.run());
        self.spawn_until(&stop, sweeps);
        self.spawn_until(&stop, Arc::new(events).run());
        match is_upgraded {
            true => self.spawn_until(&stop, mover.run_after_upgrade()),
            false => self.spawn_until(&stop, mover.run()),
        }
        Ok(())
    }

    /// Builds the loop that runs one kind of a leader's timed tasks with `work`. `added` changes
    /// when there may be new tasks.
    fn tasks_of<W>(&self, voter: &LocalReplica, added: watch::Receiver<u64>, work: W) -> Tasks<W> {
        Tasks {
            voter: voter.clone(),
            added,
            shared: Arc::clone(&self.shared),
            work,
        }
    }

    /// The initial slots of an empty replica. During a split, the replica may have to apply the
    /// split itself, so it starts with the slots from before the split. If the new shard is already
    /// on this node, it starts with the slots from after the split.
    fn initial_slots(&self, shard: &Shard) -> Result<Slots, StartError> {
        let child = shard
            .child
            .map(|child| has_replica(child, self.stores.stored()));
        Ok(match child.transpose()? {
            Some(false) => shard.slots,
            _ => shard.own,
        })
    }

    /// The slots of a stored replica; `None`: this node has none.
    fn slots_on_disk(&self, shard: &Shard) -> Result<Option<Slots>, StartError> {
        if !has_replica(shard.id, self.stores.stored())? {
            return Ok(None);
        }
        // While a snapshot is being installed, the stored slots are already those of the snapshot,
        // but the replica must still delete the slots that it had before.
        if is_installing(shard.id, &*self.shared.store)? {
            return Ok(Some(shard.made));
        }
        Ok(Some(
            slots_held(&*self.shared.store, shard.id)?.unwrap_or(shard.made),
        ))
    }

    /// Whether this node may start a replica or a follower of the shard. It may not while a local
    /// replica or follower of another shard still holds some of the shard's slots.
    ///
    /// A follower holds the slots that its upstream reported, or else those of the placement.
    pub(super) fn has_free_slots(&self, shard: &Shard) -> Result<bool, StartError> {
        // Only a split causes overlaps, and a stored replica already holds its slots.
        if !shard.was_split() || has_replica(shard.id, self.stores.stored())? {
            return Ok(true);
        }
        let placement = self.shared.view.placement();
        for other in placement.shards() {
            if other.id == shard.id || other.region != shard.region {
                continue;
            }
            let keeps = match self.shared.local_replicas.get(other.id) {
                Some(voter) => Some(voter.extent.slots()),
                None => self.slots_on_disk(other)?,
            };
            let follower = self
                .shared
                .followers
                .get(other.id)
                .map(|follower| follower.slots);
            let mut kept = keeps.into_iter().chain(follower);
            if safeguard!(SplitApplied, kept.any(|kept| overlap(kept, shard.own))) {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

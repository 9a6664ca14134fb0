//! Starts and stops the replicas and followers of this node, so that they match the
//! placement.

mod abroad;
mod lost_shards;
mod meta_replica;
mod replicas;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_chat::rows::digest_key;
use folkmoot_consensus::{
    LinkError, Mark, RaftLink, RaftOptions, RaftShard, SharedHeartbeat, Stores,
};
use folkmoot_ports::events::Consumers;
use folkmoot_ports::ledger::Ledger;
use folkmoot_replication::follow::follower::{Config as FollowerConfig, Follower};
use folkmoot_replication::placement::Shard;
use folkmoot_replication::reconcile::RowSums;
use folkmoot_wire::proto::{RaftMessage, node_reply, node_request};
use folkmoot_wire::{Code, NodeId, RegionId, ShardId};
use tokio::sync::{Mutex, mpsc};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::deps::StartError;
use crate::environment::Blocking;
use crate::follow::follow_stream::FollowStreams;
use crate::follow::follower::{self, FollowParts};
use crate::health::peer_progress::PeerProgress;
use crate::health::vote_eligibility::VoteEligibility;
use crate::leader::cuts::CutProgress;
use crate::leader::event_stream::EventProgress;
use crate::leader::sweep::Sweeper;
use crate::leader::voter_change::timing;
use crate::peers::rpc_client::{Class, RpcClient};
use crate::replica::change_feed::Applied;
use crate::replica::leader_watch::LeaderWatch;
use crate::resubscriber::Resubscriber;
use crate::shared::Shared;

use abroad::CopiesAbroad;

/// Starts and stops replicas and followers.
pub struct Reconciler {
    pub(crate) shared: Arc<Shared>,
    /// Whether followers replicate every group in full, and not only the groups that are wanted.
    pub(crate) follow_all: bool,
    /// Maximum number of missing entries of a group that a follower fetches, unless `follow_all` is
    /// set. If it lacks more, it restarts with the newest entries.
    pub(crate) catch_up: u64,
    /// The regions whose data this node may not keep on disk because of their jurisdiction, each
    /// with where this node has its copies now.
    pub(crate) abroad: parking_lot::Mutex<BTreeMap<RegionId, CopiesAbroad>>,
    pub(crate) cuts: Arc<CutProgress>,
    pub(crate) blocking: Arc<dyn Blocking>,
    pub(crate) raft: RaftOptions,
    pub(crate) heartbeat: Arc<SharedHeartbeat>,
    pub(crate) links: Arc<FollowStreams>,
    pub(crate) vote_eligibility: Arc<VoteEligibility>,
    pub(crate) resubscriber: Arc<Resubscriber>,
    pub(crate) ledger: Arc<dyn Ledger>,
    pub(crate) sweeper: Arc<Sweeper>,
    pub(crate) consumers: Arc<Consumers>,
    pub(crate) events: Arc<EventProgress>,
    /// The cache of row summaries, with which followers find out which of their rows differ.
    pub(crate) sums: Arc<RowSums>,
    /// The journal and the store, as the replicas use them.
    pub(crate) stores: Stores,
    pub(crate) tasks: TaskTracker,
    pub(crate) stop: CancellationToken,
    /// Reports failures after which this node must stop.
    pub(crate) fatal: mpsc::Sender<String>,
    /// Whether the reconciler has shut down, so that no more replicas start. The lock is held while
    /// replicas start and stop.
    pub(crate) ended: Mutex<bool>,
    /// Cancelled when the node stops. The task that holds the `ended` lock must then finish
    /// quickly.
    pub(crate) ending: CancellationToken,
}

impl Reconciler {
    fn raft_options(&self, shard: ShardId) -> RaftOptions {
        let seed = self.raft.seed ^ (u64::from(shard.0) << 32) ^ u64::from(self.shared.me.0);
        let placement = self.shared.view.placement();
        let options = match placement.shard(shard) {
            Some(shard) => timing(&self.raft, &self.shared.view, &placement, shard),
            None => self.raft.clone(),
        };
        options.with_seed(seed)
    }

    /// Runs until the node stops.
    pub async fn run(self: Arc<Self>) {
        let mut changed = self.shared.view.watch();
        let mut kept = 0;
        loop {
            if let Err(error) = self.reconcile().await {
                tracing::error!(%error, "this node stops: a replica or a follower did not start");
                let _ = self.fatal.send(error.to_string()).await;
                return;
            }
            let meta = Arc::clone(self.shared.view.placement().state());
            if self.shared.meta.raft().is_some() && meta.version > kept {
                if let Err(error) = self.shared.meta.keep_current() {
                    let _ = self.fatal.send(error.to_string()).await;
                    return;
                }
                kept = meta.version;
            }
            tokio::select! {
                biased;
                () = self.stop.cancelled() => return,
                changed = changed.changed() => if changed.is_err() { return },
            }
        }
    }

    /// Starts and stops replicas and followers once.
    ///
    /// # Errors
    /// When the store fails, or a replica does not start.
    pub async fn reconcile(&self) -> Result<(), StartError> {
        let ended = self.ended.lock().await;
        if *ended {
            return Ok(());
        }
        let placement = self.shared.view.placement();
        self.reconcile_meta(&placement).await?;
        self.drop_lost_shards(&placement).await?;
        self.reconcile_abroad(&placement).await?;
        self.restart_mistimed(&placement).await?;
        for shard in placement.shards() {
            self.shrink_follower(shard).await?;
            if let Some(parent) = shard.parent {
                self.shared.leases.inherit(shard.id, parent);
            }
        }
        for shard in placement.shards() {
            match self.should_have_replica(shard)? {
                true if self.shared.local_replicas.get(shard.id).is_none()
                    && self.vote_eligibility.may_begin(shard)
                    && self.has_free_slots(shard)? =>
                {
                    self.start_replica(shard).await?;
                }
                false
                    if self.shared.followers.get(shard.id).is_none()
                        && self.has_free_slots(shard)? =>
                {
                    self.remove_replica(shard).await?;
                    self.start_follower(shard).await?;
                }
                _ => {}
            }
        }
        // The last replica of a region may have gone just now.
        self.reconcile_abroad(&placement).await?;
        for lost in &placement.state().given_up {
            let wanted = self.shared.followers.wanted(ShardId(lost.id));
            self.resubscriber.follow(wanted);
        }
        for shard in placement.shards().filter(|shard| shard.was_split()) {
            let follower = self.shared.followers.get(shard.id);
            let slots = follower.map_or(shard.slots, |follower| follower.slots);
            self.resubscriber.slots_changed(shard.id, slots);
        }
        Ok(())
    }

    /// Restarts the follower of a shard that lost slots: another replica or follower
    /// will write these slots.
    async fn shrink_follower(&self, shard: &Shard) -> Result<(), StartError> {
        let Some(follower) = self.shared.followers.get(shard.id) else {
            return Ok(());
        };
        let slots = follower.should_follow(shard.slots);
        if slots == follower.slots {
            return Ok(());
        }
        self.shared.followers.remove(shard.id);
        follower.end().await;
        let fewer = Shard {
            slots,
            ..shard.clone()
        };
        self.start_follower(&fewer).await?;
        // The remaining groups are unaffected, so the new follower may answer reads for them as
        // before.
        if let Some(new) = self.shared.followers.get(shard.id) {
            for (group, version) in follower.min_read_versions() {
                new.allow_reads_from(&group, version);
            }
        }
        Ok(())
    }

    /// Watches a replica: its leadership, and its failure. A failed replica stops the
    /// node, because it would no longer answer while the other voters still count it.
    fn watch_replica(&self, raft: &Arc<RaftShard>, stop: CancellationToken) -> Arc<LeaderWatch> {
        let (mut failed, fatal) = (raft.failed(), self.fatal.clone());
        let leadership = Arc::<LeaderWatch>::default();
        let view = Arc::clone(&self.shared.view);
        let watch =
            Arc::clone(&leadership).run(self.shared.me, Arc::clone(raft), view, stop.clone());
        self.tasks.spawn(watch);
        self.tasks.spawn(async move {
            let why = tokio::select! {
                biased;
                () = stop.cancelled() => return,
                failed = failed.wait_for(Option::is_some) => match failed {
                    Ok(why) => why.clone().unwrap_or_default(),
                    Err(_) => return,
                },
            };
            let _ = fatal.send(why).await;
        });
        leadership
    }

    async fn start_follower(&self, shard: &Shard) -> Result<(), StartError> {
        let (all_groups, memory) = (self.follows_all_of(shard.region), &self.shared.memory);
        let follower = Follower::open(
            FollowerConfig {
                shard: shard.id,
                region: shard.region,
                slots: shard.slots,
                cluster: self.shared.cluster,
                digest_key: digest_key(&self.shared.cluster),
                all_groups,
                catch_up: self.catch_up,
            },
            Arc::clone(&self.shared.store) as Arc<dyn folkmoot_storage::Read>,
            Arc::clone(&self.sums),
        )?;
        let feed = self.shared.feeds.start(shard, follower.watermark())?;
        // Tell the feed the current slots, because it may have started before a split.
        let has = Applied {
            slots: Some(shard.slots),
            source: Some(follower.source()),
            ..Applied::default()
        };
        // Sending fails only when the node stops.
        let _ = feed.sink().send(has).await;
        let handle = follower::start(FollowParts {
            shard: shard.clone(),
            follower,
            all_groups,
            feed,
            store: Arc::clone(&self.shared.store),
            memory: memory.keeps(shard.region).then(|| Arc::clone(memory)),
            peers: Arc::clone(&self.shared.peers),
            local_replicas: Arc::clone(&self.shared.local_replicas),
            links: Arc::clone(&self.links),
            view: Arc::clone(&self.shared.view),
            stop: self.stop.child_token(),
            fatal: self.fatal.clone(),
        });
        self.shared.followers.insert(shard.id, handle.clone());
        // Sessions may have active groups already.
        let wanted = self.shared.followers.wanted(shard.id);
        for group in &wanted {
            handle.want(*group).await;
        }
        // Find out again which version the local replica of each group needs before it answers
        // reads.
        self.resubscriber.follow(wanted);
        Ok(())
    }

    /// Stops all replicas. None starts afterwards.
    pub async fn end(&self) {
        self.ending.cancel();
        *self.ended.lock().await = true;
        for voter in self.shared.local_replicas.all() {
            voter.end().await;
        }
        self.end_meta().await;
    }
}

/// Sends the messages of consensus as calls to the other nodes.
pub(crate) struct PeerRaftLink {
    pub(crate) peers: Arc<RpcClient>,
    pub(crate) progress: Arc<PeerProgress>,
}

#[async_trait]
impl RaftLink for PeerRaftLink {
    fn saw(&self, of: NodeId, shard: ShardId, mark: Mark) {
        self.progress.saw(of, shard, mark);
    }

    async fn call(
        &self,
        to: NodeId,
        message: RaftMessage,
        deadline: Duration,
    ) -> Result<RaftMessage, LinkError> {
        let request = node_request::Request::Raft(message);
        match self.peers.call(to, Class::Raft, request, deadline).await {
            Ok(node_reply::Reply::Raft(message)) => Ok(message),
            Ok(_) => Err(LinkError::Broken("an unexpected kind of answer".into())),
            Err(fault) if fault.code == Code::Deadline => Err(LinkError::Timeout(deadline)),
            Err(fault) if fault.code == Code::Unavailable => Err(LinkError::Unreachable(to)),
            Err(fault) => Err(LinkError::Broken(fault.to_string())),
        }
    }
}

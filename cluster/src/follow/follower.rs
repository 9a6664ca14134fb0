//! Follows a shard without a vote. This driver of the follower core chooses the upstream, keeps the
//! stream open, writes what it receives, and fetches what is missing. The *upstream* is the node
//! from which this one receives the shard. Of a group that is wanted *in full*, the follower gets
//! the entries and rows, and not only the *head* (the summary of its state).

mod names;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::ApplyError;
use folkmoot_replication::follow::follower::{Entries, Event, Fetch, Follower, Output};
use folkmoot_replication::placement::Shard;
use folkmoot_replication::relay::{Upstream, upstream};
use folkmoot_storage::{MemoryRegions, Store};
use folkmoot_wire::proto::{
    FetchLog, FollowUpdate, Propose, ReconcileRows, SlotRange, node_reply, node_request,
};
use folkmoot_wire::{Code, GroupId, NodeId, ShardId, Slot, limits};
use tokio::sync::{mpsc, watch};
use tokio::task::yield_now;
use tokio::time::{Instant, interval, sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::follow::follow_stream::{FollowStreams, Subscription};
use crate::follow::followers::{FollowChange, FollowHandle, FollowStatus};
use crate::peers::rpc_client::{Class, RpcClient};
use crate::replica::change_feed::{Applied, FeedHandle};
use crate::replica::leader_search::ask_leader;
use crate::replica::local_replica::LocalReplicas;
use crate::replica::proposal_batcher::NotDone;
use crate::replica::slot_ownership::SlotOwnership;
use crate::view::ClusterView;

/// Pause between two attempts to follow.
const RETRY_PAUSE: Duration = Duration::from_millis(300);
/// Interval at which failed fetches are repeated.
const FETCH_RETRY: Duration = Duration::from_secs(1);
/// Capacity of the queues for fetch results and for [`FollowChange`] requests. A full queue makes
/// its senders wait.
const QUEUE: usize = 256;

/// The parts that a follower needs.
pub struct FollowParts {
    /// The shard to follow.
    pub shard: Shard,
    /// The follower core.
    pub follower: Follower,
    /// Whether it follows every group in full.
    pub all_groups: bool,
    /// The change feed of the shard on this node.
    pub feed: FeedHandle,
    /// The store of this node.
    pub store: Arc<dyn Store>,
    /// The layer of `store` that has the groups of this shard, if they are in memory.
    pub memory: Option<Arc<MemoryRegions>>,
    /// Calls other nodes.
    pub peers: Arc<RpcClient>,
    /// The replicas of this node.
    pub local_replicas: Arc<LocalReplicas>,
    /// The streams from the upstreams.
    pub links: Arc<FollowStreams>,
    /// The view of the cluster.
    pub view: Arc<ClusterView>,
    /// Stops the follower.
    pub stop: CancellationToken,
    /// Receives the error when the store fails. The node then stops.
    pub fatal: mpsc::Sender<String>,
}

/// Starts a follower.
#[must_use]
pub fn start(parts: FollowParts) -> FollowHandle {
    let (change_queue, wished) = mpsc::channel(QUEUE);
    let (status, watch) = watch::channel(FollowStatus {
        watermark: parts.follower.watermark(),
        ..FollowStatus::default()
    });
    let stop = parts.stop.clone();
    let tasks = TaskTracker::new();
    let upstream_slots = Arc::new(SlotOwnership::new(
        parts.shard.slots,
        true,
        Arc::clone(&parts.view),
    ));
    let handle = FollowHandle {
        change_queue,
        status: watch,
        slots: parts.shard.slots,
        upstream_slots: Arc::clone(&upstream_slots),
        all_groups: parts.all_groups,
        wanted: Arc::default(),
        stop: stop.clone(),
        tasks: tasks.clone(),
    };
    let (answers, answered) = mpsc::channel(QUEUE);
    let fatal = parts.fatal.clone();
    let task = FollowTask {
        parts,
        requests: handle.clone(),
        upstream_slots,
        status,
        answers,
        upstream: None,
        is_naming: false,
        avoided: AvoidedUpstreams::default(),
        own: BTreeSet::new(),
        relayed: BTreeSet::new(),
        more: false,
        last_eviction: Instant::now(),
    };
    tasks.spawn(async move {
        let run = task.run(wished, answered);
        tokio::select! {
            biased;
            () = stop.cancelled() => {}
            result = run => if let Err(error) = result {
                let _ = fatal.send(error.to_string()).await;
            }
        }
    });
    handle
}

struct FollowTask {
    parts: FollowParts,
    /// The handle of this follower, which has the groups that this node currently wants in full.
    requests: FollowHandle,
    /// The followed slots that the upstream still has.
    upstream_slots: Arc<SlotOwnership>,
    status: watch::Sender<FollowStatus>,
    /// Carries the results of fetches back to this task.
    answers: mpsc::Sender<Event>,
    upstream: Option<NodeId>,
    /// Whether the subscription asks only for the heads of the groups that it names, instead of all
    /// heads.
    is_naming: bool,
    avoided: AvoidedUpstreams,
    /// The groups that the edge of this node wants in full.
    own: BTreeSet<GroupId>,
    /// The groups that are wanted in full by the nodes that follow the shard through this one.
    relayed: BTreeSet<GroupId>,
    /// Whether the follower core has more work, and must be called again without new input.
    more: bool,
    /// When the follower last freed memory.
    last_eviction: Instant,
}

/// Why a subscription ended.
enum StreamEnd {
    /// The stream broke or timed out.
    Broken,
    /// Another upstream, or another kind of subscription, is better now.
    Moved,
}

/// The inputs to the choice of an upstream whose changes the view does not announce, so that they
/// must be polled.
#[derive(Clone, Copy, PartialEq, Eq)]
struct PolledInputs {
    /// Whether another node follows this one. If a change went unnoticed, two nodes could follow
    /// each other forever.
    relaying: bool,
    leader: Option<NodeId>,
    /// The number of avoided nodes, which only falls while a stream is open.
    avoided: usize,
}

impl FollowTask {
    async fn run(
        mut self,
        mut change_queue: mpsc::Receiver<FollowChange>,
        mut answers: mpsc::Receiver<Event>,
    ) -> Result<(), ApplyError> {
        loop {
            if let Some(node) = self.choose(self.polled_inputs())
                && let Some(subscription) = self.connect(node).await
            {
                self.upstream = Some(node);
                self.status.send_modify(|status| {
                    status.upstream = Some(node);
                    status.streams += 1;
                });
                let end = self
                    .stream(subscription, &mut change_queue, &mut answers)
                    .await?;
                self.upstream = None;
                self.status.send_modify(|status| status.upstream = None);
                if matches!(end, StreamEnd::Moved) {
                    continue;
                }
            }
            self.wait(&mut change_queue, &mut answers).await?;
        }
    }

    /// Pauses before the next attempt to connect. [`FollowChange`] requests are still handled: the
    /// next upstream learns all of them when the stream opens.
    async fn wait(
        &mut self,
        change_queue: &mut mpsc::Receiver<FollowChange>,
        answers: &mut mpsc::Receiver<Event>,
    ) -> Result<(), ApplyError> {
        let mut over = pin!(sleep(RETRY_PAUSE));
        loop {
            tokio::select! {
                biased;
                () = &mut over => return Ok(()),
                Some(event) = answers.recv() => self.handle(event).await?,
                Some(wish) = change_queue.recv() => {
                    self.apply_change(wish).await?;
                }
            }
        }
    }

    fn polled_inputs(&self) -> PolledInputs {
        let relaying = self.parts.feed.status().borrow().followers > 0;
        PolledInputs {
            relaying,
            leader: self.parts.view.leader(self.parts.shard.id),
            avoided: self.avoided.count(),
        }
    }

    /// The best upstream at present. `None` if no suitable node is alive, or none is needed.
    fn choose(&self, now: PolledInputs) -> Option<NodeId> {
        let me = self.parts.peers.me();
        let view = &self.parts.view;
        let placement = view.placement();
        // The voters may have changed since this follower started.
        let shard = placement.shard(self.parts.shard.id)?;
        self.avoided.choose(|may| {
            let chosen = upstream(
                me,
                shard,
                &placement,
                &|node| view.alive(node) && may(node),
                now.leader,
                now.relaying,
            );
            match chosen {
                Upstream::Voter(node) | Upstream::Relay(node) => Some(node),
                Upstream::Local | Upstream::Nobody => None,
            }
        })
    }

    async fn connect(&mut self, node: NodeId) -> Option<Subscription> {
        self.is_naming = self.may_name();
        let open = self.parts.follower.open_message(self.is_naming);
        let opening = self.parts.links.follow(node, open);
        let opened = timeout(limits::RPC_DEADLINE, opening).await;
        let subscription = opened.ok().and_then(Result::ok);
        match subscription {
            Some(_) => self.avoided.forget(node),
            None => self.avoided.add(node),
        }
        subscription
    }

    /// Handles pushes, fetch results and requests until the subscription breaks or must be
    /// replaced.
    async fn stream(
        &mut self,
        mut upstream: Subscription,
        change_queue: &mut mpsc::Receiver<FollowChange>,
        answers: &mut mpsc::Receiver<Event>,
    ) -> Result<StreamEnd, ApplyError> {
        let mut retry = interval(FETCH_RETRY);
        let mut changed = self.parts.view.watch();
        // Make the first tick choose the upstream again, because the view may have changed while
        // the stream opened.
        let mut chosen_with = None;
        let mut wanted = self.parts.feed.wanted();
        // First tell the upstream which groups other nodes already want.
        wanted.mark_changed();
        let Some(mut names) = self.send_all_names(&upstream).await else {
            return Ok(StreamEnd::Broken);
        };
        loop {
            tokio::select! {
                biased;
                Some(event) = answers.recv() => self.handle(event).await?,
                Some(changes) = names.recv() => {
                    if !self.send_names(&upstream, changes) {
                        return Ok(StreamEnd::Broken);
                    }
                }
                push = upstream.pushes.recv() => {
                    let Some(push) = push else { return Ok(StreamEnd::Broken) };
                    self.limit_slots(push.slots);
                    self.handle(Event::Push(push)).await?;
                }
                Some(wish) = change_queue.recv() => {
                    let update = self.apply_change(wish).await?;
                    if !send_update(&upstream, update) {
                        return Ok(StreamEnd::Broken);
                    }
                }
                Ok(()) = wanted.changed() => {
                    let now = wanted.borrow_and_update().clone();
                    let update = self.relay(now).await?;
                    if !send_update(&upstream, update) {
                        return Ok(StreamEnd::Broken);
                    }
                }
                _ = retry.tick() => {
                    let now = self.polled_inputs();
                    let has_changed = chosen_with.replace(now) != Some(now);
                    let has_better = has_changed && self.choose(now) != self.upstream;
                    if has_better || self.may_name() != self.is_naming {
                        return Ok(StreamEnd::Moved);
                    }
                    self.handle(Event::Tick).await?;
                    let update = self.evict().await?;
                    if !send_update(&upstream, update) {
                        return Ok(StreamEnd::Broken);
                    }
                }
                Ok(()) = changed.changed() => {
                    let now = self.polled_inputs();
                    chosen_with = Some(now);
                    if self.choose(now) != self.upstream {
                        return Ok(StreamEnd::Moved);
                    }
                }
                () = yield_now(), if self.more => self.handle(Event::Continue).await?,
            }
        }
    }

    /// Frees memory, if the shard is kept there and it is time to. Returns the update for the
    /// upstream, which may be empty. Only a follower with an upstream does this: during an outage,
    /// it could not fetch a deleted replica again.
    async fn evict(&mut self) -> Result<FollowUpdate, ApplyError> {
        let mut update = FollowUpdate::default();
        let Some(is_full) = self.parts.memory.as_ref().map(|memory| memory.is_full()) else {
            return Ok(update);
        };
        if !is_full && self.last_eviction.elapsed() < limits::abroad::EVICT_EVERY {
            return Ok(update);
        }
        self.last_eviction = Instant::now();
        // A full queue drops `FollowChange::Unwant`, and such a group would keep its memory.
        let mut closed: Vec<GroupId> = self.own.iter().copied().collect();
        closed.retain(|group| !self.requests.wants(group));
        closed.truncate(limits::NAMES_IN_FRAME);
        for group in closed {
            let unwanted = self.apply_change(FollowChange::Unwant(group)).await?;
            update.remove.extend(unwanted.remove);
        }
        self.handle(Event::Evict { is_full }).await?;
        Ok(update)
    }

    /// Narrows `upstream_slots` to the slots that the upstream reports, because it sends no changes
    /// for slots that it has lost. `upstream_slots` never grows: an upstream with more slots than
    /// before has not applied the split yet.
    fn limit_slots(&self, slots: Option<SlotRange>) {
        let (first, last) = self.upstream_slots.slots();
        let upto = slots.map_or(last, |slots| Slot(slots.to as u16));
        self.upstream_slots.set((first, last.min(upto)));
    }

    /// Passes an event to the core and acts on its output: writes the batch, publishes the pushes,
    /// updates the status and starts the fetches.
    async fn handle(&mut self, event: Event) -> Result<(), ApplyError> {
        let out = self.parts.follower.handle(event)?;
        let Output {
            source,
            batch,
            pushes,
            watermark,
            fetches,
            diverged,
            reconciled,
            gone,
            more,
        } = out;
        self.more = more;
        if !batch.is_empty() {
            self.parts.store.write(batch)?;
        }
        for group in &diverged {
            tracing::error!(
                shard = self.parts.shard.id.0, %group,
                "the local copy of this group does not match the log of its home: fetching a new copy"
            );
        }
        if !pushes.is_empty() || watermark.is_some() || source.is_some() {
            // Sending fails only when the node stops, because the feed has already stopped.
            let applied = Applied {
                pushes,
                version: watermark.unwrap_or(0),
                source,
                ..Applied::default()
            };
            let _ = self.parts.feed.sink().send(applied).await;
        }
        for session in &reconciled {
            tracing::debug!(
                shard = self.parts.shard.id.0, group = %session.group, rows = session.rows,
                answers = session.answers, bytes = session.bytes, "reconciled the rows of a group"
            );
            if session.wrong > 0 {
                tracing::warn!(
                    shard = self.parts.shard.id.0, group = %session.group, wrong = session.wrong,
                    "replaced rows of the local copy that differed from its home"
                );
            }
            self.status.send_modify(|status| status.rows.add(session));
        }
        if watermark.is_some() || !diverged.is_empty() || gone > 0 {
            self.status.send_modify(|status| {
                status.watermark = watermark.unwrap_or(status.watermark);
                status.diverged += diverged.len() as u64;
                status.gone += gone;
            });
        }
        for fetch in fetches {
            self.fetch(fetch);
        }
        Ok(())
    }
}

/// Sends an update to the upstream, unless it is empty. Returns false when the stream has
/// ended.
fn send_update(upstream: &Subscription, update: FollowUpdate) -> bool {
    let nothing = update.add.is_empty() && update.remove.is_empty();
    nothing || upstream.update(update).is_ok()
}

/// How long a node is avoided as an upstream after a failure. Each attempt to reach a node that
/// does not answer stalls the follower for seconds.
const AVOID_TIME: Duration = Duration::from_secs(600);

/// Nodes that could not be followed recently, each with the time of the failure. Gossip may still
/// report them as alive: the connection between two nodes can be broken while all others work.
#[derive(Default)]
pub(crate) struct AvoidedUpstreams(BTreeMap<NodeId, Instant>);

impl AvoidedUpstreams {
    /// Remembers that a node could not be reached.
    pub(crate) fn add(&mut self, node: NodeId) {
        self.0.retain(|_, since| since.elapsed() < AVOID_TIME);
        self.0.insert(node, Instant::now());
    }

    /// Forgets the failure, because the node answers again.
    pub(crate) fn forget(&mut self, node: NodeId) {
        self.0.remove(&node);
    }

    fn count(&self) -> usize {
        let times = self.0.values();
        times.filter(|since| since.elapsed() < AVOID_TIME).count()
    }

    /// Lets `best` choose among the nodes that are not avoided, or among all nodes when this
    /// gives none.
    pub(crate) fn choose<T>(
        &self,
        best: impl Fn(&dyn Fn(NodeId) -> bool) -> Option<T>,
    ) -> Option<T> {
        let is_avoided = |node| {
            self.0
                .get(&node)
                .is_some_and(|since| since.elapsed() < AVOID_TIME)
        };
        best(&|node| !is_avoided(node)).or_else(|| best(&|_| true))
    }
}

impl FollowTask {
    /// Sends a request. Its answer arrives as an event.
    pub(crate) fn fetch(&self, fetch: Fetch) {
        let (peers, answers) = (Arc::clone(&self.parts.peers), self.answers.clone());
        let shard = self.parts.shard.id;
        let (local_replicas, view) = (
            Arc::clone(&self.parts.local_replicas),
            Arc::clone(&self.parts.view),
        );
        let upstream = self.upstream;
        tokio::spawn(async move {
            let node = match fetch {
                Fetch::Log {
                    entries: Entries::OfVoter(_),
                    ..
                } => view.voter(shard),
                Fetch::Rows {
                    of_leader: true, ..
                } => {
                    let confirm = |node| confirm_leader(&peers, node, shard);
                    let confirmed = ask_leader(&local_replicas, &view, shard, confirm).await;
                    confirmed.ok().map(|(leader, ())| leader)
                }
                _ => upstream,
            };
            let event = match node {
                Some(node) => ask(&peers, node, shard, &fetch).await,
                None => None,
            };
            let group = match fetch {
                Fetch::Log { group, .. } | Fetch::Rows { group, .. } => group,
            };
            let event = event.unwrap_or(Event::FetchFailed { group });
            let _ = answers.send(event).await;
        });
    }
}

/// Succeeds if a quorum confirms `node` as the leader. The node then has everything that was
/// committed before this call.
async fn confirm_leader(peers: &RpcClient, node: NodeId, shard: ShardId) -> Result<(), NotDone> {
    let request = node_request::Request::Propose(Propose {
        shard: shard.0,
        commands: Vec::new(),
    });
    let call = peers.call_living(node, Class::Live, request, limits::RPC_DEADLINE);
    match call.await.map_err(NotDone::Fault)? {
        node_reply::Reply::Outcomes(_) => Ok(()),
        node_reply::Reply::NotLeader(hint) => Err(NotDone::NotLeader(hint)),
        _ => Err(NotDone::Fault(Code::Internal.into())),
    }
}

/// Sends a fetch to `node`, and returns its answer as an event. `None` if the request fails.
async fn ask(peers: &RpcClient, node: NodeId, shard: ShardId, fetch: &Fetch) -> Option<Event> {
    let request = match fetch {
        Fetch::Log { group, entries } => {
            node_request::Request::FetchLog(log_request(*group, shard, *entries))
        }
        Fetch::Rows { asked, .. } => node_request::Request::ReconcileRows(ReconcileRows {
            shard: shard.0,
            ..asked.clone()
        }),
    };
    let reply = peers
        .call(node, Class::Bulk, request, limits::RPC_DEADLINE)
        .await;
    match (fetch, reply) {
        (Fetch::Log { group, .. }, Ok(node_reply::Reply::Log(slice))) => Some(Event::Log {
            group: *group,
            slice,
        }),
        (Fetch::Rows { group, .. }, Ok(node_reply::Reply::RowDiff(diff))) => Some(Event::Rows {
            group: *group,
            diff,
        }),
        _ => None,
    }
}

fn log_request(group: GroupId, shard: ShardId, entries: Entries) -> FetchLog {
    let (after, limit) = match entries {
        Entries::After(after) | Entries::OfVoter(after) => (after, limits::PAGE_ENTRIES),
        Entries::Newest(limit) => (0, limit),
    };
    FetchLog {
        group: group.to_bytes(),
        after,
        before: 0,
        limit,
        max_bytes: limits::PAGE_BYTES as u32,
        backward: matches!(entries, Entries::Newest(_)),
        as_voter: matches!(entries, Entries::OfVoter(_)),
        late: true,
        shard: shard.0,
        ..FetchLog::default()
    }
}

impl FollowTask {
    /// Applies a request of this node about a group. Returns the update for the upstream, which may
    /// be empty.
    pub(crate) async fn apply_change(
        &mut self,
        wish: FollowChange,
    ) -> Result<FollowUpdate, ApplyError> {
        let mut update = FollowUpdate::default();
        match wish {
            FollowChange::Want(group) => {
                if self.own.insert(group) && !self.relayed.contains(&group) {
                    self.want(group, &mut update).await?;
                }
            }
            FollowChange::Unwant(group) => {
                if self.own.remove(&group) && !self.relayed.contains(&group) {
                    self.unwant(group, &mut update).await?;
                }
            }
            FollowChange::Check(group, head) => self.handle(Event::Check { group, head }).await?,
        }
        Ok(update)
    }

    /// Sets the groups that the followers of this node want to `now`. This node must follow them in
    /// full itself to pass them on. Returns the update for the upstream, which may be empty.
    pub(crate) async fn relay(
        &mut self,
        now: BTreeSet<GroupId>,
    ) -> Result<FollowUpdate, ApplyError> {
        let mut update = FollowUpdate::default();
        let before = std::mem::replace(&mut self.relayed, now);
        if self.parts.all_groups {
            return Ok(update);
        }
        let (added, removed) = (&self.relayed - &before, &before - &self.relayed);
        for group in &added - &self.own {
            self.want(group, &mut update).await?;
        }
        for group in &removed - &self.own {
            self.unwant(group, &mut update).await?;
        }
        Ok(update)
    }

    async fn want(&mut self, group: GroupId, update: &mut FollowUpdate) -> Result<(), ApplyError> {
        update.add.push(group.to_bytes());
        let groups = vec![group];
        self.handle(Event::Want { groups }).await
    }

    async fn unwant(
        &mut self,
        group: GroupId,
        update: &mut FollowUpdate,
    ) -> Result<(), ApplyError> {
        update.remove.push(group.to_bytes());
        let groups = vec![group];
        self.handle(Event::Unwant { groups }).await
    }
}

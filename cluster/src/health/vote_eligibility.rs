//! Decides whether this node may vote. The node asks other nodes what they know of it, before its
//! replicas start and regularly afterwards.
//!
//! If the data folder was restored from an old backup, the node may have lost promises: the Raft
//! terms and entries that it has acknowledged. A replica then starts only after the other voters
//! have sent theirs. It copies the log from the leader, and neither votes for a shorter log nor
//! stands for election until it has caught up. If another process has started with this node's id,
//! this node stops.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_consensus::{
    Mark, RaftShard, Sequencer, Stores, adopt_promises, has_replica, promise,
};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_storage::{Batch, Table, keys};
use folkmoot_wire::proto::{self, PeerState, PeerStateRequest, node_reply, node_request};
use folkmoot_wire::{Code, Fault, NodeId, ShardId, limits};
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until};

use crate::deps::{StartError, Started, node_number, store_node_numbers};
use crate::health::peer_progress::PeerProgress;
use crate::health::rollback_detector::{Finding, Older, RollbackDetector};
use crate::peers::rpc_client::Class;
use crate::shared::Shared;

struct State {
    detector: RollbackDetector,
    /// The number of the start that found the data folder to be an old one, or 0 if none did.
    older: u64,
    /// Shards whose replicas may start or have started.
    cleared: BTreeSet<ShardId>,
    /// For each shard whose replica may not start yet, the nodes whose answers it needs.
    waiting: BTreeMap<ShardId, Vec<NodeId>>,
    /// The shards whose replicas have caught up after an old data folder was detected.
    caught_up: BTreeSet<ShardId>,
}

/// Decides whether the replicas of this node may vote.
pub struct VoteEligibility {
    shared: Arc<Shared>,
    stores: Stores,
    /// Receives an error after which the node must stop.
    fatal: mpsc::Sender<String>,
    pub progress: Arc<PeerProgress>,
    begun: Instant,
    /// Shards whose replicas were in the store at the start.
    stored_at_start: BTreeSet<ShardId>,
    state: Mutex<State>,
}

impl VoteEligibility {
    /// Reads the stored state. No replica may start yet.
    ///
    /// # Errors
    /// When the store fails.
    pub(crate) fn open(
        shared: Arc<Shared>,
        started: Started,
        stores: Stores,
        fatal: mpsc::Sender<String>,
    ) -> Result<Self, StartError> {
        let replaced = stores.state.get(Table::Node, keys::node::REPLACED)?;
        if replaced.is_some() {
            return Err(StartError::ReplacedBefore(shared.me));
        }
        let progress =
            PeerProgress::open(Arc::clone(&stores.state), Arc::clone(&stores.state_commit))?;
        let mut detector =
            RollbackDetector::new(shared.me, started.before, started.now, Duration::ZERO);
        let older = node_number(&*stores.state, keys::node::OLDER)?;
        if older > 0 {
            detector.mark_as_old(Older::Before, Duration::ZERO);
            let horizon = node_number(&*stores.state, &keys::node::horizon(older))?;
            if let Ok(first @ 1..) = u32::try_from(horizon) {
                detector.set_horizon(ShardId(first));
            }
        }
        let state = State {
            detector,
            older,
            cleared: BTreeSet::new(),
            waiting: BTreeMap::new(),
            caught_up: BTreeSet::new(),
        };
        let mut stored_at_start = BTreeSet::new();
        for shard in shared.view.placement().all_shards() {
            if has_replica(shard.id, stores.stored())? {
                stored_at_start.insert(shard.id);
            }
        }
        Ok(Self {
            progress: Arc::new(progress),
            begun: Instant::now(),
            stored_at_start,
            state: Mutex::new(state),
            shared,
            stores,
            fatal,
        })
    }

    /// Whether this node may have lost promises for a shard.
    fn may_lack_promises(&self, shard: ShardId) -> bool {
        let state = self.state.lock();
        state.detector.older().is_some() && !state.cleared.contains(&shard)
    }

    /// Asks other nodes until the node stops.
    pub async fn run(self: Arc<Self>) {
        loop {
            if let Err(error) = self.round().await {
                let _ = self.fatal.send(error.to_string()).await;
                return;
            }
            match self.is_settled() {
                true => sleep_until(self.shared.view.next_beat(limits::ASK_EVERY)).await,
                false => sleep(limits::ASK_SOON).await,
            }
        }
    }

    /// Whether no replica waits to start and, if the data folder was an old one, all replicas have
    /// caught up.
    fn is_settled(&self) -> bool {
        let state = self.state.lock();
        let caught_up = state.detector.older().is_none() || state.caught_up == state.cleared;
        caught_up && state.waiting.is_empty()
    }

    /// Asks the other nodes once, and allows each replica to start for which that is safe.
    async fn round(&self) -> Result<(), StartError> {
        let mine = self.own_shards();
        let shards: Vec<u32> = mine.iter().map(|shard| shard.id.0).collect();
        let mut asked: FuturesUnordered<_> = self
            .others(&self.shards_to_ask_about(&self.shared.view.placement()))
            .into_iter()
            .map(|node| self.ask(node, shards.clone()))
            .collect();
        self.allow_replicas(&mine).await?;
        while let Some((node, answer)) = asked.next().await {
            let Some(answer) = answer else { continue };
            self.handle_answer(node, answer).await?;
            self.fetch_placement(node).await;
            self.allow_replicas(&self.own_shards()).await?;
        }
        self.find_horizon()
    }

    /// Stores the horizon: the first shard id for which the old data folder no longer matters. This
    /// happens once all replicas have recovered their promises. Without it, two nodes that were
    /// both restored at some time would wait for each other on every new shard.
    fn find_horizon(&self) -> Result<(), StartError> {
        let placement = self.shared.view.placement();
        let witnessed = self.shards_to_ask_about(&placement);
        let mut state = self.state.lock();
        let mut mine = witnessed.iter().filter(|shard| self.has_to_ask(shard));
        let voters = witnessed.iter().flat_map(|shard| &shard.voters);
        let is_due = state.detector.lacks_horizon()
            && mine.all(|shard| state.cleared.contains(&shard.id))
            && state.detector.has_placement_from(voters.copied());
        if !is_due {
            return Ok(());
        }
        let first = placement.state().next_shard;
        let key = keys::node::horizon(state.older);
        store_node_numbers(&*self.stores.state, &[(&key[..], u64::from(first))])?;
        state.detector.set_horizon(ShardId(first));
        Ok(())
    }

    /// The shards for which this node must ask other nodes before its replica may start.
    fn own_shards(&self) -> Vec<Shard> {
        let placement = self.shared.view.placement();
        let mine = placement.all_shards();
        mine.filter(|shard| self.has_to_ask(shard))
            .cloned()
            .collect()
    }

    /// The shards whose voters this node asks. Until [`Self::find_horizon`] has succeeded for an
    /// old folder, they include the meta shard: this node's placement may be outdated and assign it
    /// no shards, and a single other node may have an old folder as well.
    fn shards_to_ask_about(&self, placement: &Placement) -> Vec<Shard> {
        let needs_meta = self.state.lock().detector.lacks_horizon();
        let is_witnessed =
            |shard: &&Shard| self.has_to_ask(shard) || (needs_meta && shard.id == ShardId::META);
        placement
            .all_shards()
            .filter(is_witnessed)
            .cloned()
            .collect()
    }

    /// The nodes to ask, starting with the other voters of this node's shards.
    fn others(&self, mine: &[Shard]) -> Vec<NodeId> {
        let placement = self.shared.view.placement();
        let voters = mine.iter().flat_map(|shard| shard.replicas.iter().copied());
        let mut others: Vec<NodeId> = voters.collect::<BTreeSet<_>>().into_iter().collect();
        let with_me = others.len();
        let rest = placement.nodes_with_votes().map(|(id, _)| id);
        let rest: Vec<NodeId> = rest.filter(|node| !others.contains(node)).collect();
        others.extend(rest);
        others.retain(|node| *node != self.shared.me);
        others.truncate(with_me.max(limits::ASK_PEERS));
        others
    }

    /// Asks `node` what it knows of this node, and for its promises for `shards`. Returns `node`
    /// with its answer, or with `None` if the call fails.
    async fn ask(&self, node: NodeId, shards: Vec<u32>) -> (NodeId, Option<PeerState>) {
        let (start, before) = {
            let detector = &self.state.lock().detector;
            (detector.start(), detector.before())
        };
        let asked = PeerStateRequest {
            start,
            shards,
            before,
        };
        let request = node_request::Request::PeerState(asked);
        let deadline = limits::ASK_DEADLINE;
        let answer = self.shared.peers.call(node, Class::Live, request, deadline);
        let answer = match answer.await {
            Ok(node_reply::Reply::PeerState(known)) => Some(known),
            _ => None,
        };
        (node, answer)
    }

    fn now(&self) -> Duration {
        self.begun.elapsed()
    }

    /// Processes another node's answer. An error means that this node must stop.
    async fn handle_answer(&self, from: NodeId, known: PeerState) -> Result<(), StartError> {
        let now = self.now();
        let found = {
            let detector = &mut self.state.lock().detector;
            detector.handle_answer(from, now, &known, |shard| self.own_mark(shard))
        };
        match found {
            None => Ok(()),
            Some(Finding::Replaced { by }) => self.stop_as_replaced(by),
            Some(Finding::Older(why)) => self.record_old_folder(why, now),
        }
    }

    /// Records on disk that this node must not start again, and returns the error that stops it.
    /// Otherwise the two processes with its id would stop each other in turn.
    fn stop_as_replaced(&self, by: NodeId) -> Result<(), StartError> {
        let mut batch = Batch::new();
        let name = Bytes::from_static(keys::node::REPLACED);
        batch.put(Table::Node, name, Bytes::from_static(&[1]));
        self.stores.state.write(batch)?;
        self.stores.state.sync()?;
        let node = self.shared.me;
        Err(StartError::Replaced { node, by })
    }

    /// Records on disk that the data folder is an old one. If this is a new finding and a replica
    /// may have started already, returns the error that stops the node.
    fn record_old_folder(&self, why: Older, now: Duration) -> Result<(), StartError> {
        let mut state = self.state.lock();
        let start = state.detector.start();
        if !state.detector.mark_as_old(why, now) {
            return self.store_start_numbers(start, state.older);
        }
        // This must be on disk before other nodes learn of this start. Afterwards nothing
        // else shows that the folder is an old one.
        self.store_start_numbers(start, start)?;
        state.older = start;
        tracing::error!(
            %why,
            "the data folder is older than what this node had: the node does not vote until it has caught up. Data that no other node has is lost"
        );
        let begun =
            !self.shared.local_replicas.all().is_empty() || self.shared.meta.raft().is_some();
        match begun || !state.cleared.is_empty() {
            true => Err(StartError::Older(why.to_string())),
            false => Ok(()),
        }
    }

    /// Writes to disk the number of this start, and that of the start that detected an old folder.
    fn store_start_numbers(&self, start: u64, older: u64) -> Result<(), StartError> {
        let numbers = [(keys::node::INCARNATION, start), (keys::node::OLDER, older)];
        Ok(store_node_numbers(&*self.stores.state, &numbers)?)
    }

    /// Allows replicas to start, where that is safe.
    async fn allow_replicas(&self, mine: &[Shard]) -> Result<(), StartError> {
        let mut new = false;
        for shard in mine {
            new |= self.allow_replica(shard).await?;
        }
        self.forget_gone(mine);
        self.log_caught_up();
        if new {
            self.shared.view.notify();
        }
        Ok(())
    }

    /// Allows the replica of a shard to start if that is safe, after recovering its lost promises
    /// if necessary. Returns true if this call has allowed a replica that is not running yet.
    async fn allow_replica(&self, shard: &Shard) -> Result<bool, StartError> {
        let id = shard.id;
        let (promises, older) = {
            let mut state = self.state.lock();
            let state = &mut *state;
            // A running replica needs no clearance: it was started as a new one, and already votes.
            if state.cleared.contains(&id) || self.replica(id).is_some() {
                state.cleared.insert(id);
                return Ok(false);
            }
            if state.older > 0
                && node_number(&*self.stores.state, &keys::node::remembered(id))? == state.older
            {
                state.detector.record_recovery(id);
            }
            let waits = self.awaited_nodes(&state.detector, shard);
            if waits.is_empty() {
                state.waiting.remove(&id);
                state.cleared.insert(id);
                return Ok(true);
            }
            if !state.detector.may_lack_promises(id) || state.detector.lacks_placement() {
                state.waiting.insert(id, waits);
                return Ok(false);
            }
            match state
                .detector
                .collect_promises(id, &state.detector.sources(shard))
            {
                Ok(promises) => (promises, state.older),
                Err(missing) => {
                    state.waiting.insert(id, missing);
                    return Ok(false);
                }
            }
        };
        let mut batch = Batch::new();
        let value = Bytes::copy_from_slice(&older.to_be_bytes());
        batch.put(Table::Node, keys::node::remembered(id), value);
        adopt_promises(id, self.shared.me, &self.stores, batch, &promises).await?;
        tracing::warn!(
            shard = id.0,
            "received the promises that this replica may have lost: it now catches up"
        );
        let mut state = self.state.lock();
        state.detector.record_recovery(id);
        state.waiting.remove(&id);
        state.cleared.insert(id);
        Ok(true)
    }

    /// Forgets shards on which this node no longer votes.
    fn forget_gone(&self, mine: &[Shard]) {
        let mut state = self.state.lock();
        let there = |shard: &ShardId| mine.iter().any(|mine| mine.id == *shard);
        state.waiting.retain(|shard, _| there(shard));
    }

    /// Logs once when a replica of an old folder has caught up.
    fn log_caught_up(&self) {
        let mut state = self.state.lock();
        if state.detector.older().is_none() {
            return;
        }
        let State {
            cleared, caught_up, ..
        } = &mut *state;
        for shard in cleared.iter() {
            let Some(raft) = self.replica(*shard) else {
                continue;
            };
            if !caught_up.contains(shard) && raft.missing_entry().is_none() {
                caught_up.insert(*shard);
                tracing::info!(shard = shard.0, "the replica has caught up");
            }
        }
    }
}

impl VoteEligibility {
    /// Whether the replica of a shard may start.
    #[must_use]
    pub fn may_begin(&self, shard: &Shard) -> bool {
        if !self.has_to_ask(shard) {
            return true;
        }
        // The placement may have changed since the caller read it.
        if self.shared.view.placement().shard(shard.id) != Some(shard) {
            return false;
        }
        let state = &mut *self.state.lock();
        // A new shard need not wait for the next round if all its voters have answered.
        let waits = self.awaited_nodes(&state.detector, shard);
        let asks = state.detector.may_lack_promises(shard.id) || !waits.is_empty();
        if !state.cleared.contains(&shard.id) && asks {
            return false;
        }
        state.waiting.remove(&shard.id);
        state.cleared.insert(shard.id);
        true
    }

    /// Whether this node has or had a replica of the shard, and there is another node to ask.
    pub(crate) fn has_to_ask(&self, shard: &Shard) -> bool {
        let me = self.shared.me;
        // An old folder may show this node as only about to become a voter, although it has become
        // one since.
        let has_part = shard.replicas.contains(&me) || self.stored_at_start.contains(&shard.id);
        has_part && !self.other_nodes().is_empty()
    }

    pub(crate) fn other_nodes(&self) -> Vec<NodeId> {
        let placement = self.shared.view.placement();
        let nodes = placement.nodes_with_votes().map(|(id, _)| id);
        nodes.filter(|node| *node != self.shared.me).collect()
    }

    /// The nodes whose answers the replica of a shard needs.
    pub(crate) fn awaited_nodes(&self, detector: &RollbackDetector, shard: &Shard) -> Vec<NodeId> {
        if detector.older().is_some() || shard.voters == [self.shared.me] {
            let others = detector.waits_for_others(shard.id, &self.other_nodes(), self.now());
            if !others.is_empty() {
                return others;
            }
        }
        detector.waits_for(shard.id, &shard.voters, self.now())
    }

    /// Fetches the placement from the node `from`, if this node has an old folder and still needs
    /// it.
    pub(crate) async fn fetch_placement(&self, from: NodeId) {
        let is_needed = {
            let detector = &self.state.lock().detector;
            detector.lacks_placement() || detector.lacks_horizon()
        };
        if !is_needed {
            return;
        }
        let asked = self
            .shared
            .meta
            .ask(&self.shared.peers, from, Duration::ZERO);
        if asked.await.is_some() {
            self.state.lock().detector.record_placement(from);
        }
    }
}

impl VoteEligibility {
    /// Answers another node that asks what this node knows of it.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn answer_peer_state(
        &self,
        from: NodeId,
        asked: &PeerStateRequest,
    ) -> Result<PeerState, Fault> {
        // The marks must be read before the start is recorded: they must not contain
        // reports of the new start.
        let marks = self.progress.marks_of(from);
        let start = self
            .progress
            .record_start(from, asked.start, asked.before)
            .await;
        let start = start.map_err(|error| Fault::from(&error))?;
        let shards = asked.shards.iter().take(limits::ASK_SHARDS);
        let promises = shards.map(|shard| self.promise_of(ShardId(*shard)));
        Ok(PeerState {
            start,
            marks,
            promises: promises.collect::<Result<_, Fault>>()?,
        })
    }

    pub(crate) fn replica(&self, shard: ShardId) -> Option<Arc<RaftShard>> {
        self.shared.raft_of(shard)
    }

    /// This node's mark for a shard: the term of its last vote, and its last entry.
    pub(crate) fn own_mark(&self, shard: ShardId) -> Option<Mark> {
        match self.replica(shard) {
            Some(raft) => Some(raft.promise().mark()),
            None => promise(shard, self.stores.stored())
                .ok()
                .map(|promise| promise.mark()),
        }
    }

    fn promise_of(&self, shard: ShardId) -> Result<proto::Promise, Fault> {
        let (promise, voters) = match self.replica(shard) {
            Some(raft) => (raft.promise(), raft.status().voters),
            None => {
                let promise = promise(shard, self.stores.stored())
                    .map_err(|error| Fault::new(Code::StorageFailed, error.to_string()))?;
                let placement = self.shared.view.placement();
                let placed = placement.shard(shard);
                let voters = placed.map(|shard| shard.replicas.iter().copied().collect());
                (promise, voters.unwrap_or_default())
            }
        };
        Ok(proto::Promise {
            shard: shard.0,
            term: promise.term,
            last_term: promise.last.term,
            last_index: promise.last.index,
            voters: voters.iter().map(|node| node.0).collect(),
            unsure: self.may_lack_promises(shard),
        })
    }
}

impl VoteEligibility {
    /// Describes each reason why replicas of this node do not vote.
    #[must_use]
    pub fn troubles(&self) -> Vec<String> {
        let state = self.state.lock();
        let State {
            detector,
            waiting,
            caught_up,
            cleared,
            ..
        } = &*state;
        let mut troubles = Vec::new();
        let lacking: Vec<String> = cleared.difference(caught_up).filter_map(|shard| {
            let raft = self.replica(*shard)?;
            let (lacks, has) = (raft.missing_entry()?, raft.status().last_log);
            Some(format!(
                "shard {shard} has entries up to {has}, but once had entries up to {lacks}: it cannot lead until it has caught up"
            ))
        }).collect();
        if let Some(why) = detector.older()
            && !(waiting.is_empty() && lacking.is_empty())
        {
            troubles.push(format!(
                "the data folder is older than what this node had ({why}): the node does not vote until it has caught up"
            ));
        }
        troubles.extend(lacking);
        let restored = waiting.iter().flat_map(|(shard, nodes)| {
            nodes
                .iter()
                .filter(|node| detector.is_unsure(**node, *shard))
        });
        for node in restored.collect::<BTreeSet<_>>() {
            troubles.push(format!(
                "node {node} has an old data folder too. If both keep waiting, stop one of them and run `folkmoot node repair --accept-loss` there"
            ));
        }
        for (shard, nodes) in waiting {
            let nodes: Vec<String> = nodes.iter().map(ToString::to_string).collect();
            troubles.push(format!(
                "this node cannot vote on shard {shard} yet: waiting for node {} to report the last state that it saw of this node",
                nodes.join(" and node ")
            ));
        }
        troubles
    }
}

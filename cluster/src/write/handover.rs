//! Hands tentative messages, which this region has accepted, over to their home, and retries until
//! the home has answered.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_replication::relay::rendezvous;
use folkmoot_replication::tentative::Tentative;
use folkmoot_wire::proto::{
    Committed, Outcome, Settled, TentativeNews, TentativeSettled, node_reply, node_request, outcome,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId, limits};
use futures_util::future::join_all;
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::{sleep, timeout};

use crate::peers::rpc_client::Class;
use crate::write::home_search::final_results;
use crate::write::store_and_forward::{PAGE, StoreAndForward, command_of};

/// Pause between two rounds while messages wait.
const PAUSE: Duration = Duration::from_millis(250);
/// Shortest pause between two rounds. Messages accepted in the meantime join the next round.
const GATHER: Duration = Duration::from_millis(10);
/// Pause between two rounds while no messages wait.
const IDLE: Duration = Duration::from_secs(5);

/// Identifies the groups that are handed over together. Their relay is chosen by the shard in which
/// they were created (`birth_shard`), because all nodes agree on that. Nodes may disagree about
/// `home`, and two nodes could then each take the other for the relay.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Batch {
    birth_shard: ShardId,
    home: ShardId,
}

/// When this node last resent the tentative messages of each batch.
#[derive(Default)]
struct Rounds {
    /// When this node last sent the messages to the relay.
    given: BTreeMap<Batch, Duration>,
    /// When this node, as the relay, last announced the messages to the other nodes of the region.
    announced: BTreeMap<Batch, Duration>,
}

impl Rounds {
    /// Whether it is time to resend the messages of a batch; if so, records `now`. The relay
    /// resends them to its region, and every other node to the relay.
    fn is_due(&mut self, batch: Batch, is_relay: bool, now: Duration) -> bool {
        let last = match is_relay {
            true => &mut self.announced,
            false => &mut self.given,
        };
        let due = last
            .get(&batch)
            .is_none_or(|last| *last + limits::TENTATIVE_BEAT <= now);
        if due {
            last.insert(batch, now);
        }
        due
    }
}

impl StoreAndForward {
    /// Hands messages over until the node stops. An unreachable home delays only its own
    /// messages.
    pub async fn run(self: Arc<Self>) {
        let mut rounds = Rounds::default();
        let mut busy = BTreeSet::new();
        let mut at_work = FuturesUnordered::new();
        let mut looked = Duration::ZERO;
        loop {
            let pause = if self.known.lock().is_empty() {
                IDLE
            } else {
                PAUSE
            };
            tokio::select! {
                biased;
                Some(batch) = at_work.next() => {
                    busy.remove(&batch);
                    continue;
                }
                _ = timeout(pause, self.work.notified()) => {}
            }
            for (batch, groups) in self.batches() {
                if busy.insert(batch) {
                    let relay = self.relay(batch.birth_shard);
                    let beat = rounds.is_due(batch, relay == self.me(), self.now());
                    let work = self.run_round(batch.home, groups, relay, beat);
                    at_work.push(async move {
                        work.await;
                        batch
                    });
                }
            }
            let now = self.now();
            if now >= looked + PAUSE {
                looked = now;
                let silent = self.known.lock().expire(now);
                drop(silent);
            }
            sleep(GATHER).await;
        }
    }

    /// The groups with tentative messages, by batch.
    fn batches(&self) -> BTreeMap<Batch, Vec<GroupId>> {
        let mut batches: BTreeMap<Batch, Vec<GroupId>> = BTreeMap::new();
        let view = &self.parts.read_router.view;
        let placement = view.placement();
        for group in self.known.lock().groups() {
            let birth_shard = placement.birth_shard(&group).map(|shard| shard.id);
            let home = view.home_of(&group).map(|shard| shard.id);
            if let (Some(birth_shard), Some(home)) = (birth_shard, home) {
                batches
                    .entry(Batch { birth_shard, home })
                    .or_default()
                    .push(group);
            }
        }
        let homes: BTreeSet<ShardId> = batches.keys().map(|batch| batch.home).collect();
        self.unreachable_shards
            .lock()
            .retain(|shard| homes.contains(shard));
        batches
    }

    /// Whether a node can be a voter. Only such nodes keep messages safely: the others may
    /// disappear with their disks at any time.
    fn has_votes(&self, node: NodeId) -> bool {
        let placement = self.parts.read_router.view.placement();
        !placement.node(node).is_some_and(|node| node.no_votes)
    }

    /// The relay for the groups that were created in the shard `birth_shard`: the node of this
    /// region that hands their tentative messages over to the home.
    fn relay(&self, birth_shard: ShardId) -> NodeId {
        let nodes = self.neighbours().into_iter().chain([self.me()]);
        let nodes = nodes.filter(|node| self.has_votes(*node));
        rendezvous(&self.region(), birth_shard, nodes).unwrap_or_else(|| self.me())
    }

    /// Runs one round for a batch. The relay hands the messages over to `home`. If `beat` is set,
    /// the relay also announces them to its region again, and any other node resends them to the
    /// relay.
    async fn run_round(&self, home: ShardId, groups: Vec<GroupId>, relay: NodeId, beat: bool) {
        if relay != self.me() {
            if beat {
                self.give_all(relay, &groups).await;
            }
            return;
        }
        if beat {
            let kept = self.oldest_page(&groups);
            let news = TentativeNews {
                held: kept.iter().map(command_of).collect(),
                ..TentativeNews::default()
            };
            self.send_to_all(&news).await;
        }
        self.hand_over(home, groups).await;
    }

    /// The oldest page of the tentative messages that this node stores for these groups.
    pub(crate) fn oldest_page(&self, groups: &[GroupId]) -> Vec<Tentative> {
        let known = self.known.lock();
        known.kept(|group| groups.contains(group), PAGE)
    }

    /// Proposes a page of messages to the home `shard`, in order, and continues without the groups
    /// that turn out to be moving. If all messages get a final outcome, wakes the next round at
    /// once.
    async fn hand_over(&self, shard: ShardId, mut groups: Vec<GroupId>) {
        let mut moving = false;
        loop {
            let kept = self.oldest_page(&groups);
            let placement = self.parts.read_router.view.placement();
            let Some(home) = placement.shard(shard).filter(|_| !kept.is_empty()) else {
                if moving {
                    // Each attempt adds an entry to the log of the home, so do not repeat it at
                    // once.
                    sleep(PAUSE).await;
                }
                return;
            };
            let commands = kept.iter().map(command_of).collect();
            match self.parts.router.propose(home, commands).await {
                Ok(outcomes) => {
                    if self.unreachable_shards.lock().remove(&shard) {
                        tracing::info!(
                            shard = shard.0,
                            "the home is reachable again: handing over the messages accepted in the meantime"
                        );
                    }
                    let on_their_way = self.handle_outcomes(shard, &kept, outcomes).await;
                    if on_their_way.is_empty() && !moving {
                        self.work.notify_one();
                        return;
                    }
                    // These groups are moving. A later round sends their messages to the new home,
                    // and the other groups do not wait for them.
                    moving = true;
                    groups.retain(|group| !on_their_way.contains(group));
                }
                Err(fault) => {
                    // A home that answers other proposals is only busy.
                    if !self.parts.router.answers(shard) {
                        self.unreachable_shards.lock().insert(shard);
                    }
                    tracing::debug!(shard = shard.0, %fault, "accepted messages still wait for their home");
                    sleep(PAUSE).await;
                    return;
                }
            }
        }
    }

    /// Settles (removes and shows the outcome of) the tentative messages that have a final outcome,
    /// and reports this to the region's other nodes. Returns the groups whose messages have no
    /// outcome yet, because the groups are moving or may have another home.
    async fn handle_outcomes(
        &self,
        shard: ShardId,
        kept: &[Tentative],
        outcomes: Vec<Outcome>,
    ) -> BTreeSet<GroupId> {
        let mut on_their_way = BTreeSet::new();
        let mut settled: Vec<(GroupId, Settled)> = Vec::with_capacity(kept.len());
        let (router, reader) = (&self.parts.router, &self.parts.read_router);
        let outcomes = kept.iter().map(|one| one.group).zip(outcomes);
        let results = final_results(router, reader, shard, outcomes).await;
        for (tentative, result) in kept.iter().zip(results) {
            match result {
                Some(result) => settled.push((tentative.group, settled_by(tentative, result))),
                None => on_their_way.extend([tentative.group]),
            }
        }
        let news = TentativeNews {
            settled: settled
                .iter()
                .map(|(group, settled)| TentativeSettled {
                    group: group.to_bytes(),
                    settled: Some(settled.clone()),
                })
                .collect(),
            ..TentativeNews::default()
        };
        self.settle(settled);
        self.send_to_all(&news).await;
        on_their_way
    }
}

/// Converts the home's outcome for a tentative message into the `Settled` notification for clients.
/// Each outcome is final: unless the group is moving, a refusal is permanent. After `rekey_first`
/// and `old_key`, only the sender's device can encrypt the message again.
fn settled_by(tentative: &Tentative, outcome: Result<Outcome, Fault>) -> Settled {
    let append = &tentative.append;
    let settled = Settled {
        sender: append.sender.clone(),
        device: append.device,
        client_msg_id: append.client_msg_id.clone(),
        ..Settled::default()
    };
    match outcome.map(|outcome| outcome.result) {
        Ok(Some(outcome::Result::Committed(Committed { seq, hlc, id, .. }))) => Settled {
            seq,
            hlc,
            id,
            ..settled
        },
        Ok(_) => settled,
        Err(fault) => Settled {
            error: Some(fault.into()),
            ..settled
        },
    }
}

/// How long another node of the region has to answer.
const STORE_DEADLINE: Duration = Duration::from_secs(1);

impl StoreAndForward {
    /// Stores a second copy of the messages on another node of the region that can vote, trying the
    /// live ones in turn. Fails if none answers, unless there is none to try and this node can
    /// vote. After a failure, the messages stay on this node and will be handed over; a retry of
    /// the client does no harm.
    pub(crate) async fn second_copy(
        &self,
        group: GroupId,
        messages: &[Tentative],
    ) -> Result<(), Fault> {
        let placement = self.parts.read_router.view.placement();
        let birth_shard = placement.birth_shard(&group).ok_or(Code::NotFound)?.id;
        let mut others = self.neighbours();
        others.retain(|node| self.has_votes(*node));
        let alone = || {
            Fault::new(
                Code::Unavailable,
                "no node with votes is left in this region",
            )
        };
        let mut last = (!self.has_votes(self.me())).then(alone);
        while let Some(node) = rendezvous(&self.region(), birth_shard, others.iter().copied()) {
            others.remove(&node);
            match self.give_with_earlier(node, group, messages).await {
                Ok(()) => return Ok(()),
                Err(fault) => last = Some(fault),
            }
        }
        last.map_or(Ok(()), |fault| {
            Err(Fault::new(Code::Unavailable, fault.to_string()).retry_after(limits::BUSY_RETRY_MS))
        })
    }

    /// Gives messages to another node, together with all earlier messages that it lacks. Otherwise
    /// that node could hand the later messages over to the home first.
    async fn give_with_earlier(
        &self,
        node: NodeId,
        group: GroupId,
        messages: &[Tentative],
    ) -> Result<(), Fault> {
        loop {
            let owed = {
                let known = self.known.lock();
                let ids = messages
                    .iter()
                    .filter_map(|t| known.get(group, t.attempt()));
                match ids.map(Tentative::id).max() {
                    Some(last) => known.owed(&group, node, last, PAGE),
                    // The home has answered all of them in the meantime.
                    None => return Ok(()),
                }
            };
            if owed.is_empty() {
                return Ok(());
            }
            self.give(node, &owed, STORE_DEADLINE).await?;
        }
    }

    /// Sends these messages to the node `to` for it to store, and records that it has them.
    async fn give(
        &self,
        to: NodeId,
        messages: &[Tentative],
        within: Duration,
    ) -> Result<(), Fault> {
        let news = TentativeNews {
            held: messages.iter().map(command_of).collect(),
            keep: true,
            settled: Vec::new(),
        };
        self.send(to, news, within).await?;
        self.known.lock().given(to, messages);
        Ok(())
    }

    async fn send(&self, to: NodeId, news: TentativeNews, within: Duration) -> Result<(), Fault> {
        let request = node_request::Request::Tentative(news);
        let peers = &self.parts.read_router.peers;
        match peers.call_living(to, Class::Live, request, within).await? {
            node_reply::Reply::Held(_) => Ok(()),
            _ => Err(Code::Internal.into()),
        }
    }

    /// Gives the relay all messages of these groups. If the relay has already handed them over and
    /// its report got lost, this makes the home repeat the outcome.
    pub(crate) async fn give_all(&self, relay: NodeId, groups: &[GroupId]) {
        let kept = self.oldest_page(groups);
        if let Err(fault) = self.give(relay, &kept, limits::RPC_DEADLINE).await {
            tracing::debug!(relay = relay.0, %fault, "could not give the accepted messages to the relay");
        }
    }

    /// Sends an update about tentative messages to the other nodes of the region. Failures are
    /// ignored, because the update is repeated later.
    pub(crate) async fn send_to_all(&self, news: &TentativeNews) {
        let tell = |node| self.send(node, news.clone(), STORE_DEADLINE);
        join_all(self.neighbours().into_iter().map(tell)).await;
    }
}

#[cfg(test)]
mod tests;

//! Delivers the outbox of a shard, its queue of commands for other groups, while this node leads
//! it: in order and at least once. An acknowledgement removes delivered commands from the outbox.
//! Receivers drop duplicates, so all deliveries of one second can share one acknowledgement.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::{Pending, pending};
use folkmoot_consensus::Sequencer;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{Command, OutboxAck, command};
use folkmoot_wire::{Code, Fault, GroupId, RegionId, ShardId};
use futures_util::future::{FutureExt, join_all, try_join_all};
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

use crate::replica::local_replica::LocalReplica;
use crate::shared::Shared;
use crate::write::home_search::final_results;

/// Maximum number of deliveries in one round: as many as a payload can hold.
const ROUND: usize = 1_024;
/// The pause after a failure.
const PAUSE: Duration = Duration::from_millis(500);
/// How long an acknowledgement is delayed to cover more deliveries, because it costs a Raft round.
const ACKNOWLEDGE_AFTER: Duration = Duration::from_secs(1);

/// Delivers the outbox of one shard.
#[derive(Clone)]
pub struct Outbox {
    /// This node's replica of the shard.
    pub voter: LocalReplica,
    /// Changes when the outbox may have new deliveries.
    pub added: watch::Receiver<(u64, u64)>,
    /// Notified when a move or a split waits for the deliveries to be acknowledged.
    pub awaited: Arc<Notify>,
    pub(crate) shared: Arc<Shared>,
}

impl Outbox {
    /// Delivers until the node stops.
    pub async fn run(self) {
        loop {
            self.voter.raft.wait_until_leading().await;
            let leader = Arc::new(Leader {
                outbox: self.clone(),
                progress: Mutex::default(),
            });
            leader.run().await;
        }
    }

    fn leads(&self) -> bool {
        self.voter.raft.status().is_leader
    }

    /// Delivers to the groups of one [`Part`] of a region.
    async fn deliver(&self, waiting: Vec<Pending>) -> Result<(), Fault> {
        let mut by_shard: BTreeMap<ShardId, Vec<(GroupId, Command)>> = BTreeMap::new();
        for Pending {
            target, command, ..
        } in waiting
        {
            let shard = self.shared.view.home_of(&target).ok_or_else(|| {
                Fault::new(Code::Unavailable, format!("no shard holds {target} yet"))
            })?;
            by_shard
                .entry(shard.id)
                .or_default()
                .push((target, command));
        }
        let placement = self.shared.view.placement();
        let shards = by_shard.into_iter().filter_map(|(id, deliveries)| {
            let shard = placement.shard(id)?;
            Some(self.deliver_to(shard, deliveries))
        });
        try_join_all(shards).await.map(|_| ())
    }

    /// Proposes deliveries to one shard. Fails unless it accepts all of them, because only accepted
    /// deliveries may be acknowledged. A shard does not accept a delivery whose target has moved to
    /// another shard without this node's knowledge.
    async fn deliver_to(
        &self,
        shard: &Shard,
        deliveries: Vec<(GroupId, Command)>,
    ) -> Result<(), Fault> {
        let (targets, commands): (Vec<_>, Vec<_>) = deliveries.into_iter().unzip();
        let outcomes = self.shared.router.propose(shard, commands).await?;
        let outcomes = targets.into_iter().zip(outcomes);
        let (router, read_router) = (&self.shared.router, &self.shared.read_router);
        let results = final_results(router, read_router, shard.id, outcomes).await;
        let is_accepted = |result: &Option<Result<_, Fault>>| match result {
            Some(Ok(_)) => true,
            // An older node does not know this kind of effect yet. Other refusals are final.
            Some(Err(fault)) => fault.code != Code::UnknownRequest,
            None => false,
        };
        (results.iter().all(is_accepted)).ok_or_else(|| Code::Unavailable.into())
    }

    async fn acknowledge(&self, up_to: u64) -> Result<(), Fault> {
        let ack = Command::for_shard(command::Op::OutboxAck(OutboxAck { up_to }));
        let placement = self.shared.view.placement();
        let shard = placement.shard(self.voter.id).ok_or(Code::Unavailable)?;
        self.shared.router.propose(shard, vec![ack]).await?;
        Ok(())
    }
}

/// Delivers the outbox during one term as leader. The next leader continues after the last
/// acknowledged delivery.
struct Leader {
    outbox: Outbox,
    progress: Mutex<Progress>,
}

impl Leader {
    async fn run(self: Arc<Self>) {
        let mut added = self.outbox.added.clone();
        let mut leader = self.outbox.voter.raft.watch_leader();
        // One task for each part that is behind. Dropping the set ends them.
        let mut late = JoinSet::new();
        let mut acknowledged = Acknowledged::default();
        while self.outbox.leads() {
            while late.try_join_next().is_some() {}
            if self.outbox.awaited.notified().now_or_never().is_some() {
                acknowledged.hurry();
            }
            let done = self.round(&mut late, &mut acknowledged).await;
            let (is_behind, due) = (!late.is_empty(), acknowledged.due);
            match done {
                Ok(0) => tokio::select! {
                    biased;
                    Ok(()) = added.changed() => {}
                    Ok(()) = leader.changed() => {}
                    // A part has caught up, so there is something to acknowledge.
                    Some(_) = late.join_next() => {}
                    // The next round acknowledges what the parts have taken so far.
                    () = sleep(PAUSE), if is_behind => {}
                    () = sleep_until(due.unwrap_or_else(Instant::now)), if due.is_some() => {}
                    () = self.outbox.awaited.notified() => acknowledged.hurry(),
                },
                Ok(_) => {}
                Err(fault) => {
                    tracing::debug!(shard = self.outbox.voter.id.0, %fault, "cannot deliver the outbox now: trying again");
                    sleep(PAUSE).await;
                }
            }
        }
    }

    /// Delivers the next page, and returns the number of its deliveries.
    async fn round(
        self: &Arc<Self>,
        late: &mut JoinSet<()>,
        acknowledged: &mut Acknowledged,
    ) -> Result<usize, Fault> {
        let from = self.progress.lock().read();
        let waiting = self.page(from)?;
        let count = waiting.len();
        if waiting.iter().any(may_have_personal_text) {
            acknowledged.hurry();
        }
        if let Some(last) = waiting.last() {
            let up_to = last.number;
            let refused = self.deliver(waiting).await;
            let behind = self.progress.lock().record_page(up_to, refused);
            for part in behind {
                late.spawn(Arc::clone(self).catch_up(part));
            }
        }
        self.acknowledge(acknowledged).await.map(|()| count)
    }

    fn page(&self, after: u64) -> Result<Vec<Pending>, Fault> {
        let (store, shard) = (&*self.outbox.shared.store, self.outbox.voter.id);
        pending(store, shard, after, ROUND).map_err(crate::read::local_reads::storage)
    }

    /// Delivers to each part concurrently. Returns the parts that did not accept all their
    /// deliveries.
    async fn deliver(&self, waiting: Vec<Pending>) -> BTreeSet<Part> {
        let mut by_part: BTreeMap<Part, Vec<Pending>> = BTreeMap::new();
        for delivery in waiting {
            let part = part_of(&delivery.target);
            by_part.entry(part).or_default().push(delivery);
        }
        let each = by_part.into_iter().map(async |(part, waiting)| {
            // Deliveries to one part must stay in order.
            if self.progress.lock().behind(part).is_some() {
                return Some(part);
            }
            let fault = self.outbox.deliver(waiting).await.err()?;
            let (region, _) = part;
            tracing::debug!(region = region.0, %fault, "a part of a region is unreachable: its deliveries wait");
            Some(part)
        });
        join_all(each).await.into_iter().flatten().collect()
    }

    async fn acknowledge(&self, acknowledged: &mut Acknowledged) -> Result<(), Fault> {
        let delivered = self.progress.lock().delivered();
        if acknowledged.is_due(delivered, Instant::now()) {
            self.outbox.acknowledge(delivered).await?;
            acknowledged.advance(delivered);
        }
        Ok(())
    }

    /// Delivers to a part that is behind, until it has everything that was read from the outbox.
    async fn catch_up(self: Arc<Self>, part: Part) {
        loop {
            let Some(from) = self.progress.lock().behind(part) else {
                return;
            };
            match self.deliver_page_to(part, from).await {
                Ok(to) => self.progress.lock().catch_up(part, to),
                Err(_) => sleep(PAUSE).await,
            }
        }
    }

    /// Delivers one page to a part, and returns the number of the page's last delivery.
    async fn deliver_page_to(&self, part: Part, from: u64) -> Result<u64, Fault> {
        let mut waiting = self.page(from)?;
        let to = waiting.last().ok_or(Code::Unavailable)?.number;
        waiting.retain(|delivery| part_of(&delivery.target) == part);
        if !waiting.is_empty() {
            self.outbox.deliver(waiting).await?;
        }
        Ok(to)
    }
}

/// Whether a delivery may contain a person's text, such as the note of a friend request. It must
/// leave the outbox before the purge that follows an erasure.
fn may_have_personal_text(delivery: &Pending) -> bool {
    matches!(delivery.command.op, Some(command::Op::NewDelivery(_)))
}

/// How far the deliveries are acknowledged, and when the next acknowledgement is due.
#[derive(Debug, Default)]
struct Acknowledged {
    up_to: u64,
    /// When the next acknowledgement is due. `None` if no delivery waits for one.
    due: Option<Instant>,
}

impl Acknowledged {
    /// Notes that everything up to `delivered` has arrived. Returns whether to acknowledge it now.
    fn is_due(&mut self, delivered: u64, now: Instant) -> bool {
        if delivered <= self.up_to {
            self.due = None;
            return false;
        }
        let due = *self.due.get_or_insert(now + ACKNOWLEDGE_AFTER);
        // One command deletes all these deliveries, so their number needs a bound.
        now >= due || delivered - self.up_to >= ROUND as u64
    }

    /// Makes the next round acknowledge its deliveries and all earlier ones.
    fn hurry(&mut self) {
        self.due = Some(Instant::now());
    }

    fn advance(&mut self, up_to: u64) {
        (self.up_to, self.due) = (up_to, None);
    }
}

/// A sixteenth of a region's slots: the region, and the top four bits of the slots.
pub(crate) type Part = (RegionId, u16);

/// The part that contains a target, whichever shard owns the target's slot.
pub(crate) fn part_of(target: &GroupId) -> Part {
    (target.region(), target.slot().0 >> 12)
}

/// The progress of the deliveries. A part that is unreachable delays only its own deliveries.
///
/// Progress is counted for parts and not for shards: a target can move to another shard, but its id
/// always names the same slot.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    /// Everything up to this number was delivered, except to the parts in `behind`.
    read: u64,
    /// The parts that are behind, each with the number of the last delivery that it has accepted.
    behind: BTreeMap<Part, u64>,
}

impl Progress {
    /// The number after which the next page starts.
    pub(crate) fn read(&self) -> u64 {
        self.read
    }

    /// The number up to which every part has everything.
    pub(crate) fn delivered(&self) -> u64 {
        self.behind.values().copied().fold(self.read, u64::min)
    }

    /// The number of the last delivery that a part has accepted, or `None` if it is not behind.
    pub(crate) fn behind(&self, part: Part) -> Option<u64> {
        self.behind.get(&part).copied()
    }

    /// Records that everything up to `to` was delivered, except to the parts in `refused`. Returns
    /// the parts that have newly fallen behind.
    pub(crate) fn record_page(&mut self, to: u64, refused: BTreeSet<Part>) -> Vec<Part> {
        let from = std::mem::replace(&mut self.read, to);
        let mut fallen = Vec::new();
        for part in refused {
            self.behind.entry(part).or_insert_with(|| {
                fallen.push(part);
                from
            });
        }
        fallen
    }

    /// Notes that a part now has everything up to `to`.
    pub(crate) fn catch_up(&mut self, part: Part, to: u64) {
        if to >= self.read {
            self.behind.remove(&part);
        } else {
            self.behind.insert(part, to);
        }
    }
}

#[cfg(test)]
mod tests;

//! Moves groups out of a shard, at the shard's leader. The state machine of a move is in
//! `folkmoot_replication::rehome`: this module reads and proposes what it asks for, and cancels a
//! move that takes too long. After the loss of a shard, it also renews the redirects to the groups
//! that have moved into this one. A group's *birth shard* is the shard in which it was created.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use folkmoot_chat::{HomeRecord, home_record, home_records};
use folkmoot_consensus::Sequencer;
use folkmoot_replication::placement::Shard;
use folkmoot_replication::rehome::{At, Next, Rehoming, announcement, leftovers};
use folkmoot_storage::{Keyspace, StoreError};
use folkmoot_wire::proto::{Command, HomePhase, HomeState, StoredHome, outcome};
use folkmoot_wire::{Code, Fault, GroupId, ShardId, limits};
use futures_util::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};
use tokio::time::{Instant, sleep, sleep_until};

use crate::replica::local_replica::LocalReplica;
use crate::shared::Shared;

/// Number of records that are read at once.
const PAGE: usize = 256;
/// After this many unanswered steps in a row, other moves take their turn.
const UNANSWERED_MAX: u32 = 3;

/// Moves groups out of one shard.
pub struct Rehomer {
    pub voter: LocalReplica,
    /// Whether the shard has records of moves.
    pub has_moves: watch::Receiver<bool>,
    /// Asks the shard's outbox to acknowledge its deliveries at once.
    pub outbox_awaited: Arc<Notify>,
    pub(crate) shared: Arc<Shared>,
    /// The groups that this replica has announced to their birth shards, each with the lost shard
    /// that made it necessary.
    pub announced: Mutex<BTreeMap<GroupId, ShardId>>,
}

impl Rehomer {
    /// Runs until the replica ends.
    pub async fn run(self) {
        let mut after = None;
        let mut moving = BTreeSet::new();
        let mut moves = FuturesUnordered::new();
        let mut left: BTreeMap<GroupId, MoveTimers> = BTreeMap::new();
        loop {
            tokio::select! {
                biased;
                Some((group, timers)) = moves.next() => {
                    moving.remove(&group);
                    if let Some(timers) = timers {
                        left.insert(group, timers);
                    }
                }
                () = self.wait_for_next_scan() => {
                    let page = match home_records(&*self.shared.store, self.voter.id, after.as_ref(), PAGE) {
                        Ok(page) => page,
                        Err(error) => {
                            tracing::error!(shard = self.voter.id.0, %error, "cannot read the records of moves: no group moves");
                            continue;
                        }
                    };
                    after = page.last().filter(|_| page.len() == PAGE).map(|last| last.group);
                    for record in self.unfinished_moves(page, &left) {
                        let room = moves.len() < limits::REHOMES_AT_ONCE;
                        if room && moving.insert(record.group) {
                            let timers = left.remove(&record.group);
                            moves.push(self.process_record(record, timers));
                        }
                    }
                }
            }
        }
    }

    /// Waits until this node leads a shard with records of moves, and it is time to read them.
    async fn wait_for_next_scan(&self) {
        // This fails only when the replica ends.
        let _ = self.has_moves.clone().wait_for(|has| *has).await;
        sleep_until(self.shared.view.next_beat(limits::REHOME_EVERY)).await;
        self.voter.raft.wait_until_leading().await;
    }

    /// The unfinished moves in `page`. Moves whose other shard did not answer come last, so that
    /// they do not block the others.
    fn unfinished_moves(
        &self,
        page: Vec<HomeRecord>,
        left: &BTreeMap<GroupId, MoveTimers>,
    ) -> Vec<HomeRecord> {
        let mut to_do = page;
        to_do.retain(|record| self.is_unfinished(record));
        to_do.sort_by_key(|record| left.contains_key(&record.group));
        to_do
    }

    fn leads(&self) -> bool {
        self.voter.raft.status().is_leader
    }

    /// Drives one move, or cleans up after a finished one. Returns the group and, if the move was
    /// paused because a shard does not answer, the timers with which it continues later.
    async fn process_record(
        &self,
        record: HomeRecord,
        timers: Option<MoveTimers>,
    ) -> (GroupId, Option<MoveTimers>) {
        let group = record.group;
        let left = self.leftovers(&record);
        if !left.is_empty() {
            self.clean_up(&group, left).await;
            return (group, None);
        }
        if !is_leaving(&record) {
            self.announce(&record).await;
            return (group, None);
        }
        let timers = timers.filter(|timers| timers.epoch == record.home.epoch);
        let timers = timers.unwrap_or_else(|| MoveTimers::new(&record.home));
        let left = self.drive(&record, timers).await.unwrap_or_else(|error| {
            tracing::error!(shard = self.voter.id.0, %group, %error, "cannot read the group: its move waits");
            None
        });
        (group, left)
    }

    fn is_unfinished(&self, record: &HomeRecord) -> bool {
        is_leaving(record)
            || !self.leftovers(record).is_empty()
            || self.due_announcement(record).is_some()
    }

    /// The command that reports a group's current home to its birth shard (the shard in which it
    /// was created), and the id of the lost shard that makes this report necessary. The lost shard
    /// may have been the birth shard, or a former home that had not reported the move yet. `None`
    /// if no report is due.
    fn due_announcement(&self, record: &HomeRecord) -> Option<(Command, ShardId)> {
        let placement = self.shared.view.placement();
        let lost = placement.last_loss_for(&record.group)?;
        let birth = placement.birth_shard(&record.group)?.id;
        let command = announcement(record, self.voter.id, birth)?;
        (self.announced.lock().get(&record.group) != Some(&lost)).then_some((command, lost))
    }

    /// Proposes a due announcement. One that fails is repeated later.
    async fn announce(&self, record: &HomeRecord) {
        let Some((command, lost)) = self.due_announcement(record) else {
            return;
        };
        let group = record.group;
        let birth = self.shard_at(At::Birth, &group, self.voter.id);
        match self.propose(birth.as_ref(), &command).await {
            Ok(_) => drop(self.announced.lock().insert(group, lost)),
            Err(fault) => {
                tracing::debug!(shard = self.voter.id.0, %group, %fault, "cannot renew the redirect to the group now: trying again later");
            }
        }
    }

    /// The commands that clean up after a finished move, each with the shard that must apply it.
    fn leftovers(&self, record: &HomeRecord) -> Vec<(At, Command)> {
        let placement = self.shared.view.placement();
        let birth = placement.birth_shard(&record.group);
        birth.map_or_else(Vec::new, |birth| leftovers(record, self.voter.id, birth.id))
    }

    /// Removes the records that a finished move left behind. A failed step is repeated
    /// later.
    async fn clean_up(&self, group: &GroupId, left: Vec<(At, Command)>) {
        for (at, command) in left {
            let shard = self.shard_at(at, group, self.voter.id);
            if let Err(fault) = self.propose(shard.as_ref(), &command).await {
                tracing::debug!(shard = self.voter.id.0, %group, ?at, %fault, "cannot remove the records of a finished move now: trying again later");
                return;
            }
        }
    }

    /// Drives one move while this node leads the shard. If a shard does not answer, pauses the move
    /// and returns its timers, with which it continues later. Otherwise returns `None`.
    async fn drive(
        &self,
        record: &HomeRecord,
        mut timers: MoveTimers,
    ) -> Result<Option<MoveTimers>, StoreError> {
        let (group, own) = (record.group, self.voter.id);
        let placement = self.shared.view.placement();
        let Some(shard) = placement.shard(own) else {
            return Ok(None);
        };
        let keyspace = Keyspace::new(&*self.shared.store, shard.region);
        let mut rehoming = Rehoming::new(own, record);
        let mut unanswered = 0;
        tracing::info!(shard = own.0, %group, to = rehoming.to().0, "moving the group to another shard");
        while self.leads() {
            let Some(home) = home_record(&*self.shared.store, own, &group)? else {
                return Ok(None); // A split gave the group to another shard, which continues.
            };
            if !rehoming.is_given_up() && timers.has_timed_out(&home) {
                tracing::warn!(shard = own.0, %group, to = rehoming.to().0, "the move takes too long: cancelling it");
                rehoming.give_up();
            }
            if !rehoming.is_given_up() && self.crosses_border(shard, &group, rehoming.to()) {
                tracing::warn!(shard = own.0, %group, to = rehoming.to().0, "the move would cross the border of a jurisdiction: cancelling it");
                rehoming.give_up();
            }
            match rehoming.next(&keyspace, &home)? {
                Next::Again => tokio::task::yield_now().await,
                Next::Wait => {
                    self.outbox_awaited.notify_one();
                    sleep(limits::HOME_HOP_PAUSE).await;
                }
                Next::Done => {
                    self.record_end(&group, &home);
                    return Ok(None);
                }
                Next::Propose(at, command) => {
                    let shard = self.shard_at(at, &group, rehoming.to());
                    let answer = self.propose(shard.as_ref(), &command).await;
                    unanswered = match &answer {
                        Err(fault) if fault.code == Code::Unavailable => unanswered + 1,
                        _ => 0,
                    };
                    if let Err(fault) = &answer {
                        tracing::debug!(shard = own.0, %group, ?at, %fault, "a step of the move failed: trying again");
                        sleep(limits::HOME_HOP_PAUSE).await;
                    }
                    rehoming.answered(at, &command, answer);
                    if unanswered == UNANSWERED_MAX {
                        return Ok(Some(timers));
                    }
                }
            }
        }
        Ok(None)
    }

    /// Whether moving `group` from the shard `from` to the shard `to` would leave or enter a
    /// jurisdiction. A jurisdiction may have been set after the move began.
    fn crosses_border(&self, from: &Shard, group: &GroupId, to: ShardId) -> bool {
        let placement = self.shared.view.placement();
        let to = placement.shard_since(to, group);
        to.is_some_and(|to| placement.crosses_border(from.region, to.region))
    }

    /// Counts and logs a move that has completed or was cancelled.
    fn record_end(&self, group: &GroupId, home: &StoredHome) {
        let (shard, counts) = (self.voter.id.0, &self.voter.moves);
        if home.phase() == HomePhase::Gone {
            counts.moved.fetch_add(1, Ordering::Relaxed);
            tracing::info!(shard, %group, to = home.redirect, "moved the group");
        } else {
            counts.given_up.fetch_add(1, Ordering::Relaxed);
            tracing::warn!(shard, %group, "cancelled the move: the group stays in this shard");
        }
    }

    fn shard_at(&self, at: At, group: &GroupId, target: ShardId) -> Option<Shard> {
        let placement = self.shared.view.placement();
        let shard = match at {
            At::Source => placement.shard(self.voter.id),
            At::Target => placement.shard_since(target, group),
            At::Birth => placement.birth_shard(group),
        };
        shard.cloned()
    }

    async fn propose(&self, shard: Option<&Shard>, command: &Command) -> Result<HomeState, Fault> {
        let gone = || Fault::new(Code::Unavailable, "the shard is not placed");
        let shard = shard.ok_or_else(gone)?;
        propose_step(&self.shared, shard, command.clone()).await
    }
}

fn is_leaving(record: &HomeRecord) -> bool {
    matches!(record.home.phase(), HomePhase::Leaving | HomePhase::Fenced)
}

/// Proposes one step of a move. Returns the shard's new record of the group.
pub(crate) async fn propose_step(
    shared: &Shared,
    shard: &Shard,
    command: Command,
) -> Result<HomeState, Fault> {
    let mut shard = shard.clone();
    for _ in 0..2 {
        let outcome = shared.router.propose_one(&shard, command.clone()).await?;
        match outcome.result {
            Some(outcome::Result::HomeState(state)) => return Ok(state),
            // A split gave the group's slot to another shard, which this node does not
            // know yet.
            Some(outcome::Result::Moved(moved)) => {
                let there = shared.view.placement().shard(ShardId(moved.shard)).cloned();
                shard = there.ok_or(Code::Unavailable)?;
            }
            _ => return Err(Code::Internal.into()),
        }
    }
    Err(Code::Unavailable.into())
}

/// Tracks how long a move has taken, to enforce its timeouts.
struct MoveTimers {
    epoch: u64,
    began: Instant,
    /// When this node first saw the move in the phase `Fenced`, which has its own timeout.
    fenced: Option<Instant>,
}

impl MoveTimers {
    fn new(home: &StoredHome) -> Self {
        let now = Instant::now();
        Self {
            epoch: home.epoch,
            began: now,
            fenced: (home.phase() == HomePhase::Fenced).then_some(now),
        }
    }

    /// Whether the move has timed out in its current phase.
    fn has_timed_out(&mut self, home: &StoredHome) -> bool {
        if home.phase() == HomePhase::Fenced {
            let fenced = self.fenced.get_or_insert_with(Instant::now);
            return fenced.elapsed() > limits::REHOME_FENCED;
        }
        self.began.elapsed() > limits::REHOME_WITHIN
    }
}

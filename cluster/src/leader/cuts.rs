//! Deletes expired entries and rows, at a shard's leader. Such a deletion is called a cut. Only the
//! leader reads the clock, the retention limits and the legal holds. Its commands then delete the
//! same data on all voters.
//!
//! A shard without retention periods, timers and limits does no work for this.

mod proposals;
mod schedule;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::cut_plan::{Plan, Planner, shorten};
use folkmoot_chat::events::{Start, first_missing, kept_positions};
use folkmoot_chat::{applied, has_held_member, home_record};
use folkmoot_consensus::Sequencer;
use folkmoot_ports::events::{Consumers, PUSH};
use folkmoot_ports::restored;
use folkmoot_replication::meta::is_held_for_hook;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::keys::slots::has_slot;
use folkmoot_storage::{Keyspace, Read, StoreError, keys, log};
use folkmoot_wire::hooks::hook_of;
use folkmoot_wire::limits::retention::{CUT_EVERY, DEADLINES, SCAN_EVERY_MS};
use folkmoot_wire::proto::{
    Command, CutLog, Head, HomePhase, MetaState, Retention, RetentionHold, StoredHome,
};
use folkmoot_wire::{GroupId, ShardId, expiry};
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

use crate::environment::Blocking;
use crate::replica::local_replica::LocalReplica;
use crate::shared::Shared;
use proposals::Proposal;
use schedule::Schedule;

/// Maximum number of groups whose commands share a proposal.
const GROUPS: usize = 16;
/// Number of heads that a scan reads at once.
pub(super) const HEADS: usize = 500;
/// Maximum number of commands for one group before the other groups have their turn.
const STEPS: usize = 100;

/// The intervals and the overdue times that the cuts of all shards of this node share.
#[derive(Debug)]
pub struct CutProgress {
    /// Minimum interval between two checks of a group.
    pub(super) every: Duration,
    /// The interval at which this node removes deleted texts from its files.
    pub(super) purge_every: Duration,
    /// For each shard with overdue data, when the oldest expired, in milliseconds since 1970.
    overdue_ms: Mutex<BTreeMap<ShardId, u64>>,
}

impl CutProgress {
    /// Creates the shared state. Cuts run at least as often as purges, because an operator who
    /// wants texts to leave the files within seconds also needs cuts that often.
    pub(crate) fn new(purge_every: Duration) -> Self {
        Self {
            every: purge_every.min(CUT_EVERY),
            purge_every,
            overdue_ms: Mutex::default(),
        }
    }

    /// The expiry time of the most overdue data in the shards that this node leads, in milliseconds
    /// since 1970. `None` if no deletion is overdue. Data under a hold does not count.
    #[must_use]
    pub fn overdue_since_ms(&self) -> Option<u64> {
        self.overdue_ms.lock().values().copied().min()
    }

    fn set(&self, shard: ShardId, overdue_ms: Option<u64>) {
        let mut all = self.overdue_ms.lock();
        all.remove(&shard);
        all.extend(overdue_ms.map(|ms| (shard, ms)));
    }
}

/// Cuts the logs of one shard.
#[derive(Clone)]
pub(crate) struct Cuts {
    pub(crate) voter: LocalReplica,
    /// The groups to check in the next round, such as those that just got a retention period or an
    /// expiry timer.
    pub(crate) deadlines: watch::Sender<BTreeSet<GroupId>>,
    pub(crate) shared: Arc<Shared>,
    pub(crate) consumers: Arc<Consumers>,
    pub(crate) progress: Arc<CutProgress>,
    pub(crate) blocking: Arc<dyn Blocking>,
}

/// The inputs that all groups of one round share.
struct Round<'a> {
    shard: &'a Shard,
    retention: &'a Retention,
    meta_version: u64,
    /// The time at the start of the round. It is fixed, so that the round does not chase the
    /// entries of a busy group.
    now_ms: u64,
}

/// The retention settings for cuts. In a restored cluster they include a hold on all groups until
/// it goes live: the operator may have restored it for the messages that have expired since.
fn retention_of(state: &MetaState) -> Retention {
    let mut retention = state.retention.clone().unwrap_or_default();
    if restored::is_paused(state) {
        retention.holds.push(RetentionHold::default());
    }
    retention
}

impl Cuts {
    /// Runs until the replica ends.
    pub(crate) async fn run(self, stop: CancellationToken) {
        let _ = stop.run_until_cancelled(self.work()).await;
        self.progress.set(self.voter.id, None);
    }

    async fn work(&self) {
        loop {
            self.voter.raft.wait_until_leading().await;
            self.lead(self.voter.raft.status().term).await;
            self.progress.set(self.voter.id, None);
        }
    }

    /// Cuts while this node leads in this term.
    async fn lead(&self, term: u64) {
        let mut schedule = Schedule::default();
        let (mut known, mut has_more) = (None, false);
        loop {
            if !has_more {
                sleep_until(self.shared.view.next_beat(self.progress.every)).await;
            }
            let status = self.voter.raft.status();
            if !status.is_leader || status.term != term {
                return;
            }
            let placement = self.shared.view.placement();
            let Some(shard) = placement.shard(self.voter.id) else {
                return;
            };
            let retention = retention_of(placement.state());
            if known.replace(retention.clone()).as_ref() != Some(&retention) {
                schedule.scan_at(0);
            }
            let round = Round {
                shard,
                retention: &retention,
                meta_version: placement.state().version,
                now_ms: self.shared.stamps.wall_ms(),
            };
            has_more = self.round(&round, &mut schedule).await.unwrap_or_else(|error| {
                tracing::warn!(shard = shard.id.0, %error, "cannot read the groups to delete what has expired: trying again");
                schedule.scan_at(0);
                false
            });
            self.progress.set(shard.id, schedule.overdue_ms());
            if !has_more {
                self.wait_for_work(&schedule, &retention, term).await;
            }
        }
    }

    /// Waits until the next check is due, or until the retention settings, the term or a group's
    /// deadlines change.
    async fn wait_for_work(&self, schedule: &Schedule, retention: &Retention, term: u64) {
        let (mut deadlines, mut view) = (self.deadlines.subscribe(), self.shared.view.watch());
        // The wall clock can jump, so no pause is longer than the time between two scans.
        let pause_ms = schedule.next_ms().map_or(SCAN_EVERY_MS, |ms| {
            ms.saturating_sub(self.shared.stamps.wall_ms())
                .min(SCAN_EVERY_MS)
        });
        let until = Instant::now() + Duration::from_millis(pause_ms);
        loop {
            let placement = self.shared.view.placement();
            let is_same = retention_of(placement.state()) == *retention;
            let has_groups = !deadlines.borrow_and_update().is_empty();
            if !is_same || has_groups || self.voter.raft.status().term != term {
                return;
            }
            tokio::select! {
                biased;
                () = sleep_until(until) => return,
                // Neither fails: this task keeps both senders alive.
                _ = deadlines.changed() => {}
                _ = view.changed() => {}
            }
        }
    }

    /// Cuts the groups that are due, or scans all groups. Returns whether there is more to delete
    /// at once.
    async fn round(&self, round: &Round<'_>, schedule: &mut Schedule) -> Result<bool, StoreError> {
        let mut groups = self.deadlines.send_replace(BTreeSet::new());
        if groups.len() >= DEADLINES {
            schedule.scan_at(0);
        }
        if schedule.take_scan(round.now_ms) {
            return self.scan(round, schedule).await;
        }
        groups.extend(schedule.take_due(round.now_ms));
        let groups = groups.into_iter().collect();
        Ok(self.cut_all(round, groups, schedule).await)
    }

    /// Checks and cuts all groups of the shard, unless nothing can expire there. Returns whether
    /// there is more to delete at once.
    async fn scan(&self, round: &Round<'_>, schedule: &mut Schedule) -> Result<bool, StoreError> {
        let limits = round.retention.enforced.unwrap_or_default();
        // Groups whose entries expire only through the operator's limits report no deadline, so
        // schedule another scan.
        let soonest = [limits.keep_ms, limits.dissolved_ms].into_iter();
        let soonest = soonest.filter(|ms| *ms > 0).min();
        if let Some(ms) = soonest {
            schedule.scan_at(round.now_ms + ms.min(SCAN_EVERY_MS));
        } else if limits
            .former
            .is_none_or(|it| it.expired_until_ms == 0 && it.dissolved_until_ms == 0)
            && !applied(&*self.shared.store, round.shard.id)?.is_some_and(|it| it.has_deadlines)
        {
            return Ok(false);
        }
        let (region, slots) = (round.shard.region, self.voter.extent.slots());
        let (mut from, to) = keys::slots::range(region, slots.0, slots.1);
        let mut has_more = false;
        while self.voter.raft.status().is_leader {
            let keyspace = Keyspace::new(&*self.shared.store, region);
            let heads = log::heads_in(&keyspace, &from, &to, HEADS)?;
            let Some((last, _)) = heads.last() else {
                break;
            };
            from = keys::successor(&round.shard.place(*last).key());
            let groups = heads.into_iter().map(|(group, _)| group).collect();
            has_more |= self.cut_all(round, groups, schedule).await;
        }
        Ok(has_more)
    }

    /// Cuts those of `groups` that belong to this shard and can expire. Returns whether there is
    /// more to delete at once.
    async fn cut_all(
        &self,
        round: &Round<'_>,
        mut groups: Vec<GroupId>,
        schedule: &mut Schedule,
    ) -> bool {
        let slots = self.voter.extent.slots();
        groups.retain(|group| {
            let can_expire = expiry::can_expire(group) || group.is_reports();
            can_expire && has_slot(slots, group)
        });
        let mut has_more = false;
        for groups in groups.chunks(GROUPS) {
            has_more |= self.cut(round, groups, schedule).await;
            tokio::task::yield_now().await;
        }
        has_more
    }

    /// Proposes cuts until these groups need no more. Returns true if it stopped early, after
    /// [`STEPS`] steps.
    async fn cut(&self, round: &Round<'_>, groups: &[GroupId], schedule: &mut Schedule) -> bool {
        // The version of each group before its last step.
        let mut versions: BTreeMap<GroupId, u64> = groups.iter().map(|group| (*group, 0)).collect();
        for _ in 0..STEPS {
            let (mut proposal, mut has_failed) = (Proposal::default(), false);
            for (group, before) in std::mem::take(&mut versions) {
                match self.plan_within_bytes(round, group).await {
                    Ok((Plan::Cut(step), head, bytes)) if head.version > before => {
                        versions.insert(group, head.version);
                        let cut = CutLog {
                            meta_version: round.meta_version,
                            limits: round.retention.enforced,
                            step: Some(step),
                        };
                        let full = proposal.add(group, head.floor_seq(), cut, bytes);
                        has_failed = has_failed || !self.propose(round, full).await;
                    }
                    // Apply has refused the last step, or it was not committed.
                    Ok((Plan::Cut(_), ..)) => schedule.retry(group, round.now_ms),
                    Ok((Plan::Blocked(since_ms), ..)) => schedule.retry(group, since_ms),
                    Ok((Plan::Wait(at_ms), ..)) => schedule.check_at(group, at_ms, round.now_ms),
                    Ok((Plan::Rest, ..)) => {}
                    Err(error) => {
                        tracing::warn!(%group, %error, "cannot find what has expired in a group: trying again");
                        schedule.retry(group, round.now_ms);
                    }
                }
            }
            if versions.is_empty() {
                return false;
            }
            if !has_failed {
                self.propose(round, proposal.into_commands()).await;
            }
        }
        for group in versions.into_keys() {
            schedule.retry(group, round.now_ms);
        }
        true
    }

    /// Proposes the commands. Returns whether the shard has committed them, or there were none.
    async fn propose(&self, round: &Round<'_>, commands: Vec<Command>) -> bool {
        if commands.is_empty() {
            return true;
        }
        let result = self.shared.router.propose(round.shard, commands).await;
        if let Err(fault) = &result {
            tracing::debug!(shard = round.shard.id.0, %fault, "cannot delete what has expired now: trying again");
        }
        result.is_ok()
    }

    /// Like [`Self::plan`], but shortens a cut that is too large, and also returns the number of
    /// bytes that applying it will read. Another thread reads that data first, so that it is in the
    /// cache and no message waits for the disk.
    async fn plan_within_bytes(
        &self,
        round: &Round<'_>,
        group: GroupId,
    ) -> Result<(Plan, Head, usize), StoreError> {
        let (plan, head) = self.plan(round, group)?;
        let Plan::Cut(step) = plan else {
            return Ok((plan, head, 0));
        };
        let (store, region) = (Arc::clone(&self.shared.store), round.shard.region);
        let work = move || {
            let (step, bytes) = shorten(&Keyspace::new(&*store, region), &group, &head, step)?;
            Ok((Plan::Cut(step), head, bytes))
        };
        self.blocking.on_store(work).await
    }

    /// The next step in deleting a group's expired data, and the head on which that plan is based.
    fn plan(&self, round: &Round<'_>, group: GroupId) -> Result<(Plan, Head), StoreError> {
        let home = self.home(&group)?;
        match home.as_ref().map_or(HomePhase::Here, |home| home.phase()) {
            HomePhase::Here => {}
            HomePhase::Leaving | HomePhase::Fenced | HomePhase::Arriving => {
                return Ok((Plan::Wait(round.now_ms), Head::default()));
            }
            _ => return Ok((Plan::Rest, Head::default())),
        }
        let keyspace = Keyspace::new(&*self.shared.store, round.shard.region);
        let Some(head) = log::read_head(&keyspace, &group)? else {
            return Ok((Plan::Rest, Head::default()));
        };
        let first_undelivered = || self.first_undelivered(&keyspace, &group, &head, home.as_ref());
        let limits = round.retention.enforced.unwrap_or_default();
        let planner = Planner::new(&keyspace, group, &head, limits, round.now_ms)?;
        if let Some(step) = planner.member_removal() {
            return Ok((Plan::Cut(step), head));
        }
        if round.retention.is_held(&group) {
            return Ok((Plan::Rest, head));
        }
        let is_held = is_held_for_hook(self.shared.view.placement().state(), &group, round.now_ms);
        let plan = planner.held_for_hook(is_held).plan(first_undelivered)?;
        let is_due = matches!(plan, Plan::Cut(_) | Plan::Blocked(_));
        match is_due && has_held_member(&keyspace, &group, round.retention)? {
            true => Ok((Plan::Rest, head)),
            false => Ok((plan, head)),
        }
    }

    /// The group's home record (the state of its move between shards) in this shard. `None` if the
    /// group has never moved.
    pub(super) fn home(&self, group: &GroupId) -> Result<Option<StoredHome>, StoreError> {
        match self.voter.extent.kept().moves {
            true => home_record(&*self.shared.store, self.voter.id, group),
            false => Ok(None),
        }
    }

    /// The seq of the group's first entry that some hook has not received yet.
    pub(super) fn first_undelivered(
        &self,
        read: &dyn Read,
        group: &GroupId,
        head: &Head,
        home: Option<&StoredHome>,
    ) -> Result<Option<u64>, StoreError> {
        let mut first = None;
        for start in self.starts_of_hooks()? {
            let missing = first_missing(read, group, head, home, start)?;
            first = first.into_iter().chain(missing).min();
        }
        Ok(first)
    }

    /// Where a new leader would continue the delivery to each hook. Push notifications and a hook's
    /// further consumers are left out: they have no use for expired messages, so a cut does not wait
    /// for them.
    fn starts_of_hooks(&self) -> Result<Vec<Start>, StoreError> {
        let kept = kept_positions(&*self.shared.store, self.voter.id)?;
        let consumers = Arc::clone(&self.consumers.watch().borrow());
        let hooks = consumers
            .iter()
            .filter(|(id, _)| **id != PUSH && hook_of(**id) == **id);
        let starts = hooks.map(|(id, hook)| match kept.iter().find(|(of, _)| of == id) {
            Some((_, at)) => Start::After(*at),
            None => Start::Since(hook.since_ms()),
        });
        Ok(starts.collect())
    }
}

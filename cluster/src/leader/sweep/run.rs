//! One run of a sweep, which recalls a person's messages or erases the person. It makes repeated
//! passes over the remaining work, so that an unreachable region, or a red packet (a gift of money)
//! that is still open, delays nothing else.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::access::{self, By, Change, person_of};
use folkmoot_actions::erasure;
use folkmoot_chat::{Due, SWEEPS_MS};
use folkmoot_ports::media::files_of_row;
use folkmoot_ports::{ClockPort, DirectoryPort, GroupsWanted, PlacementPort, ReadPort, WritePort};
use folkmoot_replication::meta::{group_lists, role_record};
use folkmoot_wire::holds::KEEPS_ITEMS;
use folkmoot_wire::proto::advance_sweep::Step;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    AdvanceSweep, ForgetSubjects, SetRole, SweepProgress, SweepValue, SweepWait, Swept, SweptTimes,
    meta_command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, ShardId, UserId, limits, retry, safeguard};
use futures_util::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use tokio::time::sleep;

use super::group::{Scope, swept, version_without_hold};
use super::places::{self, GroupWork};
use super::{Sweeper, requests};

/// Maximum number of groups that one sweep processes concurrently.
const GROUPS_AT_ONCE: usize = 16;
/// Number of unfinished groups at which the search through all groups pauses.
const UNFINISHED_MAX: usize = 10_000;
/// The first and the longest pause between two passes.
const PAUSES: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(8));
/// Interval at which the progress is recorded.
const RECORD_EVERY: Duration = Duration::from_secs(1);
/// How long the sessions of a person can take to end after the person was disabled together with
/// the sweep.
const DISABLING_MS: u64 = 10_000;

/// Runs one sweep task of `shard` to completion, retrying for as long as that takes.
pub(super) async fn complete(node: &Sweeper, shard: ShardId, due: Due) {
    let group = GroupId::from_slice(&due.task.group).ok();
    let Some(user) = group.and_then(|group| group.self_user()) else {
        return;
    };
    let run = Run {
        node,
        shard,
        user,
        due,
    };
    let (mut work, mut backoff, mut is_noted) = (None, PAUSES.0, false);
    loop {
        match Box::pin(run.attempt(&mut work, &mut is_noted)).await {
            Ok(true) => return,
            Ok(false) => {}
            Err(fault) => tracing::warn!(%user, %fault, "a sweep cannot go on now: trying again"),
        }
        sleep(match run.due.ms {
            SWEEPS_MS => retry::pause(backoff, Duration::ZERO, node.shared.random.number()),
            _ => node.shared.purges.ask_every(),
        })
        .await;
        backoff = PAUSES.1.min(backoff * 2);
    }
}

/// One run of the sweep of `user`, started by the stored task `due` of `shard`.
struct Run<'a> {
    node: &'a Sweeper,
    shard: ShardId,
    user: UserId,
    due: Due,
}

/// The remaining work of a run.
struct RemainingWork {
    places: BTreeMap<GroupId, GroupWork>,
    /// The groups that the self group names.
    known: BTreeSet<GroupId>,
    /// Where the search through all groups continues. `None` if it is complete or not needed.
    search: Option<Bytes>,
    /// Whether the person must still be removed from the user directory.
    has_subjects: bool,
    /// Whether the person must still be disabled, and their role removed.
    has_role: bool,
    /// Whether the person's friend requests must still be withdrawn.
    has_requests: bool,
    /// Whether the shards must still be asked for joins that the self group has not learned of yet.
    /// An erasure does not need this, because such a join makes it run again.
    has_late_joins: bool,
}

impl<'a> Run<'a> {
    /// Makes one attempt to advance the run. Returns whether it removed the task. Usually the
    /// sweep's last step removes the task instead, which drops this run.
    ///
    /// `work` and `is_noted` carry over between attempts: the remaining work, and whether the
    /// backup has recorded the erasure.
    async fn attempt(
        &self,
        work: &mut Option<(Scope<'a>, RemainingWork)>,
        is_noted: &mut bool,
    ) -> Result<bool, Fault> {
        let (port, user) = (&*self.node.port, self.user);
        let sweep = erasure::progress(port, user).await?.unwrap_or_default();
        let is_here = port
            .home_of(&user.self_group())
            .is_some_and(|home| home.id == self.shard);
        if !is_here || sweep.run != self.due.task.sweep_run {
            return self.hand_over().await.map(|()| true);
        }
        let proof = self.node.shared.purges.proof().filter(|_| sweep.erases);
        if let Some(proof) = proof.as_ref().filter(|_| !*is_noted) {
            // The erasure does not wait for a backup that is unreachable.
            let noted = tokio::time::timeout(limits::RPC_DEADLINE, proof.note(user)).await;
            *is_noted = matches!(noted, Ok(Ok(())));
        }
        if sweep.ended_ms == 0 {
            return self.work_on(&sweep, work).await.map(|()| false);
        }
        if self.due.ms == SWEEPS_MS || sweep.certificate > 0 {
            return self.remove_task().await.map(|()| true);
        }
        if let Some(proof) = proof
            && let Some(seq) = proof.certify(user).await?
        {
            self.advance(Step::Certificate(seq), 0).await?;
        }
        Ok(false)
    }

    /// Hands the task to the self group's new home after a split or a move, because other copies of
    /// the self group may lack rows.
    async fn hand_over(&self) -> Result<(), Fault> {
        match self.advance(Step::Adopt(true), 0).await {
            Err(fault) if fault.code != Code::Conflict => Err(fault),
            _ => self.remove_task().await,
        }
    }

    async fn remove_task(&self) -> Result<(), Fault> {
        let done = Op::DueDone(self.due.done(0));
        let outcome = self.node.shared.router.propose_to_shard(self.shard, done);
        outcome.await.map(drop)
    }

    /// Makes one pass over the remaining `work`. Then ends the sweep if nothing is left, and
    /// otherwise records what the sweep waits for.
    async fn work_on(
        &self,
        sweep: &SweepValue,
        work: &mut Option<(Scope<'a>, RemainingWork)>,
    ) -> Result<(), Fault> {
        let is_held = sweep.erases && version_without_hold(self.node, self.user).is_err();
        let erases = sweep.erases && !is_held;
        let (scope, left) = match work.take().filter(|(scope, _)| scope.erases == erases) {
            Some(begun) => work.insert(begun),
            None => work.insert(self.begin(sweep, erases).await?),
        };
        let passed = tokio::select! {
            biased;
            fault = self.record_progress(scope) => return Err(fault),
            passed = self.pass(scope, left) => passed,
        };
        // A pass without errors has entered each group, unless a hold keeps its items.
        let keeps_items = passed.is_ok() && left.places.values().any(|one| one.unread.is_none());
        let waits_for = match &passed {
            _ if is_held || keeps_items => SweepWait::Hold,
            Err(_) => SweepWait::Region,
            Ok(()) if left.places.is_empty() => SweepWait::Nothing,
            Ok(()) => SweepWait::Packets,
        };
        let progress = {
            let mut progress = scope.progress.lock();
            progress.set_waits_for(waits_for);
            progress.detail = match passed {
                Err(fault) => fault.to_string(),
                Ok(()) if keeps_items => KEEPS_ITEMS.to_owned(),
                Ok(()) => String::new(),
            };
            progress.clone()
        };
        if waits_for == SweepWait::Nothing {
            let end = Step::End(progress);
            while !self
                .advance(end.clone(), scope.meta_version()?)
                .await?
                .next
                .is_empty()
            {}
        } else if sweep.progress.as_ref() != Some(&progress) {
            self.advance(Step::Note(progress), 0).await?;
        }
        Ok(())
    }

    /// Determines what the run removes and the work that it starts with. For an erasure (`erases`),
    /// first deletes the person's profile and credentials.
    async fn begin(
        &self,
        sweep: &SweepValue,
        erases: bool,
    ) -> Result<(Scope<'a>, RemainingWork), Fault> {
        let (node, user) = (self.node, self.user);
        let person = node.port.row(user.self_group(), RowKey::Person).await?;
        if erases {
            self.advance(Step::Blank(true), version_without_hold(node, user)?)
                .await?;
            node.release_files(
                Vec::new(),
                person.clone().map(files_of_row).unwrap_or_default(),
            );
        }
        let since_ms = if erases { 0 } else { sweep.since_ms };
        let until_ms = last_ms(sweep, person_of(person).disabled);
        let places = match since_ms {
            u64::MAX => BTreeMap::new(),
            _ => places::groups_to_sweep(&*node.port, user, erases).await?,
        };
        let progress = Mutex::new(SweepProgress {
            groups: places.keys().map(progress_weight).sum(),
            recalled: sweep.progress.as_ref().map_or(0, |before| before.recalled),
            ..SweepProgress::default()
        });
        let may_miss_groups =
            sweep.all_groups || !group_lists::are_complete(node.port.placement().state());
        let left = RemainingWork {
            known: places.keys().copied().collect(),
            places,
            search: (erases && may_miss_groups).then(Bytes::new),
            has_subjects: erases,
            has_role: sweep.erases,
            has_requests: !sweep.erases,
            has_late_joins: safeguard!(SweepsDeparted, !erases && since_ms != u64::MAX),
        };
        let times = since_ms..=until_ms;
        Ok((
            Scope {
                node,
                user,
                erases,
                keeps_before_ms: match erases && sweep.keeps_messages {
                    true => sweep.since_ms,
                    false => 0,
                },
                times,
                items: (sweep.since_ms != u64::MAX).then_some(SweptTimes {
                    since_ms: sweep.since_ms,
                    until_ms,
                }),
                progress,
            },
            left,
        ))
    }

    /// Records the progress periodically. Returns only when a newer run has replaced this one.
    async fn record_progress(&self, scope: &Scope<'_>) -> Fault {
        let mut noted = None;
        loop {
            sleep(RECORD_EVERY).await;
            let progress = scope.progress.lock().clone();
            if noted.as_ref() != Some(&progress) {
                match self.advance(Step::Note(progress.clone()), 0).await {
                    Ok(_) => noted = Some(progress),
                    Err(fault) if fault.code == Code::Conflict => return fault,
                    Err(_) => {}
                }
            }
        }
    }

    /// Makes one pass over all remaining work. If several steps fail, returns one of the errors.
    async fn pass(&self, scope: &Scope<'_>, left: &mut RemainingWork) -> Result<(), Fault> {
        let role = async {
            if left.has_role {
                self.remove_role().await?;
                left.has_role = false;
            }
            Ok::<(), Fault>(())
        };
        let subjects = async {
            if left.has_subjects {
                self.forget_subjects(scope).await?;
                left.has_subjects = false;
            }
            Ok(())
        };
        let asked = async {
            if left.has_requests {
                requests::withdraw(&*self.node.port, self.user, &scope.times).await?;
                left.has_requests = false;
            }
            Ok(())
        };
        let groups = sweep_all(scope, &mut left.places);
        let (role, subjects, asked, groups) = tokio::join!(biased; role, subjects, asked, groups);
        groups
            .and(role)
            .and(subjects)
            .and(asked)
            .and(sweep_late_joins(scope, left).await)
            .and(search(scope, left).await)?;
        check_archives(&left.places)
    }

    /// Disables the person and removes their role. This also revokes the keys and links that they
    /// have created.
    async fn remove_role(&self) -> Result<(), Fault> {
        let (port, user) = (&*self.node.port, self.user.to_bytes());
        access::change(port, self.user, Change::Disable, By::Machine).await?;
        if role_record(port.placement().state(), &user).is_some() {
            let none = SetRole {
                user,
                ..SetRole::default()
            };
            port.change_cluster(meta_command::Op::SetRole(none)).await?;
        }
        Ok(())
    }

    /// Deletes the person's entries from all shards of the user directory.
    async fn forget_subjects(&self, scope: &Scope<'_>) -> Result<(), Fault> {
        let placement = self.node.shared.view.placement();
        for range in &placement.state().directory {
            let mut from = Bytes::new();
            loop {
                // The semaphore is never closed.
                let _turn = self.node.directory_step.acquire().await;
                let forget = Op::ForgetSubjects(ForgetSubjects {
                    user: self.user.to_bytes(),
                    meta_version: scope.meta_version()?,
                    first_slot: range.from,
                    last_slot: range.to,
                    now_ms: self.node.port.wall_ms(),
                    from,
                });
                let router = &self.node.shared.router;
                let outcome = router.propose_to_shard(ShardId(range.shard), forget);
                from = swept(outcome.await?)?.next;
                if from.is_empty() {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Records one step in the sweep's row. Fails with `conflict` if a newer run has begun.
    async fn advance(&self, step: Step, meta_version: u64) -> Result<Swept, Fault> {
        let advance = Op::AdvanceSweep(AdvanceSweep {
            run: self.due.task.sweep_run,
            meta_version,
            step: Some(step),
        });
        swept(
            self.node
                .port
                .propose(self.user.self_group(), advance)
                .await?,
        )
    }
}

/// Fails with the id of a group that waits for its archive, if there is one. Unlike a failure in
/// that group, the wait delays no other group.
fn check_archives(places: &BTreeMap<GroupId, GroupWork>) -> Result<(), Fault> {
    let Some((group, _)) = places.iter().find(|(_, place)| place.waits_for_archive) else {
        return Ok(());
    };
    let detail = format!(
        "group {group}: its home has not yet removed the messages from the archive. If this lasts for minutes, run `folkmoot archive check`"
    );
    Err(Fault::new(Code::Busy, detail))
}

/// The time up to which a sweep recalls messages, in milliseconds since 1970. Only an erasure has
/// no limit: after any other sweep has begun, the person may be enabled again while it waits.
fn last_ms(sweep: &SweepValue, is_disabled: bool) -> u64 {
    match (sweep.erases, is_disabled) {
        (true, _) => u64::MAX,
        (false, true) => sweep.begun_ms + DISABLING_MS,
        (false, false) => sweep.begun_ms + limits::HLC_DRIFT_MS,
    }
}

/// How much a group counts in the progress: 0 for a self group, and 1 otherwise.
fn progress_weight(group: &GroupId) -> u64 {
    u64::from(group.self_user().is_none())
}

/// Sweeps the groups in `places`, and removes those that are done. After a failure, the other
/// groups of the same shard are skipped, because each failure may take seconds.
async fn sweep_all(
    scope: &Scope<'_>,
    places: &mut BTreeMap<GroupId, GroupWork>,
) -> Result<(), Fault> {
    let home = |group: GroupId| scope.node.port.home_of(&group).map(|home| home.id);
    let (mut failed, mut result) = (BTreeSet::new(), Ok(()));
    let mut queue: Vec<(&GroupId, &mut GroupWork)> = places.iter_mut().collect();
    // Try the groups with the fewest failures first, so that one that always fails does not block
    // the others of its shard.
    queue.sort_by_key(|(_, place)| std::cmp::Reverse(place.failures));
    let mut running = FuturesUnordered::new();
    loop {
        while running.len() < GROUPS_AT_ONCE
            && let Some((&group, place)) = queue.pop()
        {
            if !failed.contains(&home(group)) {
                running.push(async move { (scope.sweep(group, place).await, group, place) });
            }
        }
        match running.next().await {
            Some((Ok(()), group, place)) if place.is_done() => {
                scope.progress.lock().groups_done += progress_weight(&group);
            }
            Some((Ok(()), ..)) => {}
            Some((Err(fault), group, place)) => {
                place.failures = place.failures.saturating_add(1);
                failed.insert(home(group));
                let detail = format!("group {group}: {}", fault.detail);
                result = Err(Fault { detail, ..fault });
            }
            None => break,
        }
    }
    drop(running);
    places.retain(|_, place| !place.is_done());
    result
}

/// Sweeps the person's groups that their self group did not yet list when the run began.
async fn sweep_late_joins(scope: &Scope<'_>, left: &mut RemainingWork) -> Result<(), Fault> {
    if !left.has_late_joins {
        return Ok(());
    }
    let all = scope.node.port.confirmed_groups(&[scope.user]).await?;
    let mut found = BTreeMap::new();
    for group in all {
        if group.self_user().is_none() && left.known.insert(group) {
            found.insert(group, GroupWork::default());
        }
    }
    left.has_late_joins = false;
    scope.progress.lock().groups += found.len() as u64;
    let result = sweep_all(scope, &mut found).await;
    left.places.append(&mut found);
    result
}

/// Searches all groups of the cluster, and sweeps those that the person's self group does not list.
async fn search(scope: &Scope<'_>, left: &mut RemainingWork) -> Result<(), Fault> {
    let mut result = Ok(());
    while let Some(from) = left.search.clone()
        && left.places.len() < UNFINISHED_MAX
    {
        let wanted = GroupsWanted {
            from,
            ..GroupsWanted::first_page(false)
        };
        let page = scope.node.port.scan_groups(&wanted).await?;
        let mut found: BTreeMap<GroupId, GroupWork> = (page.groups.iter())
            .filter_map(|one| GroupId::from_slice(&one.group).ok())
            .filter(|group| !left.known.contains(group))
            .map(|group| (group, GroupWork::default()))
            .collect();
        scope.progress.lock().groups += found.len() as u64;
        result = result.and(sweep_all(scope, &mut found).await);
        left.places.append(&mut found);
        left.search = Some(page.next).filter(|next| !next.is_empty());
    }
    result
}

#[cfg(test)]
mod tests;

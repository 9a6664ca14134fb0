//! Tracks the entries of a shard that a consumer has not received yet: which groups have some,
//! which of them can be delivered now, and up to which position the consumer has everything. Reads
//! no clock and no store.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_chat::events::{Position, Start};
use folkmoot_storage::Place;
use folkmoot_wire::proto::{EventPlace, StuckEvent};
use folkmoot_wire::{GroupId, RegionId, limits, retry, without};
use tokio::time::Instant;

use crate::replica::change_feed::NewEntries;

/// Maximum number of tracked groups with undelivered entries. A later scan finds any others.
/// Postponed groups do not count: active ones stay for ever, and would keep the others out.
pub(super) const GROUPS_MAX: usize = 10_000;
/// Maximum number of groups whose entries a shard delivers concurrently.
const AT_ONCE: usize = 16;
/// Maximum number of concurrent deliveries that are retries. The rest of [`AT_ONCE`] stays free for
/// healthy groups.
const RETRIES_AT_ONCE: usize = AT_ONCE / 2;
/// When the deliveries of this many groups fail in a row, the consumer may be down, and retries run
/// one at a time. Other groups do not wait, because the consumer may be refusing only these events.
const FAILURES_UNTIL_DOWN: usize = 3;
/// Maximum pause between retries while the consumer seems to be down (see [`FAILURES_UNTIL_DOWN`]).
const DOWN_PAUSE: Duration = Duration::from_secs(4);
/// Longest pause between two attempts.
const PAUSE_MAX: Duration = Duration::from_mins(1);
/// Maximum number of batch positions that are tracked for one group. With more batches, the group's
/// position is older than necessary.
const MARKS: usize = 64;

/// The pause after `failures` failures in a row. `asked` is the pause that the consumer has
/// requested.
fn pause(failures: u32, asked: Duration, random: u64) -> Duration {
    let backoff = Duration::from_secs(1 << failures.saturating_sub(1).min(16));
    retry::pause(backoff.min(PAUSE_MAX), asked, random)
}

/// Why a delivery has failed.
#[derive(Debug, Default)]
pub(super) struct Failure {
    /// The event that the consumer did not accept. `None` if the store has failed.
    pub(super) event: Option<EventPlace>,
    pub(super) error: String,
    /// The minimum pause before a retry that the consumer has requested.
    pub(super) asked: Duration,
}

/// The waiting entries of a group.
#[derive(Debug)]
struct Waiting {
    /// The seq of the first undelivered entry. `last` is that of the last one.
    next: u64,
    last: u64,
    /// The seq of the first entry of each batch, in order, with the position before that batch.
    marks: VecDeque<(u64, Position)>,
    /// The number of failed attempts to deliver `next`. `failure` describes the last one.
    failures: u32,
    failure: Failure,
}

/// A search through the heads of all groups, in the order of their keys.
#[derive(Debug)]
pub(super) struct Scan {
    pub(super) start: Start,
    /// Groups before this key were read.
    pub(super) next: Bytes,
    /// The consumer has everything up to this position.
    base: Position,
}

impl Scan {
    fn from(start: Start) -> Self {
        let base = match start {
            Start::After(at) => at,
            Start::Since(_) => Position::default(),
        };
        Self {
            start,
            next: Bytes::new(),
            base,
        }
    }
}

/// The entries that wait for one consumer.
pub(super) struct Backlog {
    region: RegionId,
    groups: BTreeMap<GroupId, Waiting>,
    /// The queue of groups whose next entry has had no failed delivery.
    ready: VecDeque<GroupId>,
    /// Groups whose last delivery failed, by the time of the next attempt.
    paused: BTreeSet<(Instant, GroupId)>,
    /// Groups whose next entry the consumer wants only later, by that time.
    postponed: BTreeSet<(Instant, GroupId)>,
    /// The number of deliveries in progress. `retrying` counts those that are retries.
    delivering: usize,
    retrying: usize,
    scan: Option<Scan>,
    /// New entries after this position were not recorded, so another scan has to find them.
    missed: Option<Position>,
    /// The position of the last Raft batch whose new entries were recorded.
    seen: Position,
    /// The last position that the shard was asked to store.
    kept: Position,
    /// Whether the stored position will need an update once all entries are delivered.
    changed: bool,
    /// Groups whose deliveries failed since the last success.
    failed: BTreeSet<GroupId>,
    /// While the consumer is down: no delivery is retried before this time.
    next_retry: Option<Instant>,
    /// While the consumer is down: the time until which it has asked to receive no calls at all.
    asked_until: Option<Instant>,
}

impl Backlog {
    pub(super) fn new(region: RegionId, start: Start) -> Self {
        let scan = Scan::from(start);
        Self {
            region,
            groups: BTreeMap::new(),
            ready: VecDeque::new(),
            paused: BTreeSet::new(),
            postponed: BTreeSet::new(),
            delivering: 0,
            retrying: 0,
            kept: scan.base,
            // A new consumer gets its first position soon.
            changed: matches!(start, Start::Since(_)),
            seen: scan.base,
            scan: Some(scan),
            missed: None,
            failed: BTreeSet::new(),
            next_retry: None,
            asked_until: None,
        }
    }

    /// Notes the new entries of a batch.
    pub(super) fn add(&mut self, news: &NewEntries) {
        // Any change of a head needs a new position. While a head is newer than the position,
        // entries whose HLC is ahead of their batch count as undelivered, and no cut would delete
        // them.
        self.changed |= news.changes_heads;
        for &(group, (first, last)) in &news.groups {
            self.changed = true;
            if let Some(waiting) = self.groups.get_mut(&group) {
                waiting.last = waiting.last.max(last);
                if waiting.marks.len() < MARKS {
                    waiting.marks.push_back((first, self.seen));
                }
            } else if self.missed.is_some() || self.is_unscanned(group) {
                // The scan finds these entries, and perhaps earlier ones.
            } else if self.due_groups() >= GROUPS_MAX {
                self.missed = Some(self.seen);
            } else {
                self.insert(group, (first, last), self.seen);
            }
        }
        self.seen = self.seen.max(news.at);
    }

    /// Records that notifications about new entries were lost, so that a scan is needed.
    pub(super) fn record_lost_news(&mut self) {
        self.missed.get_or_insert(self.seen);
    }

    /// Whether the group has recorded entries that the consumer lacks.
    pub(super) fn waits_for(&self, group: &GroupId) -> bool {
        self.groups.contains_key(group)
    }

    /// The number of groups that count towards [`GROUPS_MAX`].
    fn due_groups(&self) -> usize {
        self.groups.len() - self.postponed.len()
    }

    /// Whether the scan has not reached this group yet.
    fn is_unscanned(&self, group: GroupId) -> bool {
        let region = self.region;
        let key = || Place { region, group }.key();
        self.scan.as_ref().is_some_and(|scan| key() >= scan.next)
    }

    fn insert(&mut self, group: GroupId, (next, last): (u64, u64), before: Position) {
        let waiting = Waiting {
            next,
            last,
            marks: VecDeque::from([(next, before)]),
            failures: 0,
            failure: Failure::default(),
        };
        self.groups.insert(group, waiting);
        self.ready.push_back(group);
    }

    /// The scan to continue now, if there is one and the backlog has room. Starts a scan for missed
    /// entries when needed.
    pub(super) fn scan(&mut self) -> Option<&Scan> {
        if self.scan.is_none() && self.due_groups() < GROUPS_MAX / 2 {
            self.scan = self.missed.take().map(|at| Scan::from(Start::After(at)));
        }
        let has_room = self.due_groups() < GROUPS_MAX;
        self.scan.as_ref().filter(|_| has_room)
    }

    /// Records the undelivered entries `first..=last` that the scan has found in a group, or that
    /// a group has brought from its former home.
    pub(super) fn found(&mut self, group: GroupId, (first, last): (u64, u64)) {
        let base = self.scan.as_ref().map_or(self.kept, |scan| scan.base);
        self.changed = true;
        match self.groups.get_mut(&group) {
            // A group is delivered in order, so its `next` stays as it is.
            Some(waiting) => waiting.last = waiting.last.max(last),
            None => self.insert(group, (first, last), base),
        }
    }

    /// Records that the scan has read all groups before the key `next`. `None` means that the scan
    /// is complete.
    pub(super) fn scanned(&mut self, next: Option<Bytes>) {
        match next {
            Some(next) => {
                if let Some(scan) = &mut self.scan {
                    scan.next = next;
                }
            }
            None => self.scan = None,
        }
    }

    fn is_down(&self) -> bool {
        self.failed.len() >= FAILURES_UNTIL_DOWN
    }

    /// When the next failed delivery may be retried. `None` if there is none, or the maximum number
    /// of retries is already running.
    fn retry_at(&self) -> Option<Instant> {
        let places = if self.is_down() { 1 } else { RETRIES_AT_ONCE };
        let (due, _) = self.paused.first().filter(|_| self.retrying < places)?;
        Some(*due).max(self.next_retry).max(self.asked_until)
    }

    /// Begins a delivery: returns a group that is due, with the seqs of its first and last waiting
    /// entry. `None` if no delivery may begin now.
    pub(super) fn next(&mut self, now: Instant) -> Option<(GroupId, (u64, u64))> {
        while let Some(&(_, group)) = self.postponed.first().filter(|(due, _)| *due <= now) {
            self.postponed.pop_first();
            self.ready.push_back(group);
        }
        if self.delivering >= AT_ONCE || self.asked_until.is_some_and(|until| now < until) {
            return None;
        }
        let group = match self.retry_at().is_some_and(|at| at <= now) {
            true => self.paused.pop_first()?.1,
            false => self.ready.pop_front()?,
        };
        let waiting = self.groups.get(&group)?;
        self.delivering += 1;
        self.retrying += usize::from(waiting.failures > 0);
        Some((group, (waiting.next, waiting.last)))
    }

    /// When [`Backlog::next`] may return another group even if no new entries arrive.
    pub(super) fn wakes_at(&self) -> Option<Instant> {
        let first_attempt = self.asked_until.filter(|_| !self.ready.is_empty());
        let at = first_attempt.or_else(|| self.retry_at());
        let postponed = self.postponed.first().map(|(due, _)| *due);
        let at = at.into_iter().chain(postponed).min();
        at.filter(|_| self.delivering < AT_ONCE)
    }

    /// Updates the counters when a delivery ends. Returns whether it was a retry.
    fn end_delivery(&mut self, group: GroupId) -> bool {
        let was_retry = self.groups.get(&group).is_some_and(|one| one.failures > 0);
        self.delivering -= 1;
        self.retrying -= usize::from(was_retry);
        was_retry
    }

    /// Records a successful delivery: the consumer has the group's entries before `next`.
    pub(super) fn delivered(&mut self, group: GroupId, next: u64, now: Instant) {
        if self.end_delivery(group) && self.is_down() {
            // The consumer is back, so all paused groups may be retried at once.
            let paused = self.paused.iter();
            self.paused = paused.map(|&(at, group)| (at.min(now), group)).collect();
        }
        self.failed.clear();
        (self.next_retry, self.asked_until) = (None, None);
        if self.advance(group, next) {
            self.ready.push_back(group);
        }
    }

    /// Records that the entries before `next` were not meant for the consumer. Unlike a delivery,
    /// this does not show whether the consumer works.
    pub(super) fn passed(&mut self, group: GroupId, next: u64) {
        self.end_delivery(group);
        self.forget_failure(group);
        if self.advance(group, next) {
            self.ready.push_back(group);
        }
    }

    /// Holds back the remaining entries of the group whose delivery has just ended without a
    /// failure.
    pub(super) fn postpone(&mut self, group: GroupId, until: Instant) {
        if self.ready.back() == Some(&group) {
            self.ready.pop_back();
            self.postponed.insert((until, group));
        }
    }

    fn forget_failure(&mut self, group: GroupId) {
        self.failed.remove(&group);
        if !self.is_down() {
            (self.next_retry, self.asked_until) = (None, None);
        }
    }

    /// Records that a delivery failed at the entry `next`, and schedules a retry.
    pub(super) fn failed(
        &mut self,
        group: GroupId,
        next: u64,
        now: Instant,
        failure: Failure,
        random: u64,
    ) {
        let was_retry = self.end_delivery(group);
        if !self.advance(group, next) {
            return;
        }
        let Some(waiting) = self.groups.get_mut(&group) else {
            return;
        };
        let asked = failure.asked;
        waiting.failures += 1;
        waiting.failure = failure;
        let again = now + pause(waiting.failures, asked, random);
        self.paused.insert((again, group));
        self.failed.insert(group);
        if self.is_down() {
            let until = now + retry::pause(Duration::ZERO, asked, random);
            self.asked_until = self.asked_until.max(Some(until));
            if was_retry {
                self.next_retry = Some(now + retry::pause(DOWN_PAUSE, Duration::ZERO, random));
            }
        }
    }

    /// Handles an event that an operator has skipped: ends the pause of the group that is stuck at
    /// it. The group's next delivery leaves the event out.
    pub(super) fn skipped(&mut self, event: &EventPlace) {
        let Ok(group) = GroupId::from_slice(&event.group) else {
            return;
        };
        let waiting = self.groups.get_mut(&group);
        let Some(waiting) = waiting.filter(|one| one.failure.event.as_ref() == Some(event)) else {
            return;
        };
        // While a delivery runs, the group is not paused.
        if let Some(&pause) = self.paused.iter().find(|(_, paused)| *paused == group) {
            self.paused.remove(&pause);
            (waiting.failures, waiting.failure) = Default::default();
            self.ready.push_back(group);
            self.forget_failure(group);
        }
    }

    /// Forgets delivered entries. Returns whether the group has more.
    fn advance(&mut self, group: GroupId, next: u64) -> bool {
        let Some(waiting) = self.groups.get_mut(&group) else {
            return false;
        };
        if next > waiting.next {
            waiting.next = next;
            (waiting.failures, waiting.failure) = Default::default();
        }
        while waiting
            .marks
            .get(1)
            .is_some_and(|(first, _)| *first <= next)
        {
            waiting.marks.pop_front();
        }
        let more = waiting.next <= waiting.last;
        if !more {
            self.groups.remove(&group);
        }
        more
    }

    /// The position up to which the consumer has everything.
    fn delivered_position(&self) -> Position {
        without!(EventsKept => { return self.seen; });
        let marks = self.groups.values().filter_map(|one| one.marks.front());
        let marks = marks.map(|(_, before)| *before);
        let scan = self.scan.as_ref().map(|scan| scan.base);
        let waits = marks.chain(scan).chain(self.missed).min();
        waits.unwrap_or(self.seen)
    }

    fn is_empty(&self) -> bool {
        self.groups.is_empty() && self.scan.is_none() && self.missed.is_none()
    }

    /// The position that the shard should store now, or `None` if no update is needed. It can be
    /// the same position as before: this leader may know no position after the entries that the
    /// scan has found, and gets one only when the shard applies another batch.
    pub(super) fn position_to_store(&mut self) -> Option<Position> {
        if !self.changed {
            return None;
        }
        let has = self.delivered_position();
        if has > self.kept {
            self.changed = !self.is_empty();
            self.kept = has;
            return Some(has);
        }
        self.is_empty().then_some(has)
    }

    /// The number of known undelivered entries, and the time up to which the consumer has
    /// everything, in milliseconds since 1970. The time is 0 if the consumer has all entries.
    pub(super) fn status(&self) -> (u64, u64) {
        let waiting = self.groups.values();
        let waiting = waiting.map(|one| (one.last + 1).saturating_sub(one.next));
        let behind = match self.is_empty() {
            true => 0,
            false => self.delivered_position().hlc.millis(),
        };
        (waiting.sum(), behind)
    }

    /// The events whose delivery has failed most often, and the total number of failing events.
    pub(super) fn stuck(&self) -> (Vec<StuckEvent>, u64) {
        let groups = self.groups.values();
        let mut all: Vec<_> = groups.filter(|one| one.failure.event.is_some()).collect();
        all.sort_by_key(|one| Reverse(one.failures));
        let listed = all
            .iter()
            .take(limits::HOOK_STUCK_LISTED)
            .map(|one| StuckEvent {
                event: one.failure.event.clone(),
                attempts: one.failures,
                waiting: one.last + 1 - one.next,
                error: one.failure.error.clone(),
            });
        (listed.collect(), all.len() as u64)
    }
}

#[cfg(test)]
mod tests;

//! Which group of a stream has the next turn. No I/O.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use folkmoot_wire::GroupId;
use tokio::time::Instant;

use crate::core::backoff::Backoff;
use crate::core::incoming::Position;

/// Groups that are fetched at once, or wait with their page.
const FETCHES: usize = 16;
/// Those of them that may hang, because their home did not answer before.
const DOUBTFUL_FETCHES: usize = 4;
const RETRY: Backoff = Backoff {
    base: Duration::from_millis(250),
    cap: Duration::from_secs(30),
};

/// A group of the user's list.
#[derive(Debug, Clone, Copy)]
pub(super) struct Listed {
    pub(super) group: GroupId,
    pub(super) joined: Option<u64>,
    /// `None`: its home is unreachable.
    pub(super) head: Option<Position>,
}

/// What the turn of a group begins with.
#[derive(Debug, Clone, Copy)]
pub(super) struct Fetch {
    pub(super) group: GroupId,
    pub(super) joined: Option<u64>,
    /// `None`: load it.
    pub(super) position: Option<Position>,
    /// There is no need for a page if the position is at this head.
    pub(super) head: Option<Position>,
    pub(super) is_doubtful: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum State {
    #[default]
    Idle,
    Due,
    DoubtfulFrom(Instant),
    InTurn,
    /// An answer waits for the home.
    Aside,
}

#[derive(Debug, Default)]
struct Followed {
    joined: Option<u64>,
    position: Option<Position>,
    /// The head of the latest news that had one.
    head: Option<Position>,
    /// News has come since the last turn began, of which `head` may not be the newest.
    needs_page: bool,
    state: State,
    failures: u32,
}

#[derive(Debug, Default)]
pub(super) struct Schedule {
    groups: BTreeMap<GroupId, Followed>,
    due: VecDeque<GroupId>,
    doubtful: BTreeSet<(Instant, GroupId)>,
    /// The groups whose turn has begun, and whether each was doubtful. One that the user has lost
    /// stays until its turn ends, so that a group never has two turns at once.
    turns: BTreeMap<GroupId, bool>,
}

impl Schedule {
    pub(super) fn len(&self) -> usize {
        self.groups.len()
    }

    pub(super) fn groups(&self) -> impl Iterator<Item = GroupId> {
        self.groups.keys().copied()
    }

    pub(super) fn has(&self, group: GroupId) -> bool {
        self.groups.contains_key(&group)
    }

    pub(super) fn add(&mut self, listed: Listed, now: Instant) {
        let followed = self.groups.entry(listed.group).or_default();
        followed.joined = listed.joined;
        if self.turns.contains_key(&listed.group) {
            followed.state = State::InTurn;
        }
        match (listed.head, followed.state) {
            (None, State::Idle) => self.retry_at(listed.group, now),
            (None, State::DoubtfulFrom(_)) => {}
            (head, _) => self.changed(listed.group, head),
        }
    }

    pub(super) fn remove(&mut self, group: GroupId) {
        match self.groups.remove(&group).map(|followed| followed.state) {
            Some(State::Due) => self.due.retain(|due| *due != group),
            Some(State::DoubtfulFrom(at)) => drop(self.doubtful.remove(&(at, group))),
            _ => {}
        }
    }

    /// The group has this head, or an unknown one.
    pub(super) fn changed(&mut self, group: GroupId, head: Option<Position>) {
        let Some(followed) = self.groups.get_mut(&group) else {
            return;
        };
        // Bumps and lists can overtake each other.
        let is_second = followed.state != State::Idle && followed.head != head;
        followed.needs_page |= head.is_none() || is_second;
        followed.head = head.or(followed.head);
        let is_read =
            (followed.position.zip(head)).is_some_and(|(position, head)| position.is_at(&head));
        match followed.state {
            State::Due | State::InTurn | State::Aside => return,
            State::Idle if is_read => return,
            State::Idle => {}
            State::DoubtfulFrom(at) => drop(self.doubtful.remove(&(at, group))),
        }
        followed.state = State::Due;
        self.due.push_back(group);
    }

    /// Begins a turn, which [`Schedule::finished`] or [`Schedule::failed`] ends.
    pub(super) fn next_fetch(&mut self, now: Instant) -> Option<Fetch> {
        if self.turns.len() >= FETCHES {
            return None;
        }
        let is_doubtful = self.wake_at().is_some_and(|at| at <= now);
        let group = match is_doubtful {
            true => self.doubtful.pop_first()?.1,
            false => self.due.pop_front()?,
        };
        let followed = self.groups.get_mut(&group)?;
        followed.state = State::InTurn;
        self.turns.insert(group, is_doubtful);
        let needs_page = std::mem::take(&mut followed.needs_page);
        Some(Fetch {
            group,
            joined: followed.joined,
            position: followed.position,
            head: followed.head.filter(|_| !needs_page),
            is_doubtful,
        })
    }

    /// When a doubtful group can have a turn.
    pub(super) fn wake_at(&self) -> Option<Instant> {
        let doubtful = self.turns.values().filter(|is_doubtful| **is_doubtful);
        let has_room = self.turns.len() < FETCHES && doubtful.count() < DOUBTFUL_FETCHES;
        self.doubtful
            .first()
            .map(|(at, _)| *at)
            .filter(|_| has_room)
    }

    /// Ends a turn at `end`, in a log that has entries up to `head`.
    pub(super) fn finished(&mut self, group: GroupId, end: Position, head: u64, now: Instant) {
        self.turns.remove(&group);
        let Some(followed) = self.groups.get_mut(&group) else {
            return;
        };
        let has_moved = followed.position.replace(end) != Some(end);
        // A head can reach an edge before its entries.
        let is_behind = end.seq < head.max(followed.head.map_or(0, |head| head.seq));
        if is_behind && !has_moved {
            return self.failed(group, now);
        }
        (followed.state, followed.failures) = (State::Idle, 0);
        if is_behind || followed.needs_page {
            self.changed(group, None);
        }
    }

    pub(super) fn failed(&mut self, group: GroupId, now: Instant) {
        self.turns.remove(&group);
        if let Some(followed) = self.groups.get_mut(&group) {
            followed.failures = followed.failures.saturating_add(1);
            let pause = RETRY.bound(followed.failures);
            self.retry_at(group, now + pause);
        }
    }

    /// Ends a turn at `end`. The group has no further one until [`Schedule::resume`].
    pub(super) fn set_aside(&mut self, group: GroupId, end: Position) {
        self.turns.remove(&group);
        if let Some(followed) = self.groups.get_mut(&group) {
            (followed.state, followed.position) = (State::Aside, Some(end));
        }
    }

    pub(super) fn resume(&mut self, group: GroupId) {
        if let Some(followed) = self.groups.get_mut(&group)
            && followed.state == State::Aside
        {
            followed.state = State::Idle;
            self.changed(group, None);
        }
    }

    /// The groups that were created in one region mostly fail together, so the others go first.
    pub(super) fn postpone_region_of(&mut self, failed: GroupId) {
        let due = self.due.make_contiguous();
        due.sort_by_key(|group| group.region() == failed.region());
    }

    fn retry_at(&mut self, group: GroupId, at: Instant) {
        if let Some(followed) = self.groups.get_mut(&group) {
            (followed.state, followed.needs_page) = (State::DoubtfulFrom(at), true);
            self.doubtful.insert((at, group));
        }
    }
}

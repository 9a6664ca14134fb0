//! Decides which group of a stream has the next "turn", in which one page is fetched and its
//! messages are yielded. No I/O.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use folkmoot_wire::GroupId;
use tokio::time::Instant;

use crate::core::backoff::Backoff;
use crate::core::incoming::Position;

/// Maximum number of groups that are being fetched, or whose fetched page waits to be read.
const FETCHES: usize = 16;
/// Maximum number of concurrent turns for "doubtful" groups, whose fetch may hang because their
/// home did not answer before.
const DOUBTFUL_FETCHES: usize = 4;
const RETRY: Backoff = Backoff {
    base: Duration::from_millis(250),
    cap: Duration::from_secs(30),
};

/// A group of the user's list.
#[derive(Debug, Clone, Copy)]
pub(super) struct Listed {
    pub(super) group: GroupId,
    /// The seq at which the user joined the group, if known.
    pub(super) joined: Option<u64>,
    /// The group's head. `None` if its home is unreachable.
    pub(super) head: Option<Position>,
}

/// The parameters for the fetch that begins a group's turn.
#[derive(Debug, Clone, Copy)]
pub(super) struct Fetch {
    pub(super) group: GroupId,
    pub(super) joined: Option<u64>,
    /// The stream's position in the group. `None` if it must be loaded from storage.
    pub(super) position: Option<Position>,
    /// The group's head, if known. If the position is already there, no page is fetched.
    pub(super) head: Option<Position>,
    /// Whether the group's last fetch failed or its home was unreachable, so that this one may
    /// hang.
    pub(super) is_doubtful: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum State {
    #[default]
    Idle,
    Due,
    /// The last fetch failed or the home was unreachable. The group may be retried from this time.
    DoubtfulFrom(Instant),
    InTurn,
    /// Set aside while an answer waits for the group's home.
    Aside,
}

#[derive(Debug, Default)]
struct Followed {
    joined: Option<u64>,
    position: Option<Position>,
    /// The most recently reported head.
    head: Option<Position>,
    /// Whether the next turn must fetch a page, because the group has changed since the last turn
    /// began and `head` may be outdated.
    needs_page: bool,
    state: State,
    failures: u32,
}

#[derive(Debug, Default)]
pub(super) struct Schedule {
    groups: BTreeMap<GroupId, Followed>,
    due: VecDeque<GroupId>,
    doubtful: BTreeSet<(Instant, GroupId)>,
    /// The groups whose turn has begun, and whether each was doubtful. A group that the user has
    /// lost stays here until its turn ends, so that it never has two turns at once.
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

    /// Notes that a group has changed, and schedules a turn if needed. `head` is its new head, if
    /// known.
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

    /// When the next doubtful group may be retried. `None` if there is no such group, or no free
    /// slot for it.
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

    /// Ends a turn that has failed, and schedules a retry after a backoff.
    pub(super) fn failed(&mut self, group: GroupId, now: Instant) {
        self.turns.remove(&group);
        if let Some(followed) = self.groups.get_mut(&group) {
            followed.failures = followed.failures.saturating_add(1);
            let pause = RETRY.bound(followed.failures);
            self.retry_at(group, now + pause);
        }
    }

    /// Ends a group's turn at `end`, and gives it no further turn until [`Schedule::resume`].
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

    /// Moves the due groups that were created in the same region as `failed` to the end of the
    /// queue, because they mostly fail together.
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

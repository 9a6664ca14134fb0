//! Tracks the work that exists only in this node's memory. Each piece of work holds an `Arc`,
//! called a *hold* or a *ticket*. It counts as finished when the last clone is dropped, so work
//! that is given up must be queued again, or its tickets cancelled.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Weak};
use std::time::Duration;

use tokio::time::Instant;

use crate::unseen::KEEP;

/// Events that arrive within this time after a hold was created share that hold.
const SHARED: Duration = Duration::from_millis(500);
/// A ticket is forgotten when its sender has not asked about it for this long.
const ABANDONED: Duration = Duration::from_mins(5);

/// At the home of groups: the holds of the events whose notifications are unfinished, each with its
/// time of arrival, the oldest first.
#[derive(Debug, Default)]
pub(crate) struct Holds(VecDeque<(Instant, Weak<()>)>);

impl Holds {
    /// Returns a hold for events that arrive now. They count as unfinished until all of its clones
    /// are dropped.
    pub fn hold(&mut self, now: Instant) -> Arc<()> {
        let recent = self.0.back().filter(|(at, _)| now < *at + SHARED);
        if let Some(hold) = recent.and_then(|(_, hold)| hold.upgrade()) {
            return hold;
        }
        // Finished holds must not pile up behind an old one.
        self.0.pop_back_if(|(_, hold)| hold.strong_count() == 0);
        let hold = Arc::new(());
        self.0.push_back((now, Arc::downgrade(&hold)));
        hold
    }

    /// The time of the oldest hold whose events can still notify somebody.
    pub fn oldest(&mut self, now: Instant) -> Option<Instant> {
        let is_over =
            |(at, hold): &mut (Instant, Weak<()>)| hold.strong_count() == 0 || now >= *at + KEEP;
        while self.0.pop_front_if(is_over).is_some() {}
        self.0.front().map(|(at, _)| *at)
    }
}

/// At the home of users: the `AbsentNews` that it has accepted, by the ticket number that the
/// sender chose. Each has the time at which the sender last asked about it.
#[derive(Debug, Default)]
pub(crate) struct Tickets(BTreeMap<u64, (Instant, Weak<u64>)>);

impl Tickets {
    pub fn add(&mut self, id: u64, now: Instant) -> Arc<u64> {
        let ticket = Arc::new(id);
        self.0.insert(id, (now, Arc::downgrade(&ticket)));
        ticket
    }

    /// Whether the work for the ticket `id` is finished, in which case the ticket is forgotten.
    /// `None` if it is unknown.
    pub fn ask(&mut self, id: u64, now: Instant) -> Option<bool> {
        let (asked, ticket) = self.0.get_mut(&id)?;
        *asked = now;
        let is_finished = ticket.strong_count() == 0;
        if is_finished {
            self.0.remove(&id);
        }
        Some(is_finished)
    }

    /// Forgets tickets whose work this node gives up, so that their news counts as new when the
    /// sender repeats it.
    pub fn cancel(&mut self, tickets: &[Arc<u64>]) {
        for ticket in tickets {
            self.0.remove(&**ticket);
        }
    }

    pub fn forget_abandoned(&mut self, now: Instant) {
        self.0.retain(|_, (asked, _)| now < *asked + ABANDONED);
    }
}

#[cfg(test)]
mod tests;

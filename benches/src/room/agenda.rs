//! When a session sends its requests. Of each kind, at most one is open.

use std::collections::BTreeMap;

use tokio::time::Instant;

use super::mix::Ask;

/// The planned and the open requests of one session.
#[derive(Default)]
pub(super) struct Agenda {
    planned: Vec<(Ask, Instant)>,
    /// With their ids.
    open: Vec<(Ask, u64)>,
    /// No request of a kind leaves before this time.
    pauses: BTreeMap<Ask, Instant>,
    last_id: u64,
}

impl Agenda {
    /// Plans a further request.
    pub(super) fn add(&mut self, ask: Ask, at: Instant) {
        self.planned.push((ask, at));
    }

    /// Plans a request, unless one of this kind is planned.
    pub(super) fn plan(&mut self, ask: Ask, at: Instant) {
        if self.planned.iter().all(|(planned, _)| *planned != ask) {
            self.add(ask, at);
        }
    }

    pub(super) fn cancel(&mut self, ask: Ask) {
        self.planned.retain(|(planned, _)| *planned != ask);
    }

    pub(super) fn pause(&mut self, ask: Ask, until: Instant) {
        self.pauses.insert(ask, until);
    }

    pub(super) fn is_paused(&self, ask: Ask, now: Instant) -> bool {
        self.pauses.get(&ask).is_some_and(|until| *until > now)
    }

    /// The time of the next request, and its place in `planned`.
    fn first(&self) -> Option<(Instant, usize)> {
        let all = self.planned.iter().copied().enumerate();
        all.filter(|(_, (ask, _))| self.open.iter().all(|(open, _)| open != ask))
            .map(|(place, (ask, at))| {
                let pause = self.pauses.get(&ask).copied();
                (at.max(pause.unwrap_or(at)), place)
            })
            .min()
    }

    /// The time of the next request.
    pub(super) fn due(&self) -> Option<Instant> {
        self.first().map(|(at, _)| at)
    }

    pub(super) fn take_due(&mut self, now: Instant) -> Option<Ask> {
        let (_, place) = self.first().filter(|(at, _)| *at <= now)?;
        Some(self.planned.remove(place).0)
    }

    /// Opens a request; returns its id.
    pub(super) fn begin(&mut self, ask: Ask) -> u64 {
        self.last_id += 1;
        self.open.push((ask, self.last_id));
        self.last_id
    }

    /// Closes a request; `None`: the id is that of a push.
    pub(super) fn end(&mut self, id: u64) -> Option<Ask> {
        let place = self.open.iter().position(|(_, open)| *open == id)?;
        Some(self.open.swap_remove(place).0)
    }

    /// Whether nothing is left but heartbeats, and a read mark that waits for the end of a pause.
    pub(super) fn is_done(&self, now: Instant) -> bool {
        let can_wait =
            |ask: Ask| ask == Ask::Ping || (ask == Ask::MarkRead && self.is_paused(ask, now));
        self.open.iter().all(|(ask, _)| *ask == Ask::Ping)
            && self.planned.iter().all(|(ask, _)| can_wait(*ask))
    }
}

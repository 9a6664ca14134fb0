//! Limits the memory of the history pages that the edge is sending to its clients.
//!
//! One budget covers all sessions. After an outage many clients fetch history at the same
//! time; with the budget this costs no more memory than a few clients do. Requests without
//! room wait in the order of their arrival, and the edge answers `busy` when too many wait.
//! A client that does not read its pages blocks a part of the budget for a short time only.
//! After that, the limits of its own session apply, and it gets no further pages.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use folkmoot_wire::limits;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep_until};

use super::admission::WaiterLimit;

/// The bytes that one permit of the semaphore stands for, since it cannot count single bytes.
const UNIT: usize = 1_024;

/// The memory for history pages.
pub(crate) struct HistoryBudget {
    free: Arc<Semaphore>,
    units: usize,
    waiting: WaiterLimit,
    /// Reservations with the time when each began, oldest first.
    reserved: Mutex<VecDeque<(Instant, Weak<Reserved>)>>,
}

/// A part of the budget. It is free again when this value is dropped, or after
/// [`limits::PAGE_HELD`].
type Reserved = Mutex<Option<OwnedSemaphorePermit>>;

/// Memory for one page.
#[derive(Debug)]
pub(crate) struct PageReservation {
    reserved: Arc<Reserved>,
    /// Counts the page towards the limit of its session, [`SessionPages`].
    _page: OwnedSemaphorePermit,
}

/// Limits the pages that one session requests at the same time.
pub(crate) struct SessionPages(Arc<Semaphore>);

impl Default for SessionPages {
    fn default() -> Self {
        Self(Arc::new(Semaphore::new(limits::SESSION_PAGES)))
    }
}

impl Default for HistoryBudget {
    fn default() -> Self {
        Self::new(limits::PAGES_BYTES)
    }
}

impl HistoryBudget {
    pub(crate) fn new(bytes: usize) -> Self {
        let units = bytes.div_ceil(UNIT);
        Self {
            free: Arc::new(Semaphore::new(units)),
            units,
            waiting: WaiterLimit::new(limits::PAGES_WAITING),
            reserved: Mutex::default(),
        }
    }

    /// Waits for the memory that the largest page needs. Returns `None` if too many requests
    /// wait.
    pub(crate) async fn reserve(&self, session: &SessionPages) -> Option<PageReservation> {
        // Neither semaphore is ever closed, so waiting for them cannot fail.
        let page = Arc::clone(&session.0).acquire_owned().await.ok()?;
        let waiter = self.waiting.enter()?;
        let permits = limits::CLIENT_FRAME_MAX.div_ceil(UNIT).min(self.units) as u32;
        let acquire = Arc::clone(&self.free).acquire_many_owned(permits);
        tokio::pin!(acquire);
        let permit = loop {
            let next = self.release_expired(Instant::now());
            tokio::select! {
                biased;
                permit = &mut acquire => break permit.ok()?,
                () = sleep_until(next) => {}
            }
        };
        drop(waiter);
        let reserved = Arc::new(Mutex::new(Some(permit)));
        let entry = (Instant::now(), Arc::downgrade(&reserved));
        self.reserved.lock().push_back(entry);
        Some(PageReservation {
            reserved,
            _page: page,
        })
    }

    /// Frees reservations that have expired. Returns when to call this again.
    fn release_expired(&self, now: Instant) -> Instant {
        let mut all = self.reserved.lock();
        while let Some((since, reserved)) = all.front() {
            let (reserved, due) = (reserved.upgrade(), *since + limits::PAGE_HELD);
            match reserved {
                Some(_) if now < due => return due,
                Some(reserved) => drop(reserved.lock().take()),
                None => {}
            }
            all.pop_front();
        }
        now + limits::PAGE_HELD
    }

    /// The number of requests that wait for memory.
    pub(crate) fn waiting(&self) -> usize {
        self.waiting.count()
    }

    /// The memory in use, in bytes.
    pub(crate) fn bytes(&self) -> usize {
        (self.units - self.free.available_permits()) * UNIT
    }
}

impl PageReservation {
    /// Reduces the reservation to the size of `page`, and ends it when the last copy of the
    /// returned bytes is dropped.
    pub(crate) fn attach_to(self, page: Bytes) -> Bytes {
        if let Some(permit) = &mut *self.reserved.lock() {
            let needed = page.len().div_ceil(UNIT).min(permit.num_permits());
            drop(permit.split(permit.num_permits() - needed));
        }
        Bytes::from_owner(ReservedPage {
            page,
            _reservation: self,
        })
    }
}

struct ReservedPage {
    page: Bytes,
    _reservation: PageReservation,
}

impl AsRef<[u8]> for ReservedPage {
    fn as_ref(&self) -> &[u8] {
        &self.page
    }
}

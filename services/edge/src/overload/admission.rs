//! Limits how many clients connect at the same time.
//!
//! After an outage all clients come back together, and each costs a TLS handshake and
//! several look-ups, some of them at other nodes. The edge therefore works on a few clients
//! at a time, in the order of their arrival. When too many wait, or one has waited for too
//! long, the edge refuses it with `busy` and a random time to retry after; a connection
//! before its TLS handshake is closed instead.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

/// Admits clients to one stage of connecting.
pub struct Admission {
    permits: Arc<Semaphore>,
    waiting: WaiterLimit,
    longest_wait: Duration,
    refused: AtomicUsize,
}

/// One admitted client. Dropping this value makes room for the next.
#[derive(Debug)]
pub struct Admitted {
    _permit: OwnedSemaphorePermit,
}

impl Admission {
    /// Admits `at_once` clients, while at most `waiting` others wait for `longest_wait`.
    pub fn new((at_once, waiting): (usize, usize), longest_wait: Duration) -> Self {
        Self {
            permits: Arc::new(Semaphore::new(at_once)),
            waiting: WaiterLimit::new(waiting),
            longest_wait,
            refused: AtomicUsize::new(0),
        }
    }

    /// Waits until the client is admitted. Returns `None` if too many clients wait, or if
    /// this one has waited for too long.
    pub async fn enter(&self) -> Option<Admitted> {
        let admitted = self.wait().await;
        if admitted.is_none() {
            self.refused.fetch_add(1, Ordering::Relaxed);
        }
        admitted
    }

    async fn wait(&self) -> Option<Admitted> {
        let _waiter = self.waiting.enter()?;
        let permit = Arc::clone(&self.permits).acquire_owned();
        // The semaphore is never closed, so only the timeout can fail.
        let permit = timeout(self.longest_wait, permit).await.ok()?.ok()?;
        Some(Admitted { _permit: permit })
    }

    /// The number of clients that wait now.
    pub fn waiting(&self) -> usize {
        self.waiting.count()
    }

    /// The number of clients refused since the start.
    pub fn refused(&self) -> usize {
        self.refused.load(Ordering::Relaxed)
    }
}

/// Counts waiting tasks, up to a maximum.
#[derive(Debug)]
pub(crate) struct WaiterLimit {
    count: AtomicUsize,
    max: usize,
}

/// One waiting task, until this value is dropped.
#[derive(Debug)]
pub(crate) struct Waiter<'a>(&'a AtomicUsize);

impl WaiterLimit {
    pub(crate) fn new(max: usize) -> Self {
        Self {
            count: AtomicUsize::new(0),
            max,
        }
    }

    /// Counts another waiting task, or returns `None` if the maximum is reached.
    pub(crate) fn enter(&self) -> Option<Waiter<'_>> {
        let waiter = Waiter(&self.count);
        (self.count.fetch_add(1, Ordering::Relaxed) < self.max).then_some(waiter)
    }

    pub(crate) fn count(&self) -> usize {
        self.count.load(Ordering::Relaxed)
    }
}

impl Drop for Waiter<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

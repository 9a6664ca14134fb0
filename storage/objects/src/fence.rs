//! Decides whether this node may change a folder or bucket that another cluster may use too. Every
//! write and every deletion of [`Objects`](crate::Objects) must pass the fence. A cluster that finds
//! a higher [fencing token](crate::Tokens) than its own changes nothing any more.

#[cfg(test)]
mod tests;

use std::fmt;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use crate::{ObjectError, Result, Tokens};

/// The length of the lease, in milliseconds: how long after the start of a read of the tokens
/// changes are allowed without another read.
const LEASE_MS: u64 = 3_000;

/// Why a [`Fence`] refuses a change. Users may see these texts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Fenced {
    #[error(
        "the server was restored from a backup, and changes no files until an operator runs `folkmoot restore --go-live`"
    )]
    NotLive,
    #[error("a restored server has replaced this one, which changes no files any longer")]
    Replaced,
    #[error("the server deletes no file while a copy of it may use the same files")]
    Copied,
}

/// What a [`Fence`] must know about its own cluster.
#[derive(Debug, Clone, Copy)]
pub enum ClusterState {
    /// The cluster was restored, and is not live yet. With `shares_store`, its original may still
    /// use the folder or bucket.
    Restored { shares_store: bool },
    /// The cluster has this fencing token. `now_ms` is the wall clock: a monotonic clock would not
    /// end a lease while the machine is suspended.
    Live { token: u64, now_ms: u64 },
}

/// Refuses writes and deletions of objects that could harm another cluster. A node has one fence
/// for its uploaded files and its archive. The default fence allows everything.
#[derive(Default)]
pub struct Fence {
    tokens: Vec<Tokens>,
    cluster: OnceLock<Box<dyn Fn() -> ClusterState + Send + Sync>>,
    /// The highest token that this node has found.
    highest: AtomicU64,
    /// When the last successful read of the tokens began, in milliseconds since 1970.
    read_ms: AtomicU64,
    is_closed: AtomicBool,
    keeps_all: AtomicBool,
}

impl Fence {
    /// Creates a fence that obeys the tokens of all stores in which the node has files.
    #[must_use]
    pub fn new(tokens: Vec<Tokens>) -> Self {
        Self {
            tokens,
            ..Self::default()
        }
    }

    /// The tokens of each store.
    #[must_use]
    pub fn tokens(&self) -> &[Tokens] {
        &self.tokens
    }

    /// Makes the fence ask `cluster` for the cluster's current state. Only the first call counts.
    pub fn follow(&self, cluster: impl Fn() -> ClusterState + Send + Sync + 'static) {
        self.cluster.get_or_init(|| Box::new(cluster));
    }

    fn cluster_state(&self) -> Option<ClusterState> {
        self.cluster.get().map(|cluster| cluster())
    }

    /// Refuses all changes from now on, because a restored cluster has replaced this one.
    pub fn close(&self) {
        self.is_closed.store(true, Ordering::Relaxed);
    }

    /// Refuses deletions while `keeps` is true, because a copy of the cluster may need any object.
    pub fn keep_all(&self, keeps: bool) {
        self.keeps_all.store(keeps, Ordering::Relaxed);
    }

    /// Whether [`keep_all`](Self::keep_all) refuses deletions now.
    #[must_use]
    pub fn keeps_all(&self) -> bool {
        self.keeps_all.load(Ordering::Relaxed)
    }

    /// Reads the highest token of all stores; 0 if there is none.
    ///
    /// # Errors
    /// When a store fails.
    pub async fn highest_token(&self) -> Result<u64> {
        let mut highest = 0;
        for tokens in &self.tokens {
            highest = highest.max(tokens.highest().await?);
        }
        Ok(highest)
    }

    /// Writes `token` into all stores, and waits until the fences of all clusters with a lower
    /// token refuse changes.
    ///
    /// # Errors
    /// When a store fails.
    pub async fn take_over(&self, token: u64) -> Result<()> {
        for tokens in &self.tokens {
            tokens.add(token).await?;
        }
        tokio::time::sleep(Duration::from_millis(LEASE_MS)).await;
        Ok(())
    }

    /// Reads the tokens, unless the lease of the last read still holds.
    ///
    /// # Errors
    /// When a store fails.
    pub async fn renew_lease(&self) -> Result<()> {
        let Some(ClusterState::Live { now_ms, .. }) = self.cluster_state() else {
            return Ok(());
        };
        let age_ms = now_ms.checked_sub(self.read_ms.load(Ordering::Acquire));
        if age_ms.is_some_and(|age_ms| age_ms < LEASE_MS) {
            return Ok(());
        }
        let highest = self.highest_token().await?;
        self.highest.fetch_max(highest, Ordering::Relaxed);
        self.read_ms.store(now_ms, Ordering::Release);
        Ok(())
    }

    /// Checks that a write would pass, as far as this node knows. Sends no request.
    ///
    /// # Errors
    /// [`ObjectError::Fenced`] if it would not.
    pub fn check_write(&self) -> Result<()> {
        let why = match self.cluster_state() {
            _ if self.is_closed.load(Ordering::Relaxed) => Fenced::Replaced,
            Some(ClusterState::Restored { shares_store: true }) => Fenced::NotLive,
            Some(ClusterState::Live { token, .. })
                if token < self.highest.load(Ordering::Relaxed) =>
            {
                Fenced::Replaced
            }
            _ => return Ok(()),
        };
        Err(ObjectError::Fenced(why))
    }

    /// Like [`check_write`](Self::check_write), for a deletion.
    ///
    /// # Errors
    /// [`ObjectError::Fenced`] if it would not pass.
    pub fn check_delete(&self) -> Result<()> {
        match self.keeps_all() {
            true => Err(ObjectError::Fenced(Fenced::Copied)),
            false => self.check_write(),
        }
    }

    /// Decides whether a write or deletion may proceed. Runs `check`, reads the fencing tokens
    /// again if the last read is older than [`LEASE_MS`], and then runs `check` once more.
    pub(crate) async fn pass(&self, check: fn(&Self) -> Result<()>) -> Result<()> {
        check(self)?;
        self.renew_lease().await?;
        check(self)
    }
}

impl fmt::Debug for Fence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Fence").finish_non_exhaustive()
    }
}

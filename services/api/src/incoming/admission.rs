//! Rate-limits requests to webhooks, before the node looks the webhook up at the group's home.
//! Unknown URLs have separate limits, so that callers who guess URLs do not delay known webhooks.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::rate_limit::subscriber;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::rate_limit::RateLimits;

/// Number of webhooks to remember. Beyond it, the node forgets all and learns them again.
const KNOWN_MAX: usize = 100_000;

/// Identifies the URL of a webhook: its group, and the hash of its secret.
type Url = (GroupId, Bytes);

/// The rate limits for requests to incoming webhooks.
pub(super) struct Admission {
    /// The URLs that were webhooks when they were last called.
    known: Mutex<BTreeSet<Url>>,
    by_url: RateLimits<Url>,
    unknown_by_network: RateLimits<IpAddr>,
    unknown_of_node: RateLimits<()>,
}

impl Admission {
    pub(super) fn new() -> Self {
        Self {
            known: Mutex::default(),
            by_url: RateLimits::new(Duration::from_secs(1), 60),
            unknown_by_network: RateLimits::new(Duration::from_millis(100), 60),
            unknown_of_node: RateLimits::new(Duration::from_millis(2), 1_000),
        }
    }

    /// Counts a request, or returns how long to wait.
    pub(super) fn admit(
        &self,
        group: GroupId,
        hash: &Bytes,
        caller: IpAddr,
        now: Instant,
    ) -> Result<(), Duration> {
        let url = (group, hash.clone());
        if !self.known.lock().contains(&url) {
            self.unknown_by_network.take(subscriber(caller), now)?;
            self.unknown_of_node.take((), now)?;
        }
        self.by_url.take(url, now)
    }

    /// Remembers whether this webhook exists, as the group's home has reported.
    pub(super) fn learn(&self, group: GroupId, hash: &Bytes, exists: bool) {
        let (url, mut known) = ((group, hash.clone()), self.known.lock());
        if known.len() >= KNOWN_MAX {
            known.clear();
        }
        match exists {
            true => known.insert(url),
            false => known.remove(&url),
        };
    }
}

#[cfg(test)]
mod tests;

//! Looks up each user's `sub`, their id in the application, so that responses can include it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::limits::erasure::SUB_CACHED;
use futures_util::stream::{self, StreamExt};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, timeout};

use crate::Api;

/// Maximum number of users in the cache. When it is full, the node clears it.
const USERS_MAX: usize = 50_000;
/// Number of users who are read at the same time.
const AT_ONCE: usize = 64;
/// How long a response waits for the `sub`s from its users' home regions.
const WAIT: Duration = Duration::from_secs(3);
/// How long to wait for the refresh of a cached `sub`, before using the cached value.
const REFRESH_WAIT: Duration = Duration::from_millis(500);

/// Caches each user's `sub`, with the time at which it was read. Only an erasure changes a `sub`.
pub(crate) type SubCache = Mutex<BTreeMap<UserId, (String, Instant)>>;

/// The `sub` of the users in one answer.
pub(crate) struct Subs(BTreeMap<UserId, String>);

impl Subs {
    pub(crate) fn of(&self, user: &[u8]) -> Option<String> {
        self.0.get(&UserId::from_slice(user).ok()?).cloned()
    }
}

impl Api {
    /// Reads the `sub` of these users. If a user's home is unreachable, that `sub` is missing, and
    /// the request does not fail.
    pub(crate) async fn subs(&self, users: BTreeSet<Bytes>) -> Subs {
        self.subs_within(users, WAIT).await
    }

    /// Like [`Api::subs`], for a request that can only `wait` this long.
    pub(crate) async fn subs_within(&self, users: BTreeSet<Bytes>, wait: Duration) -> Subs {
        let users = users
            .iter()
            .filter_map(|user| UserId::from_slice(user).ok());
        let reads: Vec<_> = users.map(|user| self.sub(user)).collect();
        let reads = stream::iter(reads).buffer_unordered(AT_ONCE);
        let found: Vec<_> = reads.take_until(sleep(wait)).collect().await;
        Subs(found.into_iter().flatten().collect())
    }

    /// The `sub` of one user.
    pub(crate) async fn sub_of(&self, user: &Bytes) -> Option<String> {
        self.subs(BTreeSet::from([user.clone()])).await.of(user)
    }

    async fn sub(&self, user: UserId) -> Option<(UserId, String)> {
        if self.cluster_port.is_known_erased(user) {
            self.sub_cache.lock().remove(&user);
            return None;
        }
        let known = self.sub_cache.lock().get(&user).cloned();
        let sub = match known {
            Some((sub, read)) if read.elapsed() < SUB_CACHED => return Some((user, sub)),
            Some((sub, _)) => match timeout(REFRESH_WAIT, self.person(user)).await {
                Ok(Ok(person)) => person.sub,
                _ => sub,
            },
            None => self.person(user).await.ok()?.sub,
        };
        let mut cache = self.sub_cache.lock();
        if sub.is_empty() {
            cache.remove(&user);
            return None;
        }
        if cache.len() >= USERS_MAX {
            cache.clear();
        }
        cache.insert(user, (sub.clone(), Instant::now()));
        Some((user, sub))
    }
}

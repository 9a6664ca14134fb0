//! The names of users, cached for a short time.

use std::collections::HashMap;
use std::time::Duration;

use folkmoot_wire::UserId;
use parking_lot::Mutex;
use tokio::time::Instant;

/// How long a name may be outdated.
const KEPT: Duration = Duration::from_secs(300);
/// Most cached names. A full cache is cleared.
const CACHED: usize = 50_000;

/// The names that were read a short time ago.
#[derive(Default)]
pub(crate) struct Names(Mutex<HashMap<UserId, (Instant, String)>>);

impl Names {
    pub(crate) fn get(&self, user: &UserId) -> Option<String> {
        let names = self.0.lock();
        let (at, name) = names.get(user)?;
        (at.elapsed() < KEPT).then(|| name.clone())
    }

    /// Keeps a name. A user without one may be about to get it.
    pub(crate) fn put(&self, user: UserId, name: String) {
        if name.is_empty() {
            return;
        }
        let mut names = self.0.lock();
        if names.len() >= CACHED {
            names.clear();
        }
        names.insert(user, (Instant::now(), name));
    }
}

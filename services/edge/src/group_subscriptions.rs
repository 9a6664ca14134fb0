//! Counts the local sessions that need the new entries of each group.
//!
//! The first subscription to a group makes the backend follow the group; the end of the
//! last one lets the backend stop.

use std::collections::HashMap;
use std::sync::Arc;

use folkmoot_wire::{Fault, GroupId};
use parking_lot::Mutex;

use folkmoot_backend::Backend;

#[derive(Default)]
struct Subscribers {
    count: usize,
    /// Whether the backend follows the group. The first subscriber holds the lock while it
    /// asks the backend, so that the others wait for the same answer.
    followed: Arc<tokio::sync::Mutex<bool>>,
}

/// The subscriptions of all groups.
pub(crate) struct GroupSubscriptions {
    backend: Arc<dyn Backend>,
    groups: Mutex<HashMap<GroupId, Subscribers>>,
}

/// A subscription to one group, which ends when this value is dropped.
pub(crate) struct GroupSubscription {
    all: Arc<GroupSubscriptions>,
    group: GroupId,
}

impl GroupSubscriptions {
    pub(crate) fn new(backend: Arc<dyn Backend>) -> Arc<Self> {
        Arc::new(Self {
            backend,
            groups: Mutex::default(),
        })
    }

    /// Subscribes to `group`. Returns when the backend follows it.
    pub(crate) async fn subscribe(
        self: &Arc<Self>,
        group: GroupId,
    ) -> Result<GroupSubscription, Fault> {
        let followed = {
            let mut groups = self.groups.lock();
            let subscribers = groups.entry(group).or_default();
            subscribers.count += 1;
            Arc::clone(&subscribers.followed)
        };
        // Dropping this value reduces the count again, even if the caller drops this future
        // while it waits for the backend.
        let subscription = GroupSubscription {
            all: Arc::clone(self),
            group,
        };
        let mut followed = followed.lock().await;
        if !*followed {
            self.backend.want(group).await?;
            *followed = true;
        }
        drop(followed);
        Ok(subscription)
    }
}

impl Drop for GroupSubscription {
    fn drop(&mut self) {
        let mut groups = self.all.groups.lock();
        let Some(subscribers) = groups.get_mut(&self.group) else {
            return;
        };
        subscribers.count -= 1;
        if subscribers.count == 0 {
            groups.remove(&self.group);
            // Under the lock: the next subscriber calls `want` again, and that call must
            // come after this one.
            self.all.backend.unwant(self.group);
        }
    }
}

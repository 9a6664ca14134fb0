//! Counts the local sessions that need the new entries of each group.
//!
//! The first subscription to a group makes the cluster follow the group; the end of the
//! last one lets the cluster stop.

use std::collections::HashMap;
use std::sync::Arc;

use folkmoot_wire::{Fault, GroupId};
use parking_lot::Mutex;

use folkmoot_ports::ClusterPort;

#[derive(Default)]
struct Subscribers {
    count: usize,
    /// Whether the cluster follows the group. The first subscriber holds the lock while it
    /// asks the cluster, so that the others wait for the same answer.
    followed: Arc<tokio::sync::Mutex<bool>>,
}

/// The subscriptions of all groups.
pub(crate) struct GroupSubscriptions {
    cluster_port: Arc<dyn ClusterPort>,
    groups: Mutex<HashMap<GroupId, Subscribers>>,
}

/// A subscription to one group, which ends when this value is dropped.
pub(crate) struct GroupSubscription {
    all: Arc<GroupSubscriptions>,
    group: GroupId,
}

impl GroupSubscriptions {
    pub(crate) fn new(cluster_port: Arc<dyn ClusterPort>) -> Arc<Self> {
        Arc::new(Self {
            cluster_port,
            groups: Mutex::default(),
        })
    }

    /// Subscribes to `group`. Returns when the cluster follows it.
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
        // while it waits for the cluster.
        let subscription = GroupSubscription {
            all: Arc::clone(self),
            group,
        };
        let mut followed = followed.lock().await;
        if !*followed {
            self.cluster_port.want(group).await?;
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
            self.all.cluster_port.unwant(self.group);
        }
    }
}

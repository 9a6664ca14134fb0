//! Follows moved groups at their new home, as long as sessions of this node need them.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_ports::EdgePort;
use folkmoot_storage::keys::slots::{Slots, has_slot};
use folkmoot_wire::proto::{GroupPush, Moved};
use folkmoot_wire::{Code, Fault, GroupId, ShardId};
use futures_util::future::join;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::timeout;

use crate::follow::followers::Followers;
use crate::read::read_router::ReadRouter;
use crate::replica::change_feed::{FeedEvent, Publish};
use crate::view::ClusterView;

/// Interval between attempts to follow groups that could not be followed.
const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// Moved groups that this node still has to follow at their new home.
pub struct Resubscriber {
    view: Arc<ClusterView>,
    followers: Arc<Followers>,
    /// The groups that still have to be followed. It has only groups that sessions need, so the
    /// number of sessions bounds its size.
    due: Mutex<BTreeSet<GroupId>>,
    work: Notify,
}

impl Resubscriber {
    /// Starts without any groups.
    pub fn new(view: Arc<ClusterView>, followers: Arc<Followers>) -> Self {
        Self {
            view,
            followers,
            due: Mutex::default(),
            work: Notify::new(),
        }
    }

    /// Returns the callback for the events of the change feeds. It handles moves of groups, and
    /// forwards everything else to the edge.
    pub fn publish_to(self: &Arc<Self>, edge_port: Weak<dyn EdgePort>) -> Publish {
        let resubscriber = Arc::clone(self);
        Box::new(move |shard, news| {
            let Some(edge_port) = edge_port.upgrade() else {
                return;
            };
            match news {
                FeedEvent::Pushes(pushes) => match resubscriber.take_moves(shard, pushes) {
                    Some(others) => edge_port.publish(&others),
                    None => edge_port.publish(pushes),
                },
                FeedEvent::Replaced => {
                    edge_port.replaced(&|group| resubscriber.view.is_home(group, shard))
                }
            }
        })
    }

    /// Handles a shard that has shrunk to `slots`: follows its groups outside of these slots at
    /// their new home.
    pub fn slots_changed(&self, shard: ShardId, slots: Slots) {
        let mut wanted = self.followers.wanted(shard);
        wanted.retain(|group| !has_slot(slots, group));
        self.follow(wanted);
    }

    /// Queues groups, so that [`Resubscriber::run`] follows them at their current home.
    pub fn follow(&self, wanted: Vec<GroupId>) {
        if !wanted.is_empty() {
            self.due.lock().extend(wanted);
            self.work.notify_one();
        }
    }

    /// Handles the moves among the pushes. Returns the other pushes, or `None` when there are
    /// no moves.
    fn take_moves(&self, shard: ShardId, pushes: &[GroupPush]) -> Option<Vec<GroupPush>> {
        if pushes.iter().all(|push| push.moved.is_none()) {
            return None;
        }
        for push in pushes {
            if let (Some(moved), Ok(group)) = (push.moved, GroupId::from_slice(&push.group)) {
                let to = Moved {
                    shard: moved.shard,
                    epoch: moved.epoch,
                };
                let _ask_again = self.view.moved(&group, shard, to);
                self.followers.named.moved(group);
                if self.followers.wanted_of(&group).is_some() {
                    self.due.lock().insert(group);
                    self.work.notify_one();
                }
            }
        }
        let others = pushes.iter().filter(|push| push.moved.is_none());
        Some(others.cloned().collect())
    }

    /// Follows moved groups, and subscribes to the heads of groups at their homes, until the node
    /// stops.
    pub async fn run(self: Arc<Self>, router: Arc<ReadRouter>) {
        let names = self.followers.named.run(&self.view, &router.feeds);
        join(self.work(&router), names).await;
    }

    async fn work(&self, router: &ReadRouter) {
        loop {
            let waiting = !self.due.lock().is_empty();
            let notified = self.work.notified();
            match waiting {
                true => drop(timeout(RETRY_PAUSE, notified).await),
                false => notified.await,
            }
            self.follow_due(|group| router.follow_again(group)).await;
        }
    }

    async fn follow_due<F>(&self, follow: impl Fn(GroupId) -> F)
    where
        F: Future<Output = Result<(), Fault>>,
    {
        // Taken out first: a group that is added again during the attempt has moved again, and
        // needs another attempt.
        let due = std::mem::take(&mut *self.due.lock());
        for group in due {
            match follow(group).await {
                Err(fault) if fault.code.temporary() => {
                    tracing::debug!(%group, %fault, "could not follow a moved group yet: trying again");
                    self.due.lock().insert(group);
                }
                Err(fault) if fault.code != Code::NotFound => {
                    tracing::warn!(%group, %fault, "cannot follow a moved group");
                }
                _ => {}
            }
        }
    }
}

#[cfg(test)]
mod tests;

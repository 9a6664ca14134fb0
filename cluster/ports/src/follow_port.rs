//! The local replicas of groups that have their home elsewhere.

use async_trait::async_trait;
use folkmoot_wire::{Fault, GroupId};

/// Controls which groups this node follows, and tells whether its replicas are current.
#[async_trait]
pub trait FollowPort: Send + Sync + 'static {
    /// Whether the home of the group has answered this node within the configured time
    /// `authority_lease`. The default suits a cluster with a single replica.
    fn has_lease(&self, _: &GroupId) -> bool {
        true
    }

    /// Whether this node's replica is current, so that it reads the rows of the group without
    /// asking the home. The default suits a cluster with a single replica.
    fn has_current_copy(&self, _: &GroupId) -> bool {
        true
    }

    /// Follows a group in full, because the first session of this node has activated it. Returns
    /// when the local replica has caught up with its upstream.
    ///
    /// # Errors
    /// When the upstream of the group cannot be reached.
    async fn want(&self, group: GroupId) -> Result<(), Fault>;

    /// Stops following a group in full, because no session has it active any longer.
    fn unwant(&self, group: GroupId);

    /// Subscribes to only the head (the latest seq and the counters) of a group, for a session that
    /// needs no entries: the head is published soon, and again after each change. Does not wait. A
    /// port that publishes every change need not implement this.
    fn want_head(&self, _: GroupId) {}

    /// Ends [`FollowPort::want_head`]. Does not wait.
    fn unwant_head(&self, _: GroupId) {}
}

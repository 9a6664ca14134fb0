//! The local copies of groups that have their home elsewhere.

use async_trait::async_trait;
use folkmoot_wire::{Fault, GroupId};

/// Says which groups this node follows, and whether its copies are current.
#[async_trait]
pub trait FollowPort: Send + Sync + 'static {
    /// Whether the home of the group has answered this node within `authority_lease`. The default
    /// suits a cluster with a single copy.
    fn has_lease(&self, _: &GroupId) -> bool {
        true
    }

    /// Whether this node reads the rows of the group without asking its home. The default suits a
    /// cluster with a single copy.
    fn has_current_copy(&self, _: &GroupId) -> bool {
        true
    }

    /// Follows a group in full, because the first session of this node has activated it.
    /// Returns when the local copy has caught up with its upstream.
    ///
    /// # Errors
    /// When the upstream of the group cannot be reached.
    async fn want(&self, group: GroupId) -> Result<(), Fault>;

    /// Stops following a group in full, because no session has it active any longer.
    fn unwant(&self, group: GroupId);

    /// Publishes the head of a group soon, and again after each change, because a session has
    /// the group passive. Does not wait. A port that publishes every change needs nothing here.
    fn want_head(&self, _: GroupId) {}

    /// Ends [`FollowPort::want_head`]. Does not wait.
    fn unwant_head(&self, _: GroupId) {}
}

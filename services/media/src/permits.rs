//! Every write of a file's content to this node's disk needs a *permit*, which a node abroad does
//! not get. The permits in use show which writes began before a jurisdiction was set. A node is
//! *abroad* for a group if it is outside the jurisdiction of the group's home region.

use std::sync::{Arc, Weak};

use folkmoot_wire::{Code, Fault, GroupId};
use parking_lot::Mutex;

use crate::Media;

/// Allows writing files of this group. Keep it until the write has ended.
pub(crate) type Permit = Arc<GroupId>;
pub(crate) type Permits = Mutex<Vec<Weak<GroupId>>>;

impl Media {
    /// Returns a permit, or `unavailable` if this node is abroad for the group.
    pub(crate) fn permit(&self, group: GroupId) -> Result<Permit, Fault> {
        // List the permit before the check, so that `is_writing_abroad` cannot miss it.
        let permit = Arc::new(group);
        let mut permits = self.permits.lock();
        permits.retain(|permit| permit.strong_count() > 0);
        permits.push(Arc::downgrade(&permit));
        drop(permits);
        if self.is_abroad(group) {
            let detail = "this node is outside the jurisdiction of the conversation";
            return Err(Fault::new(Code::Unavailable, detail));
        }
        Ok(permit)
    }

    /// Like [`Self::permit`], but asks the group's home before it refuses. This node may have missed
    /// that the group moved before the jurisdiction was set.
    pub(crate) async fn confirmed_permit(&self, group: GroupId) -> Result<Permit, Fault> {
        if self.is_abroad(group) {
            // Without an answer, the home that this node knows decides.
            let _ = self.cluster_port.home_head(group).await;
        }
        self.permit(group)
    }

    /// Whether this node must not store the files of the group.
    pub(crate) fn is_abroad(&self, group: GroupId) -> bool {
        !self.cluster_port.may_store_group(&group)
    }

    /// Whether a write is still running that would get no permit now.
    pub(crate) fn is_writing_abroad(&self) -> bool {
        let permits = self.permits.lock().clone();
        let mut running = permits.iter().filter_map(Weak::upgrade);
        running.any(|group| self.is_abroad(*group))
    }
}

//! Deletes what this node has of shards that were lost with their region. Empty shards take their
//! slots, and use the same keys of the store.

use folkmoot_replication::placement::{Placement, Shard};

use super::Reconciler;
use crate::deps::StartError;

impl Reconciler {
    /// Must run before the new shards start on this node.
    pub(super) async fn drop_lost_shards(&self, placement: &Placement) -> Result<(), StartError> {
        for lost in &placement.state().given_up {
            let lost = Shard::from(lost);
            if let Some(follower) = self.shared.followers.remove(lost.id) {
                follower.end().await;
                self.write_durably(self.deletion(&lost, follower.slots))?;
            }
            self.remove_replica(&lost).await?;
        }
        Ok(())
    }
}

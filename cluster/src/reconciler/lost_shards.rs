//! Deletes this node's data of shards that were lost with their region. New, empty shards take over
//! their slots, and use the same keys in the store.

use folkmoot_replication::placement::{Placement, Shard};

use super::Reconciler;
use crate::deps::StartError;

impl Reconciler {
    /// Stops and deletes the followers and replicas of lost shards. Must run before the replacement
    /// shards start on this node.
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

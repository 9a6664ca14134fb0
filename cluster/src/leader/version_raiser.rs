//! Raises the apply version of a shard, at its leader. This version selects the rules by which the
//! shard applies commands.
//!
//! A shard that is new, or older than the last release, takes the version of the cluster before it
//! serves. It waits for no other node, because no older node may run beside this one. Any other
//! shard is raised as soon as its voters and all live nodes support the newest version. Nodes that
//! do not vote count too, because followers derive rows by the same rules.

use std::sync::Arc;

use folkmoot_chat::applied;
use folkmoot_wire::{Code, Fault, limits, version};
use tokio::time::sleep_until;

use crate::read::local_reads::storage;
use crate::replica::local_replica::LocalReplica;
use crate::shared::Shared;
use crate::write::apply_version::{check_all, check_living};

/// Brings one shard to the newest apply version.
pub struct VersionRaiser {
    pub voter: LocalReplica,
    pub(crate) shared: Arc<Shared>,
}

impl VersionRaiser {
    /// Runs until the shard has the newest version, or the replica ends.
    pub async fn run(self) {
        loop {
            self.voter.raft.wait_until_leading().await;
            let Err(fault) = self.raise().await else {
                return;
            };
            let shard = self.voter.id.0;
            tracing::debug!(shard, %fault, "cannot raise the apply version now: trying again");
            sleep_until(self.shared.view.next_beat(limits::RAISE_VERSION_EVERY)).await;
        }
    }

    async fn raise(&self) -> Result<(), Fault> {
        if !self.voter.serves() {
            let of_cluster = self.shared.view.placement().state().apply_version;
            let first = of_cluster.clamp(version::APPLY_LAST_RELEASE, version::APPLY);
            self.voter.raise_apply_version(first).await?;
        }
        let applied = applied(&*self.shared.store, self.voter.id).map_err(storage)?;
        let current = applied.unwrap_or_default().apply_version;
        if current >= version::APPLY {
            return Ok(());
        }
        let placement = self.shared.view.placement();
        let shard = placement.shard(self.voter.id);
        let Some(shard) = shard.filter(|shard| shard.next.is_empty()) else {
            return Err(Fault::new(Code::Unavailable, "the shard's voters change"));
        };
        check_living(&self.shared.peers, &self.shared.view, version::APPLY).await?;
        let voters = shard.voters.iter().copied().collect();
        check_all(&self.shared.peers, voters, version::APPLY).await?;
        self.voter.raise_apply_version(version::APPLY).await
    }
}

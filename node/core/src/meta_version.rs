//! Keeps the meta commands of apply version 15 from voters of an older build, which would drop them
//! and differ from the others.

use std::sync::Arc;

use folkmoot_cluster::Cluster;
use folkmoot_cluster::write::apply_version::ApplyVersions;
use folkmoot_replication::meta::voters_know_version_15;
use folkmoot_wire::Fault;

/// Checks the living nodes, and the dead voters too, because they may return with their old build.
///
/// Once all voters have shown that they know version 15, a dead voter is no obstacle: owners can
/// take a role away during an outage.
pub async fn check(cluster: &Cluster, version: u32) -> Result<(), Fault> {
    cluster.check_versions(version).await?;
    if voters_know_version_15(cluster.view.placement().state()) {
        return Ok(());
    }
    let versions = ApplyVersions {
        peers: Arc::clone(&cluster.peers),
        router: Arc::clone(&cluster.router),
    };
    for voter in cluster.meta.may_vote() {
        versions.check(voter, version).await?;
    }
    Ok(())
}

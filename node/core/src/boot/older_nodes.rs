//! Refuses to start if another node of the cluster is older than the last release.
//!
//! The check runs before the store is opened for writing, so the old program can still use the
//! folder. A data folder has to pass it only once: an old node that returns later must not keep the
//! nodes of an upgraded cluster from restarting.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use anyhow::bail;
use folkmoot_cluster::peers::older_nodes;
use folkmoot_cluster::replica::meta_shard::MetaShard;
use folkmoot_ops::Folder;
use folkmoot_storage::{RocksStore, StoreError};
use folkmoot_transport::{Listener, QuicConfig, QuicEndpoint, QuicOptions};
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::MetaState;
use folkmoot_wire::version::APPLY_LAST_RELEASE;

use super::sockets::SystemNames;

/// The file that records the apply version for which this data folder has passed the check.
const PASSED: &str = "versions.checked";

/// Asks the other nodes for their versions, from the local address `ip`.
pub(super) async fn check(folder: &Folder, me: NodeId, ip: IpAddr) -> anyhow::Result<()> {
    let passed = folder.read(PASSED).unwrap_or_default();
    if passed.parse().unwrap_or(0_u32) >= APPLY_LAST_RELEASE {
        return Ok(());
    }
    // Ignore the error: the store is opened next, and that reports what is wrong with the folder.
    let Ok(meta) = last_meta(folder) else {
        return Ok(());
    };
    if meta.nodes.len() > 1 {
        ask(folder, me, ip, meta).await?;
    }
    // A full disk must not prevent the start. The next start then repeats the check.
    let _ = folder.write(PASSED, APPLY_LAST_RELEASE.to_string().as_bytes());
    Ok(())
}

/// Reads the last state of the meta shard that the folder has. Writes nothing.
fn last_meta(folder: &Folder) -> anyhow::Result<MetaState> {
    let stored = match RocksStore::open_read_only(folder.store()) {
        Err(StoreError::Missing { .. }) => None,
        store => MetaShard::stored(&store?)?,
    };
    match stored {
        Some(meta) => Ok(meta),
        None => Ok(folder.first_meta()?.unwrap_or_default()),
    }
}

async fn ask(folder: &Folder, me: NodeId, ip: IpAddr, meta: MetaState) -> anyhow::Result<()> {
    // Not the node's own port: others must not connect to it yet.
    let quic = QuicEndpoint::bind(QuicConfig {
        bind: SocketAddr::new(ip, 0),
        edge: None,
        identity: Some(Arc::new(folder.node_identity()?)),
        trust: None,
        options: QuicOptions::default(),
    })?;
    let older = older_nodes::find(me, meta, quic.clone(), &SystemNames).await;
    // Closing also cancels the connection attempts that got no answer.
    tokio::spawn(async move { quic.close().await });
    if older.is_empty() {
        return Ok(());
    }
    let nodes = older
        .iter()
        .map(|node| format!("node {} at {}", node.id, node.quic_addr));
    bail!(
        "this version of Folkmoot cannot run beside nodes that are older than the last release: {}. \
         This node has not started, and its store is unchanged. \
         Stop all older nodes, then start all nodes with this version. \
         To upgrade without an outage, go back to the old version and upgrade the whole cluster to each release in turn",
        nodes.collect::<Vec<_>>().join(", ")
    )
}

#[cfg(test)]
mod tests;

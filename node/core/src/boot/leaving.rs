//! What a node does before a clean stop, so that its users and its cluster hardly notice.

use std::fs;
use std::io::ErrorKind;
use std::time::Duration;

use anyhow::Context;
use folkmoot_ops::Folder;
use folkmoot_wire::proto::{DrainNode, meta_command::Op};
use tokio::time::{Instant, sleep, timeout};

use super::Running;
use crate::edge_directory::Published;

/// How long a stopping temporary node waits for its queued messages and audit entries to reach the
/// cluster.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(100);
/// The name of the marker file that exists while a temporary node deletes its data.
const CLEARING: &str = "clearing";
/// The files and folders that a temporary node deletes. The rest stays, because the data folder may
/// also hold the operator's files, and a certificate worth keeping.
const NODE_FILES: [&str; 16] = [
    "db",
    "search",
    "media",
    "withdrawn",
    "ballast",
    "admin.key",
    super::shared_config::BUCKET_FILE,
    "media.keys",
    "meta.first",
    folkmoot_backup::backups::served::FILE,
    folkmoot_backup::folder_copies::FILE,
    folkmoot_certificates::cluster_ca::PROGRESS_FILE,
    "node.crt",
    "node.key",
    "identity.json",
    CLEARING,
];

/// Deletes the data of a temporary node that has left, if the file `CLEARING` marks it for
/// deletion.
pub(super) fn finish_clearing(folder: &Folder) -> anyhow::Result<()> {
    if !folder.path().join(CLEARING).exists() {
        return Ok(());
    }
    for path in NODE_FILES.map(|name| folder.path().join(name)) {
        let removed = match path.is_dir() {
            true => fs::remove_dir_all(&path),
            false => fs::remove_file(&path),
        };
        // A folder that is a mount point cannot be removed, but is now empty.
        match removed {
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::ResourceBusy) => {
            }
            removed => removed.with_context(|| format!("cannot delete {}", path.display()))?,
        }
    }
    Ok(())
}

impl Running {
    /// Stops the node cleanly, after its HTTP servers. A temporary node also leaves the cluster, and
    /// deletes its data.
    ///
    /// # Errors
    /// When the store does not close, or a temporary node has data that the cluster lacks.
    pub async fn stop(&self) -> anyhow::Result<()> {
        let cluster = &self.node.cluster;
        let is_temporary = cluster.view.placement().is_temporary(cluster.me());
        self.backups.save_before_stop().await;
        let retired = if is_temporary {
            self.retire().await
        } else {
            Ok(())
        };
        self.stop_checkpoints();
        // Say goodbye in gossip only if retiring succeeded. After a goodbye, the cluster would
        // remove a temporary node that an operator has drained.
        self.node.shutdown(retired.is_ok()).await?;
        retired?;
        if is_temporary {
            finish_clearing(&self.folder)?;
        }
        Ok(())
    }

    /// Waits until nothing depends on this node's disk. Then marks the node as draining, so that
    /// the cluster removes it after its goodbye in gossip.
    async fn retire(&self) -> anyhow::Result<()> {
        let cluster = &self.node.cluster;
        self.node.edge.drain().await;
        let handed_over = async {
            while cluster.has_accepted_messages() || self.audit.waiting() > 0 {
                sleep(POLL).await;
            }
        };
        timeout(DRAIN_TIMEOUT, handed_over).await.ok().context(
            "this temporary node keeps its data, because messages or entries of the audit log still wait for their home. Another node has the messages too, and this log has the entries. If you can, start the node again within a day",
        )?;
        // If the node crashes after this write, it restarts as a new node instead of a drained one.
        self.folder.write(CLEARING, b"")?;
        let (node, draining) = (cluster.me().0, true);
        if let Err(fault) = cluster
            .change_meta(Op::DrainNode(DrainNode { node, draining }))
            .await
        {
            tracing::warn!(%fault, "cannot leave the cluster now: it removes this node after a day");
            return Ok(());
        }
        // Wait for a peer: right after a start, gossip knows no node that would receive the
        // goodbye.
        let is_alone = || {
            let placement = cluster.view.placement();
            let mut others = placement.nodes().filter(|(id, _)| *id != cluster.me());
            !others.any(|(id, _)| cluster.reaches(id))
        };
        let end = Instant::now() + DRAIN_TIMEOUT;
        while is_alone() && Instant::now() < end {
            sleep(POLL).await;
        }
        Ok(())
    }

    /// Moves the clients to other nodes, a few at a time: each sign-in there costs processor time.
    pub async fn move_clients(&self) {
        let (node, cluster) = (&self.node, &self.node.cluster);
        let takes_clients = |id| {
            let load = Published::of(node, id).load;
            id != cluster.me() && cluster.reaches(id) && load.is_some_and(|load| !load.is_draining)
        };
        // If no other node takes clients, moving them slowly would only prolong the outage.
        let has_other = cluster
            .view
            .placement()
            .nodes()
            .any(|(id, _)| takes_clients(id));
        let sessions = node.edge.session_count();
        let time = self.config.leave_time(sessions).unwrap_or_default();
        if has_other && !time.is_zero() {
            tracing::info!(
                sessions,
                seconds = time.as_secs(),
                "moving the clients to other nodes: a second signal moves them at once"
            );
            node.edge.leave(time).await;
        }
    }
}

//! Moves the files that a restore has put aside into their place, once the cluster is live.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_cluster::Cluster;
use folkmoot_data_folder::Folder;
use folkmoot_object_store::{Listed, Objects};
use folkmoot_ports::restored::is_paused;
use futures_util::TryStreamExt;
use tokio::time::sleep;

use crate::restored_folder::WAITING_FILES;

/// The pause after a failure.
const RETRY: Duration = Duration::from_secs(30);

/// Waits until the cluster is live, then moves the restored files, with retries until all are
/// moved. `open_place` returns the store for finished files, and the folder for unfinished ones.
pub async fn move_when_live(
    cluster: Arc<Cluster>,
    folder: Folder,
    open_place: impl Fn() -> anyhow::Result<(Objects, PathBuf)>,
) {
    let waiting = folder.path().join(WAITING_FILES);
    if !waiting.exists() {
        return;
    }
    let mut changes = cluster.view.watch();
    while is_paused(cluster.view.placement().state()) {
        if changes.changed().await.is_err() {
            return;
        }
    }
    loop {
        let moved = async {
            let (place, scratch) = open_place()?;
            move_all(&waiting, &place, &scratch).await
        };
        match moved.await {
            Ok(()) => return,
            Err(error) => tracing::warn!("restored files wait for their place: {error:#}"),
        }
        sleep(RETRY).await;
    }
}

async fn move_all(waiting: &Path, place: &Objects, scratch: &Path) -> anyhow::Result<()> {
    let mut objects: Vec<Listed> = Objects::in_folder(waiting)?.list("").try_collect().await?;
    // In this order, each file is moved before its record.
    objects.sort_by(|a, b| a.name.cmp(&b.name));
    let scratch = scratch.join("restoring-waiting");
    for object in objects {
        let file = waiting.join(&object.name);
        tokio::fs::copy(&file, &scratch).await?;
        place.put_file(&object.name, &scratch).await?;
        tokio::fs::remove_file(&file).await?;
    }
    // If the store is a folder, it has moved the scratch file away already.
    let _ = tokio::fs::remove_file(&scratch).await;
    Ok(tokio::fs::remove_dir_all(waiting).await?)
}

//! Moves the files that a restore has put aside into their place, once the cluster is live.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_object_store::{Listed, Objects};
use folkmoot_ops::Folder;
use folkmoot_ports::restored::is_paused;
use futures_util::TryStreamExt;
use tokio::time::sleep;

use super::media;
use crate::config::Config;
use crate::node::Node;

/// The pause after a failure.
const RETRY: Duration = Duration::from_secs(30);

/// Ends when no file waits.
pub(super) async fn move_when_live(node: Arc<Node>, folder: Folder, config: Config) {
    let waiting = folder.path().join(media::WAITING_FILES);
    if !waiting.exists() {
        return;
    }
    let mut changes = node.cluster.view.watch();
    while is_paused(node.cluster.view.placement().state()) {
        if changes.changed().await.is_err() {
            return;
        }
    }
    loop {
        let moved = async {
            let (place, scratch) = media::objects(&config, &folder)?;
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
    // A file goes before its record.
    objects.sort_by(|a, b| a.name.cmp(&b.name));
    let scratch = scratch.join("restoring-waiting");
    for object in objects {
        let file = waiting.join(&object.name);
        tokio::fs::copy(&file, &scratch).await?;
        place.put_file(&object.name, &scratch).await?;
        tokio::fs::remove_file(&file).await?;
    }
    // A folder has taken the file itself.
    let _ = tokio::fs::remove_file(&scratch).await;
    Ok(tokio::fs::remove_dir_all(waiting).await?)
}

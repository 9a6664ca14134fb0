//! Opens the bucket of the archive, and starts the tasks that collect its garbage and watch it for
//! lost objects.

use std::sync::Arc;

use anyhow::Context;
use folkmoot_archive::bucket::Bucket;
use folkmoot_archive::{parts, same_bucket, schedule, watch};
use folkmoot_backup::restored_folder::COPY_ARCHIVE_CONFIG_FILE;
use folkmoot_cluster::Cluster;
use folkmoot_object_store::{Fence, Objects};
use folkmoot_ops::Folder;
use folkmoot_ports::archive::setting_of;
use tokio_util::task::AbortOnDropHandle;

use super::media;
use crate::config::{Config, Layers};

/// Opens the bucket of the archive; `None` if the node has no bucket. `cluster` is the id of the
/// cluster, in hex.
pub(super) fn open(
    config: &Config,
    folder: &Folder,
    cluster: &str,
    fence: Arc<Fence>,
) -> anyhow::Result<Option<Arc<Bucket>>> {
    let file = folder.path().join(COPY_ARCHIVE_CONFIG_FILE);
    let keys = match file.exists() {
        true => media::bucket(&Config::unchecked(Layers {
            file: Some(file),
            ..Layers::default()
        })?),
        false => media::bucket(config),
    };
    let Some(keys) = keys else {
        return Ok(None);
    };
    let objects = Objects::in_bucket(&keys).context(media::UNUSABLE_KEYS)?;
    Ok(Some(Arc::new(Bucket::new(objects.behind(fence), cluster))))
}

/// Lets the node write archive parts, unless it is a copy restored from a backup. Returns the task
/// that collects garbage and watches the bucket. A restored copy is always paused, so it deletes
/// nothing.
pub(super) fn start(
    cluster: &Arc<Cluster>,
    bucket: Option<Arc<Bucket>>,
    folder: &Folder,
) -> Option<AbortOnDropHandle<()>> {
    same_bucket::serve(cluster, bucket.clone());
    parts::serve(cluster);
    let bucket = bucket?;
    if !folder.path().join(COPY_ARCHIVE_CONFIG_FILE).exists() {
        let view = Arc::downgrade(&cluster.view);
        bucket.allow_writes(move || {
            let placement = view.upgrade()?.placement();
            setting_of(placement.state()).map(|setting| setting.marker)
        });
    }
    watch::serve(cluster, Arc::clone(&bucket));
    let collector = schedule::run(Arc::clone(cluster), Arc::clone(&bucket), folder.clone());
    let cluster = Arc::clone(cluster);
    Some(AbortOnDropHandle::new(tokio::spawn(async move {
        tokio::join!(collector, watch::run(&cluster, &bucket));
    })))
}

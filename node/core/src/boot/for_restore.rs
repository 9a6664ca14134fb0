//! Opens the parts of a node that a restore uses.

use std::path::Path;
use std::sync::Arc;

use folkmoot_archive::bucket::Bucket;
use folkmoot_backup::restored_folder::{LastNode, PlaceForFiles};
use folkmoot_certificates::cluster_ca;
use folkmoot_ops::{Folder, open_offline};

use super::{archive, media};
use crate::config::Config;

/// Opens and tests the storage for uploaded files that `config` names.
pub async fn place_for_files(config: &Config, folder: &Folder) -> anyhow::Result<PlaceForFiles> {
    let (objects, scratch) = media::objects(config, folder)?;
    let bucket_name = config.optional("s3_bucket");
    PlaceForFiles::open(objects, scratch, bucket_name, config.portable()).await
}

/// Returns a function that opens the bucket of the archive for the cluster with a given id.
pub fn bucket(
    config: &Config,
    folder: &Folder,
) -> impl FnOnce(&str) -> anyhow::Result<Option<Arc<Bucket>>> {
    move |cluster| archive::open(config, folder, cluster, Arc::default())
}

/// Opens the data folder of a stopped node. Fails if the node runs, or lacks a shard or the key of the
/// CA.
pub fn last_node(data: &Path) -> anyhow::Result<LastNode> {
    LastNode::open(data, open_offline(data)?, cluster_ca::ca_after_switch)
}

//! Lets the backup read the archive.

use std::sync::Arc;

use anyhow::Context;
use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_backup::archive::NamedPart;
use folkmoot_backup::host::Archive;
use folkmoot_cluster::{Cluster, Opaque};
use folkmoot_ports::archive::PartName;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::{Fault, GroupId};

use super::bucket::Bucket;
use super::parts;
use super::usage::Usage;

/// The rows of a cluster's archive, and its objects.
pub struct ClusterArchive {
    pub cluster: Opaque<Arc<Cluster>>,
    /// The bucket with the objects; `None` if `s3_bucket` is not set.
    pub bucket: Option<Arc<Bucket>>,
}

#[async_trait]
impl Archive for ClusterArchive {
    async fn groups_of(&self, shard: &Shard) -> Result<Vec<GroupId>, Fault> {
        parts::groups_of(&self.cluster, shard).await
    }

    async fn parts_of(&self, group: GroupId) -> Result<Vec<NamedPart>, Fault> {
        parts::parts_of(&self.cluster, group).await
    }

    async fn verified(&self, part: &NamedPart) -> anyhow::Result<Option<Bytes>> {
        let bucket = self.bucket.as_deref();
        let bucket = bucket.context("this node has no `s3_bucket`")?;
        Ok(bucket.verified(part).await?)
    }

    async fn is_used(&self, name: &PartName) -> Option<bool> {
        self.cluster.is_used(name).await
    }
}

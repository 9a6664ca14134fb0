//! What the tasks of the backup need from the node on which they run.

use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_cluster::{Cluster, Opaque};
use folkmoot_media::Media;
use folkmoot_ports::archive::PartName;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::{Fault, GroupId};

use crate::archive::NamedPart;

/// The parts of a node that the backup saves or controls.
pub struct Host {
    pub cluster: Opaque<Arc<Cluster>>,
    /// The service for uploaded files; `None` if the node keeps none.
    pub media: Option<Arc<Media>>,
    pub archive: Box<dyn Archive>,
    pub serving: Arc<dyn Serving>,
}

/// Reads the archive of old messages, so that the backup can copy it.
#[async_trait]
pub trait Archive: Send + Sync {
    /// The groups of a shard that have an archive.
    async fn groups_of(&self, shard: &Shard) -> Result<Vec<GroupId>, Fault>;

    /// The objects that the rows of a group name.
    async fn parts_of(&self, group: GroupId) -> Result<Vec<NamedPart>, Fault>;

    /// The bytes of an object, or `None` if it is missing or damaged. Fails without a bucket.
    async fn verified(&self, part: &NamedPart) -> anyhow::Result<Option<Bytes>>;

    /// Whether the group still uses this object, or `None` if there is no sure answer.
    async fn is_used(&self, name: &PartName) -> Option<bool>;
}

/// Controls whether the node serves clients. It must stop serving once a restored cluster has
/// replaced its own. Times are in milliseconds since 1970.
#[async_trait]
pub trait Serving: Send + Sync {
    /// Lets the edge serve until `end_ms`. With 0, it does not serve, and pushes wait too.
    fn set_lease(&self, end_ms: u64);

    /// Stops serving clients and sending pushes until the next start. Also blocks changes to the
    /// uploaded files and the archive, which now belong to the restored cluster.
    fn give_way_to_restored(&self);

    /// Sends the clients away, and returns when they are gone.
    async fn drain(&self);
}

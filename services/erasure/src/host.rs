//! What erasures need from the node on which they run.

use std::collections::BTreeSet;
use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_cluster::{Cluster, Opaque};
use folkmoot_ports::MediaService;
use folkmoot_wire::{Fault, GroupId, UserId};

/// The parts of a node that hold personal data.
pub struct Host {
    pub cluster: Opaque<Arc<Cluster>>,
    pub services: Arc<dyn Services>,
    /// Whether the node has started with a store that no node has used before.
    pub is_first_start: bool,
}

/// The services that keep data outside the store. A node without one has nothing to delete there.
#[async_trait]
pub trait Services: Send + Sync {
    /// The service for files, if this node has one.
    fn media(&self) -> Option<&dyn MediaService>;

    /// Deletes this node's files of the copies that were erased from a record. Fails while one is
    /// left.
    async fn delete_files_of_erased_copies(&self, record: GroupId) -> Result<(), Fault>;

    /// Removes the words of deleted messages from the files of the search index.
    async fn purge_search(&self) -> Result<(), Fault>;

    /// Deletes the files that these people have uploaded.
    async fn delete_uploads_of(&self, users: &BTreeSet<UserId>) -> Result<(), Fault>;

    /// Deletes the uploaded files that a jurisdiction forbids here. Fails while one is left, such
    /// as a file that its home does not have yet.
    async fn delete_files_abroad(&self) -> Result<(), Fault>;
}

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

/// The services that keep data outside the store. If a node lacks one of these services, it has
/// nothing to delete for that service.
#[async_trait]
pub trait Services: Send + Sync {
    /// The service for files, if this node has one.
    fn media(&self) -> Option<&dyn MediaService>;

    /// Deletes this node's files of the message copies that were erased from `record`, a log of
    /// moderation evidence or of copies for legal holds. Fails while such a file is left.
    async fn delete_files_of_erased_copies(&self, record: GroupId) -> Result<(), Fault>;

    /// Removes the words of deleted messages from the files of the search index.
    async fn purge_search(&self) -> Result<(), Fault>;

    /// Deletes the files that these people have uploaded.
    async fn delete_uploads_of(&self, users: &BTreeSet<UserId>) -> Result<(), Fault>;

    /// Deletes the uploaded files that a jurisdiction forbids on this node. Fails while such a file
    /// is left, for example because its home region has not received it yet.
    async fn delete_files_abroad(&self) -> Result<(), Fault>;
}

//! The settings of the search, and its hook on the store.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_ops::Folder;
use folkmoot_search::{Changes, IndexOptions, SearchOptions};
use folkmoot_storage::Store;
use folkmoot_wire::limits;

use crate::config::{Config, ConfigError};

/// Returns the search options, and the store that all writers must use so that the index sees their
/// changes.
pub(super) fn options(
    config: &Config,
    folder: &Folder,
    store: Arc<dyn Store>,
) -> Result<(SearchOptions, Arc<dyn Store>), ConfigError> {
    let folder = folder.path().join("search");
    if config.text("search") == "off" {
        // Delete the old index, because nothing would remove the words of recalled messages from
        // it.
        if let Err(error) = std::fs::remove_dir_all(&folder)
            && folder.exists()
        {
            tracing::warn!(%error, "cannot delete the search index in {}", folder.display());
        }
        return Ok((SearchOptions { index: None }, store));
    }
    let changes = Arc::<Changes>::default();
    let store = changes.watch(store);
    let index = IndexOptions {
        folder,
        purge_every: Duration::from_secs(config.number("purge_every")?.max(1).into()),
        index_every: limits::search::INDEX_EVERY,
        commit_after: limits::search::COMMIT_AFTER,
        changes,
        free_bytes: |folder| {
            let disk = rustix::fs::statvfs(folder);
            disk.map_or(0, |disk| disk.f_bavail.saturating_mul(disk.f_frsize))
        },
    };
    Ok((SearchOptions { index: Some(index) }, store))
}

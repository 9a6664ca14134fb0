//! Builds the store of one node that has all shards as they were at a time. That node becomes the
//! *founder*, the first node of the restored cluster.

mod causes;
mod machine;
mod one_node;
mod plan;
mod replay;
mod survivor;
#[cfg(test)]
mod tests;

use std::path::Path;
use std::sync::Arc;

use folkmoot_ports::restored::SHARES_FILES;
use folkmoot_replication::meta::setting_creators::BUCKET_KEYS;
use folkmoot_replication::meta::shared_config::{self, Values};
use folkmoot_storage::{Batch, Indexed, RocksOptions, RocksStore, Store, Table, keys, value};
use folkmoot_wire::proto::{MetaState, Setting};
use folkmoot_wire::{NodeId, ShardId};

use crate::named_files::NamedFiles;
use crate::repository::Reader;

pub use machine::Machine;
pub use plan::{Plan, Wanted};
pub use survivor::Survivor;

/// What a restore has built.
pub struct Restored {
    /// The cluster with the founder as its only node.
    pub meta: MetaState,
    /// How many times the replayed log was compared with a saved state, and gave the same groups as
    /// the running cluster had.
    pub compared_states: usize,
    pub named_files: NamedFiles,
}

/// Carries out a plan in a new store in `folder`. Calls `progress` with the number of bytes
/// of [`Plan::bytes`] that are done. Blocks its thread while it applies the log. The founder takes
/// the place of the node `replaced`, whose configuration it gets.
///
/// # Errors
/// When an object is missing or damaged, or the disk fails.
pub async fn restore_store(
    reader: &Reader,
    plan: &Plan,
    folder: &Path,
    replaced: NodeId,
    now_ms: u64,
    progress: &mut dyn FnMut(u64),
) -> anyhow::Result<Restored> {
    let files: Arc<dyn Store> = Arc::new(RocksStore::open(folder, &RocksOptions::default())?);
    // This layer also erases the text of a message when it stores its recall.
    let store = Indexed::over(files)?;
    let compared_states = replay::all_shards(reader, plan, &store, progress).await?;
    let former = (plan.meta_with_losses(now_ms), plan.series_count);
    let meta = one_node::hand_to_founder(&*store, former, replaced, now_ms)?;
    let named_files = NamedFiles::of(&*store)?;
    store.close()?;
    Ok(Restored {
        meta,
        compared_states,
        named_files,
    })
}

/// Records in the restored store in `folder` where the cluster's files are. `bucket` has the `s3_*`
/// keys for all nodes. `is_shared` says that the original cluster may use the same storage.
///
/// # Errors
/// When the disk fails.
pub fn set_place_of_files(
    folder: &Path,
    meta: &mut MetaState,
    bucket: Values,
    is_shared: bool,
) -> anyhow::Result<()> {
    // The creator of the original bucket does not control a place that the restore has chosen.
    let is_replaced =
        |key: &str| BUCKET_KEYS.contains(&key) && !(is_shared && bucket.contains_key(key));
    meta.setting_creators
        .retain(|held| !is_replaced(&held.name));
    shared_config::add(meta, bucket);
    meta.settings.retain(|setting| setting.key != SHARES_FILES);
    if is_shared {
        let (key, value) = (SHARES_FILES.to_owned(), "yes".to_owned());
        meta.settings.push(Setting { key, value });
    }
    let store = RocksStore::open(folder, &RocksOptions::default())?;
    let mut batch = Batch::new();
    batch.put(
        Table::Shards,
        keys::shards::key(ShardId::META),
        value::encode_value(&*meta),
    );
    store.write(batch)?;
    Ok(store.close()?)
}

//! Handles the archive during a restore: claims its objects, and copies them from the backup into a
//! bucket. In each function, the callback `open` opens the node's bucket for the cluster with a
//! given id.

use std::sync::Arc;

use anyhow::{Context, ensure};
use folkmoot_backup::archive::{Copies, Missing, NamedPart};
use folkmoot_backup::repository::Reader;
use folkmoot_backup::restored_folder::{LastNode, Restore, WAITING_FILES, shares_files};
use folkmoot_data_folder::Folder;
use folkmoot_ports::archive::setting_of;
use folkmoot_storage::RocksStore;

use super::bucket::Bucket;
use super::claims::Claim;

/// The result of the callback `open`. `None` means that the node has no bucket.
type Opened = anyhow::Result<Option<Arc<Bucket>>>;

/// Writes a claim into the bucket, which keeps a cluster that still runs from deleting the archived
/// objects of the restored time. Returns the name of the claim, or `None` if there is no archive or
/// no bucket.
pub async fn claim(
    restore: &Restore<'_>,
    open: impl FnOnce(&str) -> Opened,
) -> anyhow::Result<Option<String>> {
    let (plan, bucket) = (restore.plan, open(&restore.reader.repository.cluster)?);
    let Some(bucket) = bucket.filter(|_| setting_of(&plan.meta).is_some()) else {
        return Ok(None);
    };
    let ends = plan.short_shards.iter().map(|(_, until_ms)| *until_ms);
    let from_ms = ends.fold(plan.at_ms, u64::min);
    let claim = Claim::Paused(restore.began_ms);
    claim.write(&bucket, from_ms).await?;
    Ok(Some(claim.name(&bucket)))
}

/// Checks that the node that replaces a cluster's last node can access the archive, if the cluster
/// has one.
pub async fn check(node: &LastNode, open: impl FnOnce(&str) -> Opened) -> anyhow::Result<()> {
    let Some(setting) = setting_of(node.meta()) else {
        return Ok(());
    };
    let bucket = open(node.cluster())?;
    let bucket = bucket.context("the new node has no `s3_bucket`")?;
    let has_marker = bucket.has_marker(setting.marker).await?;
    ensure!(has_marker, "its `s3_bucket` is not that of the archive");
    Ok(())
}

/// After a restore, copies the archive from the backup into the node's bucket, if that is new or
/// was emptied. A bucket that has the marker may still serve the original cluster, so it is only
/// checked for missing objects.
///
/// # Errors
///
/// When the backup or the bucket fails, or objects remain missing.
pub async fn fill(restore: &Restore<'_>, open: impl FnOnce(&str) -> Opened) -> anyhow::Result<()> {
    let (reader, folder) = (restore.reader, restore.folder);
    let Some(setting) = setting_of(&restore.plan.meta) else {
        return Ok(());
    };
    let bucket = open(&reader.repository.cluster)?;
    let bucket = bucket.context("the restored node has no `s3_bucket`")?;
    let named = NamedPart::all_in(&RocksStore::open_read_only(folder.store())?)?;
    let writes = !restore.is_copy && !bucket.has_marker(setting.marker).await?;
    if !writes && !restore.is_copy {
        // The bucket is in use, even if it has no uploaded file.
        folkmoot_data_folder::private_folder::create(&folder.path().join(WAITING_FILES))?;
    }
    let (copies, present) = (
        Copies::list(&reader.repository).await?,
        bucket.parts().await?,
    );
    let mut missing = Missing::default();
    for part in named.iter().filter(|part| !present.contains(&part.name)) {
        let bytes = match writes {
            true => copies.get(reader, &part.name).await?,
            false => None,
        };
        match bytes {
            Some(bytes) => {
                bucket.put_back(&part.name, bytes).await?;
            }
            None => missing.add(part),
        }
    }
    ensure!(missing.objects == 0, "the bucket lacks {missing}");
    if writes {
        bucket.put_marker(setting.marker).await?;
    }
    Ok(())
}

/// Copies the objects that were in use at `at_ms` or later from the backup into this node's bucket,
/// unless it has them undamaged. Returns the number of objects written.
///
/// # Errors
///
/// When the backup or the bucket fails, or when this is a restored cluster that is not live and the
/// archive may belong to its original. A retry continues the work.
pub async fn bring_back(
    reader: &Reader,
    open: impl FnOnce(&str) -> Opened,
    folder: &Folder,
    at_ms: u64,
) -> anyhow::Result<usize> {
    let bucket = open(&reader.repository.cluster)?;
    let bucket = bucket.context("this node has no `s3_bucket`")?;
    let (copies, mut count) = (Copies::list(&reader.repository).await?, 0);
    if shares_files(folder) {
        for marker in &copies.markers {
            ensure!(
                !bucket.has_marker(*marker).await?,
                "the original cluster may still use this archive: repeat the command after `folkmoot restore --go-live`, or run it on a node of the original"
            );
        }
    }
    for (name, copy) in &copies.parts {
        if copy.unused_since_ms().is_none_or(|ms| ms > at_ms)
            && let Some(bytes) = copies.get(reader, name).await?
        {
            count += usize::from(bucket.put_back(name, bytes).await?);
        }
    }
    for marker in copies.markers {
        bucket.put_marker(marker).await?;
    }
    Ok(count)
}

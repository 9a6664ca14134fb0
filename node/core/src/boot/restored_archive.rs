//! Brings the objects of the archive from the backup into a bucket.

use anyhow::{Context, ensure};
use folkmoot_backup::archive::{Copies, Missing, NamedPart};
use folkmoot_backup::repository::Reader;
use folkmoot_ops::Folder;
use folkmoot_storage::RocksStore;

use super::restored_folder::{Restore, shares_files};
use super::{archive, media};
use crate::archive::bucket::setting_of;
use crate::config::Config;

/// Gives a restore that has run its archive, if its bucket is a new or an emptied one. A bucket with the
/// marker may still serve the original, so it is only compared.
///
/// # Errors
/// When either side fails, or objects remain missing.
pub async fn fill(restore: &Restore<'_>, config: &Config) -> anyhow::Result<()> {
    let (reader, folder) = (restore.reader, restore.folder);
    let Some(setting) = setting_of(&restore.plan.meta) else {
        return Ok(());
    };
    let bucket = archive::open(config, folder, &reader.repository.cluster)?;
    let bucket = bucket.context("the restored node has no `s3_bucket`")?;
    let named = NamedPart::all_in(&RocksStore::open_read_only(folder.store())?)?;
    let writes = !restore.is_copy && !bucket.has_marker(setting.marker).await?;
    if !writes && !restore.is_copy {
        // The bucket is in use, even if it has no uploaded file.
        folkmoot_ops::private_folder::create(&folder.path().join(media::WAITING_FILES))?;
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

/// Writes the objects that were in use at `at_ms` or later, unless the bucket of this node has them
/// undamaged. Returns their number.
///
/// # Errors
/// When either side fails, or the archive may be that of the original of a restored cluster that is
/// not live. A repetition continues.
pub async fn bring_back(
    reader: &Reader,
    config: &Config,
    folder: &Folder,
    at_ms: u64,
) -> anyhow::Result<usize> {
    let bucket = archive::open(config, folder, &reader.repository.cluster)?;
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

//! Copies uploaded files into a backup, once each, and brings them back.
//!
//! An object of the media service becomes the parts `files/NAME_NUMBER_COUNT`. When its original
//! is gone, `files/NAME_deleted_TIME` says since when. The copy goes when no week needs it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::Context;
use bytes::Bytes;
use folkmoot_object_store::{Listed, ObjectError, Objects};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use tokio::io::AsyncWriteExt;

use crate::cleanup::KEPT_MS;
use crate::names::{FILES, label_of};
use crate::repository::{AT_ONCE, Damaged, Reader, Repository};

const PART_BYTES: u64 = 4 * 1024 * 1024;

/// After this many failed files the repository is the likely cause, and the round ends.
const FAILURES_MAX: usize = 10;

/// What the backup has of one object.
#[derive(Default)]
pub(crate) struct FileCopy {
    /// The names of the parts, by their numbers.
    parts: BTreeMap<u64, String>,
    count: u64,
    /// Since when the original is gone, and the name that says so.
    deleted: Option<(u64, String)>,
    /// The names of all its objects. Two nodes may have copied the same part.
    names: Vec<String>,
    /// When the last of them was written.
    pub(crate) changed_ms: u64,
}

impl FileCopy {
    pub(crate) fn is_complete(&self) -> bool {
        self.count > 0 && self.parts.len() as u64 == self.count
    }

    pub(crate) fn is_deleted_at(&self, ms: u64) -> bool {
        self.deleted.as_ref().is_some_and(|(since, _)| *since <= ms)
    }
}

/// The copies among these objects of a backup, by the names of their originals.
pub(crate) fn copies(objects: Vec<Listed>) -> BTreeMap<String, FileCopy> {
    let parse = |name: &str| {
        let label = label_of(name)?.strip_prefix(FILES)?.strip_prefix('/')?;
        let (rest, second) = label.rsplit_once('_')?;
        let (original, first) = rest.rsplit_once('_')?;
        let part = match first {
            "deleted" => None,
            number => Some(number.parse::<u64>().ok()?),
        };
        Some((original.to_owned(), part, second.parse::<u64>().ok()?))
    };
    let mut copies: BTreeMap<String, FileCopy> = BTreeMap::new();
    for object in objects {
        let Some((original, part, number)) = parse(&object.name) else {
            continue;
        };
        let copy = copies.entry(original).or_default();
        match part {
            Some(part) => {
                copy.parts.insert(part, object.name.clone());
                copy.count = number;
            }
            None => copy.deleted = Some((number, object.name.clone())),
        }
        copy.changed_ms = copy.changed_ms.max(object.changed_ms);
        copy.names.push(object.name);
    }
    copies
}

/// Brings the copies of the objects in one folder of `media` up to date.
///
/// # Errors
/// When either side fails. A repetition continues.
pub async fn save(
    repository: &Repository,
    media: &Objects,
    folder: &str,
    now_ms: u64,
) -> anyhow::Result<()> {
    let storage = &repository.storage;
    let mut copies = copies(storage.list(&format!("{FILES}/{folder}")).await?);
    let originals: Result<Vec<Listed>, _> = media.list(folder).try_collect().await;
    let (mut result, mut failures) = (Ok(()), 0);
    for original in originals.context("cannot list the uploaded files")? {
        let copy = copies.remove(&original.name).unwrap_or_default();
        // A restore has brought the file back.
        if let Some((_, marker)) = &copy.deleted {
            storage.delete(marker).await?;
        }
        if !copy.is_complete() {
            // One unreadable file must not keep the others out.
            let saved = save_parts(repository, media, &original, &copy).await;
            failures += usize::from(saved.is_err());
            result = result.and(saved);
            if failures >= FAILURES_MAX {
                return result;
            }
        }
    }
    for (original, copy) in copies {
        if copy.deleted.is_none() {
            let label = format!("{FILES}/{original}_deleted_{now_ms}");
            repository.put(&label, Vec::new()).await?;
        } else if copy.is_deleted_at(now_ms.saturating_sub(KEPT_MS)) {
            for name in &copy.names {
                storage.delete(name).await?;
            }
        }
    }
    result
}

async fn save_parts(
    repository: &Repository,
    media: &Objects,
    original: &Listed,
    copy: &FileCopy,
) -> anyhow::Result<()> {
    let (name, size) = (&original.name, original.size);
    let count = size.div_ceil(PART_BYTES).max(1);
    for part in 0..count {
        if copy.parts.contains_key(&part) {
            continue;
        }
        let from = part * PART_BYTES;
        // Small objects, such as the records of files, can change their size.
        let bytes = match count {
            1 => media.get(name).await,
            _ => media.read(name, from..size.min(from + PART_BYTES)).await,
        };
        let bytes = match bytes {
            Err(ObjectError::NotFound) => return Ok(()),
            bytes => bytes.with_context(|| format!("cannot read the uploaded file {name}"))?,
        };
        let label = format!("{FILES}/{name}_{part}_{count}");
        repository.put_sealed(&label, bytes).await?;
    }
    Ok(())
}

/// What a restore has done with the objects of the media service.
#[derive(Debug, Default)]
pub struct RestoredFiles {
    pub count: usize,
    /// Why objects could not be restored. A damaged file must not keep a cluster down.
    pub problems: Vec<String>,
}

/// Writes the objects that `media` lacks of those that the nodes before `first_new_node` had at
/// `at_ms`. Large ones pass through `scratch`, which must be the folder of `media` if it has one.
///
/// # Errors
/// When `media` fails, or the backup cannot be listed.
pub async fn restore(
    reader: &Reader,
    (media, scratch): (&Objects, &Path),
    first_new_node: u32,
    at_ms: u64,
) -> anyhow::Result<RestoredFiles> {
    let mut restored = RestoredFiles::default();
    for owner in 1..first_new_node {
        let storage = &reader.repository.storage;
        let mut copies = copies(storage.list(&format!("{FILES}/{owner}")).await?);
        let present = media.list(&owner.to_string()).map_ok(|object| object.name);
        let present: Result<BTreeSet<String>, _> = present.try_collect().await;
        let present = present.context("cannot list the uploaded files")?;
        copies.retain(|name, copy| !present.contains(name) && !copy.is_deleted_at(at_ms));
        let work = stream::iter(copies.into_iter().enumerate()).map(|(number, (name, copy))| {
            let scratch = scratch.join(format!("restoring-{number}"));
            async move { restore_object(reader, media, &scratch, &name, copy).await }
        });
        let mut work = work.buffer_unordered(AT_ONCE);
        while let Some(problem) = work.try_next().await? {
            restored.count += usize::from(problem.is_none());
            restored.problems.extend(problem);
        }
    }
    Ok(restored)
}

/// Returns what is wrong with the copy, if it cannot be restored.
async fn restore_object(
    reader: &Reader,
    media: &Objects,
    scratch: &Path,
    name: &str,
    copy: FileCopy,
) -> anyhow::Result<Option<String>> {
    if !copy.is_complete() {
        return Ok(Some(format!("the backup lacks parts of the file {name}")));
    }
    let mut file = tokio::fs::File::create(scratch).await?;
    let mut problem = None;
    for part in copy.parts.values() {
        let bytes: Bytes = match reader.get(part).await {
            Ok(bytes) => bytes,
            Err(error) if error.is::<Damaged>() => {
                problem = Some(error.to_string());
                break;
            }
            Err(error) => return Err(error),
        };
        file.write_all(&bytes).await?;
    }
    file.flush().await?;
    if problem.is_none() {
        let stored = media.put_file(name, scratch).await;
        stored.with_context(|| format!("cannot restore the file {name}"))?;
    }
    // A folder has taken the file itself.
    let _ = tokio::fs::remove_file(scratch).await;
    Ok(problem)
}

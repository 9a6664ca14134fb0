//! Copies uploaded files into a backup, once each, and brings them back.
//!
//! An object of the media service becomes the parts `files/NAME_NUMBER_COUNT`. When a node has
//! deleted it, `files/NAME_deleted_TIME` says since when. The copy goes when no week needs it.
//! An original that is merely missing keeps its copy: a lost disk looks like an empty folder.
//! `files/NAME_lost_TIME` says that an operator has accepted its loss.

pub mod losses;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::Context;
use bytes::Bytes;
use folkmoot_object_store::{Listed, ObjectError, Objects};
use folkmoot_ports::media::{DELETION_NOTES, RECORD, file_of_object};
use folkmoot_wire::proto::StoredObject;
use folkmoot_wire::{ObjectId, safeguard, without};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use prost::Message;
use tokio::io::AsyncWriteExt;
use tokio::time::Instant;

use crate::calendar::DAY_MS;
use crate::catalog::CLOCKS_DIFFER_MS;
use crate::cleanup::KEPT_MS;
use crate::named_files::NamedFiles;
use crate::names::{FILES, is_foreign, label_of};
use crate::repository::{AT_ONCE, Damaged, Reader, Repository};

const PART_BYTES: u64 = 4 * 1024 * 1024;

/// After this many failed files, the round gives up, because the repository is the likely cause.
const FAILURES_MAX: usize = 10;

/// What a node knows about the replicas on other nodes. All nodes save into the same backup.
pub trait OtherNodes: Sync {
    /// Whether another node is going to save this file, which this one has too.
    fn will_save(&self, file: &ObjectId) -> bool;

    /// Returns those of `files` that are not lost although this node lacks them, because other
    /// nodes keep them.
    fn keep(&self, files: Vec<ObjectId>) -> impl Future<Output = BTreeSet<ObjectId>> + Send;
}

/// The [`OtherNodes`] of a cluster with one node: nobody else saves or keeps a file.
#[derive(Debug, Clone, Copy)]
pub struct NoOtherNodes;

impl OtherNodes for NoOtherNodes {
    fn will_save(&self, _: &ObjectId) -> bool {
        false
    }

    fn keep(&self, _: Vec<ObjectId>) -> impl Future<Output = BTreeSet<ObjectId>> + Send {
        std::future::ready(BTreeSet::new())
    }
}

/// The backup's copy of one uploaded object: its parts and its markers.
#[derive(Default)]
pub(crate) struct FileCopy {
    /// The names of the parts, by their numbers.
    parts: BTreeMap<u64, String>,
    /// Number of parts of the complete copy; 0 if no part is saved.
    count: u64,
    /// The time at which the original was deleted, and the name of the marker object that records
    /// it.
    deleted: Option<(u64, String)>,
    /// The name of the marker object that records that an operator has accepted the file's loss. It
    /// outlives the copy.
    pub(crate) given_up: Option<String>,
    /// The names of all objects of the copy except `given_up`. Two nodes may have copied the same
    /// part.
    names: Vec<String>,
    /// When the newest object in `names` was written.
    pub(crate) changed_ms: u64,
}

impl FileCopy {
    pub(crate) fn is_complete(&self) -> bool {
        self.count > 0 && self.parts.len() as u64 == self.count
    }

    /// Whether the copy has parts and no deletion marker.
    fn is_unmarked(&self) -> bool {
        self.deleted.is_none() && !self.parts.is_empty()
    }

    pub(crate) fn is_deleted_at(&self, ms: u64) -> bool {
        self.deleted.as_ref().is_some_and(|(since, _)| *since <= ms)
    }
}

/// The kinds of objects that make up the copy of a file.
enum Part {
    /// The part with this number.
    Bytes(u64),
    Deleted,
    GivenUp,
}

/// Groups these objects of a backup into file copies, keyed by the names of their originals.
pub(crate) fn copies(objects: Vec<Listed>) -> BTreeMap<String, FileCopy> {
    let parse = |name: &str| {
        let label = label_of(name)?.strip_prefix(FILES)?.strip_prefix('/')?;
        let (rest, second) = label.rsplit_once('_')?;
        let (original, first) = rest.rsplit_once('_')?;
        let part = match first {
            "deleted" => Part::Deleted,
            "lost" => Part::GivenUp,
            number => Part::Bytes(number.parse::<u64>().ok()?),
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
            Part::Bytes(part) => {
                copy.parts.insert(part, object.name.clone());
                copy.count = number;
            }
            Part::Deleted => copy.deleted = Some((number, object.name.clone())),
            Part::GivenUp => {
                copy.given_up = Some(object.name);
                continue;
            }
        }
        copy.changed_ms = copy.changed_ms.max(object.changed_ms);
        copy.names.push(object.name);
    }
    copies
}

/// Brings the copies of the objects in one folder of `media` up to date. Returns the number of
/// files that `media` and the `others` have lost, and that the backup keeps.
///
/// # Errors
/// When either side fails. A repetition continues.
pub async fn save(
    repository: &Repository,
    media: &Objects,
    others: &impl OtherNodes,
    folder: &str,
    now_ms: u64,
) -> anyhow::Result<usize> {
    let (storage, began) = (&repository.storage, Instant::now());
    let mut copies = copies(storage.list(&format!("{FILES}/{folder}")).await?);
    let originals = list(media, folder).await?;
    // Add the time that listing took, which can be minutes: a deletion marker must not be dated
    // before the deletion.
    let listed_ms = now_ms + began.elapsed().as_millis() as u64;
    let (mut result, mut failures) = (Ok(()), 0);
    for original in &originals {
        let copy = copies.remove(&original.name).unwrap_or_default();
        // The original exists, so remove any markers: a restore has brought the file back.
        let deleted = copy.deleted.as_ref().map(|(_, marker)| marker);
        for marker in deleted.into_iter().chain(&copy.given_up) {
            storage.delete(marker).await?;
        }
        let file = file_of_object(&original.name);
        if !copy.is_complete() && !file.is_some_and(|file| others.will_save(&file)) {
            // One unreadable file must not keep the others from being saved.
            let saved = save_parts(repository, media, original, &copy).await;
            failures += usize::from(saved.is_err());
            result = result.and(saved);
            if failures >= FAILURES_MAX {
                return result.map(|()| 0);
            }
        }
    }
    omit_replicated(media, others, folder, &mut copies).await?;
    let lost = lost_files(media, folder, &originals, &copies).await?;
    for (original, copy) in copies {
        let is_lost = safeguard!(
            LostFileKept,
            lost.contains(original.trim_end_matches(RECORD))
        );
        if copy.is_deleted_at(now_ms.saturating_sub(KEPT_MS)) {
            erase(repository, &copy).await?;
        } else if copy.is_unmarked() && !is_lost {
            mark_deleted(repository, &original, listed_ms).await?;
        }
    }
    // Keep the notes for a day: another node may still be saving the file, or offer its replica to
    // this one.
    remove_deletion_notes(media, folder, now_ms.saturating_sub(DAY_MS)).await?;
    result.map(|()| lost.len())
}

/// Removes from `gone` the copies of files that this node has not deleted, and that other nodes
/// still keep.
async fn omit_replicated(
    media: &Objects,
    others: &impl OtherNodes,
    folder: &str,
    gone: &mut BTreeMap<String, FileCopy>,
) -> anyhow::Result<()> {
    let unmarked = gone.iter().filter(|(_, copy)| copy.is_unmarked());
    let mut files: BTreeSet<ObjectId> = unmarked
        .filter_map(|(name, _)| file_of_object(name))
        .collect();
    if files.is_empty() {
        return Ok(());
    }
    for note in list(media, &format!("{DELETION_NOTES}/{folder}")).await? {
        if let Some(deleted) = file_of_object(&note.name) {
            files.remove(&deleted);
        }
    }
    let kept = others.keep(Vec::from_iter(files)).await;
    gone.retain(|name, _| file_of_object(name).is_none_or(|file| !kept.contains(&file)));
    Ok(())
}

async fn mark_deleted(repository: &Repository, original: &str, ms: u64) -> anyhow::Result<()> {
    let label = format!("{FILES}/{original}_deleted_{ms}");
    repository.put(&label, Vec::new()).await.map(drop)
}

async fn erase(repository: &Repository, copy: &FileCopy) -> anyhow::Result<()> {
    // Delete the marker last, so that the remains of an interrupted erasure do not look like a lost
    // file.
    let marker = copy.deleted.as_ref().map(|(_, marker)| marker);
    let others = copy.names.iter().filter(|name| Some(*name) != marker);
    let names: Vec<&String> = others.chain(marker).collect();
    for name in names {
        repository.storage.delete(name).await?;
    }
    Ok(())
}

async fn list(media: &Objects, folder: &str) -> anyhow::Result<Vec<Listed>> {
    let listed: Result<Vec<Listed>, _> = media.list(folder).try_collect().await;
    let mut listed = listed.context("cannot list the uploaded files")?;
    listed.retain(|object| !is_foreign(&object.name));
    Ok(listed)
}

/// Returns the names of the lost files: those whose originals are `gone` although no node has
/// deleted them.
async fn lost_files(
    media: &Objects,
    folder: &str,
    originals: &[Listed],
    gone: &BTreeMap<String, FileCopy>,
) -> anyhow::Result<BTreeSet<String>> {
    let is_kept = |copy: &FileCopy| copy.deleted.is_none() && copy.is_complete();
    if !gone.values().any(is_kept) {
        return Ok(BTreeSet::new());
    }
    // List the notes after the originals, because a node writes the note before it deletes the
    // file.
    let notes = list(media, &format!("{DELETION_NOTES}/{folder}")).await?;
    let present: BTreeSet<&String> = (originals.iter().chain(&notes))
        .map(|object| &object.name)
        .collect();
    let mut lost = BTreeSet::new();
    for (name, _) in gone.iter().filter(|(_, copy)| is_kept(copy)) {
        let file = name.trim_end_matches(RECORD);
        let record = format!("{file}{RECORD}");
        // Without a record, the upload was never finished.
        let has_record = present.contains(&record) || gone.get(&record).is_some_and(is_kept);
        if has_record && !present.contains(&format!("{DELETION_NOTES}/{file}")) {
            lost.insert(file.to_owned());
        }
    }
    Ok(lost)
}

/// Removes the notes about the files of one folder that were deleted before `before_ms`.
///
/// # Errors
/// When `media` fails.
pub async fn remove_deletion_notes(
    media: &Objects,
    folder: &str,
    before_ms: u64,
) -> anyhow::Result<()> {
    for note in list(media, &format!("{DELETION_NOTES}/{folder}")).await? {
        if note.changed_ms < before_ms {
            match media.delete(&note.name).await {
                // The notes can wait, and the backup must not fail meanwhile.
                Err(ObjectError::Fenced(_)) => break,
                removed => removed.with_context(|| format!("cannot delete {}", note.name))?,
            }
        }
    }
    Ok(())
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

/// Returns one line for each file that entries or rows referred to at `at_ms`, and that the backup
/// lacks or is going to erase. Files whose loss was accepted are left out.
///
/// # Errors
/// When the backup cannot be listed.
pub async fn compare(
    repository: &Repository,
    named: &NamedFiles,
    at_ms: u64,
) -> anyhow::Result<Vec<String>> {
    let copies = copies(repository.storage.list(FILES).await?);
    let mut problems = lacking(named, |name| {
        let copy = copies.get(name);
        copy.is_some_and(|copy| copy.is_complete() || copy.given_up.is_some())
    });
    let is_deleted = |copy: &FileCopy| {
        copy.given_up.is_none() && copy.is_deleted_at(at_ms.saturating_sub(CLOCKS_DIFFER_MS))
    };
    for file in named.describe(|name| copies.get(name).is_some_and(is_deleted)) {
        problems.push(format!("the backup takes {file} for deleted, and will erase it: bring it back with `folkmoot restore --files-of NODE --at TIME`"));
    }
    Ok(problems)
}

/// Returns a line for each of the `named` files for whose bytes or record `has` is false.
fn lacking(named: &NamedFiles, has: impl Fn(&str) -> bool) -> Vec<String> {
    without!(BackupHasFiles => { return Vec::new(); });
    let files = named.describe(|name| !has(name)).into_iter();
    files
        .map(|file| format!("the backup lacks {file}"))
        .collect()
}

/// What a restore has done with the objects of the media service.
#[derive(Debug, Default)]
pub struct RestoredFiles {
    pub count: usize,
    /// Why objects could not be restored. A damaged file must not keep a cluster down.
    pub problems: Vec<String>,
}

/// Writes the objects of these `owners` that `media` lacks: those that are `named`, and all others
/// that were not deleted at `at_ms` and have no deletion note. Large ones pass through `scratch`,
/// which must be the folder of `media` if it has one.
///
/// # Errors
/// When `media` fails, or the backup cannot be listed.
pub async fn restore(
    reader: &Reader,
    media: (&Objects, &Path),
    owners: impl IntoIterator<Item = u32>,
    named: &NamedFiles,
    at_ms: u64,
) -> anyhow::Result<RestoredFiles> {
    restore_absent(reader, (media.0, u64::MAX), media, owners, named, at_ms).await
}

/// As [`restore`], but only reads `media`, and writes what it lacks to `target`. That includes the
/// `named` files that the original cluster has withdrawn since `at_ms`, and would delete if it still
/// runs.
///
/// # Errors
/// As [`restore`].
pub async fn restore_aside(
    reader: &Reader,
    media: &Objects,
    target: (&Objects, &Path),
    owners: impl IntoIterator<Item = u32>,
    named: &NamedFiles,
    at_ms: u64,
) -> anyhow::Result<RestoredFiles> {
    let changed_ms = at_ms.saturating_sub(CLOCKS_DIFFER_MS);
    restore_absent(reader, (media, changed_ms), target, owners, named, at_ms).await
}

/// Writes to `target` what `media` lacks, and the `named` files that were withdrawn in `media` after
/// `changed_ms`.
async fn restore_absent(
    reader: &Reader,
    (media, changed_ms): (&Objects, u64),
    (target, scratch): (&Objects, &Path),
    owners: impl IntoIterator<Item = u32>,
    named: &NamedFiles,
    at_ms: u64,
) -> anyhow::Result<RestoredFiles> {
    let mut restored = RestoredFiles::default();
    // The objects that `media` will have afterwards, or whose problem is reported separately.
    let mut handled = BTreeSet::new();
    for owner in owners {
        let storage = &reader.repository.storage;
        let mut copies = copies(storage.list(&format!("{FILES}/{owner}")).await?);
        let present = list(media, &owner.to_string()).await?;
        handled.extend(present.iter().map(|object| object.name.clone()));
        for Listed { name, .. } in present.iter().filter(|it| it.changed_ms > changed_ms) {
            let Some(file) = name.strip_suffix(RECORD).filter(|_| named.needs(name)) else {
                continue;
            };
            let is_saved = |name| copies.get(name).is_some_and(FileCopy::is_complete);
            if is_saved(file) && is_saved(name) && is_withdrawn(media, name).await? {
                handled.remove(file);
                handled.remove(name);
            }
        }
        let notes = list(media, &format!("{DELETION_NOTES}/{owner}")).await?;
        let notes: BTreeSet<String> = notes.into_iter().map(|note| note.name).collect();
        copies.retain(|name, copy| {
            let note = format!("{DELETION_NOTES}/{}", name.trim_end_matches(RECORD));
            let is_deleted = copy.is_deleted_at(at_ms) || notes.contains(&note);
            let is_gone = copy.given_up.is_some() && !copy.is_complete();
            (named.needs(name) || !is_deleted) && handled.insert(name.clone()) && !is_gone
        });
        let work = stream::iter(copies.into_iter().enumerate()).map(|(number, (name, copy))| {
            let scratch = scratch.join(format!("restoring-{number}"));
            async move { restore_object(reader, target, &scratch, &name, copy).await }
        });
        let mut work = work.buffer_unordered(AT_ONCE);
        while let Some(problem) = work.try_next().await? {
            restored.count += usize::from(problem.is_none());
            restored.problems.extend(problem);
        }
    }
    restored
        .problems
        .extend(lacking(named, |name| handled.contains(name)));
    Ok(restored)
}

/// Whether the record with this name is withdrawn, or has just been deleted.
async fn is_withdrawn(media: &Objects, record: &str) -> anyhow::Result<bool> {
    match media.get(record).await {
        Ok(bytes) => Ok(StoredObject::decode(bytes).map_or(true, |it| it.withdrawn_ms > 0)),
        Err(ObjectError::NotFound) => Ok(true),
        Err(error) => Err(error).with_context(|| format!("cannot read {record}")),
    }
}

/// Restores one file from its copy. Returns what is wrong with the copy, if it cannot be restored.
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
    // Ignore the error: if `media` is a folder, it has moved the scratch file into place.
    let _ = tokio::fs::remove_file(scratch).await;
    Ok(problem)
}

//! What an operator decides about files that are lost, or that no node looks after any longer.

use folkmoot_object_store::Objects;
use folkmoot_ports::media::RECORD;

use super::{FileCopy, OtherNodes, copies, erase, list, lost_files, mark_deleted, omit_replicated};
use crate::calendar::DAY_MS;
use crate::cleanup::KEPT_MS;
use crate::named_files::NamedFiles;
use crate::names::FILES;
use crate::repository::Repository;

async fn mark_given_up(repository: &Repository, original: &str, ms: u64) -> anyhow::Result<()> {
    let label = format!("{FILES}/{original}_lost_{ms}");
    repository.put(&label, Vec::new()).await.map(drop)
}

/// Accepts the loss of the files that one folder of `media` has lost. Their copies expire like
/// those of deleted files, unless the files return before then. Returns the number of lost files.
///
/// # Errors
/// When either side fails. A repetition continues.
pub async fn accept_lost_originals(
    repository: &Repository,
    media: &Objects,
    others: &impl OtherNodes,
    folder: &str,
    now_ms: u64,
) -> anyhow::Result<usize> {
    let listed = repository.storage.list(&format!("{FILES}/{folder}")).await;
    let mut gone = copies(listed?);
    let originals = list(media, folder).await?;
    for original in &originals {
        gone.remove(&original.name);
    }
    omit_replicated(media, others, folder, &mut gone).await?;
    let lost = lost_files(media, folder, &originals, &gone).await?;
    gone.retain(|name, copy| copy.is_unmarked() && lost.contains(name.trim_end_matches(RECORD)));
    for (name, copy) in &gone {
        if copy.given_up.is_none() {
            mark_given_up(repository, name, now_ms).await?;
        }
        mark_deleted(repository, name, now_ms).await?;
    }
    Ok(lost.len())
}

/// Accepts that the backup lacks some of the files that were `named` at `at_ms`, or will erase them.
///
/// # Errors
/// When the repository fails. A repetition continues.
pub async fn accept_lacking_copies(
    repository: &Repository,
    named: &NamedFiles,
    at_ms: u64,
) -> anyhow::Result<()> {
    let copies = copies(repository.storage.list(FILES).await?);
    let is_settled = |copy: &FileCopy| {
        copy.given_up.is_some() || (copy.is_complete() && !copy.is_deleted_at(at_ms))
    };
    let mut lacking = named.objects();
    lacking.retain(|name| !copies.get(name).is_some_and(is_settled));
    for name in lacking {
        mark_given_up(repository, &name, at_ms).await?;
    }
    Ok(())
}

/// Marks as deleted the copies of files that were not `named` at `at_ms`. Nothing else would notice
/// that a lost file, or a removed node's file, was recalled or has expired. A node that still has
/// such a file removes the mark again. Returns the number of files marked.
///
/// # Errors
/// When the repository fails. A repetition continues.
pub async fn prune(
    repository: &Repository,
    named: &NamedFiles,
    at_ms: u64,
    now_ms: u64,
) -> anyhow::Result<usize> {
    let mut count = 0;
    for (name, copy) in copies(repository.storage.list(FILES).await?) {
        // Skip recent uploads, because a message that refers to them may still come.
        let is_old = copy.changed_ms + DAY_MS < at_ms;
        if is_old && copy.is_unmarked() && !named.needs(&name) {
            mark_deleted(repository, &name, now_ms).await?;
            count += usize::from(!name.ends_with(RECORD));
        }
    }
    Ok(count)
}

/// Erases the copies of a removed node's files that no week needs any longer.
///
/// # Errors
/// When the repository fails. A repetition continues.
pub async fn erase_deleted(repository: &Repository, owner: u32, now_ms: u64) -> anyhow::Result<()> {
    let listed = repository.storage.list(&format!("{FILES}/{owner}")).await;
    for copy in copies(listed?).into_values() {
        if copy.is_deleted_at(now_ms.saturating_sub(KEPT_MS)) {
            erase(repository, &copy).await?;
        }
    }
    Ok(())
}

//! Tracks the reported files that are not yet copied as evidence for moderators. The owner of a
//! file checks these rows before deleting it.

use bytes::Bytes;
use folkmoot_wire::ObjectId;
use folkmoot_wire::limits::reports::{EVIDENCE_FILES, OPEN_CASES};
use folkmoot_wire::proto::{AwaitedFileValue, CaseId};
use folkmoot_wire::row::RowKey;

use crate::answer::ApplyError;
use crate::state::group::Group;

/// Records that the case `id` waits for copies of these files.
pub(super) fn add(group: &mut Group, id: &CaseId, files: &[Bytes]) -> Result<(), ApplyError> {
    for key in keys(files) {
        let mut value: AwaitedFileValue = group.row_or_default(key)?;
        // Only a sticker appears in more messages than this limit, and its group keeps the file
        // anyway.
        if !value.seqs.contains(&id.seq) && value.seqs.len() < OPEN_CASES as usize {
            value.group.clone_from(&id.group);
            value.seqs.push(id.seq);
            value.changed = group.timestamp_after(value.changed);
            group.put(key, value)?;
        }
    }
    Ok(())
}

/// Records that the case `id` no longer waits for these files. Returns whether it waited for any of
/// them.
pub(super) fn remove(group: &mut Group, id: &CaseId, files: &[Bytes]) -> Result<bool, ApplyError> {
    let mut was_awaited = false;
    for key in keys(files) {
        let mut value: AwaitedFileValue = group.row_or_default(key)?;
        if !value.seqs.contains(&id.seq) {
            continue;
        }
        was_awaited = true;
        value.seqs.retain(|seq| *seq != id.seq);
        value.changed = group.timestamp_after(value.changed);
        match value.seqs.is_empty() {
            true => group.delete(key)?,
            false => group.put(key, value)?,
        }
    }
    Ok(was_awaited)
}

fn keys(files: &[Bytes]) -> impl Iterator<Item = RowKey> {
    let ids = files.iter().filter_map(|id| ObjectId::from_slice(id).ok());
    ids.take(EVIDENCE_FILES).map(RowKey::AwaitedFile)
}

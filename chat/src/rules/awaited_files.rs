//! Notes the reported files of which moderators have no copy yet. Their owners ask for these rows
//! before they delete a file.

use bytes::Bytes;
use folkmoot_wire::ObjectId;
use folkmoot_wire::limits::reports::{EVIDENCE_FILES, OPEN_CASES};
use folkmoot_wire::proto::{AwaitedFileValue, CaseId};
use folkmoot_wire::row::RowKey;

use crate::answer::ApplyError;
use crate::state::group::Group;

/// Begins to await these files for `id`.
pub(super) fn add(group: &mut Group, id: &CaseId, files: &[Bytes]) -> Result<(), ApplyError> {
    for key in keys(files) {
        let mut value: AwaitedFileValue = group.row_or_default(key)?;
        // Only a sticker is in more messages, and its group keeps it.
        if !value.seqs.contains(&id.seq) && value.seqs.len() < OPEN_CASES as usize {
            value.group.clone_from(&id.group);
            value.seqs.push(id.seq);
            value.changed = group.timestamp_after(value.changed);
            group.put(key, value)?;
        }
    }
    Ok(())
}

/// Ends the wait of `id` for these files. Returns whether it awaited any of them.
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

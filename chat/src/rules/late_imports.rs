//! Late imports: old messages that were imported after newer entries. A cut deletes only the
//! beginning of a log, so it would keep them for as long as those entries. Instead, each has a row
//! with its original time, and a recall erases it when it has expired.

use std::ops::RangeInclusive;

use folkmoot_wire::expiry::{self, Period};
use folkmoot_wire::proto::{EntryHeader, LateImportValue};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::version;

use super::{reactions, timers};
use crate::answer::ApplyError;
use crate::state::group::Group;

const ROWS: &[u8] = &[RowKind::LateImport as u8];

fn key_of(header: &EntryHeader) -> Option<RowKey> {
    expiry::is_late_import(header).then_some(RowKey::LateImport(header.said_ms, header.seq))
}

/// Adds a `LateImport` row for an imported entry, if it is a late import.
pub(super) fn note(group: &mut Group, header: &EntryHeader) -> Result<(), ApplyError> {
    // Before version 16, a late import gets no row. From then on, it gets one, so that it expires
    // by its own time.
    match key_of(header).filter(|_| group.supports(version::APPLY_16)) {
        Some(key) => group.put(key, LateImportValue {}),
        None => Ok(()),
    }
}

/// Recalls at most `limit` messages that have expired.
pub(super) fn recall_expired(
    group: &mut Group,
    period: &Period,
    limit: usize,
) -> Result<(), ApplyError> {
    let now_ms = group.proposed().millis();
    let has_expired = |said_ms| (period.said_expires_at(said_ms)).is_some_and(|ms| ms <= now_ms);
    // Hooks did not get these messages, so they do not get their recalls.
    group.said_ms = Some(now_ms);
    for key in group.row_keys(ROWS, limit)? {
        match key {
            RowKey::LateImport(said_ms, seq) if has_expired(said_ms) => {
                group.delete(key)?;
                // The entry may be gone: a cut in the archive reads no headers, so it leaves these
                // rows behind.
                if group.position(seq)?.is_some() && !reactions::of_message(group, seq)?.closed {
                    timers::recall(group, seq)?;
                }
            }
            _ => break,
        }
    }
    Ok(())
}

/// Deletes the rows of the entries that a cut is about to delete.
pub(super) fn forget(group: &mut Group, seqs: RangeInclusive<u64>) -> Result<(), ApplyError> {
    if group.row_keys(ROWS, 1)?.is_empty() {
        return Ok(());
    }
    for seq in seqs {
        if let Some(key) = group.header(seq)?.as_ref().and_then(key_of) {
            group.delete(key)?;
        }
    }
    Ok(())
}

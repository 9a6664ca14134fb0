//! Records a *note* in table Node for each range of log entries that a write deletes. The entries
//! stay in the files of the store, with their texts, until these files are rewritten.

use bytes::Bytes;

use crate::{Batch, Direction, Op, Read, StoreError, Table, keys};

/// Deleted entries that may still be in the files of the store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeletedRange {
    /// The key of the note about this range, in table Node. Delete it once the entries are gone
    /// from the files.
    pub note: Bytes,
    /// The range of keys in table Log, with an exclusive end.
    pub keys: (Bytes, Bytes),
}

/// Adds a note to `out` if `op` deletes entries of the store.
pub(super) fn note(read: &dyn Read, op: &Op, out: &mut Batch) -> Result<(), StoreError> {
    let (from, to) = match op {
        _ if op.table() != Table::Log => return Ok(()),
        Op::DeleteRange { from, to, .. } => (from, to.clone()),
        Op::Delete { key, .. } => (key, keys::successor(key)),
        Op::Put { .. } => return Ok(()),
    };
    if (read.scan(Table::Log, from, &to, 1, Direction::Backward)?).is_empty() {
        return Ok(());
    }
    let note = keys::node::cut(from);
    let earlier = read.get(Table::Node, &note)?.unwrap_or_default();
    out.put(Table::Node, note, to.max(earlier));
    Ok(())
}

/// Returns up to `limit` deleted ranges whose notes come after the key `after`. An empty `after`
/// starts at the first.
///
/// # Errors
/// If the store fails.
pub fn deleted_ranges(
    read: &dyn Read,
    after: &[u8],
    limit: usize,
) -> Result<Vec<DeletedRange>, StoreError> {
    let (prefix, end) = keys::node::all_cut();
    let from = prefix.clone().max(keys::successor(after));
    let notes = read.scan(Table::Node, &from, &end, limit, Direction::Forward)?;
    let range = |(note, to): (Bytes, Bytes)| DeletedRange {
        keys: (note.slice(prefix.len()..), to),
        note,
    };
    Ok(notes.into_iter().map(range).collect())
}

//! Reads rows of a group from the store by key range.

use bytes::Bytes;
use folkmoot_crdt::digest::{Fingerprint, RowSetDigest};
use folkmoot_storage::{Direction, Read, Table, keys, value};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::Row;

use super::{Range, span};
use folkmoot_chat::ApplyError;
use folkmoot_chat::rows::fingerprint;

/// Maximum number of rows in one read of the store.
const CHUNK: usize = 512;

/// A row with its fingerprint.
pub(super) struct FingerprintedRow {
    pub(super) row: Row,
    pub(super) fingerprint: Fingerprint,
}

/// The rows with keys in `range`, in order, at most `limit`.
pub(super) fn read(
    store: &dyn Read,
    digest_key: &[u8; 32],
    group: &GroupId,
    range: &Range,
    limit: usize,
) -> Result<Vec<FingerprintedRow>, ApplyError> {
    let mut from = Bytes::from([group.as_bytes(), &range.from[..]].concat());
    let to = match range.to.len() {
        0 => keys::rows::group_range(group).1,
        _ => Bytes::from([group.as_bytes(), &range.to[..]].concat()),
    };
    let mut rows = Vec::new();
    while rows.len() < limit {
        let page = CHUNK.min(limit - rows.len());
        let pairs = store.scan(Table::Rows, &from, &to, page, Direction::Forward)?;
        let Some((last, _)) = pairs.last() else { break };
        from = keys::successor(last);
        let whole = pairs.len() < page;
        for (_, bytes) in pairs {
            let row: Row = value::decode_value(bytes)?;
            let fingerprint = fingerprint(digest_key, group, &row)?;
            rows.push(FingerprintedRow { row, fingerprint });
        }
        if whole {
            break;
        }
    }
    Ok(rows)
}

pub(super) fn sum(rows: &[FingerprintedRow]) -> RowSetDigest {
    rows.iter().map(|row| &row.fingerprint).collect()
}

/// The shortest key that is greater than `low` and at most `high`. A range that
/// starts with it includes `high` but not `low`.
pub(super) fn between(low: &[u8], high: &Bytes) -> Bytes {
    high.slice(..(span::common(low, high) + 1).min(high.len()))
}

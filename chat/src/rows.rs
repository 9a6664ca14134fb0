//! Digests of a group's rows. Two digests are equal if and only if the rows are
//! equal.
//!
//! A head is a group's summary record, with the seq of its last entry and the digest of its rows.

use folkmoot_crdt::digest::{Fingerprint, RowSetDigest};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{Head, Row};
use folkmoot_wire::row;

use crate::answer::ApplyError;

/// Derives the hash key for row fingerprints. All nodes of a cluster have the same key.
#[must_use]
pub fn digest_key(cluster: &[u8; 16]) -> [u8; 32] {
    blake3::derive_key("folkmoot v1 rows", cluster)
}

/// Returns the digest of a group's rows that is stored in its head.
pub fn digest_of(head: &Head) -> RowSetDigest {
    let mut digest = RowSetDigest::default();
    if let Ok(sum) = <[u8; 32]>::try_from(&head.rows_digest[..]) {
        digest.sum = sum;
    }
    digest.count = head.rows_count;
    digest
}

/// The fingerprint of one row of a group, with the cluster's key.
pub fn fingerprint(key: &[u8; 32], group: &GroupId, row: &Row) -> Result<Fingerprint, ApplyError> {
    fingerprint_with(&mut Vec::with_capacity(256), key, group, row)
}

/// Like [`fingerprint`], but reuses `buffer` to avoid an allocation. Its contents are overwritten.
pub(crate) fn fingerprint_with(
    buffer: &mut Vec<u8>,
    key: &[u8; 32],
    group: &GroupId,
    row: &Row,
) -> Result<Fingerprint, ApplyError> {
    buffer.clear();
    buffer.extend_from_slice(group.as_bytes());
    buffer.extend_from_slice(&row.key);
    row::write_fingerprint_input(row, buffer)
        .map_err(|error| ApplyError::corrupt(*group, error))?;
    let (id, input) = buffer.split_at(GroupId::LEN + row.key.len());
    Ok(Fingerprint::of(key, id, input))
}

//! Digests of a group's rows. Two digests are equal if and only if the rows are
//! equal.

use folkmoot_crdt::digest::{Fingerprint, RowSetDigest};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{Head, Row};
use folkmoot_wire::row;
use smallvec::SmallVec;

use crate::answer::ApplyError;

/// The key of row fingerprints. All nodes of a cluster have the same key.
#[must_use]
pub fn digest_key(cluster: &[u8; 16]) -> [u8; 32] {
    blake3::derive_key("folkmoot v1 rows", cluster)
}

/// The digest in a head.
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
    let input = row::fingerprint_input(row).map_err(|error| ApplyError::corrupt(*group, error))?;
    let mut id = SmallVec::<[u8; 64]>::from_slice(group.as_bytes());
    id.extend_from_slice(&row.key);
    Ok(Fingerprint::of(key, &id, &input))
}

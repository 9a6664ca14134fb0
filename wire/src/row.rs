//! Rows: the small pieces of a group's state, whose concurrent changes are merged. `row/kinds.rs`
//! has the table of their kinds.

use bytes::Bytes;
use folkmoot_crdt::digest::{Fingerprint, LEN};
use folkmoot_crdt::profile::ProfileError;

use crate::id::IdError;
use crate::proto::Row;
use crate::proto::row::Value;

mod key_parts;
mod kinds;
mod merges;
mod tombstone;

pub use kinds::{RowKey, RowKind, RowValue};
pub use tombstone::{is_collected, is_tombstone, may_be_tombstone, tombstone, tombstone_of};

/// Length of the id of a payment.
pub const PAYMENT_ID_LEN: usize = 16;

/// The sessions that get a changed row. Members always get their own member row and
/// their own cursor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    /// All members, in `RowsChanged`.
    AllMembers,
    /// All members, unless the row's member has joined without an entry, or has only sent a
    /// message.
    AllMembersUnlessQuiet,
    /// All members, but only while the group is small.
    MembersOfSmallGroups,
    /// Nobody gets the row itself. Instead, the edge's fan-out has code for this kind, which sends
    /// sessions with the feature "chat" a separate frame with the part that they may see.
    ChatSessions,
    /// Nobody: clients ask, and the handler of the request decides what they may see.
    OnRequest,
}

/// Why a row was rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RowError {
    /// The key is invalid.
    #[error("invalid row key: {0}")]
    Key(#[from] IdError),
    /// The value is missing, or has a kind that this build does not know.
    #[error("a row of kind {0:?} has no value that this version knows")]
    NoValue(RowKind),
    /// The value does not match the kind of the key.
    #[error("a row of kind {0:?} has a value of another kind")]
    Kind(RowKind),
    /// Rows of different keys do not merge.
    #[error("rows of two different keys cannot be merged")]
    Keys,
    /// An enumerated field has a number that this build does not know.
    #[error("a member row has the unknown {field} {number}: update this node")]
    Number { field: &'static str, number: i32 },
    /// A digest has the wrong length.
    #[error("a digest of rows must have {LEN} bytes, but has {0}")]
    DigestLength(usize),
    /// The profile document is invalid.
    #[error("invalid profile row: {0}")]
    Profile(#[from] ProfileError),
}

impl Row {
    /// The row's content, such as a `GroupValue`. `None` if the row is of another kind.
    #[must_use]
    pub fn content<V: RowValue>(self) -> Option<V> {
        self.value?.content()
    }
}

impl Value {
    /// The content of this value, such as a `GroupValue`; `None` if it is of another kind.
    #[must_use]
    pub fn content<V: RowValue>(self) -> Option<V> {
        V::from_value(self)
    }
}

/// The value of a row. Fails if it does not match the key.
fn checked(row: &Row) -> Result<&Value, RowError> {
    let kind = RowKey::from_slice(&row.key)?.kind();
    let value = row.value.as_ref().ok_or(RowError::NoValue(kind))?;
    match RowKind::of(value) == kind {
        true => Ok(value),
        false => Err(RowError::Kind(kind)),
    }
}

/// Merges two rows with the same key, as the table of kinds says.
///
/// **Merge law**: commutative, associative and idempotent with respect to
/// [`fingerprint_input`]. For all kinds but the profile, whose saved form is not
/// canonical, this also holds for the bytes of the merged row.
///
/// # Errors
/// If the keys differ, or a row is invalid.
pub fn merge(a: &Row, b: &Row) -> Result<Row, RowError> {
    if a.key != b.key {
        return Err(RowError::Keys);
    }
    Ok(Row {
        key: a.key.clone(),
        value: Some(kinds::merge_values(checked(a)?, checked(b)?)?),
    })
}

/// The value of a row in canonical bytes, which are equal if and only if the values are,
/// whichever node encoded them.
///
/// # Errors
/// If the row is invalid.
pub fn fingerprint_input(row: &Row) -> Result<Bytes, RowError> {
    let mut input = Vec::new();
    write_fingerprint_input(row, &mut input)?;
    Ok(input.into())
}

/// Appends the [`fingerprint_input`].
///
/// # Errors
/// If the row is invalid.
pub fn write_fingerprint_input(row: &Row, to: &mut Vec<u8>) -> Result<(), RowError> {
    kinds::canonical(checked(row)?, to)
}

/// The fingerprint of a row with the cluster's key, which is a part of the digest of the
/// group's rows.
///
/// # Errors
/// If the row is invalid.
pub fn fingerprint(cluster_key: &[u8; LEN], row: &Row) -> Result<Fingerprint, RowError> {
    Ok(Fingerprint::of(
        cluster_key,
        &row.key,
        &fingerprint_input(row)?,
    ))
}

#[cfg(test)]
mod tests;

//! The ways in which two values of one row merge.

use bytes::Bytes;
use folkmoot_crdt::cursor::Cursor;
use folkmoot_crdt::member::Member;
use folkmoot_crdt::profile::Profile;
use prost::Message;

use super::RowError;
use crate::limits::PROFILE_MAX;
use crate::proto::{CursorValue, MemberValue};

/// How values of the type `V` merge.
pub(super) trait Merge<V> {
    /// **Merge law**: commutative, associative and idempotent with respect to
    /// [`Merge::canonical`].
    fn merge(&self, a: &V, b: &V) -> Result<V, RowError>;

    /// Appends bytes that are equal if and only if the values are, whichever node encoded them.
    fn canonical(&self, value: &V, to: &mut Vec<u8>) -> Result<(), RowError>;
}

/// The value for which the function returns the higher pair wins. The encoded content decides
/// between equal pairs. This suits every row that only the home of its group writes.
pub(super) struct Later<V>(pub(super) fn(&V) -> (u64, u64));

impl<V: Message + Clone> Merge<V> for Later<V> {
    fn merge(&self, a: &V, b: &V) -> Result<V, RowError> {
        let order = |value: &V| (self.0(value), value.encode_to_vec());
        Ok(if order(a) >= order(b) { a } else { b }.clone())
    }

    fn canonical(&self, value: &V, to: &mut Vec<u8>) -> Result<(), RowError> {
        value.encode_raw(to);
        Ok(())
    }
}

/// As in [`Member::merge`].
pub(super) struct Members;

impl Merge<MemberValue> for Members {
    fn merge(&self, a: &MemberValue, b: &MemberValue) -> Result<MemberValue, RowError> {
        Ok((&Member::try_from(a)?.merge(&Member::try_from(b)?)).into())
    }

    fn canonical(&self, value: &MemberValue, to: &mut Vec<u8>) -> Result<(), RowError> {
        MemberValue::from(&Member::try_from(value)?).encode_raw(to);
        Ok(())
    }
}

/// As in [`Cursor::merge`]. Between equal positions, the one that shows less wins.
pub(super) struct Cursors;

impl Merge<CursorValue> for Cursors {
    fn merge(&self, a: &CursorValue, b: &CursorValue) -> Result<CursorValue, RowError> {
        let order = |value: &CursorValue| (Cursor::from(value), value.hidden);
        Ok(if order(a) >= order(b) { *a } else { *b })
    }

    fn canonical(&self, value: &CursorValue, to: &mut Vec<u8>) -> Result<(), RowError> {
        value.encode_raw(to);
        Ok(())
    }
}

/// The union of the changes of two saved profiles.
pub(super) struct Documents;

impl Merge<Bytes> for Documents {
    fn merge(&self, a: &Bytes, b: &Bytes) -> Result<Bytes, RowError> {
        let mut profile = Profile::load(a, PROFILE_MAX)?;
        if a == b {
            return Ok(a.clone());
        }
        let other = Profile::load(b, PROFILE_MAX)?;
        if profile.merge(&other)? {
            Ok(Bytes::from(profile.save()))
        } else {
            // Nothing was new: keep the bytes, so that the row is not written again.
            Ok(a.clone())
        }
    }

    fn canonical(&self, document: &Bytes, to: &mut Vec<u8>) -> Result<(), RowError> {
        to.extend(Profile::load(document, PROFILE_MAX)?.fingerprint_input());
        Ok(())
    }
}

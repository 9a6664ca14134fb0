//! The ways in which two values of one row merge.

use std::cmp::{max_by, max_by_key};

use bytes::Bytes;
use folkmoot_crdt::profile::{Profile, StoredProfile};
use prost::Message;

use super::RowError;
use crate::limits::PROFILE_MAX;
use crate::proto::{CursorValue, MemberAuthority, MemberSelf, MemberStatus, MemberValue, Role};

/// How values of the type `V` merge.
pub(super) trait Merge<V> {
    /// **Merge law**: commutative, associative and idempotent with respect to
    /// [`Merge::canonical`].
    fn merge(&self, a: &V, b: &V) -> Result<V, RowError>;

    /// Appends bytes that are equal if and only if the values are, whichever node encoded them.
    fn canonical(&self, value: &V, to: &mut Vec<u8>) -> Result<(), RowError>;
}

/// Merges by version: the function returns a value's version as a pair, and the higher one wins.
/// The encoded content breaks ties. This suits every row that only the home of its group writes.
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

/// Merges member rows, which have two parts: the authority, which only the group's log decides, and
/// the settings, which the member writes at any edge. For each part separately, the later value
/// wins.
pub(super) struct Members;

impl Merge<MemberValue> for Members {
    fn merge(&self, a: &MemberValue, b: &MemberValue) -> Result<MemberValue, RowError> {
        let (a, b) = (parts(a)?, parts(b)?);
        crate::without!(AuthorityOverSelf => {
            return Ok(member(max_by(b, a, |a, b| own_order(&a.1).cmp(&own_order(&b.1)))));
        });
        let authority = max_by_key(a.0, b.0, authority_order);
        let own = max_by(a.1, b.1, |a, b| own_order(a).cmp(&own_order(b)));
        Ok(member((authority, own)))
    }

    fn canonical(&self, value: &MemberValue, to: &mut Vec<u8>) -> Result<(), RowError> {
        member(parts(value)?).encode_raw(to);
        Ok(())
    }
}

/// Splits a member row into its two parts. A missing part gets its default value.
fn parts(value: &MemberValue) -> Result<(MemberAuthority, MemberSelf), RowError> {
    let authority = value.authority.unwrap_or_default();
    let unknown = |field, number| RowError::Number { field, number };
    MemberStatus::try_from(authority.status).map_err(|_| unknown("status", authority.status))?;
    Role::try_from(authority.role).map_err(|_| unknown("role", authority.role))?;
    Ok((authority, value.self_.clone().unwrap_or_default()))
}

/// Builds a member row with both parts present, so that each value has a single encoding.
fn member((authority, own): (MemberAuthority, MemberSelf)) -> MemberValue {
    MemberValue {
        authority: Some(authority),
        self_: Some(own),
    }
}

/// The sort key that decides which authority wins a merge. Two correct values with the same `(seq,
/// quiet)` differ at most in `removed_from_call`, but the key has all fields, so that the order is
/// total.
fn authority_order(authority: &MemberAuthority) -> impl Ord + use<> {
    let MemberAuthority {
        seq,
        quiet,
        status,
        role,
        muted_until_ms,
        blocked_until_ms,
        visible_from,
        cursor_base,
        posted_ms,
        changed_seq,
        only_added,
        banned_until_ms,
        removed_from_call,
        banned_as_member,
        added_by_team,
        removed_by_team,
        left_by_deletion,
    } = *authority;
    (
        (seq, quiet, status, role),
        (muted_until_ms, visible_from, cursor_base, posted_ms),
        (changed_seq, only_added, banned_until_ms, removed_from_call),
        (banned_as_member, added_by_team, removed_by_team),
        left_by_deletion,
        blocked_until_ms,
    )
}

/// The sort key that decides which member settings win a merge: the last writer by `(hlc, node)`. A
/// node uses each timestamp only once, so the other fields only decide between values that no
/// correct writer creates.
fn own_order(own: &MemberSelf) -> (u64, u32, &str, [bool; 3], i32) {
    let MemberSelf {
        hlc,
        node,
        ref nick,
        muted,
        pinned,
        hidden,
        notify,
    } = *own;
    (hlc, node, nick, [muted, pinned, hidden], notify)
}

/// Merges read cursors: the one that is further in the log wins. Between equal positions, the one
/// that shows others less wins. The counts only decide between cursors that no correct writer
/// creates.
pub(super) struct Cursors;

impl Merge<CursorValue> for Cursors {
    fn merge(&self, a: &CursorValue, b: &CursorValue) -> Result<CursorValue, RowError> {
        let order = |value: &CursorValue| (value.seq, value.count, value.at_all, value.hidden);
        Ok(if order(a) >= order(b) { *a } else { *b })
    }

    fn canonical(&self, value: &CursorValue, to: &mut Vec<u8>) -> Result<(), RowError> {
        value.encode_raw(to);
        Ok(())
    }
}

/// Merges profiles: the later of two stored profiles wins. Rows from before apply version 18 have
/// only a document: they lose against a stored profile, and two of them merge into the union of
/// their changes.
pub(super) struct Documents;

impl Merge<Bytes> for Documents {
    fn merge(&self, a: &Bytes, b: &Bytes) -> Result<Bytes, RowError> {
        let order = |row: &[u8]| {
            let stored = StoredProfile::parse(row)?;
            Ok::<_, RowError>(stored.map(|stored| (stored.change(), stored.version())))
        };
        let (of_a, of_b) = (order(a)?, order(b)?);
        if of_a.is_some() || of_b.is_some() {
            return Ok(if of_a >= of_b { a } else { b }.clone());
        }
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
        to.extend(match StoredProfile::parse(document)? {
            Some(stored) => stored.version(),
            None => Profile::load(document, PROFILE_MAX)?.fingerprint_input(),
        });
        Ok(())
    }
}

//! Splits ranges of keys by group.

use bytes::Bytes;
use folkmoot_wire::GroupId;

use crate::keys::{self, migrated};

/// A range of keys, split into the groups that it covers in part and those that it covers
/// completely.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct SplitRange {
    /// Ranges that each contain a part of one group's keys.
    pub(super) parts: Vec<(Bytes, Bytes)>,
    /// The range in between, which contains complete groups.
    pub(super) whole: Option<(Bytes, Bytes)>,
}

impl SplitRange {
    pub(super) fn of(from: &Bytes, to: &Bytes) -> Self {
        let (first, last) = (place_at(from), place_at(to));
        let mut parts = Vec::new();
        let mut whole = (from.clone(), to.clone());
        if first.is_some() && first == last {
            parts.push(whole);
            return Self { parts, whole: None };
        }
        if let Some(place) = first {
            whole.0 = keys::prefix_range(&place).1;
            parts.push((from.clone(), whole.0.clone()));
        }
        if let Some(place) = last {
            parts.push((place.clone(), to.clone()));
            whole.1 = place;
        }
        parts.retain(|(from, to)| from < to);
        Self {
            parts,
            whole: Some(whole).filter(|(from, to)| from < to),
        }
    }
}

/// The key ranges that a batch has deleted so far. The stored values in them are void.
#[derive(Default)]
pub(super) struct Cleared(pub(super) Vec<(Bytes, Bytes)>);

impl Cleared {
    pub(super) fn contains(&self, key: &[u8]) -> bool {
        let within = |(from, to): &(Bytes, Bytes)| &from[..] <= key && key < &to[..];
        self.0.iter().any(within)
    }
}

/// The key prefix of the group inside whose keys `bound` lies; `None` if `bound` is between two
/// groups.
fn place_at(bound: &[u8]) -> Option<Bytes> {
    let (_, key) = migrated::split(bound);
    let front = bound.len() - key.len();
    let place = front + GroupId::LEN;
    (bound.len() > place && bound != keys::TABLE_END)
        .then(|| Bytes::copy_from_slice(&bound[..place]))
}

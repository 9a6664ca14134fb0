//! Checks that the mentions match the log.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_wire::proto::Kind;
use folkmoot_wire::{UserId, limits};

use super::record::Record;
use super::{mentioned, users};
use crate::index::check::each;
use crate::index::outline::{Outline, entry_of};
use crate::{Place, Read, StoreError, Table, keys};

/// Compares the records of a store with its entries. Returns a description of the first
/// difference.
pub(in crate::index) fn check(read: &dyn Read) -> Result<Option<String>, StoreError> {
    let (mut place, mut heard) = (Bytes::new(), Expected::default());
    let (mut wrong, mut wanted, mut held) = (None, 0, 0);
    each(read, Table::Log, |key, stored| {
        let Some((at, seq)) = entry_of(key) else {
            return Ok(());
        };
        if place != at {
            wanted += heard.0.len();
            wrong = wrong.take().or(heard.differs(read, &place)?);
            (place, heard) = (Bytes::copy_from_slice(at), Expected::default());
        }
        heard.entry(seq, stored);
        Ok(())
    })?;
    wanted += heard.0.len();
    wrong = wrong.or(heard.differs(read, &place)?);
    each(read, Table::Mentions, |key, _| {
        let (_, rest) = Place::split(key)?;
        held += usize::from(keys::mentions::is_user(rest));
        Ok(())
    })?;
    if wrong.is_none() && held != wanted {
        wrong = Some(format!(
            "the index has mentions of {held} users, the log gives {wanted}"
        ));
    }
    Ok(wrong)
}

/// The mentioned users of a group with the entries that mention them, and whether each
/// entry was recalled.
#[derive(Default)]
struct Expected(BTreeMap<UserId, BTreeMap<u64, bool>>);

impl Expected {
    /// Applies the next entry of the group's log to the expected mentions.
    fn entry(&mut self, seq: u64, stored: &Bytes) {
        let Some(Outline { header, erased }) = Outline::of(stored) else {
            return;
        };
        let withdraw = |seqs: &mut BTreeMap<u64, bool>| {
            seqs.entry(header.target).and_modify(|is| *is = true);
        };
        match header.kind() {
            Kind::Recall => self.0.values_mut().for_each(withdraw),
            Kind::Edit => {
                for user in users(header.removed_mentions.iter()) {
                    self.0.entry(user).and_modify(withdraw);
                }
            }
            _ => {
                for user in mentioned(&header) {
                    self.0.entry(user).or_default().insert(seq, erased);
                }
            }
        }
    }

    /// Describes the first user whose stored mentions are not the expected ones. `None` if all
    /// match.
    fn differs(&self, read: &dyn Read, place: &[u8]) -> Result<Option<String>, StoreError> {
        for (user, seqs) in &self.0 {
            let last = seqs.iter().rev().take(limits::MENTIONS_KEPT);
            let mut wanted = Record::default();
            for (seq, withdrawn) in last {
                wanted.add(*seq, *withdrawn);
            }
            let held = Record::read(read, &keys::mentions::key(place, user))?;
            if held != wanted {
                return Ok(Some(format!(
                    "{user} is mentioned in {place:02x?} as {wanted:?}, but the index has {held:?}"
                )));
            }
        }
        Ok(None)
    }
}

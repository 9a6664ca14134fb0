//! Checks that the related entries match the log.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_wire::proto::Kind;

use super::Reference;
use crate::index::check::each;
use crate::index::outline::{Outline, entry_of};
use crate::keys::related::Related;
use crate::{Place, Read, StoreError, Table, keys, scan_pages};

/// Compares the records of a store with its entries. Returns a description of the first
/// difference.
pub(in crate::index) fn check(read: &dyn Read) -> Result<Option<String>, StoreError> {
    let (mut place, mut expected) = (Bytes::new(), Expected::default());
    let (mut wrong, mut wanted, mut held) = (None, 0, 0);
    each(read, Table::Log, |key, stored| {
        let (Some((at, seq)), Some(outline)) = (entry_of(key), Outline::of(stored)) else {
            return Ok(());
        };
        if place != at {
            wanted += expected.records();
            wrong = wrong.take().or(expected.differs(read, &place)?);
            (place, expected) = (Bytes::copy_from_slice(at), Expected::default());
        }
        expected.entry(seq, &outline);
        Ok(())
    })?;
    wanted += expected.records();
    wrong = wrong.or(expected.differs(read, &place)?);
    each(read, Table::Related, |_, _| {
        held += 1;
        Ok(())
    })?;
    if wrong.is_none() && held != wanted {
        wrong = Some(format!(
            "the index has {held} records of related entries, the log gives {wanted}"
        ));
    }
    Ok(wrong)
}

/// The replies and changes of one group.
#[derive(Default)]
struct Expected {
    /// The first message of the thread of each reply.
    replies: BTreeMap<u64, u64>,
    changes: BTreeSet<Related>,
    recalled: BTreeSet<u64>,
    /// The entries that still have a text, each as the seq of its message and its own seq. The two
    /// differ for an edit.
    texts: BTreeSet<(u64, u64)>,
}

impl Expected {
    fn entry(&mut self, seq: u64, outline: &Outline) {
        let header = &outline.header;
        if !outline.erased && header.kind() != Kind::Recall {
            let message = if header.target > 0 {
                header.target
            } else {
                seq
            };
            self.texts.insert((message, seq));
        }
        match Reference::by(outline) {
            Some(Reference::ToThread(root)) if !outline.erased => {
                self.replies.insert(seq, root);
            }
            Some(Reference::Changes { target, recalls }) => {
                self.changes.insert(Related::Change {
                    target,
                    recalls,
                    seq,
                });
                if recalls {
                    self.recalled.insert(target);
                }
            }
            _ => {}
        }
    }

    /// The replies that are not recalled, each as its seq and that of its thread's first message.
    fn replies(&self) -> impl Iterator<Item = (u64, u64)> {
        let kept = |(seq, _): &(&u64, &u64)| !self.recalled.contains(seq);
        let replies = self.replies.iter().filter(kept);
        replies.map(|(seq, root)| (*seq, *root))
    }

    fn threads(&self) -> BTreeSet<u64> {
        self.replies().map(|(_, root)| root).collect()
    }

    /// The number of records that table Related must have for this group.
    fn records(&self) -> usize {
        self.replies().count() + self.threads().len() + self.changes.len()
    }

    /// Describes the first recalled text that the log still has, or else the first wrong record of
    /// the group with the key prefix `place`. `None` if all is right.
    fn differs(&self, read: &dyn Read, place: &[u8]) -> Result<Option<String>, StoreError> {
        let is_recalled = |(message, _): &&(u64, u64)| self.recalled.contains(message);
        if let Some((message, seq)) = self.texts.iter().find(is_recalled) {
            let what = format!(
                "message {message} in {place:02x?} was recalled, but entry {seq} still has its text"
            );
            return Ok(Some(what));
        }
        let mut wanted = self.changes.clone();
        wanted.extend(
            self.replies()
                .map(|(seq, root)| Related::Reply { root, seq }),
        );
        wanted.extend(self.threads().into_iter().map(Related::Thread));
        let mut held = BTreeSet::new();
        if !place.is_empty() {
            for page in scan_pages(read, Table::Related, keys::prefix_range(place), 1_024) {
                for (key, _) in &page? {
                    let (_, rest) = Place::split(key)?;
                    held.extend(Related::parse(rest));
                }
            }
        }
        let differs = wanted.symmetric_difference(&held).next();
        Ok(differs
            .map(|record| format!("the index and the log of {place:02x?} differ in {record:?}")))
    }
}

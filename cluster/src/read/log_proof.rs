//! Reads entries and proves them with the hash chain, because a disk may return other bytes
//! than were written.

use bytes::Bytes;
use folkmoot_storage::{Read, StoreError, log};
use folkmoot_wire::entry::{self, Chain};
use folkmoot_wire::proto::{Head, SealedEntry};
use folkmoot_wire::{GroupId, without};

/// Selects the entries with `after < seq < before`.
#[derive(Debug, Clone, Copy)]
pub struct Page {
    pub after: u64,
    pub before: u64,
    pub limit: usize,
    pub max_bytes: usize,
    /// Whether to return the last of these entries instead of the first, when not all of them
    /// fit.
    pub backward: bool,
}

impl Page {
    /// The first and the last seq of the page, taking `limit` but not `max_bytes` into account. The
    /// first is greater than the last if the page is empty.
    #[must_use]
    pub fn wanted(&self) -> (u64, u64) {
        let (first, last) = (self.after.saturating_add(1), self.before.saturating_sub(1));
        let limit = self.limit as u64;
        match self.backward {
            true => (
                first.max(last.saturating_add(1).saturating_sub(limit)),
                last,
            ),
            false => (first, last.min(self.after.saturating_add(limit))),
        }
    }
}

/// A sequence of entries, each proven by the chain.
#[derive(Debug)]
pub struct ProvenEntries {
    /// The seq of the first entry, or of the entry that would be first.
    pub from: u64,
    /// The value of the chain before the first entry.
    pub chain_before: Bytes,
    /// Sorted by seq, without gaps.
    pub entries: Vec<SealedEntry>,
}

/// Why entries cannot be returned.
#[derive(Debug)]
pub enum ProofError {
    /// The store failed.
    Store(StoreError),
    /// The entry `seq`, or the entry before it, is corrupt.
    Damaged { seq: u64 },
}

impl From<StoreError> for ProofError {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Entry { seq, .. } => Self::Damaged { seq },
            error => Self::Store(error),
        }
    }
}

/// Reads the entries of a page, and checks that each one follows from the entry before it.
///
/// # Errors
/// When an entry does not follow, or the store fails.
pub fn read(
    store: &dyn Read,
    cluster: &[u8; 16],
    group: &GroupId,
    head: &Head,
    page: &Page,
) -> Result<ProvenEntries, ProofError> {
    let read = match page.backward {
        true => log::read_entries_back,
        false => log::read_entries,
    };
    let entries = read(
        store,
        group,
        page.after,
        page.before,
        page.limit,
        page.max_bytes,
    )?;
    let from = match entries.first() {
        // A backward page starts wherever its limits end it. In a forward page, a gap at the
        // front is damage.
        Some((seq, _)) if page.backward => *seq,
        _ => page.after.saturating_add(1),
    };
    let mut chain = chain_at(store, cluster, group, head, from - 1)?;
    let proven = ProvenEntries {
        from,
        chain_before: Bytes::copy_from_slice(&chain),
        entries: entries.into_iter().map(|(_, sealed)| sealed).collect(),
    };
    without!(ChainCheck => { return Ok(proven); });
    for (sealed, seq) in proven.entries.iter().zip(from..) {
        let Ok((_, next)) = sealed.verify(&chain, seq) else {
            return Err(ProofError::Damaged { seq });
        };
        chain = next;
    }
    Ok(proven)
}

/// Returns the chain value after the entry `seq`, which may also be the position just before the
/// local log's first entry. The value is unverified until the next entry is checked against it.
///
/// # Errors
/// When the entry is missing or cannot be read.
pub fn chain_at(
    store: &dyn Read,
    cluster: &[u8; 16],
    group: &GroupId,
    head: &Head,
    seq: u64,
) -> Result<Chain, ProofError> {
    let damaged = || ProofError::Damaged { seq };
    if seq == 0 {
        return Ok(entry::genesis(cluster, group));
    }
    if let Some(begins) = head.before_first().filter(|begins| begins.seq == seq) {
        return entry::chain_from(&begins.chain).map_err(|_| damaged());
    }
    let sealed = log::read_entry(store, group, seq)?.ok_or_else(damaged)?;
    entry::chain_from(&sealed.chain).map_err(|_| damaged())
}

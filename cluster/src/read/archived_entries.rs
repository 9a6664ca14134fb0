//! The archived entries of one request. A read never waits: it notes what it lacks, and runs again
//! when that is loaded. So it answers by the rights and recalls of that later moment.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_wire::archive::Part;
use folkmoot_wire::proto::{LogSlice, SealedEntry, StalePartValue};
use folkmoot_wire::{Code, Fault};

#[derive(Default)]
pub(crate) struct ArchivedEntries {
    /// By object and seq, each with the chain before it.
    loaded: BTreeMap<(Bytes, u64), (Bytes, SealedEntry)>,
    /// By object.
    pub(super) missing: BTreeMap<Bytes, (Part, Vec<u64>)>,
}

/// The answer of a read that lacks archived entries.
pub(super) fn not_loaded() -> Fault {
    Fault::new(
        Code::NotHere,
        "these entries are in the archive, which only their home reads",
    )
}

impl ArchivedEntries {
    /// An entry of this part, and the chain before it.
    pub(super) fn get(
        &mut self,
        (part, stale): &(Part, StalePartValue),
        seq: u64,
    ) -> Option<(Bytes, SealedEntry)> {
        let object = part.value.object.clone();
        if let Some((chain, entry)) = self.loaded.get(&(object.clone(), seq)) {
            return Some((chain.clone(), stale.current(seq, entry)));
        }
        let missing = self.missing.entry(object);
        missing
            .or_insert_with(|| (part.clone(), Vec::new()))
            .1
            .push(seq);
        None
    }

    /// Keeps these entries of an object.
    pub(super) fn add(&mut self, part: &Part, seqs: &[u64], object: &LogSlice) {
        let mut chain = &object.chain_before;
        for (seq, entry) in (part.after() + 1..).zip(&object.entries) {
            if seqs.contains(&seq) {
                let key = (part.value.object.clone(), seq);
                self.loaded.insert(key, (chain.clone(), entry.clone()));
            }
            chain = &entry.chain;
        }
    }
}

//! The archived entries that one request has loaded or still needs. A read never waits: it records
//! the missing entries here, and runs again when they are loaded. So its answer reflects the rights
//! and recalls at that later time.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_wire::archive::Part;
use folkmoot_wire::proto::{LogSlice, SealedEntry, StalePartValue};
use folkmoot_wire::{Code, Fault};

#[derive(Default)]
pub(crate) struct ArchivedEntries {
    /// The loaded entries by object id and seq, each with the chain value before it.
    loaded: BTreeMap<(Bytes, u64), (Bytes, SealedEntry)>,
    /// The entries that must still be loaded, by object id: the part, and the wanted seqs in it.
    pub(super) missing: BTreeMap<Bytes, (Part, Vec<u64>)>,
}

/// The error that a read returns when archived entries that it needs are not loaded.
pub(super) fn not_loaded() -> Fault {
    Fault::new(
        Code::NotHere,
        "these entries are in the archive, which only their home reads",
    )
}

impl ArchivedEntries {
    /// Returns the chain value before the entry `seq` of a part, and the entry. If it is not
    /// loaded, records it as missing and returns `None`.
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

    /// Stores the entries with the given `seqs` from the downloaded object of a part.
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

//! Searches the log of a group for the entries that name certain files. An entry *names* the files
//! that it has as attachments. It is *cut* once retention deletes it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use folkmoot_ports::media::files_of;
use folkmoot_ports::{LogRange, restored};
use folkmoot_wire::proto::{Content, Head, SealedEntry, StoredObject};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};
use prost::Message;

use crate::Media;

/// Maximum number of entries in one page that a search reads.
const PAGE: u32 = 500;
/// Maximum size of one page that a search reads, in bytes.
const PAGE_BYTES: usize = 512 * 1024;
/// Maximum number of entries in one step of a search. Other searches get their turn between steps.
const ENTRIES: u32 = 100_000;
/// Interval between attempts to read from a replica of the log that lags behind the home.
const CATCH_UP_PAUSE: Duration = Duration::from_millis(250);
/// Maximum number of retries while the replica of the log lags behind the home.
const CATCH_UP_TRIES: usize = 20;

/// The result of a search of the log for the entries that refer to certain files.
#[derive(Debug, Default)]
pub(crate) struct NamingEntries {
    /// For each wanted file that was found, the seqs of the entries that name it.
    pub(crate) seqs: BTreeMap<ObjectId, Vec<u64>>,
    /// The seq of the last entry that the search has read.
    pub(crate) searched: u64,
    /// Whether the search has reached the end of the log.
    pub(crate) is_complete: bool,
    /// Whether the search has passed cut or recalled messages, whose files it cannot see.
    pub(crate) lacks_bodies: bool,
}

fn unreadable(detail: &str) -> Fault {
    Fault::new(Code::Unavailable, detail)
}

impl NamingEntries {
    /// Adds the `wanted` files that the next entry of the log names to the result.
    ///
    /// # Errors
    /// When this is not the next entry. The missing one may name a file.
    pub(crate) fn add(
        &mut self,
        entry: &SealedEntry,
        wanted: &BTreeSet<ObjectId>,
    ) -> Result<(), Fault> {
        let seq = self.searched + 1;
        if !entry.decode_header().is_ok_and(|header| header.seq == seq) {
            return Err(unreadable("an entry of the log is missing or damaged"));
        }
        self.lacks_bodies |= entry.is_erased();
        let mut files = files_of(entry);
        if files.is_empty() && Content::decode(entry.body.clone()).is_err() {
            // Another program may understand this body, so any wanted id among its bytes counts as
            // a reference.
            files.extend(wanted.iter().filter(|file| {
                let id = file.to_bytes();
                entry.body.windows(id.len()).any(|bytes| bytes == &id[..])
            }));
        }
        for file in files.into_iter().filter(|file| wanted.contains(file)) {
            self.seqs.entry(file).or_default().push(seq);
        }
        self.searched = seq;
        Ok(())
    }
}

impl Media {
    /// The seq after which to search for entries that name the file and that its record may lack.
    pub(crate) fn search_start(&self, record: &StoredObject) -> u64 {
        let placement = self.cluster_port.placement();
        match restored::is_restored_after(placement.state(), record.made_ms) {
            true => 0,
            false => record.searched,
        }
    }

    /// Finds the entries that name the `wanted` files, from after the seq `after` to the newest
    /// entry at the group's home.
    ///
    /// # Errors
    /// When a part of the log cannot be read.
    pub(crate) async fn all_naming_entries(
        &self,
        group: GroupId,
        after: u64,
        wanted: &BTreeSet<ObjectId>,
    ) -> Result<NamingEntries, Fault> {
        let mut all = self.naming_entries(group, after, wanted).await?;
        while !all.is_complete {
            let step = self.naming_entries(group, all.searched, wanted).await?;
            for (file, seqs) in step.seqs {
                all.seqs.entry(file).or_default().extend(seqs);
            }
            (all.searched, all.is_complete) = (step.searched, step.is_complete);
        }
        Ok(all)
    }

    /// Runs one step of `all_naming_entries`, which reads at most [`ENTRIES`] entries.
    ///
    /// # Errors
    /// When a part of the log cannot be read.
    pub(crate) async fn naming_entries(
        &self,
        group: GroupId,
        after: u64,
        wanted: &BTreeSet<ObjectId>,
    ) -> Result<NamingEntries, Fault> {
        // The semaphore is never closed.
        let _turn = self.log_searches.acquire().await;
        let head = self.cluster_port.home_head(group).await?;
        let head = head.ok_or_else(|| unreadable("the home does not know the group"))?;
        // After a restored backup, the log can be shorter than it was.
        let after = if after > head.seq { 0 } else { after };
        self.search_log(group, after, head.seq, wanted).await
    }

    /// Runs one step of a search in the nearest replica, from after the seq `after` until it has
    /// reached `last`. The caller holds a permit of `log_searches`.
    ///
    /// # Errors
    /// When a part of the log cannot be read.
    pub(crate) async fn search_log(
        &self,
        group: GroupId,
        after: u64,
        last: u64,
        wanted: &BTreeSet<ObjectId>,
    ) -> Result<NamingEntries, Fault> {
        let mut found = NamingEntries {
            searched: after,
            ..NamingEntries::default()
        };
        let (mut read, mut tries) = (0, 0);
        while found.searched < last && read < ENTRIES {
            let range = LogRange {
                limit: PAGE.min(ENTRIES - read),
                max_bytes: PAGE_BYTES,
                ..LogRange::between(found.searched, 0)
            };
            let page = self.cluster_port.stored_log(group, range).await?;
            let floor = page.slice.head.as_ref().map_or(0, Head::floor_seq);
            found.lacks_bodies |= floor > found.searched;
            found.searched = found.searched.max(floor);
            for entry in page.entries() {
                found.add(entry, wanted)?;
                read += 1;
            }
            if found.searched > range.after {
                continue;
            }
            if tries == CATCH_UP_TRIES {
                return Err(unreadable("this copy of the log is behind the home"));
            }
            tries += 1;
            tokio::time::sleep(CATCH_UP_PAUSE).await;
        }
        found.is_complete = found.searched >= last;
        Ok(found)
    }
}

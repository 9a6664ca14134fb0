//! Saves the hourly search for unused files from reading the archive each time. A file's record
//! caches what the search has read there as *notes*. A note is valid until the rows of its archived
//! part change.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_wire::archive::Part;
use folkmoot_wire::proto::{ArchivedEntry, Head, StoredObject, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId};

use crate::Media;
use crate::kept_by_rows::{Files, seqs_of};

/// Cached states of archived entries, by seq.
type Notes = BTreeMap<u64, ArchivedEntry>;

impl Media {
    /// Returns the head of the group's log, and the seqs of those entries that name one of `files`
    /// and were recalled, erased or deleted. For archived entries, it uses and updates the notes in
    /// the files' records. Removes a file from `files` if one of its archived entries cannot be
    /// read.
    pub(crate) async fn ended_entries_by_notes(
        &self,
        group: GroupId,
        files: &mut Files,
    ) -> Result<(Head, BTreeSet<u64>), Fault> {
        let head = self.cluster_port.head(group).await?.unwrap_or_default();
        let (archived, others): (Vec<u64>, Vec<u64>) =
            (seqs_of(files).into_iter()).partition(|seq| head.is_archived(*seq));
        let mut ended = self.ended_at(group, &head, &others).await?;
        let notes = self.current_notes(group, &head, &archived, files).await?;
        for (file, record) in files.iter() {
            let mut own = Vec::new();
            for seq in record.seqs.iter().filter(|seq| head.is_archived(**seq)) {
                own.extend(notes.get(seq).copied());
            }
            if own != record.archived {
                let note = |record: &mut StoredObject| {
                    record.archived = own;
                    true
                };
                if let Err(fault) = self.records.change(file, note).await {
                    tracing::debug!(%file, %fault, "the next search reads the archive again");
                }
            }
        }
        let is_known = |seq: &u64| !head.is_archived(*seq) || notes.contains_key(seq);
        files.retain(|(_, record)| record.seqs.iter().all(is_known));
        let recalled = notes.values().filter(|note| note.has_ended);
        ended.extend(recalled.map(|note| note.seq));
        Ok((head, ended))
    }

    /// Returns an up-to-date note for each of the sorted `seqs`, except those whose archived part
    /// cannot be read now.
    async fn current_notes(
        &self,
        group: GroupId,
        head: &Head,
        mut seqs: &[u64],
        files: &Files,
    ) -> Result<Notes, Fault> {
        let (mut earlier, mut notes) = (BTreeMap::new(), Notes::new());
        for note in files.iter().flat_map(|(_, record)| &record.archived) {
            earlier.insert((note.seq, note.part_changed), *note);
        }
        while let Some(&first) = seqs.first() {
            // Read the part's timestamp before its entries, so that a recall in between invalidates
            // the notes.
            let (last, part_changed) = self.part_of(group, first).await?;
            let (in_part, later) = seqs.split_at(seqs.partition_point(|seq| *seq <= last));
            seqs = later;
            let mut unknown = Vec::new();
            for &seq in in_part {
                if let Some(note) = earlier.get(&(seq, part_changed)) {
                    notes.insert(seq, *note);
                } else {
                    unknown.push(seq);
                }
            }
            let Ok(ended) = self.ended_at(group, head, &unknown).await else {
                continue;
            };
            for seq in unknown {
                let note = ArchivedEntry {
                    seq,
                    part_changed,
                    has_ended: ended.contains(&seq),
                };
                notes.insert(seq, note);
            }
        }
        Ok(notes)
    }

    /// Finds the part of the archive that has the entry `seq`. Returns that part's last seq, and
    /// the latest timestamp of its rows.
    async fn part_of(&self, group: GroupId, seq: u64) -> Result<(u64, u64), Fault> {
        let port = &self.cluster_port;
        let after = RowKey::Part(seq.saturating_sub(1)).to_bytes();
        let (rows, _) = port.rows(group, Some(RowKind::Part), after, 1).await?;
        let part = rows.into_iter().find_map(|row| {
            match (RowKey::from_slice(&row.key).ok()?, row.value?) {
                (RowKey::Part(last), row::Value::Part(value)) => Some(Part { last, value }),
                _ => None,
            }
        });
        let Some(part) = part.filter(|part| part.after() < seq && seq <= part.last) else {
            let detail = "the archive has changed during the search";
            return Err(Fault::new(Code::Unavailable, detail));
        };
        let stale = port.row(group, RowKey::StalePart(part.last)).await?;
        let recalled = match stale.and_then(|row| row.value) {
            Some(row::Value::StalePart(stale)) => stale.changed,
            _ => 0,
        };
        Ok((part.last, part.value.changed.max(recalled)))
    }
}

//! Asks the log which of the entries that name a file are recalled, cut or undone by a restore. An
//! entry is *cut* when retention has deleted it from the log.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_ports::media::files_of;
use folkmoot_ports::restored;
use folkmoot_wire::proto::{GetMessages, Head, Kind, Messages, SealedEntry, StoredObject};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, limits};

use crate::Media;

/// Whether a read includes the entries that have expired, but that retention has not deleted yet.
#[derive(Clone, Copy)]
pub(crate) enum Expired {
    Hidden,
    Included,
}

fn seq_of(entry: &SealedEntry) -> Option<u64> {
    Some(entry.decode_header().ok()?.seq)
}

fn incomplete() -> Fault {
    Fault::new(
        Code::Unavailable,
        "the messages of a file cannot be read now",
    )
}

impl Media {
    /// Returns the head of the nearest replica, and those of the sorted `seqs` that are cut or
    /// recalled there.
    pub(crate) async fn ended_entries(
        &self,
        group: GroupId,
        seqs: &[u64],
    ) -> Result<(Head, BTreeSet<u64>), Fault> {
        let head = self.cluster_port.head(group).await?.unwrap_or_default();
        let ended = self.ended_at(group, &head, seqs).await?;
        Ok((head, ended))
    }

    /// Returns those of the sorted `seqs` that are cut or recalled, for a caller that has the
    /// group's head.
    pub(crate) async fn ended_at(
        &self,
        group: GroupId,
        head: &Head,
        seqs: &[u64],
    ) -> Result<BTreeSet<u64>, Fault> {
        let (deleted, seqs) = seqs.split_at(seqs.partition_point(|seq| *seq <= head.floor_seq()));
        let mut ended: BTreeSet<u64> = deleted.iter().copied().collect();
        for seqs in seqs.chunks(limits::MESSAGES) {
            // An expired message keeps its files until retention cuts it, which a legal hold can
            // prevent.
            let found = self.messages(group, seqs, Expired::Included).await?;
            let answered: BTreeSet<u64> = found.entries.iter().filter_map(seq_of).collect();
            if (seqs.iter()).any(|seq| head.is_archived(*seq) && !answered.contains(seq)) {
                return Err(incomplete());
            }
            let recall = |entry: &SealedEntry| {
                let header = entry.decode_header().ok()?;
                (header.kind() == Kind::Recall).then_some(header.target)
            };
            ended.extend(found.changes.iter().filter_map(recall));
            let erased = found.entries.iter().filter(|entry| entry.is_erased());
            ended.extend(erased.filter_map(seq_of));
        }
        Ok(ended)
    }

    /// Removes from the records in `files` the seqs of entries that a restored backup has undone,
    /// and returns those seqs by file. They are unused now, or belong to other entries. If the
    /// local replica of the log lags, this may also remove valid seqs. No file is lost then,
    /// because the log is searched before a file is refused or deleted.
    pub(crate) async fn drop_undone_entries(
        &self,
        group: GroupId,
        files: &mut [(ObjectId, Arc<StoredObject>)],
    ) -> Result<Vec<(ObjectId, Vec<u64>)>, Fault> {
        let placement = self.cluster_port.placement();
        let is_older = |record: &StoredObject| {
            record.withdrawn_ms == 0
                && restored::is_restored_after(placement.state(), record.made_ms)
        };
        let mut seqs: BTreeSet<u64> = BTreeSet::new();
        for (_, record) in &*files {
            if is_older(record) {
                seqs.extend(&record.seqs);
            }
        }
        if seqs.is_empty() {
            return Ok(Vec::new());
        }
        let Some(head) = self.cluster_port.head(group).await? else {
            return Ok(Vec::new());
        };
        let is_checked = |seq: u64| seq > head.floor_seq() && !head.is_archived(seq);
        seqs.retain(|seq| is_checked(*seq) && *seq <= head.seq);
        let mut entries = BTreeMap::new();
        let seqs = Vec::from_iter(seqs);
        for seqs in seqs.chunks(limits::MESSAGES) {
            for entry in self.messages(group, seqs, Expired::Included).await?.entries {
                entries.insert(seq_of(&entry), (entry.is_erased(), files_of(&entry)));
            }
        }
        let mut all = Vec::new();
        for (file, record) in files {
            let is_undone = |seq: &u64| {
                let entry = entries.get(&Some(*seq));
                is_checked(*seq)
                    && !entry.is_some_and(|(is_erased, named)| *is_erased || named.contains(file))
            };
            let undone = Vec::from_iter(record.seqs.iter().copied().filter(is_undone));
            if is_older(record) && !undone.is_empty() {
                let seqs = &mut Arc::make_mut(record).seqs;
                seqs.retain(|seq| !undone.contains(seq));
                all.push((*file, undone));
            }
        }
        Ok(all)
    }

    /// Reads up to `limits::MESSAGES` entries, in any order. If a response is truncated, requests
    /// the rest.
    pub(crate) async fn messages(
        &self,
        group: GroupId,
        seqs: &[u64],
        expired: Expired,
    ) -> Result<Messages, Fault> {
        let (mut all, mut seqs) = (Messages::default(), seqs.to_vec());
        loop {
            let wanted = GetMessages {
                group: group.to_bytes(),
                seqs: seqs.clone(),
                ..GetMessages::default()
            };
            let found = match expired {
                Expired::Hidden => self.cluster_port.messages(group, wanted, 0).await?,
                Expired::Included => self.cluster_port.stored_messages(group, wanted).await?,
            };
            let answered: BTreeSet<u64> = found.entries.iter().filter_map(seq_of).collect();
            let asked = seqs.len();
            seqs.retain(|seq| !answered.contains(seq));
            all.entries.extend(found.entries);
            all.changes.extend(found.changes);
            if !found.more || seqs.is_empty() {
                return Ok(all);
            }
            if seqs.len() == asked {
                return Err(incomplete());
            }
        }
    }
}

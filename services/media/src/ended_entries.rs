//! Asks the log which of the entries that name a file are recalled or cut.

use std::collections::BTreeSet;

use folkmoot_wire::proto::{GetMessages, Head, Kind, Messages, SealedEntry};
use folkmoot_wire::{Code, Fault, GroupId, limits};

use crate::Media;

/// Whether an answer has the entries that have expired, but are not cut yet.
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
    /// The head of the nearest copy, and those of these sorted entries that it has cut or recalled.
    pub(crate) async fn ended_entries(
        &self,
        group: GroupId,
        seqs: &[u64],
    ) -> Result<(Head, BTreeSet<u64>), Fault> {
        let head = self.cluster_port.head(group).await?.unwrap_or_default();
        let ended = self.ended_at(group, &head, seqs).await?;
        Ok((head, ended))
    }

    /// The same for a caller that has the head.
    pub(crate) async fn ended_at(
        &self,
        group: GroupId,
        head: &Head,
        seqs: &[u64],
    ) -> Result<BTreeSet<u64>, Fault> {
        let (deleted, seqs) = seqs.split_at(seqs.partition_point(|seq| *seq <= head.floor_seq()));
        let mut ended: BTreeSet<u64> = deleted.iter().copied().collect();
        for seqs in seqs.chunks(limits::MESSAGES) {
            // A message that has expired keeps its files until the cut, which a hold can stop.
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

    /// Reads up to `limits::MESSAGES` entries, in any order. Asks again for what a short answer lacks.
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

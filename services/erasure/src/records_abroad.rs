//! Moves what the records of other regions keep about a jurisdiction's groups and people into the
//! records of their homes. A case lies where its report was filed. A copy for a legal hold lies in
//! the region that was its group's home at the time of the recall. A *record* is a region's log
//! that only nodes write. *Abroad* means outside the jurisdiction of a group's or person's home
//! region. A region is *settled* once none of its data is left abroad.
//!
//! Everything is written at home before it is erased abroad. A crash in between leaves a second
//! copy of evidence at home, which cases and exports ignore.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use folkmoot_actions::evidence::{self, evidence_of};
use folkmoot_actions::{all_messages, cases, holds};
use folkmoot_ports::media::files;
use folkmoot_ports::{ClusterPort, MediaService, restored};
use folkmoot_wire::limits::PAGE_ROWS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    CaseId, CaseValue, DropCase, DropCopies, EraseEvidence, Evidence, ImportCase, KeepEvidence,
    outcome, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, RegionId};
use prost::Message;

use crate::host::Host;

/// What a case is about: a group, and the seq of a message or 0.
type Subject = (GroupId, u64);

/// Moves the data about these regions' groups and people from records abroad to their homes, and
/// deletes this node's files of that data. Fails while anything is left. Sets `has_erased` when it
/// erases evidence.
pub(crate) async fn move_home(
    node: &Host,
    regions: &[RegionId],
    has_erased: &AtomicBool,
) -> Result<(), Fault> {
    let (port, placement) = (&*node.cluster.cluster_port, node.cluster.view.placement());
    let mut mover = Mover {
        port,
        media: node.services.media(),
        regions,
        homes: BTreeMap::new(),
        has_erased,
    };
    let mut records = cases::records(port);
    if placement.state().retention.is_some() {
        records.extend(holds::records(&placement));
    }
    records.retain(|record| {
        let mut regions = regions.iter();
        regions.any(|region| placement.crosses_border(record.region(), *region))
    });
    for record in records {
        // A record does not exist until its first entry.
        let Some(head) = mover.port.confirmed_head(record).await? else {
            continue;
        };
        if record.is_reports() {
            mover.move_cases(record).await?;
        }
        mover.clear_log(record, head.seq).await?;
        // The nearest replica decides which files are unused, so it must know all erased copies.
        let confirmed = mover.port.confirmed_head(record).await?.unwrap_or_default();
        if mover.port.head(record).await?.unwrap_or_default().seq < confirmed.seq {
            return Err(behind(record));
        }
        node.services.delete_files_of_erased_copies(record).await?;
    }
    Ok(())
}

fn behind(record: GroupId) -> Fault {
    Fault::new(Code::Busy, format!("a replica of {record} is behind"))
}

struct Mover<'a> {
    port: &'a dyn ClusterPort,
    media: Option<&'a dyn MediaService>,
    /// The regions whose data this node moves home.
    regions: &'a [RegionId],
    /// The home regions of the groups that were looked up so far.
    homes: BTreeMap<GroupId, RegionId>,
    has_erased: &'a AtomicBool,
}

impl Mover<'_> {
    /// The region to which this node must move what `record` has about `group`. `None`: it stays.
    /// Fails if another node must move it: only a region's first unsettled node does, or each node
    /// would add a copy at home.
    async fn target(&mut self, record: GroupId, group: GroupId) -> Result<Option<RegionId>, Fault> {
        let (home, placement) = (self.home_of(group).await?, self.port.placement());
        if !self.regions.contains(&home) || !placement.crosses_border(record.region(), home) {
            return Ok(None);
        }
        if let Some(first) = placement.unsettled_nodes(home).next()
            && first != self.port.node()
        {
            let detail = format!("node {} has yet to move them", first.0);
            return Err(Fault::new(Code::Busy, detail));
        }
        restored::check_live(placement.state())?;
        Ok(Some(home))
    }

    async fn home_of(&mut self, group: GroupId) -> Result<RegionId, Fault> {
        if let Some(home) = self.homes.get(&group) {
            return Ok(*home);
        }
        // This teaches the node about a move.
        if let Err(fault) = self.port.home_head(group).await
            && fault.code.temporary()
        {
            return Err(fault);
        }
        let home = self.port.home_region(&group);
        self.homes.insert(group, home);
        Ok(home)
    }

    /// Moves the cases that may not stay in `record`, but leaves their old evidence in its log.
    async fn move_cases(&mut self, record: GroupId) -> Result<(), Fault> {
        let (port, mut after) = (self.port, Some(Bytes::new()));
        while let Some(from) = after {
            let page = port.rows(record, Some(RowKind::Case), from, PAGE_ROWS);
            let (rows, next) = page.await?;
            // Read these after the cases: a case changes when it awaits or gets another file.
            let mut awaited = self.awaited_files(record).await?;
            for found in rows {
                if let (Ok(RowKey::Case(group, seq)), Some(row::Value::Case(value))) =
                    (RowKey::from_slice(&found.key), found.value)
                    && let Some(home) = self.target(record, group).await?
                {
                    let files = awaited.remove(&(group, seq)).unwrap_or_default();
                    self.move_case(record, home, (group, seq), value, files)
                        .await?;
                }
            }
            after = Some(next).filter(|next| !next.is_empty());
        }
        Ok(())
    }

    /// The reported files that the cases in `record` have not copied yet.
    async fn awaited_files(&self, record: GroupId) -> Result<BTreeMap<Subject, Vec<Bytes>>, Fault> {
        let mut awaited: BTreeMap<Subject, Vec<Bytes>> = BTreeMap::new();
        let (kind, mut after) = (Some(RowKind::AwaitedFile), Some(Bytes::new()));
        while let Some(from) = after {
            let (rows, next) = self.port.rows(record, kind, from, PAGE_ROWS).await?;
            for found in rows {
                if let (Ok(RowKey::AwaitedFile(file)), Some(row::Value::AwaitedFile(value))) =
                    (RowKey::from_slice(&found.key), found.value)
                {
                    let group = GroupId::from_slice(&value.group).map_err(|_| Code::Internal)?;
                    for seq in value.seqs {
                        let files = awaited.entry((group, seq)).or_default();
                        files.push(file.to_bytes());
                    }
                }
            }
            after = Some(next).filter(|next| !next.is_empty());
        }
        Ok(awaited)
    }

    async fn move_case(
        &self,
        from: GroupId,
        home: RegionId,
        (group, seq): Subject,
        value: CaseValue,
        files: Vec<Bytes>,
    ) -> Result<(), Fault> {
        let (port, to) = (self.port, GroupId::reports(home));
        let head = port.confirmed_head(from).await?.unwrap_or_default();
        let mut seqs = value.copies.clone();
        // The older evidence of a case may have expired.
        seqs.retain(|seq| *seq > head.floor_seq());
        seqs.sort_unstable();
        let entries = all_messages(port, from, seqs.clone()).await?.entries;
        if entries.len() < seqs.len() {
            return Err(behind(from));
        }
        let mut new_seqs = BTreeMap::new();
        for (old_seq, entry) in seqs.into_iter().zip(entries) {
            let mut copy = evidence_of(&entry).ok_or_else(|| behind(from))?;
            // Hooks must not take this entry for a new report.
            copy.text = format!(r#"{{"event":"copied","case":"{group}/{seq}"}}"#);
            new_seqs.insert(old_seq, self.write(copy, from, to).await?);
        }
        let copies = value.copies.iter();
        let copies = copies.filter_map(|seq| new_seqs.get(seq).copied());
        let group = group.to_bytes();
        let dropped = DropCase {
            id: Some(CaseId { group, seq }),
            changed: value.changed,
            files,
        };
        let import = ImportCase {
            id: dropped.id.clone(),
            copies: copies.collect(),
            value: Some(Box::new(value)),
            region: from.region().0.into(),
            files: dropped.files.clone(),
        };
        port.propose(to, Op::ImportCase(import)).await?;
        port.propose(from, Op::DropCase(dropped)).await.map(drop)
    }

    /// Erases the evidence up to the entry `last` that may not stay in `record`. It first writes
    /// copies for legal holds at home. The evidence of cases has moved with them, and the record
    /// refuses to erase it while one is left.
    async fn clear_log(&mut self, record: GroupId, last: u64) -> Result<(), Fault> {
        let (port, mut after) = (self.port, 0);
        while after < last {
            let (entries, end) = evidence::page(port, record, after, last).await?;
            let mut erased: BTreeMap<GroupId, (Vec<u64>, Vec<ObjectId>)> = BTreeMap::new();
            for (seq, entry) in entries {
                let Some(copy) = evidence_of(&entry) else {
                    continue;
                };
                let group = GroupId::from_slice(&copy.group).map_err(|_| Code::Internal)?;
                let Some(home) = self.target(record, group).await? else {
                    continue;
                };
                let (seqs, old_files) = erased.entry(group).or_default();
                seqs.push(seq);
                old_files.extend(files(&copy.attachments));
                if !record.is_reports() {
                    self.write(copy, record, GroupId::held_copies(home)).await?;
                }
            }
            for (group, (seqs, old_files)) in erased {
                let op = match record.is_reports() {
                    true => Op::EraseEvidence(EraseEvidence {
                        group: group.to_bytes(),
                        seqs: seqs.clone(),
                    }),
                    false => Op::DropCopies(DropCopies {
                        meta_version: port.placement().state().version,
                        seqs: seqs.clone(),
                        floor: 0,
                    }),
                };
                self.has_erased.store(true, Ordering::Relaxed);
                port.propose(record, op).await?;
                if let Some(media) = self.media {
                    media.recalled(seqs, old_files);
                }
            }
            after = end;
            tokio::task::yield_now().await;
        }
        Ok(())
    }

    /// Appends evidence from the record `from` to the record `to`, with copies of its files.
    /// Returns the seq of the new entry.
    async fn write(&self, mut copy: Evidence, from: GroupId, to: GroupId) -> Result<u64, Fault> {
        let originals = std::mem::take(&mut copy.originals);
        let attachments = std::mem::take(&mut copy.attachments);
        for (original, mut attachment) in originals.into_iter().zip(attachments) {
            let media = self.media.ok_or_else(|| {
                let detail = "evidence has files, and this node serves no files";
                Fault::new(Code::Unavailable, detail)
            })?;
            let file = ObjectId::from_slice(&attachment.object).map_err(|_| Code::Internal)?;
            attachment.object = match media.copy_into(from, file, to).await {
                // The file was lost, or its evidence has just expired.
                Err(fault) if fault.code == Code::NotFound => continue,
                copied => copied?.to_bytes(),
            };
            copy.originals.push(original);
            copy.attachments.push(attachment);
        }
        let evidence = copy.encode_to_vec().into();
        let keep = Op::KeepEvidence(KeepEvidence { evidence });
        let Some(outcome::Result::Committed(entry)) = self.port.propose(to, keep).await?.result
        else {
            let detail = "the home has not stored the evidence";
            return Err(Fault::new(Code::Unavailable, detail));
        };
        if let Some(media) = self.media {
            media.named(entry.seq, files(&copy.attachments));
        }
        Ok(entry.seq)
    }
}

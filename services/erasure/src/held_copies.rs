//! Moves the copies for legal holds into a jurisdiction. A copy lies in the record of the region
//! that was its group's home at the time of the recall, and the group may have moved since.
//!
//! Each copy is written at home before it is erased abroad. A crash in between leaves a second copy
//! at home, which an export ignores.

use std::collections::BTreeMap;

use folkmoot_actions::holds::{self, HeldCopy};
use folkmoot_ports::media::files;
use folkmoot_ports::{ClusterPort, MediaService, restored};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Attachment, DropCopies, Evidence, KeepEvidence, outcome};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, RegionId};
use prost::Message;

use crate::host::Host;

/// Succeeds once no record abroad has a copy from a group of these regions, and this node has
/// deleted the files of those copies.
pub(crate) async fn move_home(node: &Host, regions: &[RegionId]) -> Result<(), Fault> {
    let placement = node.cluster.view.placement();
    if placement.state().retention.is_none() {
        return Ok(());
    }
    let mut mover = Mover {
        port: &*node.cluster.cluster_port,
        media: node.services.media(),
        regions,
        homes: BTreeMap::new(),
    };
    let mut records = holds::records(&placement);
    records.retain(|record| {
        let mut regions = regions.iter();
        regions.any(|region| placement.crosses_border(record.region(), *region))
    });
    let mut left = 0;
    for record in &records {
        left += mover.move_from(*record).await?;
    }
    if left > 0 {
        let detail = format!("copies for legal holds that another node has yet to move: {left}");
        return Err(Fault::new(Code::Busy, detail));
    }
    for record in records {
        // The nearest replica decides which files are unused, so it must know all erased copies.
        let confirmed = mover.port.confirmed_head(record).await?.unwrap_or_default();
        if mover.port.head(record).await?.unwrap_or_default().seq < confirmed.seq {
            let detail = "its replica of the copies for legal holds is behind";
            return Err(Fault::new(Code::Busy, detail));
        }
        node.services.delete_files_of_erased_copies(record).await?;
    }
    Ok(())
}

struct Mover<'a> {
    port: &'a dyn ClusterPort,
    media: Option<&'a dyn MediaService>,
    /// The regions that this node settles.
    regions: &'a [RegionId],
    /// The home regions of the groups that were looked up so far.
    homes: BTreeMap<GroupId, RegionId>,
}

impl Mover<'_> {
    /// Moves the copies that may not stay in `record`. Returns how many it leaves to other nodes:
    /// only a region's first unsettled node moves them, or each node would add a copy at home.
    async fn move_from(&mut self, record: GroupId) -> Result<usize, Fault> {
        let port = self.port;
        let last = port.confirmed_head(record).await?.unwrap_or_default().seq;
        let (placement, mut after, mut left) = (port.placement(), 0, 0);
        while after < last {
            let (copies, end) = holds::copies(port, record, after, last).await?;
            let (mut seqs, mut old_files) = (Vec::new(), Vec::new());
            for copy in copies {
                let home = self.home_of(copy.group).await?;
                if !self.regions.contains(&home) || !placement.crosses_border(record.region(), home)
                {
                    continue;
                }
                if placement.unsettled_nodes(home).next() != Some(port.node()) {
                    left += 1;
                    continue;
                }
                restored::check_live(placement.state())?;
                seqs.push(copy.record_seq);
                old_files.extend(files(&copy.evidence.attachments));
                self.write(copy, record, GroupId::held_copies(home)).await?;
            }
            if !seqs.is_empty() {
                let dropped = DropCopies {
                    meta_version: placement.state().version,
                    seqs: seqs.clone(),
                    floor: 0,
                };
                port.propose(record, Op::DropCopies(dropped)).await?;
                if let Some(media) = self.media {
                    media.recalled(seqs, old_files);
                }
            }
            after = end;
            tokio::task::yield_now().await;
        }
        Ok(left)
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

    /// Appends a copy that lies in the record `from` to the record `to`, with copies of its files.
    async fn write(&self, copy: HeldCopy, from: GroupId, to: GroupId) -> Result<(), Fault> {
        let old = copy.evidence;
        let mut new = Evidence {
            group: old.group,
            versions: vec![copy.original],
            ..Evidence::default()
        };
        for (original, file) in old.originals.into_iter().zip(old.attachments) {
            let media = self.media.ok_or_else(|| {
                let detail = "a copy for a legal hold has files, and this node serves no files";
                Fault::new(Code::Unavailable, detail)
            })?;
            let file = ObjectId::from_slice(&file.object).map_err(|_| Code::Internal)?;
            let object = match media.copy_into(from, file, to).await {
                // The file was lost, or the hold has just ended.
                Err(fault) if fault.code == Code::NotFound => continue,
                copied => copied?.to_bytes(),
            };
            new.originals.push(original);
            new.attachments.push(Attachment {
                object,
                ..Attachment::default()
            });
        }
        let evidence = new.encode_to_vec().into();
        let keep = Op::KeepEvidence(KeepEvidence { evidence });
        let Some(outcome::Result::Committed(entry)) = self.port.propose(to, keep).await?.result
        else {
            let detail = "the home has not stored a copy for a legal hold";
            return Err(Fault::new(Code::Unavailable, detail));
        };
        if let Some(media) = self.media {
            media.named(entry.seq, files(&new.attachments));
        }
        Ok(())
    }
}

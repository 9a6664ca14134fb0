//! Adds files to a case whose report could not wait for them.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::limits::{MEDIA_UNUSED, PAGE_ROWS};
use folkmoot_wire::proto::{CaseId, Evidence, FileReport, command, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};
use futures_util::future::join_all;
use prost::Message;
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};

use crate::evidence::{add_copy, copy_of, evidence_of, name_copies, original_files, own_region};
use crate::{ClusterPort, MediaService, all_messages};

/// Far below the time after which a returning node deletes the files of recalled messages.
const PAUSE: Duration = Duration::from_secs(5);
/// The cases for which this process keeps trying.
static PLACES: Semaphore = Semaphore::const_new(1_000);

/// The files that a case still lacks.
#[derive(Debug)]
pub struct LateCopies {
    record: GroupId,
    group: GroupId,
    seq: u64,
    missing: BTreeSet<ObjectId>,
    /// The copies that the record does not name yet.
    made: Evidence,
}

impl LateCopies {
    /// For the case about `group` and `seq`, which has this evidence. `None`: it lacks no file.
    #[must_use]
    pub fn of(record: GroupId, group: GroupId, seq: u64, kept: &[Evidence]) -> Option<Self> {
        let mut missing: BTreeSet<ObjectId> = kept.iter().flat_map(original_files).collect();
        missing.retain(|file| {
            kept.iter()
                .all(|one| copy_of(one, &file.to_bytes()).is_none())
        });
        (!missing.is_empty()).then(|| Self {
            record,
            group,
            seq,
            missing,
            made: Evidence::default(),
        })
    }

    /// Tries once. Returns whether nothing is left to do.
    pub async fn attempt(&mut self, port: &dyn ClusterPort, media: &dyn MediaService) -> bool {
        let (group, record, mut copies) = (self.group, self.record, Vec::new());
        for file in self.missing.clone() {
            copies.push(async move { (file, media.copy_into(group, file, record).await) });
        }
        for (file, copy) in join_all(copies).await {
            match copy {
                Ok(copy) => add_copy(&mut self.made, file, copy),
                Err(fault) if fault.code == Code::NotFound => {}
                Err(_) => continue,
            }
            self.missing.remove(&file);
        }
        if !self.made.attachments.is_empty() {
            self.made.group = group.to_bytes();
            let op = command::Op::FileReport(FileReport {
                id: Some(CaseId {
                    group: group.to_bytes(),
                    seq: self.seq,
                }),
                evidence: self.made.encode_to_vec().into(),
                ..FileReport::default()
            });
            let Ok(outcome) = port.propose(record, op).await else {
                return false;
            };
            name_copies(Some(media), &std::mem::take(&mut self.made), &outcome);
        }
        self.missing.is_empty()
    }

    /// Tries in the background, for as long as a copy lasts without an entry.
    pub(super) fn keep_trying(mut self, port: Arc<dyn ClusterPort>, media: Arc<dyn MediaService>) {
        let (group, seq) = (self.group, self.seq);
        tokio::spawn(async move {
            let attempts = async {
                while !self.attempt(&*port, &*media).await {
                    sleep(PAUSE).await;
                }
            };
            let place = PLACES.try_acquire();
            if place.is_err() || timeout(MEDIA_UNUSED, attempts).await.is_err() {
                tracing::warn!(%group, seq, "a case stays without a copy of some of its files");
            }
        });
    }
}

/// Goes on with the copies that the open cases of this region lack. A node calls it once after its
/// start, because its attempts have ended with its last run.
pub async fn resume_late_copies(port: &Arc<dyn ClusterPort>, media: &Arc<dyn MediaService>) {
    let mut after = Bytes::new();
    loop {
        match lacking_in_page(&**port, after.clone()).await {
            Ok((lacking, next)) => {
                for late in lacking {
                    late.keep_trying(Arc::clone(port), Arc::clone(media));
                }
                if next.is_empty() {
                    return;
                }
                after = next;
            }
            // The record begins with its first report.
            Err(fault) if fault.code == Code::NotFound => return,
            Err(fault) => {
                tracing::debug!(%fault, "cannot look for cases without their files now: trying again");
                sleep(PAUSE).await;
            }
        }
    }
}

/// What the open cases in one page of rows lack, and where the next page begins.
async fn lacking_in_page(
    port: &dyn ClusterPort,
    after: Bytes,
) -> Result<(Vec<LateCopies>, Bytes), Fault> {
    let (record, mut lacking) = (GroupId::reports(own_region(port)?), Vec::new());
    // Just after a start, the node's own rows may be old.
    port.confirmed_head(record).await?.ok_or(Code::NotFound)?;
    let (rows, next) = port
        .rows(record, Some(RowKind::Case), after, PAGE_ROWS)
        .await?;
    for found in rows {
        if let Ok(RowKey::Case(group, seq)) = RowKey::from_slice(&found.key)
            && let Some(row::Value::Case(case)) = found.value
            && case.open
        {
            let entries = all_messages(port, record, case.copies).await?.entries;
            let kept: Vec<Evidence> = entries.iter().filter_map(evidence_of).collect();
            lacking.extend(LateCopies::of(record, group, seq, &kept));
        }
    }
    Ok((lacking, next))
}

//! Erases the copies of recalled messages that no legal hold covers any longer. Each region keeps
//! such copies in an internal log (a "record"), whose leader does this work. A copy stays until it
//! is known whether a hold covers it, which may need an answer from another region.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::holds::{self, Coverage};
use folkmoot_ports::{ReadPort, WritePort, media, restored};
use folkmoot_wire::proto::{DropCopies, command};
use folkmoot_wire::{Fault, GroupId};
use tokio::time::timeout_at;

use crate::cluster_port::NodePort;
use crate::shared::Shared;

/// Interval at which a leader checks for new copies, whose hold may have ended while they were
/// being made.
const EVERY: Duration = Duration::from_secs(10);

/// Erases uncovered copies in the records that this node leads, and never returns. Does nothing in
/// a cluster that never had retention limits or holds.
pub(crate) async fn run(shared: Arc<Shared>, port: Arc<NodePort>) {
    let mut walks: BTreeMap<GroupId, Walk> = BTreeMap::new();
    loop {
        let placement = shared.view.placement();
        let state = placement.state();
        let changed = shared.view.wait_for_version(state.version + 1);
        let Some(retention) = state
            .retention
            .as_ref()
            .filter(|_| !restored::is_paused(state))
        else {
            changed.await;
            continue;
        };
        walks.retain(|_, walk| walk.coverage.retention == *retention);
        for record in holds::records(&placement) {
            let home = placement.birth_shard(&record);
            if home.and_then(|shard| shared.local_replicas.leader(shard.id)) != Some(shared.me) {
                walks.remove(&record);
                continue;
            }
            let walk = walks.entry(record).or_insert_with(|| Walk {
                coverage: Coverage::new(retention.clone()),
                ..Walk::default()
            });
            if let Err(fault) = walk.finish(&port, record, state.version).await {
                tracing::debug!(%record, %fault, "cannot check the copies of held messages now: trying again");
            }
        }
        let _ = timeout_at(shared.view.next_beat(EVERY), changed).await;
    }
}

/// The progress of one pass through a record. It is valid while the holds stay the same.
#[derive(Default)]
struct Walk {
    coverage: Coverage,
    /// The seq of the last entry that has been checked.
    after: u64,
    /// Whether any copy up to `after` had to be kept.
    has_kept: bool,
}

impl Walk {
    /// Checks the copies from `self.after` to the end of the record, and erases those that no hold
    /// covers, together with their files.
    async fn finish(
        &mut self,
        port: &NodePort,
        record: GroupId,
        meta_version: u64,
    ) -> Result<(), Fault> {
        while let Some(head) = port
            .head(record)
            .await?
            .filter(|head| head.seq > self.after)
        {
            let (copies, end) = holds::copies(port, record, self.after, head.seq).await?;
            let count = copies.len();
            let dropped = self.coverage.uncovered(port, copies).await?;
            self.has_kept |= dropped.len() < count;
            let op = DropCopies {
                meta_version,
                seqs: dropped.iter().map(|copy| copy.record_seq).collect(),
                // The newest entry of a log always stays.
                floor: if self.has_kept {
                    0
                } else {
                    end.min(head.seq - 1)
                },
            };
            if !op.seqs.is_empty() || op.floor > head.floor_seq() {
                let seqs = op.seqs.clone();
                port.propose(record, command::Op::DropCopies(op)).await?;
                if let Some(service) = port.media_service()? {
                    let files = dropped
                        .iter()
                        .flat_map(|copy| media::files(&copy.evidence.attachments));
                    service.recalled(seqs, files.collect());
                }
            }
            self.after = end;
            tokio::task::yield_now().await;
        }
        Ok(())
    }
}

//! Opens the moderation cases that word lists and the moderation webhook ("the check") have
//! requested, and copies the files that cases still wait for.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::cases::{self, awaited_files};
use folkmoot_chat::REPORTS_MS;
use folkmoot_ports::{ClockPort, restored};
use folkmoot_wire::limits::reports::{CASE_KEEP_MS, QUEUE_FULL_RETRY_MS};
use folkmoot_wire::proto::{Evidence, RuleReport, StoredDue};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};
use tokio::time::sleep_until;

use super::tasks::Work;
use crate::cluster_port::NodePort;
use crate::shared::Shared;

/// A report that has waited this long is dropped if its word lists have been switched to only count
/// matches. Otherwise the reports of a word list that was far too broad would fill the moderators'
/// queue again and again.
const BACKLOG_MS: u64 = 60_000;
/// How long a report is retried after a permanent error, because the reported person may be about
/// to be created.
const REFUSED_MS: u64 = 3_600_000;
/// Interval between attempts to copy the reported files that cases still lack.
const COPY_EVERY: Duration = Duration::from_secs(5);

/// Turns the reports that the groups of a shard have stored into cases, in the region of the
/// shard's leader.
pub(crate) struct RuleReports {
    pub port: Arc<NodePort>,
}

impl Work for RuleReports {
    const FIRST_MS: u64 = REPORTS_MS;

    fn describe(_: &StoredDue) -> &'static str {
        "the report of a word list or of the check"
    }

    fn stops_all(fault: &Fault) -> bool {
        fault.code == Code::Busy && fault.retry_after_ms == QUEUE_FULL_RETRY_MS
    }

    async fn work_on(&self, task: &StoredDue) -> Result<(), Fault> {
        let (Some(report), Ok(group)) = (&task.report, GroupId::from_slice(&task.group)) else {
            return Ok(());
        };
        let (port, media) = (&*self.port, self.port.media_service()?);
        let age_ms = port.wall_ms().saturating_sub(report.at_ms);
        if self.is_wanted(report, age_ms)?
            && let Err(fault) = cases::report_by_rule(port, media.as_deref(), task, report).await
        {
            if fault.code.temporary() || age_ms < REFUSED_MS {
                return Err(fault);
            }
            tracing::warn!(%group, seq = task.seq, %fault, "moderators get no case for a text that a word list or the check has reported");
        }
        let files = report.files.iter();
        let files = files
            .filter_map(|id| ObjectId::from_slice(id).ok())
            .collect();
        let (entry, none) = ((group, task.seq), Evidence::default());
        awaited_files::settle(port, media.as_deref(), group, entry, files, none).await
    }
}

impl RuleReports {
    /// Whether a report of this age should still open a case.
    fn is_wanted(&self, report: &RuleReport, age_ms: u64) -> Result<bool, Fault> {
        let is_dropped = age_ms >= BACKLOG_MS
            && (self.port.edge_port()?.moderation())
                .is_some_and(|rules| rules.has_dropped_rules_of(report));
        Ok(!is_dropped && age_ms < CASE_KEEP_MS)
    }
}

/// Periodically copies the reported files that cases still lack. Each region stores its cases in an
/// internal log (a "record"), and this covers the records that this node leads. Never returns.
pub(crate) async fn copy_awaited_files(shared: Arc<Shared>, port: Arc<NodePort>) {
    loop {
        sleep_until(shared.view.next_beat(COPY_EVERY)).await;
        let placement = shared.view.placement();
        for record in cases::records(&*port) {
            let home = placement.birth_shard(&record);
            if home.and_then(|shard| shared.local_replicas.leader(shard.id)) == Some(shared.me)
                && !restored::is_paused(placement.state())
                && let Ok(Some(media)) = port.media_service()
                && let Err(fault) = awaited_files::copy_all(&*port, &*media, record).await
            {
                tracing::debug!(%record, %fault, "cannot copy reported files now: trying again");
            }
        }
    }
}

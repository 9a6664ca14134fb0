//! Ends a file in two steps. It is *withdrawn* at once, so that nobody can read it, and deleted when
//! all regions have said that no report needs it: one that is cut off still takes reports.

use std::sync::PoisonError;
use std::time::Duration;

use folkmoot_ports::cases::awaited_files;
use folkmoot_wire::limits::reports::{CASE_KEEP_MS, SILENT_REGION_MS};
use folkmoot_wire::proto::StoredObject;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};
use tokio::time::Instant;

use crate::Media;
use crate::objects::UNDATED;

/// After a region has not answered, the next files do not ask for this long.
const PAUSE: Duration = Duration::from_secs(10);

impl Media {
    /// Changes the record of a file with `is_named`, and ends the file if that returns false. The
    /// next search tries again to delete a file that stays withdrawn.
    pub(crate) async fn withdraw_unless(
        &self,
        group: GroupId,
        file: ObjectId,
        is_named: impl Fn(&mut StoredObject) -> bool,
    ) -> Result<(), Fault> {
        let (now_ms, mut withdrawn_ms, mut awaited_ms) = (self.cluster_port.wall_ms(), 0, 0);
        let withdraw = |record: &mut StoredObject| {
            record.withdrawn_ms = match (is_named(record), record.withdrawn_ms) {
                (true, _) => 0,
                (false, 0 | UNDATED) => now_ms,
                (false, earlier) => earlier,
            };
            (withdrawn_ms, awaited_ms) = (record.withdrawn_ms, record.awaited_ms);
            true
        };
        // A full store fails here, and has room only after the deletion.
        let stored = self.records.change(&file, withdraw).await;
        if withdrawn_ms == 0 {
            return stored;
        }
        let is_overdue = now_ms >= withdrawn_ms.max(awaited_ms) + SILENT_REGION_MS;
        let answer = match is_overdue {
            // Without a pause: one of the regions that answer may need it.
            true => awaited_files::is_awaited(&*self.cluster_port, group, file).await,
            false => self.is_awaited(group, file).await,
        };
        match answer {
            Ok(true) if now_ms < withdrawn_ms + CASE_KEEP_MS => {
                let note = |record: &mut StoredObject| {
                    record.awaited_ms = now_ms;
                    true
                };
                stored.and(self.records.change(&file, note).await)
            }
            Err(_) if !is_overdue => stored,
            _ => self.records.change(&file, is_named).await,
        }
    }

    /// Whether a report still needs this file.
    ///
    /// # Errors
    /// When a region does not answer, or has not answered a moment ago.
    pub(crate) async fn is_awaited(&self, group: GroupId, file: ObjectId) -> Result<bool, Fault> {
        let silent = || {
            Fault::new(
                Code::Unavailable,
                "a region does not say whether a file was reported",
            )
        };
        let unanswered_at = || {
            self.unanswered_at
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
        };
        if unanswered_at().is_some_and(|at| at.elapsed() < PAUSE) {
            return Err(silent());
        }
        if let Ok(is_awaited) = awaited_files::is_awaited(&*self.cluster_port, group, file).await {
            return Ok(is_awaited);
        }
        *unanswered_at() = Some(Instant::now());
        Err(silent())
    }
}

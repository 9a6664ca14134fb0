//! Copies reported files into their moderation cases. Until a file is copied, an `AwaitedFile` row
//! keeps the node that owns it from deleting it. A *record* is the log without members in which a
//! region keeps its cases.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::{ClusterPort, MediaService};
use folkmoot_wire::limits::PAGE_ROWS;
use folkmoot_wire::limits::reports::{CASE_KEEP_MS, EVIDENCE_FILES, EVIDENCE_WAIT};
use folkmoot_wire::proto::{CaseId, Evidence, SettleFiles, command, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};
use futures_util::future::join_all;
use prost::Message;
use tokio::time::timeout;

use super::records;
use crate::evidence::{add_copy, name_copies};

/// Maximum number of cases whose files are copied at the same time.
const CASES_AT_ONCE: usize = 8;
/// Timeout for asking a group or a record whether it still needs a file.
const ANSWER_WAIT: Duration = Duration::from_secs(5);

/// Whether a report still needs this file of a group.
///
/// # Errors
/// When the home of the group or a region does not answer, and no other one needs the file.
pub async fn is_awaited(
    port: &dyn ClusterPort,
    group: GroupId,
    file: ObjectId,
) -> Result<bool, Fault> {
    if group.is_record() {
        return Ok(false);
    }
    let has_row = |log: GroupId| async move {
        // Confirm that the home is reachable. Otherwise a stale replica would answer.
        Ok::<_, Fault>(
            port.confirmed_head(log).await?.is_some()
                && (port.row_at_home(log, RowKey::AwaitedFile(file)).await?).is_some(),
        )
    };
    let ask = |log| async move {
        let answer = timeout(ANSWER_WAIT, has_row(log)).await;
        answer.unwrap_or_else(|_| Err(Code::Deadline.into()))
    };
    // Ask the group first: its row is removed only after the record's row has been created.
    let mut answers = vec![ask(group).await];
    if answers != [Ok(true)] {
        answers.extend(join_all(records(port).into_iter().map(ask)).await);
    }
    match answers.contains(&Ok(true)) {
        true => Ok(true),
        false => answers.into_iter().try_fold(false, |_, answer| answer),
    }
}

/// Copies files into the case about `group` and `seq`. A file whose store does not answer stays
/// awaited.
pub(super) async fn copy(
    port: &dyn ClusterPort,
    media: &dyn MediaService,
    record: GroupId,
    (group, seq): (GroupId, u64),
    files: BTreeSet<ObjectId>,
) {
    let mut copies = Vec::new();
    for file in files.into_iter().take(EVIDENCE_FILES) {
        copies.push(async move { (file, media.copy_into(group, file, record).await) });
    }
    let (mut made, mut settled) = (Evidence::default(), Vec::new());
    for (file, copy) in join_all(copies).await {
        match copy {
            Ok(copy) => add_copy(&mut made, file, copy),
            // The file was deleted before the report, or was lost when its node left.
            Err(fault) if fault.code == Code::NotFound => {}
            Err(_) => continue,
        }
        settled.push(file);
    }
    if let Err(fault) = settle(port, Some(media), record, (group, seq), settled, made).await {
        tracing::debug!(%group, seq, %fault, "a case does not take its files now");
    }
}

/// Records in `log` that these files are no longer awaited, and lets the nodes that own them delete
/// those that were kept only for the report. `copies` lists the copies to add to the case.
///
/// # Errors
/// When the home of `log` does not answer.
pub async fn settle(
    port: &dyn ClusterPort,
    media: Option<&dyn MediaService>,
    log: GroupId,
    (group, seq): (GroupId, u64),
    files: Vec<ObjectId>,
    mut copies: Evidence,
) -> Result<(), Fault> {
    if files.is_empty() {
        return Ok(());
    }
    let group = group.to_bytes();
    if !copies.attachments.is_empty() {
        copies.group = group.clone();
    }
    let op = command::Op::SettleFiles(SettleFiles {
        id: Some(CaseId { group, seq }),
        files: files.iter().map(ObjectId::to_bytes).collect(),
        evidence: copies.encode_to_vec().into(),
    });
    name_copies(media, &copies, &port.propose(log, op).await?);
    if let Some(media) = media {
        media.recalled(Vec::new(), files);
    }
    Ok(())
}

/// Tries once to copy the files that a record awaits. Skips files whose reports are so new that
/// they may still be copying them, and gives up on those awaited for `CASE_KEEP_MS` or longer.
///
/// # Errors
/// When the record does not answer.
pub async fn copy_all(
    port: &dyn ClusterPort,
    media: &dyn MediaService,
    record: GroupId,
) -> Result<(), Fault> {
    let mut after = Some(Bytes::new());
    while let Some(from) = after {
        let kind = Some(RowKind::AwaitedFile);
        let (rows, next) = port.rows(record, kind, from, PAGE_ROWS).await?;
        let mut cases: BTreeMap<(GroupId, u64), BTreeSet<ObjectId>> = BTreeMap::new();
        for found in rows {
            let (Ok(RowKey::AwaitedFile(file)), Some(row::Value::AwaitedFile(value))) =
                (RowKey::from_slice(&found.key), found.value)
            else {
                continue;
            };
            let group = GroupId::from_slice(&value.group).map_err(|_| Code::Internal)?;
            let age_ms = (port.wall_ms()).saturating_sub(Hlc::from_u64(value.changed).millis());
            for case in value.seqs.into_iter().map(|seq| (group, seq)) {
                if age_ms >= CASE_KEEP_MS {
                    let none = Evidence::default();
                    settle(port, Some(media), record, case, vec![file], none).await?;
                } else if age_ms > EVIDENCE_WAIT.as_millis() as u64 {
                    cases.entry(case).or_default().insert(file);
                }
            }
        }
        while !cases.is_empty() {
            let mut copies = Vec::new();
            while copies.len() < CASES_AT_ONCE
                && let Some((case, files)) = cases.pop_first()
            {
                copies.push(copy(port, media, record, case, files));
            }
            join_all(copies).await;
        }
        after = Some(next).filter(|next| !next.is_empty());
    }
    Ok(())
}

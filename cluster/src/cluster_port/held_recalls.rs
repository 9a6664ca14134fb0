//! Copies a message that is under a legal hold before it is recalled. Every recall by a client, an
//! application, a moderator or a sweep passes through here.
//!
//! The recall is proposed to its home first. Only if the home answers that it is allowed and that a
//! hold covers it does this node copy the message and propose the recall again. The header of an
//! archived message is added with the same kind of retry.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::sync::Arc;

use folkmoot_actions::evidence;
use folkmoot_ports::{EdgePort, LogRange, MediaService, PlacementPort, ReadPort, WritePort};
use folkmoot_wire::archive::NEEDS_HEADERS;
use folkmoot_wire::holds::NOT_COPIED;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, EntryHeader, Head, HoldCheck, Kind, Outcome};
use folkmoot_wire::{Code, Fault, GroupId, expiry, limits};
use futures_util::future::try_join_all;
use prost::Message;

use super::NodePort;
use super::archived_targets::append_of;

/// Maximum number of attempts to copy a message that keeps being edited. After that, the proposer
/// must retry.
const COPY_ATTEMPTS: usize = 3;
/// Maximum number of messages of one command that are copied concurrently.
const AT_ONCE: usize = 16;

/// Whether this is a recall or a removal that has no `hold_check` yet.
pub(super) fn is_unchecked(op: &Op) -> bool {
    let is_open =
        |append: &Append| append.kind == Kind::Recall as i32 && append.hold_check.is_none();
    match op {
        Op::RecallAll(all) | Op::RecallAllKeepingMessages(all) => all.hold_check.is_none(),
        Op::RemoveItems(remove) => remove.hold_check.is_none(),
        Op::RemoveNote(remove) => remove.hold_check.is_none(),
        Op::SetSticker(set) => set.removed && set.hold_check.is_none(),
        Op::ForgetUser(forget) => forget.hold_check.is_none(),
        _ => op.append().is_some_and(is_open),
    }
}

/// Clones the command, and sets its `hold_check` to `check` if it is a recall or a removal.
fn with_hold_check(op: &Op, check: &HoldCheck) -> Op {
    let mut op = op.clone();
    match &mut op {
        Op::RecallAll(all) | Op::RecallAllKeepingMessages(all) => {
            all.hold_check = Some(check.clone());
        }
        Op::RemoveItems(remove) => remove.hold_check = Some(check.clone()),
        Op::RemoveNote(remove) => remove.hold_check = Some(check.clone()),
        Op::SetSticker(set) if set.removed => set.hold_check = Some(check.clone()),
        Op::ForgetUser(forget) => forget.hold_check = Some(check.clone()),
        other => {
            if let Some(append) = append_of(other)
                && append.kind == Kind::Recall as i32
            {
                append.hold_check = Some(Box::new(check.clone()));
            }
        }
    }
    op
}

/// Whether the home has refused a recall because the held message must be copied first.
fn lacks_copy(result: &Result<Outcome, Fault>) -> bool {
    is_busy_with(result, NOT_COPIED)
}

/// Whether `result` is a `busy` error with exactly this detail text.
fn is_busy_with(result: &Result<Outcome, Fault>, detail: &str) -> bool {
    matches!(result, Err(fault) if fault.code == Code::Busy && fault.detail == detail)
}

impl NodePort {
    /// The edge of this node, while it runs.
    pub(crate) fn edge_port(&self) -> Result<Arc<dyn EdgePort>, Fault> {
        let edge_port = self.edge_port.get().and_then(std::sync::Weak::upgrade);
        edge_port.ok_or_else(|| Code::Unavailable.into())
    }

    /// The media service of this node, if it has one.
    pub(crate) fn media_service(&self) -> Result<Option<Arc<dyn MediaService>>, Fault> {
        Ok(self.edge_port()?.media())
    }

    /// Like [`WritePort::propose_many`], but checks recalls against the holds. A recall whose
    /// message must be copied first is committed after the other commands.
    pub(super) async fn propose_recalls(
        &self,
        group: GroupId,
        ops: Vec<Op>,
        tentative: bool,
    ) -> Vec<Result<Outcome, Fault>> {
        let check = HoldCheck::of(self.view.placement().state(), &group);
        let first = ops.iter().map(|op| with_hold_check(op, &check)).collect();
        let mut results = self.propose_many(group, first, tentative).await;
        for (op, result) in ops.iter().zip(&mut results) {
            let mut check = check.clone();
            if is_busy_with(result, NEEDS_HEADERS) {
                *result = self.recall_archived(group, op, &mut check).await;
            }
            if lacks_copy(result) {
                *result = self.copy_and_recall(group, op, check).await;
            }
        }
        results
    }

    /// Adds the headers of the recalled messages to `check`, and proposes the recall again.
    async fn recall_archived(
        &self,
        group: GroupId,
        op: &Op,
        check: &mut HoldCheck,
    ) -> Result<Outcome, Fault> {
        let head = self.confirmed_head(group).await?.ok_or(Code::Unavailable)?;
        let seqs = match op {
            Op::RecallAll(all) | Op::RecallAllKeepingMessages(all) => all.seqs.clone(),
            _ => Vec::from_iter(op.append().map(|append| append.target)),
        };
        for header in self.headers(group, &head, &seqs).await? {
            let header = EntryHeader {
                nick: String::new(),
                ..header
            };
            check.archived_headers.push(header.encode_to_vec().into());
        }
        self.propose(group, with_hold_check(op, check)).await
    }

    /// Copies the held messages and proposes the recall again, up to [`COPY_ATTEMPTS`] times.
    async fn copy_and_recall(
        &self,
        group: GroupId,
        op: &Op,
        mut check: HoldCheck,
    ) -> Result<Outcome, Fault> {
        for _ in 0..COPY_ATTEMPTS {
            match self.copy_targets(group, op).await {
                Ok(seq) => check.copied_to = seq,
                Err(fault) => {
                    tracing::warn!(%group, %fault, "cannot copy a message under a hold: its recall must wait");
                    break;
                }
            }
            let result = self.propose(group, with_hold_check(op, &check)).await;
            if !lacks_copy(&result) {
                return result;
            }
        }
        Err(Fault::new(Code::Unavailable, NOT_COPIED).retry_after(limits::BUSY_RETRY_MS))
    }

    /// Copies the messages that `op` recalls into the record of held copies in the group's home
    /// region, which the recall has to reach anyway. Returns the seq up to which the copies include
    /// all edits.
    async fn copy_targets(&self, group: GroupId, op: &Op) -> Result<u64, Fault> {
        let head = self.confirmed_head(group).await?.ok_or(Code::Unavailable)?;
        let record = GroupId::held_copies(self.home_of(&group).ok_or(Code::Unavailable)?.region);
        let messages = match op {
            Op::RecallAll(all) | Op::RecallAllKeepingMessages(all) => {
                self.messages_among(group, &head, &all.seqs).await?
            }
            _ => Vec::from_iter(op.append().map(|append| append.target)),
        };
        let media = self.media_service()?;
        for seqs in messages.chunks(AT_ONCE) {
            let keep = |seq| evidence::keep(self, media.as_deref(), record, group, seq);
            try_join_all(seqs.iter().copied().map(keep)).await?;
        }
        Ok(head.seq)
    }

    /// The seqs of the messages whose text is in the entries `seqs`. They can differ, because a
    /// sweep also lists joins and edits.
    async fn messages_among(
        &self,
        group: GroupId,
        head: &Head,
        seqs: &[u64],
    ) -> Result<Vec<u64>, Fault> {
        let headers = self.headers(group, head, seqs).await?;
        let messages: BTreeSet<u64> = headers.iter().filter_map(expiry::message_of).collect();
        Ok(messages.into_iter().collect())
    }

    /// Reads the headers of the entries `seqs`. Skips seqs that are deleted or beyond `head`.
    pub(super) async fn headers(
        &self,
        group: GroupId,
        head: &Head,
        seqs: &[u64],
    ) -> Result<Vec<EntryHeader>, Fault> {
        let header_of = |seq: u64| async move {
            if seq <= head.floor_seq() || seq > head.seq {
                return Ok(None);
            }
            let range = LogRange::entry(seq);
            let page = self.stored_log(group, range).await?;
            let header = page.entries().find_map(|entry| entry.decode_header().ok());
            Ok::<_, Fault>(Some(header.ok_or(Code::Unavailable)?))
        };
        let mut headers = Vec::new();
        for seqs in seqs.chunks(AT_ONCE) {
            let found = try_join_all(seqs.iter().copied().map(header_of)).await?;
            headers.extend(found.into_iter().flatten());
        }
        Ok(headers)
    }
}

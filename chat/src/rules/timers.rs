//! Disappearing messages. Each has a row with the time at which its timer ends. Then a recall
//! without a sender erases it, so replicas, devices and hooks treat it like any recalled message.
//!
//! A cut deletes expired entries from the start of a log; the floor is the last deleted entry.

use bytes::Bytes;
use folkmoot_wire::entry::{APPEND_EXPIRING, APPEND_POLL, APPEND_SETTINGS};
use folkmoot_wire::proto::{Append, EntryHeader, Kind, RetentionLimits};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, expiry, version};

use super::{reactions, settings};
use crate::answer::{ApplyError, Checked, TOO_NEW, refuse};
use crate::state::group::Group;

/// Clears the `APPEND_EXPIRING` flag of an append that sets a timer or a retention period, and
/// validates the append.
pub(crate) fn normalize_kind(group: &Group, append: &mut Append) -> Checked<()> {
    if append.kind < 0 || append.kind & APPEND_EXPIRING == 0 {
        // Older replicas do not know this field.
        append.keep_ms = 0;
        return Ok(());
    }
    // Older builds refuse this kind too, with the same code.
    if !group.supports(version::APPLY_15) {
        return refuse(Code::Invalid, TOO_NEW);
    }
    append.kind &= !APPEND_EXPIRING;
    let is_message = append.kind == APPEND_POLL
        || matches!(append.kind(), Kind::Message | Kind::Action | Kind::Notice);
    let is_period = append.kind == APPEND_SETTINGS && append.keep_ms == 0;
    if !(is_message || is_period) || !expiry::can_expire(&group.id()) {
        let detail = "only messages, actions and notices in conversations can have a timer";
        return refuse(Code::Invalid, detail);
    }
    Ok(expiry::check_length("the timer", append.keep_ms)?)
}

/// Recalls at most `limit` messages whose timers have ended.
pub(super) fn recall_due(
    group: &mut Group,
    limits: &RetentionLimits,
    limit: usize,
) -> Result<(), ApplyError> {
    let now_ms = group.proposed().millis();
    for key in group.row_keys(&[RowKind::Timer as u8], limit)? {
        match key {
            RowKey::Timer(at_ms, seq) if expiry::timer_due_ms(at_ms, limits) <= now_ms => {
                group.delete(key)?;
                if !reactions::of_message(group, seq)?.closed {
                    recall(group, seq)?;
                }
            }
            _ => break,
        }
    }
    Ok(())
}

/// Appends a recall without a sender. The message may already be below the floor while its edits,
/// which are newer, remain.
pub(super) fn recall(group: &mut Group, seq: u64) -> Result<(), ApplyError> {
    recall_with(group, seq, EntryHeader::default())
}

/// Like [`recall`], but takes the header's other fields from `fields`.
pub(super) fn recall_with(
    group: &mut Group,
    seq: u64,
    fields: EntryHeader,
) -> Result<(), ApplyError> {
    let header = EntryHeader {
        kind: Kind::Recall as i32,
        target: seq,
        ..fields
    };
    let header = group.commit_system(header, Bytes::new())?;
    if !header.only_forgets && group.position(seq)?.is_some() {
        settings::unpin_recalled(group, &header.id, seq)?;
        let responses = reactions::of_message(group, seq)?;
        reactions::close(group, seq, responses)?;
    }
    Ok(())
}

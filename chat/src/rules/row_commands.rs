//! Commands that change rows and make no entry: read cursors and members' own
//! settings. They arrive in batches, and one invalid change does not stop the
//! others.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{
    CursorBatch, CursorValue, DeliveredValue, MemberSelf, MemberValue, SelfRows,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{UserId, limits, version};

use super::threads;
use crate::answer::{Answer, ApplyError, Failure, done};
use crate::state::group::Group;
use crate::state::sequence::cursor_at;

/// Advances read cursors and delivery receipts, never past the head. An invalid change is skipped:
/// the edge that sent it saw an older head.
pub(crate) fn move_cursors(group: &mut Group, batch: CursorBatch) -> Answer {
    let seqs = 1..=group.last_seq()?;
    if seqs.is_empty() {
        group.require_existence()?;
    }
    // Before version 15, delivery receipts are ignored. From then on, they are stored.
    let has_receipts = group.supports(version::APPLY_15);
    for change in batch.changes.iter().take(limits::BATCH_COMMANDS) {
        let Ok(user) = UserId::from_slice(&change.user) else {
            continue;
        };
        if seqs.contains(&change.seq) && group.member(user)?.is_member() {
            move_cursor(group, user, change.seq, has_receipts && change.hidden)?;
        }
        if has_receipts && seqs.contains(&change.delivered) && group.member(user)?.is_member() {
            note_delivery(group, user, change.delivered)?;
        }
    }
    done()
}

/// Advances a member's read cursor to `seq`. With `is_hidden`, the member has turned receipts off,
/// and other members keep seeing the earlier position.
fn move_cursor(
    group: &mut Group,
    user: UserId,
    seq: u64,
    is_hidden: bool,
) -> Result<(), ApplyError> {
    let before: CursorValue = group.row_or_default(RowKey::Cursor(user))?;
    if seq > before.seq
        && let Some(header) = group.position(seq)?
    {
        let mut cursor = cursor_at(&header);
        if is_hidden {
            cursor.hidden = seq - before.shown_seq();
        }
        group.put(RowKey::Cursor(user), cursor)?;
        let may_pass_edit = seq - before.seq > cursor.count.saturating_sub(before.count);
        // Before version 16, a cursor does not mark edits as read. From then on, it does.
        if may_pass_edit && group.supports(version::APPLY_16) {
            threads::read_edits(group, user, seq)?;
        }
    }
    Ok(())
}

fn note_delivery(group: &mut Group, user: UserId, seq: u64) -> Result<(), ApplyError> {
    let members = group.value()?.map_or(0, |value| value.member_count);
    if members > limits::DELIVERY_GROUP {
        return Ok(());
    }
    let cursor: CursorValue = group.row_or_default(RowKey::Cursor(user))?;
    let before: DeliveredValue = group.row_or_default(RowKey::Delivered(user))?;
    // A message that the member has read needs no delivery receipt.
    if seq > before.seq.max(cursor.shown_seq()) {
        group.put(RowKey::Delivered(user), DeliveredValue { seq })?;
    }
    Ok(())
}

/// Merges members' own settings. The last writer by `(hlc, node)` wins.
pub(crate) fn merge_selves(group: &mut Group, rows: SelfRows) -> Answer {
    for change in rows.changes.into_iter().take(limits::BATCH_COMMANDS) {
        let (Ok(user), Some(own)) = (UserId::from_slice(&change.user), change.self_) else {
            continue;
        };
        // Skip a timestamp far in the future, because no later change could replace its setting.
        if group.text_unit().length(&own.nick) <= limits::NICK_MAX
            && !group.is_in_future(Hlc::from_u64(own.hlc))
        {
            merge_self(group, user, own)?;
        }
    }
    done()
}

fn merge_self(group: &mut Group, user: UserId, mut own: MemberSelf) -> Result<(), ApplyError> {
    let key = RowKey::Member(user);
    let Some(mut member) = group.row::<MemberValue>(key)? else {
        return Ok(());
    };
    // Keep the stored nick: only a rename entry changes it.
    own.nick = member.self_.take().unwrap_or_default().nick;
    if !group.supports(version::APPLY_14) {
        // Older replicas do not know this field.
        own.notify = 0;
    }
    member.self_ = Some(own);
    match group.merge(key, member) {
        Ok(()) | Err(Failure::Refused(_)) => Ok(()),
        Err(Failure::Fatal(error)) => Err(error),
    }
}

#[cfg(test)]
mod tests;

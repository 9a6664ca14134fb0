//! Commands that change rows and make no entry: read cursors and members' own
//! settings. They arrive in batches, and one invalid change does not stop the
//! others.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{CursorBatch, CursorValue, MemberSelf, MemberValue, SelfRows};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{UserId, limits, version};

use crate::answer::{Answer, ApplyError, Failure, done};
use crate::state::group::Group;
use crate::state::sequence::cursor_at;

/// Moves read cursors forward, never past the head. An invalid change is
/// skipped: the edge that sent it saw an older head.
pub(crate) fn move_cursors(group: &mut Group, batch: CursorBatch) -> Answer {
    let seqs = 1..=group.last_seq()?;
    for change in batch.changes.iter().take(limits::BATCH_COMMANDS) {
        if let Ok(user) = UserId::from_slice(&change.user)
            && seqs.contains(&change.seq)
            && group.member(user)?.is_member()
        {
            move_cursor(group, user, change.seq)?;
        }
    }
    done()
}

fn move_cursor(group: &mut Group, user: UserId, seq: u64) -> Result<(), ApplyError> {
    let before: CursorValue = group.row_or_default(RowKey::Cursor(user))?;
    if seq > before.seq
        && let Some(header) = group.header(seq)?
    {
        group.put(RowKey::Cursor(user), cursor_at(&header))?;
    }
    Ok(())
}

/// Merges members' own settings. The last writer by `(hlc, node)` wins.
pub(crate) fn merge_selves(group: &mut Group, rows: SelfRows) -> Answer {
    for change in rows.changes.into_iter().take(limits::BATCH_COMMANDS) {
        let (Ok(user), Some(own)) = (UserId::from_slice(&change.user), change.self_) else {
            continue;
        };
        // No later change could replace a setting with a timestamp far in the
        // future.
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
    // The log decides about nicks: a rename is an entry.
    own.nick = member.self_.take().unwrap_or_default().nick;
    if !group.supports(version::APPLY_CHAT) {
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

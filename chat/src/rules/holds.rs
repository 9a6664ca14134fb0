//! Recalls under a legal hold. A shard does not know the holds, so each recall command carries
//! them. Apply decides whether a hold covers the message, and whether the proposer's copy includes
//! all its edits. Held notes and stickers are not copied: they cannot be deleted.
//!
//! A legal hold is an operator's order to preserve the content of some groups or people. A held
//! message is copied before a recall erases its text.

use bytes::Bytes;
use folkmoot_storage::{Read, StoreError, log};
use folkmoot_wire::holds::NOT_COPIED;
use folkmoot_wire::limits::retention::{CUT_ENTRIES, DROPPED_COPIES, ENTRIES_SINCE_COPY};
use folkmoot_wire::proto::{DropCopies, HoldCheck, Kind, NoteValue, Retention, Sticker};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId, expiry, limits, safeguard, version};

use super::{reactions, records};
use crate::answer::{Answer, ApplyError, Checked, refuse};
use crate::state::group::Group;

/// Whether a held person has a member row in the group, also as a former member.
///
/// # Errors
/// When the store fails.
pub fn has_held_member(
    read: &dyn Read,
    group: &GroupId,
    retention: &Retention,
) -> Result<bool, StoreError> {
    for user in retention.held_people() {
        if log::read_row(read, group, &RowKey::Member(user))?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Refuses with `busy` and a retry delay. `unavailable` would be wrong: from apply, it means that
/// the group is moving.
fn try_again(detail: &str) -> Checked<()> {
    let fault = Fault::new(Code::Busy, detail);
    Err(fault.retry_after(limits::BUSY_RETRY_MS).into())
}

/// Refuses a command whose proposer may not know the newest hold. `meta_version` is the version of
/// the meta state that the proposer has used.
pub(super) fn require_known_holds(group: &Group, meta_version: u64) -> Checked<()> {
    // Before version 16, the proposer's settings may have any age. From then on, they must have
    // reached the fence.
    match group.supports(version::APPLY_16) && meta_version < group.cut_fence() {
        true => try_again("this node does not have the newest settings yet: try again"),
        false => Ok(()),
    }
}

/// Refuses to recall these entries until all their texts that a hold covers are copied. Call it
/// after all other checks, so that no node makes copies for a recall that is not allowed.
pub(crate) fn require_copies(
    group: &mut Group,
    check: Option<&HoldCheck>,
    seqs: &[u64],
) -> Checked<()> {
    // Before version 16, holds are not checked. From then on, they are.
    let Some(check) = check.filter(|_| group.supports(version::APPLY_16)) else {
        return Ok(());
    };
    require_known_holds(group, check.meta_version)?;
    let held = held_messages(group, check, seqs)?;
    match safeguard!(HoldCopies, !are_copied(group, &held, check.copied_to)?) {
        true => try_again(NOT_COPIED),
        false => Ok(()),
    }
}

/// Whether a hold names the group, or one of its present or former members.
fn covers_group(group: &mut Group, check: &HoldCheck) -> Result<bool, ApplyError> {
    let mut is_whole = check.whole_group;
    for user in check
        .users
        .iter()
        .filter_map(|id| UserId::from_slice(id).ok())
    {
        is_whole = is_whole || group.raw_row(RowKey::Member(user))?.is_some();
    }
    Ok(is_whole)
}

/// The notes and stickers of a group that nobody may delete.
#[derive(Default)]
pub(super) struct HeldItems<'a> {
    all: bool,
    /// The people under a hold. They are listed because the member row of an author may have been
    /// garbage-collected.
    authors: &'a [Bytes],
}

impl<'a> HeldItems<'a> {
    /// Determines the held items from `check`. Refuses if its proposer may not know the newest
    /// hold.
    pub(super) fn of(group: &mut Group, check: Option<&'a HoldCheck>) -> Checked<Self> {
        // Before version 17, holds do not protect items. From then on, they do.
        let Some(check) = check.filter(|_| group.supports(version::APPLY_17)) else {
            return Ok(Self::default());
        };
        require_known_holds(group, check.meta_version)?;
        Ok(Self {
            all: covers_group(group, check)?,
            authors: &check.users,
        })
    }

    pub(super) fn has_note(&self, note: &NoteValue) -> bool {
        self.all || self.authors.iter().any(|user| note.is_also_by(user))
    }

    pub(super) fn has_sticker(&self, sticker: &Sticker) -> bool {
        self.all || self.authors.contains(&sticker.by)
    }
}

/// Refuses a member's attempt to delete a held item. The error text must not reveal the hold.
pub(super) fn refuse_deletion() -> Answer {
    refuse(Code::Forbidden, "this cannot be deleted at present")
}

/// The messages of these entries that a hold covers, unless they are recalled already.
fn held_messages(
    group: &mut Group,
    check: &HoldCheck,
    seqs: &[u64],
) -> Result<Vec<u64>, ApplyError> {
    let (mut held, is_whole) = (Vec::new(), covers_group(group, check)?);
    if !is_whole && check.users.is_empty() {
        return Ok(held);
    }
    for seq in seqs {
        if let Some(header) = group.header(*seq)?
            && let Some(message) = expiry::message_of(&header)
            && (is_whole || check.users.contains(&header.sender))
            && !reactions::of_message(group, message)?.closed
        {
            held.push(message);
        }
    }
    Ok(held)
}

/// Whether copies made up to the entry `copied_to` include these messages and all their edits. Also
/// false if the later entries are archived or too many to check.
fn are_copied(group: &mut Group, messages: &[u64], copied_to: u64) -> Result<bool, ApplyError> {
    let Some(newest) = messages.iter().max() else {
        return Ok(true);
    };
    let last = group.last_seq()?;
    if !(*newest..=last).contains(&copied_to)
        || last - copied_to > ENTRIES_SINCE_COPY
        || group.is_archived(copied_to + 1)?
    {
        return Ok(false);
    }
    for seq in copied_to + 1..=last {
        let header = group.header(seq)?.unwrap_or_default();
        if header.kind() == Kind::Edit && messages.contains(&header.target) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// In the log of the copies made for holds, deletes the entries up to `dropped.floor`, and erases
/// the later copies in `dropped.seqs` by recalling them.
pub(crate) fn drop_copies(group: &mut Group, dropped: DropCopies) -> Answer {
    let head = group.head()?.unwrap_or_default();
    if group.id() != GroupId::held_copies(group.id().region())
        || dropped.seqs.len() > DROPPED_COPIES as usize
        || dropped.floor >= head.seq
        || dropped.floor > head.floor_seq() + CUT_ENTRIES
    {
        return refuse(Code::Invalid, "these entries cannot be dropped");
    }
    require_known_holds(group, dropped.meta_version)?;
    if dropped.floor > head.floor_seq() {
        group.raise_floor(dropped.floor)?;
    }
    let (floor, mut seqs) = (dropped.floor, dropped.seqs);
    seqs.retain(|seq| *seq > floor);
    records::erase(group, seqs)
}

#[cfg(test)]
mod tests;

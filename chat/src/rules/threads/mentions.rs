//! Records which mentions a member has not read. They are kept apart from the read positions,
//! which the member's own messages move too.
//!
//! A mention by name is listed in the row of its member. A mention of all is listed once for the
//! group, and each member's row has the ones that they have read.

use folkmoot_wire::limits::MENTIONS_KEPT;
use folkmoot_wire::limits::threads::MENTIONS_OF_ALL;
use folkmoot_wire::proto::{EntryHeader, MentionsOfAllValue, ReadMentions, UnreadMention};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, version};

use super::update;
use crate::answer::{Answer, ApplyError, done, invalid};
use crate::state::group::Group;

/// Lists the mentions of a new message as unread. A message without mentions reads no row.
pub(crate) fn note_mentions(group: &mut Group, message: &EntryHeader) -> Result<(), ApplyError> {
    // Imported messages are never unread.
    if !(message.countable || message.in_thread) || message.said_ms > 0 {
        return Ok(());
    }
    // A scheduled message can remind its own sender.
    let named = message.named();
    let named = named.filter(|id| message.scheduled || **id != message.sender);
    for user in named.filter_map(|id| UserId::from_slice(id).ok()) {
        list_mention(group, user, message, message.seq)?;
    }
    if message.mentions_all {
        update_of_all(group, |seqs| {
            seqs.push(message.seq);
            if seqs.len() > MENTIONS_OF_ALL {
                seqs.remove(0);
            }
        })?;
    }
    Ok(())
}

/// Lists the mention of `user` in `message`, which the entry with the seq `entry` has made. A full
/// list drops its oldest item.
pub(super) fn list_mention(
    group: &mut Group,
    user: UserId,
    message: &EntryHeader,
    entry: u64,
) -> Result<(), ApplyError> {
    // Before version 18, a mention is read together with its message. From then on, it is listed.
    if !group.supports(version::APPLY_18) || !group.member(user)?.is_member() {
        return Ok(());
    }
    let mention = UnreadMention {
        seq: message.seq,
        entry,
        thread: if message.in_thread { message.thread } else { 0 },
        of_all: false,
    };
    update(group, user, |row| {
        if row.first_mention == 0 {
            row.first_mention = entry;
        }
        row.unread_mentions.retain(|held| held.seq != mention.seq);
        row.unread_mentions.push(mention);
        if row.unread_mentions.len() > MENTIONS_KEPT {
            row.unread_mentions.remove(0);
        }
    })
}

/// Changes the group's list of mentions of all, and stores it if it differs.
pub(super) fn update_of_all(
    group: &mut Group,
    change: impl FnOnce(&mut Vec<u64>),
) -> Result<(), ApplyError> {
    // Before version 18, the group has no such list. From then on, it does.
    if !group.supports(version::APPLY_18) {
        return Ok(());
    }
    let before: MentionsOfAllValue = group.row_or_default(RowKey::MentionsOfAll)?;
    let mut seqs = before.seqs.clone();
    change(&mut seqs);
    if seqs == before.seqs {
        return Ok(());
    }
    let changed = group.timestamp_after(before.changed);
    group.put(RowKey::MentionsOfAll, MentionsOfAllValue { changed, seqs })
}

/// Marks mentions of a member as read. Like moving a cursor, this also works in a dissolved group.
pub(crate) fn read_mentions(group: &mut Group, mark: ReadMentions) -> Answer {
    let user = UserId::from_slice(&mark.user).map_err(invalid)?;
    let member = group.member(user)?;
    if !member.is_member() {
        return Err(Code::NotFound.into());
    }
    let authority = member.authority;
    let of_all: MentionsOfAllValue = group.row_or_default(RowKey::MentionsOfAll)?;
    update(group, user, |row| {
        let unread = row.unread_with(&of_all.seqs, &authority);
        let read = unread.iter().filter(|one| one.of_all && mark.covers(one));
        row.read_of_all.retain(|seq| of_all.seqs.contains(seq));
        row.read_of_all.extend(read.map(|one| one.seq));
        row.unread_mentions.retain(|one| !mark.covers(one));
    })?;
    done()
}

#[cfg(test)]
mod tests;

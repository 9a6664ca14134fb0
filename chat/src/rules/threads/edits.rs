//! The mentions that edits add and remove. An edit that names no user leaves all mentions
//! unchanged.

use folkmoot_wire::limits::threads::EDIT_MENTIONS;
use folkmoot_wire::proto::{EditMention, EntryHeader, FollowedValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{UserId, limits, version};

use super::mentions::{list_mention, update_of_all};
use super::{Involvement, follow_for_reply, update};
use crate::answer::{ApplyError, Checked, invalid};
use crate::state::group::Group;
use crate::state::request::Request;
use crate::state::sequence::Addressed;

/// Appends an edit. Members whom the edit newly mentions get an unread mention.
/// `follows_interruption` means that the edit writes a streamed message that was once interrupted.
pub(crate) fn commit_edit(
    group: &mut Group,
    request: &Request,
    message: &EntryHeader,
    nick: &str,
    follows_interruption: bool,
) -> Checked<EntryHeader> {
    // Before version 16, an edit is committed like any entry. From then on, threads and mentions
    // take account of it.
    if !group.supports(version::APPLY_16) {
        return Ok(group.commit(request, nick)?);
    }
    let append = &request.append;
    let (mut added, mut removed) = (Vec::new(), Vec::new());
    for id in &append.mentions {
        let user = UserId::from_slice(id).map_err(invalid)?;
        if user != request.sender && is_named(group, user, message)? == Some(false) {
            added.push(user);
        }
    }
    for id in append.removed_mentions.iter().take(limits::MENTIONS_MAX) {
        // An edit cannot remove the user whom the message answers.
        if *id != message.answers && !append.mentions.contains(id) {
            removed.push(UserId::from_slice(id).map_err(invalid)?);
        }
    }
    let addressed = Addressed {
        adds_mentions: !added.is_empty(),
        removed_mentions: removed.iter().map(UserId::to_bytes).collect(),
        removes_mention_of_all: append.removes_mention_of_all && message.mentions_all,
        follows_interruption,
        ..Addressed::default()
    };
    let header = group.commit_addressed(request, nick, &addressed)?;
    for user in added {
        if message.in_thread {
            follow_for_reply(
                group,
                user,
                (message.thread, message.seq),
                Involvement::Named,
            )?;
        }
        update(group, user, |row| add(row, message, header.seq))?;
        list_mention(group, user, message, header.seq)?;
    }
    if header.removes_mention_of_all {
        update_of_all(group, |seqs| seqs.retain(|seq| *seq != message.seq))?;
    }
    for user in removed {
        if is_named(group, user, message)? == Some(true) {
            update(group, user, |row| remove(row, message.seq))?;
        }
    }
    Ok(header)
}

/// Whether a message mentions or answers a user, after its edits so far. Returns `None` if the
/// message cannot count as unread for the user.
fn is_named(
    group: &mut Group,
    user: UserId,
    message: &EntryHeader,
) -> Result<Option<bool>, ApplyError> {
    let member = group.member(user)?;
    let sees = member.is_member() && member.authority.visible_from <= message.seq;
    if !(sees && (message.countable || message.in_thread)) {
        return Ok(None);
    }
    let row: FollowedValue = group.row_or_default(RowKey::Followed(user))?;
    let mut edits = row.edit_mentions.iter();
    Ok(Some(match edits.find(|one| one.message == message.seq) {
        Some(edit) => !edit.is_removed,
        None => message.named().any(|id| id[..] == user.as_bytes()[..]),
    }))
}

/// Records in a member's row that the edit with the seq `edit` has added their mention to
/// `message`.
fn add(row: &mut FollowedValue, message: &EntryHeader, edit: u64) {
    let thread = (row.threads.iter_mut()).find(|held| held.root == message.thread);
    if let Some(thread) = thread.filter(|_| message.in_thread) {
        if thread.named <= thread.read {
            thread.named = message.seq;
        }
        // Move the read position back: only replies after it count as unread, and the edit is no
        // reply.
        thread.read = thread.read.min(message.seq - 1);
    }
    let mention = EditMention {
        message: message.seq,
        unread_edit: if message.in_thread { 0 } else { edit },
        is_removed: false,
    };
    note(row, mention);
}

/// Records in a member's row that an edit has removed their mention from `message`.
fn remove(row: &mut FollowedValue, message: u64) {
    for thread in row.threads.iter_mut().filter(|held| held.named == message) {
        thread.named = 0;
    }
    row.unread_mentions.retain(|held| held.seq != message);
    let mention = EditMention {
        message,
        unread_edit: 0,
        is_removed: true,
    };
    note(row, mention);
}

/// Stores `mention` in place of an earlier one for its message. A full list drops its oldest item.
fn note(row: &mut FollowedValue, mention: EditMention) {
    let noted = &mut row.edit_mentions;
    noted.retain(|held| held.message != mention.message);
    noted.push(mention);
    if noted.len() > EDIT_MENTIONS {
        noted.remove(0);
    }
}

/// Marks the mentions in edits up to `seq` as read, after a member's cursor has moved there. An
/// edit changes no count, so the member's other devices learn this only from the changed row.
pub(crate) fn read_edits(group: &mut Group, user: UserId, seq: u64) -> Result<(), ApplyError> {
    update(group, user, |row| {
        for mention in &mut row.edit_mentions {
            if mention.unread_edit <= seq {
                mention.unread_edit = 0;
            }
        }
    })
}

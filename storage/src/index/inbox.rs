//! The inbox of one member of a group: mentions, and the replies in the threads that they follow.
//! It is not stored. Each request computes it from the indexes, which lack recalled and deleted
//! entries, and from the rows of the archive.

use folkmoot_wire::UserId;
use folkmoot_wire::limits::MENTIONS_KEPT;
use folkmoot_wire::limits::threads::UNREAD_REPLIES;
use folkmoot_wire::proto::{
    FollowedThread, FollowedValue, GroupInbox, GroupValue, MemberAuthority, MemberStatus,
    ThreadState, row,
};
use folkmoot_wire::row::RowKey;

use super::mentions::ArchivedUnread;
use super::{mentions, related};
use crate::keys::related::Related;
use crate::{Direction, Place, Read, StoreError, Table, archive, keys, log};

/// The inbox of a user whose cursor is at `read_to`. `None`: it is empty, or the user is no member.
///
/// # Errors
/// If the store fails.
pub fn inbox(
    read: &dyn Read,
    place: &Place,
    user: UserId,
    read_to: u64,
    archived: &ArchivedUnread,
) -> Result<Option<GroupInbox>, StoreError> {
    let keyspace = place.keyspace(read);
    let value = |key| log::read_row(&keyspace, &place.group, &key).map(|row| row?.value);
    let followed = value(RowKey::Followed(user))?.and_then(row::Value::content);
    let followed: FollowedValue = followed.unwrap_or_default();
    let mut mentions = mentions::seqs(read, place, &user)?;
    mentions.extend(&archived.mentions);
    if mentions.is_empty() && followed == FollowedValue::default() {
        return Ok(None);
    }
    let member = match value(RowKey::Member(user))? {
        Some(row::Value::Member(member)) => member.authority.unwrap_or_default(),
        _ => MemberAuthority::default(),
    };
    if member.status() != MemberStatus::Member {
        return Ok(None);
    }
    let mut unread_edits = Vec::new();
    for added in followed.edit_mentions.iter().filter(|one| !one.is_removed) {
        let seq = added.message;
        let message = log::read_entry(&keyspace, &place.group, seq)?;
        let message = message.filter(|entry| !entry.is_erased());
        let header = message.and_then(|entry| entry.decode_header().ok());
        mentions.extend(header.filter(|header| !header.in_thread).map(|_| seq));
        if (seq..added.unread_edit).contains(&read_to) {
            unread_edits.push(seq);
        }
    }
    mentions.retain(|seq| *seq >= member.visible_from);
    mentions.sort_unstable();
    mentions.dedup();
    mentions.drain(..mentions.len().saturating_sub(MENTIONS_KEPT));
    unread_edits.retain(|seq| mentions.contains(seq));
    let threads = followed.threads.iter();
    let threads = threads.map(|thread| thread_state(read, place, thread, &member, archived));
    Ok(Some(GroupInbox {
        group: place.group.to_bytes(),
        unread_mentions: mentions.iter().filter(|seq| **seq > read_to).count() as u32,
        mentions,
        unread_edits,
        threads: threads.collect::<Result<_, _>>()?,
    }))
}

/// Counts the stored replies after the seq `after`, until it has `UNREAD_REPLIES`. Imported ones are
/// never unread, but only their headers tell them apart.
fn unread_replies(
    read: &dyn Read,
    place: &Place,
    root: u64,
    mut after: u64,
) -> Result<usize, StoreError> {
    let (at, keyspace) = (place.key(), place.keyspace(read));
    let value = log::read_row(&keyspace, &place.group, &RowKey::Group)?;
    let value = value.and_then(|row| row.content::<GroupValue>());
    let has_imports = value.is_some_and(|value| value.imported_messages > 0);
    let (_, to) = keys::related::replies(&at, root);
    let mut unread = 0;
    loop {
        let seq = after + 1;
        let from = Related::Reply { root, seq }.key(&at);
        let found = read.scan(
            Table::Related,
            &from,
            &to,
            UNREAD_REPLIES,
            Direction::Forward,
        )?;
        if !has_imports {
            return Ok(found.len());
        }
        for (key, _) in &found {
            let Some(Related::Reply { seq, .. }) = Related::parse(&key[at.len()..]) else {
                return Ok(unread);
            };
            let entry = log::read_entry(&keyspace, &place.group, seq)?;
            let header = entry.and_then(|entry| entry.decode_header().ok());
            unread += usize::from(header.is_none_or(|header| header.said_ms == 0));
            after = seq;
        }
        if found.len() < UNREAD_REPLIES || unread >= UNREAD_REPLIES {
            return Ok(unread);
        }
    }
}

fn thread_state(
    read: &dyn Read,
    place: &Place,
    thread: &FollowedThread,
    member: &MemberAuthority,
    archived: &ArchivedUnread,
) -> Result<ThreadState, StoreError> {
    let (at, root) = (place.key(), thread.root);
    let reply = |seq| Related::Reply { root, seq }.key(&at);
    // A join moves this position wherever it moves the cursor.
    let start = member
        .visible_from
        .saturating_sub(1)
        .max(member.cursor_base);
    let position = thread.read.max(start);
    let (latest, _) = related::replies(read, place, root, 0, 1)?;
    let mut in_archive = Vec::new();
    if let Some(head) = (archived.head.as_ref()).filter(|head| position < head.seq_before_stored())
    {
        let links = archive::links(&place.keyspace(read), &place.group, head, root..=root)?;
        in_archive.extend(links.into_iter().flat_map(|(_, links)| links.replies));
        in_archive.retain(|seq| *seq > position);
    }
    let last = latest.iter().chain(&in_archive).copied().max();
    let last = last.filter(|seq| *seq >= member.visible_from).unwrap_or(0);
    let mut unread = 0;
    if last > position && !thread.off {
        let stored = unread_replies(read, place, root, position)?;
        unread = (stored + in_archive.len()).min(UNREAD_REPLIES) as u32;
    }
    let is_named = thread.named >= member.visible_from.max(1)
        && (in_archive.contains(&thread.named)
            || read.get(Table::Related, &reply(thread.named))?.is_some());
    Ok(ThreadState {
        root,
        read: position,
        named: if is_named { thread.named } else { 0 },
        off: thread.off,
        unread,
        last,
    })
}

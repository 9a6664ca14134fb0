//! The inbox of one member of a group: mentions, and the replies in the threads that they follow.
//! Each request computes it from the member's row, from the indexes, which lack recalled and deleted
//! entries, and from the rows of the archive.

use std::collections::BTreeMap;

use folkmoot_wire::UserId;
use folkmoot_wire::limits::MENTIONS_KEPT;
use folkmoot_wire::limits::threads::UNREAD_REPLIES;
use folkmoot_wire::proto::{
    EntryHeader, FollowedThread, FollowedValue, GroupInbox, GroupValue, MemberAuthority,
    MemberStatus, MentionsOfAllValue, ThreadState, UnreadMention, row,
};
use folkmoot_wire::row::RowKey;

use super::mentions::ArchivedUnread;
use super::{mentions, related};
use crate::keys::related::Related;
use crate::{Direction, Place, Read, StoreError, Table, archive, keys, log};

/// The inbox of a user whose cursor is at `read_to`. `None`: it is empty, or the user is no member.
/// `has_at_all` says whether the group has ever had a mention of all.
///
/// # Errors
/// If the store fails.
pub fn inbox(
    read: &dyn Read,
    place: &Place,
    user: UserId,
    read_to: u64,
    has_at_all: bool,
    archived: &ArchivedUnread,
) -> Result<Option<GroupInbox>, StoreError> {
    let keyspace = place.keyspace(read);
    let value = |key| log::read_row(&keyspace, &place.group, &key).map(|row| row?.value);
    let followed = value(RowKey::Followed(user))?.and_then(row::Value::content);
    let followed: FollowedValue = followed.unwrap_or_default();
    let mut mentions = mentions::seqs(read, place, &user)?;
    mentions.extend(&archived.mentions);
    let of_all: Option<MentionsOfAllValue> = match has_at_all {
        true => value(RowKey::MentionsOfAll)?.and_then(row::Value::content),
        false => None,
    };
    let of_all = of_all.unwrap_or_default().seqs;
    if mentions.is_empty() && of_all.is_empty() && followed == FollowedValue::default() {
        return Ok(None);
    }
    let member = match value(RowKey::Member(user))? {
        Some(row::Value::Member(member)) => member.authority.unwrap_or_default(),
        _ => MemberAuthority::default(),
    };
    if member.status() != MemberStatus::Member {
        return Ok(None);
    }
    let message = |seq: u64| -> Result<Option<EntryHeader>, StoreError> {
        let entry = log::read_entry(&keyspace, &place.group, seq)?;
        let entry = entry.filter(|entry| !entry.is_erased());
        Ok(entry.and_then(|entry| entry.decode_header().ok()))
    };
    let threads = followed.threads.iter();
    let threads = threads.map(|thread| thread_state(read, place, thread, &member, archived));
    let threads: Vec<ThreadState> = threads.collect::<Result<_, _>>()?;
    let mut unread = followed.unread_with(&of_all, &member);
    unread.extend(unlisted(&followed, &mentions, &threads, read_to));

    let mut unread_edits = Vec::new();
    for added in followed.edit_mentions.iter().filter(|one| !one.is_removed) {
        let seq = added.message;
        mentions.extend(message(seq)?.filter(|it| !it.in_thread).map(|_| seq));
        if (seq..added.unread_edit).contains(&read_to) {
            unread_edits.push(seq);
        }
    }
    mentions.retain(|seq| *seq >= member.visible_from);
    mentions.sort_unstable();
    mentions.dedup();
    mentions.drain(..mentions.len().saturating_sub(MENTIONS_KEPT));
    unread_edits.retain(|seq| mentions.contains(seq));

    // The mentions of all that are unread or after the cursor, each with whether others sent it.
    let mut from_others = BTreeMap::new();
    for seq in of_all {
        if (seq > read_to || unread.iter().any(|one| one.of_all && one.seq == seq))
            && let Some(header) = message(seq)?
        {
            from_others.insert(seq, header.sender[..] != user.as_bytes()[..]);
        }
    }
    unread.sort_by_key(|one| (one.seq, one.of_all));
    unread.dedup_by_key(|one| (one.seq, one.of_all));
    let mut existing = Vec::new();
    for one in unread {
        let (root, seq) = (one.thread, one.seq);
        let exists = if one.of_all {
            from_others.get(&seq) == Some(&true)
        } else if root == 0 {
            mentions.contains(&seq)
        } else {
            let reply = Related::Reply { root, seq }.key(&place.key());
            threads.iter().any(|thread| thread.named == seq)
                || read.get(Table::Related, &reply)?.is_some()
        };
        existing.extend(exists.then_some(one));
    }
    let is_empty = mentions.is_empty() && threads.is_empty() && from_others.is_empty();
    if is_empty && existing.is_empty() {
        return Ok(None);
    }
    Ok(Some(GroupInbox {
        group: place.group.to_bytes(),
        unread_mentions: mentions.iter().filter(|seq| **seq > read_to).count() as u32,
        mentions,
        unread_edits,
        threads,
        unread: existing,
        listed_of_all: from_others.keys().filter(|seq| **seq > read_to).count() as u32,
    }))
}

/// Returns the unread mentions from before apply version 18. The member's row does not list these,
/// so each counts as read once its message is read. `named` has the seqs of the messages that
/// mentioned or answered the member when they were sent.
fn unlisted(
    followed: &FollowedValue,
    named: &[u64],
    threads: &[ThreadState],
    read_to: u64,
) -> Vec<UnreadMention> {
    let mention = |seq: u64, entry: u64, thread: u64| UnreadMention {
        seq,
        entry,
        thread,
        of_all: false,
    };
    let edits = followed.edit_mentions.iter();
    let edits = edits.map(|edit| mention(edit.message, edit.unread_edit, 0));
    let in_group = edits.chain(named.iter().map(|seq| mention(*seq, *seq, 0)));
    let threads = threads.iter();
    let threads = threads.filter(|thread| thread.unread > 0 && thread.named > thread.read);
    let first = followed.first_mention;
    in_group
        .filter(|one| one.entry > read_to)
        .chain(threads.map(|thread| mention(thread.named, thread.named, thread.root)))
        .filter(|one| first == 0 || one.entry < first)
        .collect()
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

//! Finds the users that a message addresses: the author that it answers, and its thread's
//! followers.
//!
//! In a group with `threads_apart`, a reply does not count as unread in the group. Each member has
//! a row with the threads that they follow, and a read position for each. Nodes count the replies
//! after these positions when a client asks, so a reply changes no row of the followers who only
//! read it.
//!
//! A cut deletes expired entries from the start of a log; the floor is the last deleted entry.

mod edits;
mod mentions;
mod room;

use folkmoot_wire::limits::threads::{FEW_FOLLOWERS, FOLLOWERS};
use folkmoot_wire::proto::{
    EntryHeader, FollowedThread, FollowedValue, FollowersValue, GroupValue, SetThread,
    UnreadMention,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, UserId, safeguard, version};

use crate::answer::{Answer, ApplyError, Checked, done, invalid, refuse};
use crate::state::group::Group;
use crate::state::request::Request;
use crate::state::sequence::Addressed;

pub(super) use edits::{commit_edit, read_edits};
pub(crate) use mentions::{note_mentions, read_mentions};
use room::make_room;

/// Why a reply concerns a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Involvement {
    /// The member sent the reply, and so has read the thread.
    Wrote,
    /// The member sent the reply as a scheduled message, and so has not read the thread.
    Scheduled,
    /// The reply mentions or answers the member, and counts only in its thread.
    Named,
    /// The reply mentions or answers the member, and that mention counts in the group.
    NamedInGroup,
    /// The member has written the first message, or is the peer in a direct chat.
    Involved,
}

/// Appends a message, and updates the followers of its thread. A message without a thread or a
/// quote needs no extra reads.
pub(super) fn commit_message(
    group: &mut Group,
    request: &Request,
    value: &GroupValue,
    nick: &str,
) -> Result<EntryHeader, ApplyError> {
    let append = &request.append;
    // Before version 16, an answer is committed like any message. From then on, it can count as a
    // mention and for its thread.
    if (append.thread == 0 && append.reply_to == 0) || !group.supports(version::APPLY_16) {
        return group.commit(request, nick);
    }
    let root = group.thread_root(request.sender, append.thread)?;
    let quoted = seen_message(group, request.sender, append.reply_to)?;
    let other_author = |message: &EntryHeader| author(message).filter(|by| *by != request.sender);
    let is_for_group = append.also_in_group || append.mentions_all;
    let addressed = Addressed {
        answers: quoted.as_ref().and_then(other_author),
        in_thread: value.threads_apart && root.is_some() && !is_for_group,
        ..Addressed::default()
    };
    let header = group.commit_addressed(request, nick, &addressed)?;
    match root {
        _ if !value.threads_apart => {}
        Some(root) => make_followers(group, &header, &root)?,
        // The first message has expired, but members may still follow its replies.
        None if header.thread > 0 && !header.scheduled && !request.by_application => {
            update(group, request.sender, |row| {
                move_positions(row, header.thread, header.seq);
            })?;
        }
        None => {}
    }
    Ok(header)
}

/// Returns the message `seq` if the user can see it. A `seq` of 0 means no message.
fn seen_message(
    group: &mut Group,
    user: UserId,
    seq: u64,
) -> Result<Option<EntryHeader>, ApplyError> {
    match seq {
        0 => Ok(None),
        seq => group.visible_message(user, seq),
    }
}

/// Returns the sender of a message, or `None` if an application sent it.
fn author(message: &EntryHeader) -> Option<UserId> {
    UserId::from_slice(&message.sender).ok()
}

/// Makes the members whom a reply concerns (see [`Involvement`]) follow its thread.
fn make_followers(
    group: &mut Group,
    reply: &EntryHeader,
    root: &EntryHeader,
) -> Result<(), ApplyError> {
    let by_sender = match reply.scheduled {
        true => Involvement::Scheduled,
        false => Involvement::Wrote,
    };
    let by_name = match reply.in_thread {
        true => Involvement::Named,
        false => Involvement::NamedInGroup,
    };
    let mut parts = Vec::from_iter(author(reply).map(|user| (user, by_sender)));
    let named = reply.named().filter_map(|id| UserId::from_slice(id).ok());
    parts.extend(named.map(|user| (user, by_name)));
    parts.extend(author(root).map(|user| (user, Involvement::Involved)));
    if group.id().is_direct() {
        for key in group.row_keys(&[RowKind::Member as u8], 2)? {
            if let RowKey::Member(user) = key {
                parts.push((user, Involvement::Involved));
            }
        }
    }
    for (at, (user, part)) in parts.iter().enumerate() {
        let is_first = parts[..at].iter().all(|(earlier, _)| earlier != user);
        if is_first && group.member(*user)?.is_member() {
            follow_for_reply(group, *user, (root.seq, reply.seq), *part)?;
        }
    }
    note_last_reply(group, root.seq, reply.seq)
}

/// Records the seq of a thread's last reply, from which [`make_room`] infers who has read the
/// thread. With many followers, records 0 (unknown): the row is then too large to write per reply.
fn note_last_reply(group: &mut Group, root: u64, seq: u64) -> Result<(), ApplyError> {
    let mut row: FollowersValue = group.row_or_default(RowKey::Followers(root))?;
    let last_reply = if row.users.len() <= FEW_FOLLOWERS {
        seq
    } else {
        0
    };
    if row.last_reply == last_reply {
        return Ok(());
    }
    (row.last_reply, row.changed) = (last_reply, group.timestamp_after(row.changed));
    group.put(RowKey::Followers(root), row)
}

/// Makes `user` follow the thread `root`, and updates their read position and last mention for
/// `reply`. With `Involved`, a member who has unfollowed the thread does not follow it again.
fn follow_for_reply(
    group: &mut Group,
    user: UserId,
    (root, reply): (u64, u64),
    part: Involvement,
) -> Result<(), ApplyError> {
    let before: FollowedValue = group.row_or_default(RowKey::Followed(user))?;
    let mut row = before.clone();
    make_room(group, user, &mut row, root)?;
    let (thread, is_new) = thread_in(&mut row, root);
    let begins = is_new || (thread.off && part != Involvement::Involved);
    if begins {
        let start = match part {
            Involvement::Wrote | Involvement::Scheduled => reply,
            // A full row may have dropped this thread with unread replies.
            Involvement::Involved if root <= before.dropped_up_to => root,
            Involvement::Named | Involvement::NamedInGroup | Involvement::Involved => reply - 1,
        };
        (thread.read, thread.off) = (thread.read.max(start), false);
    }
    match part {
        Involvement::Wrote => thread.read = reply,
        Involvement::Named => thread.named = thread.named.max(reply),
        Involvement::Scheduled | Involvement::NamedInGroup | Involvement::Involved => {}
    }
    store(group, user, &before, row)?;
    match begins {
        true => set_follower(group, root, user, true),
        false => Ok(()),
    }
}

/// Moves a member's read position in a thread, or stores their decision to follow or unfollow it.
/// Like moving a cursor, this also works in a dissolved group.
pub(crate) fn mark(group: &mut Group, mark: SetThread) -> Answer {
    let user = UserId::from_slice(&mark.user).map_err(invalid)?;
    if !group.member(user)?.is_member() {
        return Err(Code::NotFound.into());
    }
    let last = group.last_seq()?;
    if mark.read > last {
        let detail = format!("read {}: the last entry is {last}", mark.read);
        return refuse(Code::CursorAhead, detail);
    }
    if let Some(follows) = mark.follow {
        decide(group, user, &mark, follows)?;
    }
    let is_read = |mention: &UnreadMention| {
        let is_meant = mention.thread > 0 && (mark.root == 0 || mention.thread == mark.root);
        is_meant && mention.seq <= mark.read && !mark.keeps_mentions
    };
    update(group, user, |row| {
        move_positions(row, mark.root, mark.read);
        row.unread_mentions.retain(|mention| !is_read(mention));
    })?;
    done()
}

/// Advances the read position in the thread `root`, or in all threads if `root` is 0.
fn move_positions(row: &mut FollowedValue, root: u64, read: u64) {
    for thread in &mut row.threads {
        let is_meant = safeguard!(ThreadMarked, root == 0 || thread.root == root);
        if is_meant && !thread.off {
            thread.read = thread.read.max(read);
        }
    }
}

/// Stores a member's decision to follow the thread `mark.root` if `follows`, or else to unfollow
/// it.
fn decide(group: &mut Group, user: UserId, mark: &SetThread, follows: bool) -> Checked<()> {
    group.check_timestamp(mark.hlc, "decision")?;
    if !group.value()?.is_some_and(|value| value.threads_apart) {
        let detail = "nobody follows threads in this group: its replies count like other messages";
        return refuse(Code::Invalid, detail);
    }
    let held: FollowedValue = group.row_or_default(RowKey::Followed(user))?;
    match held.threads.iter().find(|held| held.root == mark.root) {
        // Ignore a repeated or outdated attempt.
        Some(thread) if thread.decided >= mark.hlc => return Ok(()),
        Some(_) => {}
        None if group.thread_root(user, mark.root)?.is_some() => {
            // Create this row if it is missing; every reply with `in_thread` creates it too.
            if group.raw_row(RowKey::Followers(mark.root))?.is_none() {
                note_last_reply(group, mark.root, mark.root)?;
            }
        }
        None => {
            group.target(user, mark.root)?;
            return refuse(Code::TargetNotFound, "a reply begins no thread");
        }
    }
    let start = match mark.read {
        0 => group.last_seq()?,
        read => read,
    };
    let mut row = held.clone();
    make_room(group, user, &mut row, mark.root)?;
    let (thread, is_new) = thread_in(&mut row, mark.root);
    if is_new || thread.off {
        thread.read = thread.read.max(start);
    }
    (thread.off, thread.decided) = (!follows, mark.hlc);
    store(group, user, &held, row)?;
    Ok(set_follower(group, mark.root, user, follows)?)
}

/// Finds the thread `root` in a member's row, or inserts it. Also returns whether it was inserted.
fn thread_in(row: &mut FollowedValue, root: u64) -> (&mut FollowedThread, bool) {
    let threads = &mut row.threads;
    let is_new = threads.iter().all(|held| held.root != root);
    let at = threads.partition_point(|held| held.root < root);
    if is_new {
        let thread = FollowedThread {
            root,
            ..FollowedThread::default()
        };
        threads.insert(at, thread);
    }
    (&mut threads[at], is_new)
}

/// Changes the row of a member, and stores it if it differs.
fn update(
    group: &mut Group,
    user: UserId,
    change: impl FnOnce(&mut FollowedValue),
) -> Result<(), ApplyError> {
    let before: FollowedValue = group.row_or_default(RowKey::Followed(user))?;
    let mut row = before.clone();
    change(&mut row);
    store(group, user, &before, row)
}

fn store(
    group: &mut Group,
    user: UserId,
    before: &FollowedValue,
    mut row: FollowedValue,
) -> Result<(), ApplyError> {
    if row == *before {
        return Ok(());
    }
    row.changed = group.timestamp_after(before.changed);
    group.put(RowKey::Followed(user), row)
}

/// Adds `user` to the thread's list of followers if `follows` and the list has room. Removes them
/// if not `follows`.
fn set_follower(
    group: &mut Group,
    root: u64,
    user: UserId,
    follows: bool,
) -> Result<(), ApplyError> {
    let mut row: FollowersValue = group.row_or_default(RowKey::Followers(root))?;
    let user = user.to_bytes();
    match row.users.iter().position(|held| *held == user) {
        Some(at) if !follows => drop(row.users.remove(at)),
        None if follows && row.users.len() < FOLLOWERS => row.users.push(user),
        _ => return Ok(()),
    }
    row.changed = group.timestamp_after(row.changed);
    group.put(RowKey::Followers(root), row)
}

/// Unfollows all threads of a member who has left, which frees their places in the lists of
/// followers. Also forgets their mentions.
pub(super) fn unfollow_all(group: &mut Group, user: UserId) -> Result<(), ApplyError> {
    let mut threads = Vec::new();
    update(group, user, |row| {
        threads = std::mem::take(&mut row.threads);
        row.unread_mentions.clear();
        row.read_of_all.clear();
    })?;
    for thread in threads {
        set_follower(group, thread.root, user, false)?;
    }
    Ok(())
}

/// Deletes the followers of the threads whose first message is at or below `floor`. `entries` is
/// the number of entries that the cut deletes.
pub(super) fn forget_up_to(group: &mut Group, floor: u64, entries: u64) -> Result<(), ApplyError> {
    for key in group.row_keys(&[RowKind::Followers as u8], entries as usize)? {
        if matches!(key, RowKey::Followers(root) if root <= floor) {
            group.delete(key)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;

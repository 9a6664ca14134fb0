//! Finds the users that a message addresses: the author that it answers, and its thread's followers.
//!
//! In a group with `threads_apart`, a reply is not unread for the group. Each member has a row with
//! the threads that they follow, and nodes count the replies after its positions when a client asks.
//! A reply thus changes no row of the followers who only read it.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::id::Class;
use folkmoot_wire::limits::threads::{EDIT_MENTIONS, FOLLOWED, FOLLOWED_MAX, FOLLOWERS, IDLE_MS};
use folkmoot_wire::proto::{
    EntryHeader, FollowedThread, FollowedValue, FollowersValue, GroupValue, SetThread,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, UserId, safeguard, version};

use super::posting::begins_thread;
use crate::answer::{Answer, ApplyError, Checked, done, invalid, refuse};
use crate::state::group::Group;
use crate::state::request::Request;
use crate::state::sequence::{Addressed, committed};

/// Why a reply concerns a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Part {
    /// The member has sent it, and so has read the thread.
    Wrote,
    /// The same for a scheduled reply: its sender has read nothing.
    Scheduled,
    /// It mentions or answers the member, and counts only in its thread.
    Named,
    /// The same for a reply whose mention counts in the group.
    NamedInGroup,
    /// The member has written the first message, or is the peer in a direct chat.
    Involved,
}

/// Appends a message. One without a thread and a quote reads nothing for this.
pub(super) fn commit_message(
    group: &mut Group,
    request: &Request,
    value: &GroupValue,
    nick: &str,
) -> Result<EntryHeader, ApplyError> {
    let append = &request.append;
    if (append.thread == 0 && append.reply_to == 0) || !group.supports(version::APPLY_THREADS) {
        return group.commit(request, nick);
    }
    let root = seen_message(group, request.sender, append.thread)?.filter(begins_thread);
    let quoted = seen_message(group, request.sender, append.reply_to)?;
    let other_author = |message: &EntryHeader| author(message).filter(|by| *by != request.sender);
    let is_for_group = append.also_in_group || append.mentions_all;
    let addressed = Addressed {
        answers: quoted.as_ref().and_then(other_author),
        in_thread: value.threads_apart && root.is_some() && !is_for_group,
        adds_mentions: false,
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

/// `None`: an application has sent the message.
fn author(message: &EntryHeader) -> Option<UserId> {
    UserId::from_slice(&message.sender).ok()
}

fn make_followers(
    group: &mut Group,
    reply: &EntryHeader,
    root: &EntryHeader,
) -> Result<(), ApplyError> {
    let by_sender = match reply.scheduled {
        true => Part::Scheduled,
        false => Part::Wrote,
    };
    let by_name = match reply.in_thread {
        true => Part::Named,
        false => Part::NamedInGroup,
    };
    let mut parts = Vec::from_iter(author(reply).map(|user| (user, by_sender)));
    let named = reply.named().filter_map(|id| UserId::from_slice(id).ok());
    parts.extend(named.map(|user| (user, by_name)));
    parts.extend(author(root).map(|user| (user, Part::Involved)));
    if group.id().class() == Class::Direct {
        for key in group.row_keys(&[RowKind::Member as u8], 2)? {
            if let RowKey::Member(user) = key {
                parts.push((user, Part::Involved));
            }
        }
    }
    for (at, (user, part)) in parts.iter().enumerate() {
        let is_first = parts[..at].iter().all(|(earlier, _)| earlier != user);
        if is_first && group.member(*user)?.is_member() {
            take_part(group, *user, (root.seq, reply.seq), *part)?;
        }
    }
    Ok(())
}

fn take_part(
    group: &mut Group,
    user: UserId,
    (root, reply): (u64, u64),
    part: Part,
) -> Result<(), ApplyError> {
    let before: FollowedValue = group.row_or_default(RowKey::Followed(user))?;
    let mut row = before.clone();
    make_room(group, user, &mut row, root)?;
    let (thread, is_new) = thread_in(&mut row, root);
    let begins = is_new || (thread.off && part != Part::Involved);
    if begins {
        let start = match part {
            Part::Wrote | Part::Scheduled => reply,
            // A full row may have dropped this thread with unread replies.
            Part::Involved if before.threads.len() >= FOLLOWED_MAX => root,
            Part::Named | Part::NamedInGroup | Part::Involved => reply - 1,
        };
        (thread.read, thread.off) = (thread.read.max(start), false);
    }
    match part {
        Part::Wrote => thread.read = reply,
        Part::Named => thread.named = thread.named.max(reply),
        Part::Scheduled | Part::NamedInGroup | Part::Involved => {}
    }
    store(group, user, &before, row)?;
    match begins {
        true => set_follower(group, root, user, true),
        false => Ok(()),
    }
}

/// Appends an edit. The members whom it mentions first learn of `message` as if that had done so.
pub(super) fn commit_edit(
    group: &mut Group,
    request: &Request,
    message: &EntryHeader,
    nick: &str,
) -> Answer {
    let is_news = message.countable || message.in_thread;
    let mut added = Vec::new();
    if is_news && group.supports(version::APPLY_THREADS) {
        for id in &request.append.mentions {
            let user = UserId::from_slice(id).map_err(invalid)?;
            let member = group.member(user)?;
            let sees = member.is_member() && member.authority.visible_from <= message.seq;
            let row: FollowedValue = group.row_or_default(RowKey::Followed(user))?;
            let knows = message.named().any(|named| named == id)
                || row.edit_mentions.contains(&message.seq);
            if sees && !knows && user != request.sender {
                added.push(user);
            }
        }
    }
    let addressed = Addressed {
        adds_mentions: !added.is_empty(),
        ..Addressed::default()
    };
    let header = group.commit_addressed(request, nick, &addressed)?;
    for user in added {
        update(group, user, |row| add_edit_mention(row, message.seq))?;
        if message.in_thread {
            take_part(group, user, (message.thread, message.seq), Part::Named)?;
        }
    }
    committed(&header)
}

fn add_edit_mention(row: &mut FollowedValue, seq: u64) {
    if let Err(at) = row.edit_mentions.binary_search(&seq) {
        row.edit_mentions.insert(at, seq);
    }
    if row.edit_mentions.len() > EDIT_MENTIONS {
        row.edit_mentions.remove(0);
    }
}

/// Moves the position of a member in a thread, or takes their decision to follow it. Like a cursor,
/// this also works in a dissolved group.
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
    update(group, user, |row| move_positions(row, mark.root, mark.read))?;
    done()
}

/// `root` 0: in all threads.
fn move_positions(row: &mut FollowedValue, root: u64, read: u64) {
    for thread in &mut row.threads {
        let is_meant = safeguard!(ThreadMarked, root == 0 || thread.root == root);
        if is_meant && !thread.off {
            thread.read = thread.read.max(read);
        }
    }
}

fn decide(group: &mut Group, user: UserId, mark: &SetThread, follows: bool) -> Checked<()> {
    group.check_timestamp(mark.hlc, "decision")?;
    if !group.value()?.is_some_and(|value| value.threads_apart) {
        let detail = "nobody follows threads in this group: its replies count like other messages";
        return refuse(Code::Invalid, detail);
    }
    let held: FollowedValue = group.row_or_default(RowKey::Followed(user))?;
    match held.threads.iter().find(|held| held.root == mark.root) {
        // A repeated or overtaken attempt.
        Some(thread) if thread.decided >= mark.hlc => return Ok(()),
        Some(_) => {}
        None if begins_thread(&group.target(user, mark.root)?) => {}
        None => return refuse(Code::TargetNotFound, "a reply begins no thread"),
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

/// Drops threads from a row that lacks `root`: up to two, so that a row that has grown shrinks again.
/// Replies change no row, so apply cannot know which threads are read. It knows the mentions, and
/// when the member was last in a thread.
fn make_room(
    group: &mut Group,
    user: UserId,
    row: &mut FollowedValue,
    root: u64,
) -> Result<(), ApplyError> {
    let threads = &mut row.threads;
    if threads.iter().any(|held| held.root == root) {
        return Ok(());
    }
    let worth = |(at, held): (usize, &FollowedThread)| {
        let awaits_member = !held.off && held.named > held.read;
        (awaits_member, held.read.max(held.named), at)
    };
    for _ in 0..2 {
        let least = threads.iter().enumerate().map(worth).min();
        let Some((awaits_member, position, at)) = least.filter(|_| threads.len() >= FOLLOWED)
        else {
            break;
        };
        if threads.len() < FOLLOWED_MAX && (awaits_member || !is_idle(group, position)?) {
            break;
        }
        set_follower(group, threads.remove(at).root, user, false)?;
    }
    Ok(())
}

/// Whether the first entry after a position is older than [`IDLE_MS`], or has expired.
fn is_idle(group: &mut Group, position: u64) -> Result<bool, ApplyError> {
    if position >= group.last_seq()? {
        return Ok(false);
    }
    let now_ms = group.proposed().millis();
    let next = group.header(position + 1)?;
    Ok(next.is_none_or(|next| Hlc::from_u64(next.hlc).millis() + IDLE_MS < now_ms))
}

/// The thread in a row, and whether it is new there.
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

/// Ends what a member follows, who has left, and frees their places among the followers.
pub(super) fn unfollow_all(group: &mut Group, user: UserId) -> Result<(), ApplyError> {
    let mut threads = Vec::new();
    update(group, user, |row| {
        threads = std::mem::take(&mut row.threads)
    })?;
    for thread in threads {
        set_follower(group, thread.root, user, false)?;
    }
    Ok(())
}

/// Deletes the followers of the threads whose first message a cut deletes. It deletes `entries`.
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

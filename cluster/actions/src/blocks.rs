//! Hides the mentions and replies of a blocked user from the user who blocks them. The stored
//! counts include these messages, so they still count if a home does not answer in time.

use std::collections::BTreeSet;
use std::time::Duration;

use folkmoot_ports::{HeadCounters, ReadPort, ReadState};
use folkmoot_wire::limits::MENTIONS_KEPT;
use folkmoot_wire::proto::{GetMessages, GroupInbox, Row, ThreadState, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{GroupId, UserId};
use futures_util::future::join_all;
use tokio::time::timeout;

use crate::rows::for_each_row;

/// Timeout for each of the two steps: reading the blocked users, and reading their mentions.
/// Together they must fit into the deadline for the list of groups in a `Welcome` response.
const WAIT: Duration = Duration::from_millis(700);
/// Maximum number of groups in one response whose mentions are read.
const GROUPS_READ: usize = 50;
/// Maximum number of threads of one group whose unread replies are read. Those with the latest
/// replies come first.
const THREADS_READ: usize = 10;

/// Removes from these read states the unread mentions and answers that come from users whom `user`
/// has blocked.
pub async fn hide_mentions<H: HeadCounters>(
    cluster_port: &dyn ReadPort,
    user: UserId,
    mut states: Vec<(GroupId, &mut ReadState<H>)>,
) {
    states.retain(|(group, state)| !group.is_direct() && has_alerts(state));
    states.truncate(GROUPS_READ);
    if states.is_empty() {
        return;
    }
    let blocked = timeout(WAIT, blocked_users(cluster_port, user.self_group())).await;
    let Some(blocked) = blocked.ok().filter(|users| !users.is_empty()) else {
        return;
    };
    let mut reads = Vec::new();
    for (group, state) in states {
        reads.push(timeout(
            WAIT,
            hide_in(cluster_port, user, &blocked, group, state),
        ));
    }
    join_all(reads).await;
}

/// Reads the users whom the owner of the self group `own` has blocked. If a read fails, returns
/// those found so far.
async fn blocked_users(cluster_port: &dyn ReadPort, own: GroupId) -> BTreeSet<UserId> {
    let mut users = BTreeSet::new();
    let add = |found: Row| {
        if let Ok(RowKey::Contact(user)) = RowKey::from_slice(&found.key)
            && matches!(found.value, Some(row::Value::Contact(contact)) if contact.blocked)
        {
            users.insert(user);
        }
    };
    let _ = for_each_row(cluster_port, own, RowKind::Contact, add).await;
    users
}

/// The number of unread mentions, capped at the number of unread entries.
fn counted<H: HeadCounters>(state: &ReadState<H>) -> usize {
    state.mentions.min(state.unread()) as usize
}

/// Whether the group has unread mentions, in messages or in edits, or unread replies in threads.
fn has_alerts<H: HeadCounters>(state: &ReadState<H>) -> bool {
    let has_others = |inbox: &GroupInbox| {
        !inbox.unread_edits.is_empty() || inbox.threads.iter().any(|one| one.unread > 0)
    };
    counted(state) > 0
        || !state.unread_mentions().is_empty()
        || state.inbox.as_deref().is_some_and(has_others)
}

/// The seqs of a group's unread mentions: the last `counted` of `inbox.mentions`, and those in
/// edits, threads and `inbox.unread`. Returns only the newest `MENTIONS_KEPT` of all these.
fn unread_mentions(inbox: &GroupInbox, counted: usize) -> BTreeSet<u64> {
    let latest = inbox.mentions.iter().rev().take(counted);
    let threads = inbox.threads.iter();
    let threads = threads.filter(|one| one.unread > 0 && one.named > one.read);
    let all = latest.chain(&inbox.unread_edits).copied();
    let all = all.chain(threads.map(|one| one.named));
    let all: BTreeSet<u64> = all.chain(inbox.unread.iter().map(|one| one.seq)).collect();
    all.into_iter().rev().take(MENTIONS_KEPT).collect()
}

/// Removes the mentions and replies of the `blocked` users from the read state of one group. Leaves
/// in place what it cannot read.
async fn hide_in<H: HeadCounters>(
    cluster_port: &dyn ReadPort,
    user: UserId,
    blocked: &BTreeSet<UserId>,
    group: GroupId,
    state: &mut ReadState<H>,
) {
    let (unread, has_threads, mut asked) = (counted(state), state.inbox.is_some(), None);
    if !has_threads {
        let read = cluster_port.inboxes(user, &[group]).await.pop().flatten();
        asked = read.and_then(|read| read.inbox);
    }
    let Some(inbox) = state.inbox.as_mut().or(asked.as_mut()) else {
        return;
    };
    let wanted = GetMessages {
        group: group.to_bytes(),
        seqs: Vec::from_iter(unread_mentions(inbox, unread)),
        ..GetMessages::default()
    };
    let Ok(found) = cluster_port.stored_messages(group, wanted).await else {
        return;
    };
    let hidden: BTreeSet<u64> = (found.entries.iter())
        .filter_map(|entry| entry.decode_header().ok())
        .filter(|header| UserId::from_slice(&header.sender).is_ok_and(|by| blocked.contains(&by)))
        .map(|header| header.seq)
        .collect();
    let latest = inbox.mentions.iter().rev().take(unread);
    state.mentions = (unread - latest.filter(|seq| hidden.contains(*seq)).count()) as u64;
    inbox.mentions.retain(|seq| !hidden.contains(seq));
    inbox.unread_edits.retain(|seq| !hidden.contains(seq));
    inbox.unread.retain(|one| !hidden.contains(&one.seq));
    let threads = inbox.threads.iter_mut().filter(|one| one.unread > 0);
    let mut threads: Vec<&mut ThreadState> = threads.collect();
    threads.sort_unstable_by_key(|one| std::cmp::Reverse(one.last));
    let mut reads = Vec::new();
    for thread in threads {
        if hidden.contains(&thread.named) {
            thread.named = 0;
        }
        // Recount threads only for the list of conversations, which asks for them. `GetUnread` has
        // no use for them.
        if has_threads && reads.len() < THREADS_READ {
            reads.push(hide_replies(cluster_port, user, blocked, group, thread));
        }
    }
    join_all(reads).await;
}

/// Recounts a thread's unread replies as if the blocked users had not replied.
async fn hide_replies(
    cluster_port: &dyn ReadPort,
    user: UserId,
    blocked: &BTreeSet<UserId>,
    group: GroupId,
    thread: &mut ThreadState,
) {
    let wanted = GetMessages {
        group: group.to_bytes(),
        thread: thread.root,
        limit: thread.unread,
        ..GetMessages::default()
    };
    let Ok(found) = cluster_port.stored_messages(group, wanted).await else {
        return;
    };
    let (hidden, shown): (Vec<_>, Vec<_>) = (found.entries.iter())
        .filter_map(|entry| entry.decode_header().ok())
        .filter(|header| header.seq > thread.read && header.seq <= thread.last)
        .partition(|header| {
            UserId::from_slice(&header.sender).is_ok_and(|by| blocked.contains(&by))
        });
    // The count stops at 100, so an unread mention by somebody else can lie further back. The
    // thread must then stay unread.
    let least = u32::from(thread.named > thread.read);
    thread.unread = thread.unread.saturating_sub(hidden.len() as u32).max(least);
    thread.last = shown.last().map_or(thread.last, |header| header.seq);
    if thread.named == 0 && !hidden.is_empty() {
        let me = user.to_bytes();
        let mut newest_first = shown.iter().rev();
        let named = newest_first.find(|one| one.answers == me || one.mentions.contains(&me));
        thread.named = named.map_or(0, |header| header.seq);
    }
}

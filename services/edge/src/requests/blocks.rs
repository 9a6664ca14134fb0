//! What a block hides outside the direct group: the blocked user's mentions from the one who blocks,
//! and that one's status and presence from the blocked user. If a home does not answer in time, the
//! mentions count, and the status and presence stay hidden.

use std::collections::BTreeSet;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::ReadState;
use folkmoot_ports::consent::contact_in;
use folkmoot_wire::limits::{MENTIONS_KEPT, PAGE_ROWS};
use folkmoot_wire::proto::{GetMessages, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{GroupId, UserId};
use futures_util::future::join_all;
use tokio::time::timeout;

use crate::session::Session;

const WAIT: Duration = Duration::from_secs(1);
/// Most groups of one answer whose mentions are read.
const GROUPS_READ: usize = 50;

/// Whether `user` has blocked the user of the session, or nobody can tell in time.
pub(super) async fn may_be_blocked_by(session: &Session, user: UserId) -> bool {
    if user == session.user {
        return false;
    }
    let read = contact_in(&*session.core.cluster_port, user.self_group(), session.user);
    match timeout(WAIT, Box::pin(read)).await {
        Ok(Ok(contact)) => contact.is_some_and(|contact| contact.blocked),
        _ => true,
    }
}

/// The status of `user`, as the user of the session sees it.
pub(super) async fn shown_status(session: &Session, user: UserId, status: String) -> String {
    match !status.is_empty() && may_be_blocked_by(session, user).await {
        true => String::new(),
        false => status,
    }
}

/// Takes the unread mentions and answers of blocked users out of states that have an inbox.
pub(super) async fn hide_mentions(session: &Session, mut states: Vec<(GroupId, &mut ReadState)>) {
    states.retain(|(group, state)| !group.is_direct() && !unread_mentions(state).is_empty());
    states.truncate(GROUPS_READ);
    if states.is_empty() {
        return;
    }
    let blocked = timeout(WAIT, blocked_users(session)).await;
    let Some(blocked) = blocked.ok().filter(|users| !users.is_empty()) else {
        return;
    };
    let mut reads = Vec::new();
    for (group, state) in states {
        reads.push(timeout(WAIT, hide_in(session, &blocked, group, state)));
    }
    join_all(reads).await;
}

async fn blocked_users(session: &Session) -> BTreeSet<UserId> {
    let (cluster_port, own) = (&session.core.cluster_port, session.user.self_group());
    let (mut users, mut after) = (BTreeSet::new(), Bytes::new());
    while let Ok((rows, next)) = cluster_port
        .rows(own, Some(RowKind::Contact), after, PAGE_ROWS)
        .await
    {
        for found in rows {
            if let Ok(RowKey::Contact(user)) = RowKey::from_slice(&found.key)
                && matches!(found.value, Some(row::Value::Contact(contact)) if contact.blocked)
            {
                users.insert(user);
            }
        }
        if next.is_empty() {
            break;
        }
        after = next;
    }
    users
}

/// Their seqs, also of those in threads and edits.
fn unread_mentions(state: &ReadState) -> Vec<u64> {
    let Some(inbox) = &state.inbox else {
        return Vec::new();
    };
    let latest = inbox.mentions.iter().rev().take(counted(state));
    let threads = state.unread_threads().filter(|one| one.named > one.read);
    let all = latest.chain(&inbox.unread_edits).copied();
    let all = all.chain(threads.map(|one| one.named));
    all.take(MENTIONS_KEPT).collect()
}

fn counted(state: &ReadState) -> usize {
    state.mentions.min(state.unread()) as usize
}

async fn hide_in(
    session: &Session,
    blocked: &BTreeSet<UserId>,
    group: GroupId,
    state: &mut ReadState,
) {
    let wanted = GetMessages {
        group: group.to_bytes(),
        seqs: Vec::from_iter(BTreeSet::from_iter(unread_mentions(state))),
        ..GetMessages::default()
    };
    let read = session
        .core
        .cluster_port
        .stored_messages(group, wanted)
        .await;
    let unread = counted(state);
    let (Ok(found), Some(inbox)) = (read, &mut state.inbox) else {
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
    for thread in &mut inbox.threads {
        if hidden.contains(&thread.named) {
            (thread.named, thread.unread) = (0, thread.unread.saturating_sub(1));
        }
    }
}

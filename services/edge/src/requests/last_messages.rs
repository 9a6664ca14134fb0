//! Adds to a client's list of groups what it shows of each: the newest message, the current name,
//! the other members and the user's settings.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_actions::conversations::details;
use folkmoot_wire::limits::conversations::WAIT;
use folkmoot_wire::proto::{GroupSummary, OtherMember, Role};
use folkmoot_wire::{GroupId, UserId, limits};
use futures_util::stream::{self, StreamExt};
use prost::Message;
use tokio::time::sleep;

use super::cursors::note_delivery;
use crate::session::Session;

/// Maximum number of names that are read at the same time.
const AT_ONCE: usize = 64;

/// Completes the `summaries` of `groups`, as far as their homes answer. Otherwise the client keeps
/// the details that it has.
pub(super) async fn add_last_messages(
    session: &Session,
    groups: &[GroupId],
    summaries: &mut [GroupSummary],
) {
    let (core, user) = (&session.core, session.user);
    let found = details(
        &*core.cluster_port,
        user,
        groups,
        core.options.named_members,
    )
    .await;
    // An import can bring a chat with oneself. It has no peer, and shows the user's own name.
    let own_chat = GroupId::direct(&session.user, &session.user);
    let mut users: BTreeSet<UserId> = BTreeSet::new();
    users.extend(groups.contains(&own_chat).then_some(session.user));
    for details in found.iter().flatten() {
        users.extend(details.others.keys());
    }
    let names = names_in_time(session, users).await;
    for ((group, summary), details) in groups.iter().zip(summaries).zip(found) {
        let Some(details) = details else {
            continue;
        };
        let (value, own) = (details.value, details.own);
        if let Some(last) = &details.last
            && summary.unread > 0
            && session.recipient.outbound.shows(group)
        {
            note_delivery(session, *group, value.member_count, last);
        }
        (summary.last, summary.active_ms) = (details.last, details.active_ms);
        summary.waits = details.authority.waits_for_keys();
        if summary.waits {
            (summary.unread, summary.at_all, summary.mentions) = (0, 0, 0);
            summary.unread_mentions.clear();
        }
        if details.authority.role >= Role::Admin as i32 {
            summary.applicants = value.applicants;
        }
        (summary.muted, summary.pinned, summary.hidden) = (own.muted, own.pinned, own.hidden);
        (summary.notify, summary.members) = (own.notify, value.member_count);
        let other = |user: &UserId| OtherMember {
            user: user.to_bytes(),
            name: names.get(user).cloned().unwrap_or_default(),
        };
        summary.others = details.others.keys().map(other).collect();
        let name = match details.others.keys().next() {
            Some(peer) if group.is_direct() => {
                summary.peer = peer.to_bytes();
                names.get(peer).cloned()
            }
            _ if *group == own_chat => names.get(&session.user).cloned(),
            _ => {
                (summary.picture, summary.data) = (value.picture, value.data);
                summary.key = value.key;
                details.name
            }
        };
        if let Some(name) = name {
            summary.name = name;
        }
    }
}

/// Reads the names of `users`. Leaves out those whose homes do not answer in time.
async fn names_in_time(session: &Session, users: BTreeSet<UserId>) -> BTreeMap<UserId, String> {
    let mut reads = Vec::new();
    for user in users {
        reads.push(async move { Some((user, session.core.faces.name(user).await?)) });
    }
    let reads = stream::iter(reads).buffer_unordered(AT_ONCE);
    let names: Vec<_> = reads.take_until(sleep(WAIT)).collect().await;
    names.into_iter().flatten().collect()
}

/// Drops the full entries of last messages, from the end, until `groups` fit into one response. The
/// client can fetch those entries by their seqs.
pub(super) fn drop_entries_beyond_page(groups: &mut [GroupSummary]) {
    let mut bytes: usize = groups.iter().map(Message::encoded_len).sum();
    for last in groups
        .iter_mut()
        .rev()
        .filter_map(|summary| summary.last.as_mut())
    {
        if bytes <= limits::PAGE_BYTES {
            return;
        }
        let dropped = [last.entry.take(), last.change.take()];
        bytes -= dropped
            .iter()
            .flatten()
            .map(Message::encoded_len)
            .sum::<usize>();
    }
}

//! The threads that a user follows, and the inbox.

use folkmoot_actions::blocks::hide_mentions;
use folkmoot_actions::conversations::hidden_in_groups;
use folkmoot_wire::limits::threads::INBOX_GROUPS;
use folkmoot_wire::proto::{GetInbox, Inbox, MarkThread, SetThread, command};
use folkmoot_wire::{Fault, GroupId, hiding, limits};
use prost::Message;

use super::answer::Reply;
use super::arguments::{check_count, group_id, invalid};
use super::groups::advance_cursor;
use crate::session::Session;

/// Sets how far the user has read a thread, and whether they follow it.
pub(super) async fn mark(session: &Session, request: &MarkThread) -> Reply {
    let group = group_id(&request.group)?;
    if request.root == 0 && request.follow.is_some() {
        return Err(invalid("root: following needs one thread"));
    }
    let op = command::Op::SetThread(SetThread {
        user: session.user.to_bytes(),
        root: request.root,
        read: request.read,
        follow: request.follow,
        hlc: session.port().stamp()?.as_u64(),
        keeps_mentions: request.keeps_mentions,
    });
    let answer = session.change(group, op).await?;
    // Notify the user's sessions, because edges that do not follow the group do not get the changed
    // row.
    session.core.own_state_changed(session.user, group, None);
    Ok(answer)
}

/// Reads the user's inbox for the requested groups. The replica that computes it also checks
/// membership: a non-member has no inbox there.
pub(super) async fn inbox(session: &Session, request: &GetInbox) -> Result<Inbox, Fault> {
    check_count("groups", request.groups.len(), INBOX_GROUPS)?;
    let groups = request.groups.iter().map(|group| group_id(group));
    let groups: Vec<GroupId> = groups.collect::<Result<_, _>>()?;
    let states = session.port().inboxes(session.user, &groups);
    let hidden = hidden_in_groups(session.port(), session.user, &groups).await;
    let (mut answer, mut bytes) = (Inbox::default(), 0);
    let mut known = Vec::new();
    for (group, state) in groups.iter().zip(states.await) {
        match state {
            Some(state) => known.push((group, advance_cursor(session, group, state))),
            None => answer.unknown.push(group.to_bytes()),
        }
    }
    let states = known
        .iter_mut()
        .map(|(group, state)| (**group, state))
        .collect();
    Box::pin(hide_mentions(session.port(), session.user, states)).await;
    for (group, mut state) in known {
        let unread = state.mentions.min(state.unread()) as usize;
        let deleted = hidden.get(group).map_or(&[][..], Vec::as_slice);
        state.drop_mentions_in(deleted);
        let Some(mut inbox) = state.inbox else {
            continue;
        };
        let is_shown = |seq: &u64| !hiding::is_hidden(deleted, *seq);
        let unread = inbox.mentions.iter().rev().take(unread);
        inbox.unread_mentions = unread.filter(|seq| is_shown(seq)).count() as u32;
        inbox.mentions.retain(is_shown);
        // Only dozens of groups with hundreds of threads each exceed a frame.
        bytes += inbox.encoded_len();
        match bytes <= limits::PAGE_BYTES {
            true => answer.groups.push(*inbox),
            false => answer.unknown.push(group.to_bytes()),
        }
    }
    Ok(answer)
}

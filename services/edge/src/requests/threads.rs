//! The threads that a user follows, and the inbox.

use folkmoot_wire::limits::threads::INBOX_GROUPS;
use folkmoot_wire::proto::{GetInbox, Inbox, MarkThread, SetThread, command, server_frame};
use folkmoot_wire::{Code, Fault, GroupId};

use super::arguments::{group_id, invalid};
use super::groups::newest;
use super::ok_or_refusal;
use crate::session::Session;

pub(super) async fn mark(
    session: &Session,
    request: &MarkThread,
) -> Result<server_frame::Body, Fault> {
    let group = group_id(&request.group)?;
    if request.root == 0 && request.follow.is_some() {
        return Err(invalid("root: following needs one thread"));
    }
    let cluster_port = &session.core.cluster_port;
    let op = command::Op::SetThread(SetThread {
        user: session.user.to_bytes(),
        root: request.root,
        read: request.read,
        follow: request.follow,
        hlc: cluster_port.stamp()?.as_u64(),
    });
    let answer = ok_or_refusal(cluster_port.propose(group, op).await?)?;
    // Edges that do not follow the group do not get the changed row.
    session.core.own_state_changed(session.user, group, None);
    Ok(answer)
}

/// The copy that counts also checks that the user is a member: others have no inbox there.
pub(super) async fn get_inbox(
    session: &Session,
    request: &GetInbox,
) -> Result<server_frame::Body, Fault> {
    if request.groups.len() > INBOX_GROUPS {
        let detail = format!("groups: {}, at most {INBOX_GROUPS}", request.groups.len());
        return Err(Fault::new(Code::TooLarge, detail));
    }
    let groups = request.groups.iter().map(|group| group_id(group));
    let groups: Vec<GroupId> = groups.collect::<Result<_, _>>()?;
    let states = session.core.cluster_port.inboxes(session.user, &groups);
    let mut answer = Inbox::default();
    for (group, state) in groups.iter().zip(states.await) {
        let Some(state) = state.map(|state| newest(session, group, state)) else {
            answer.unknown.push(group.to_bytes());
            continue;
        };
        let unread = state.mentions.min(state.unread());
        if let Some(mut inbox) = state.inbox {
            inbox.unread_mentions = unread as u32;
            answer.groups.push(*inbox);
        }
    }
    Ok(server_frame::Body::Inbox(answer))
}

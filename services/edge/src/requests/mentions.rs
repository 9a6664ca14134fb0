//! Marks mentions as read.

use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    FollowedValue, Head, MarkMentions, MemberAuthority, MentionsOfAllValue, Ok as Done,
    ReadMentions, Row, command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, UserId, limits};

use super::answer::Reply;
use super::arguments::{check_count, group_id};
use crate::session::{Session, refuse_rejected};
use crate::state::Core;

pub(super) async fn mark(session: &Session, request: &MarkMentions) -> Reply {
    let group = group_id(&request.group)?;
    check_count("seqs", request.seqs.len(), limits::MENTIONS_KEPT)?;
    propose(&session.core, group, session.user, request.seqs.clone(), 0).await?;
    Ok(Body::Ok(Done {}))
}

/// Marks a member's mentions outside threads as read, up to the seq `up_to`. Proposes a command only
/// if there are some, so that other read marks stay free. `head` is that of the local replica.
pub(super) async fn read_up_to(
    core: &Core,
    group: GroupId,
    (user, member): (UserId, MemberAuthority),
    head: &Head,
    up_to: u64,
) -> Result<(), Fault> {
    let is_behind = head.seq < up_to;
    let read = |key: RowKey| match is_behind {
        true => core.cluster_port.row_at_home(group, key),
        false => core.cluster_port.row(group, key),
    };
    let followed: Option<FollowedValue> =
        read(RowKey::Followed(user)).await?.and_then(Row::content);
    let of_all: Option<MentionsOfAllValue> = match is_behind || head.at_all > 0 {
        true => read(RowKey::MentionsOfAll).await?.and_then(Row::content),
        false => None,
    };
    let of_all = of_all.unwrap_or_default().seqs;
    let unread = followed.unwrap_or_default().unread_with(&of_all, &member);
    if unread.iter().any(|mention| mention.ends_at(up_to)) {
        propose(core, group, user, Vec::new(), up_to).await?;
    }
    Ok(())
}

async fn propose(
    core: &Core,
    group: GroupId,
    user: UserId,
    seqs: Vec<u64>,
    up_to: u64,
) -> Result<(), Fault> {
    let op = command::Op::ReadMentions(ReadMentions {
        user: user.to_bytes(),
        seqs,
        up_to,
    });
    refuse_rejected(core.cluster_port.propose(group, op).await?)?;
    // Notify the user's sessions, because edges that do not follow the group do not get the changed
    // row.
    core.own_state_changed(user, group, None);
    Ok(())
}

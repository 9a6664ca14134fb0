//! Messages that the home of a group posts at a later time.

use bytes::Bytes;
use folkmoot_wire::content::holds;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AddScheduled, Append, EditScheduled, GetScheduled, Kind, MoveScheduled, Ok as Done,
    ReplaceScheduled, Reschedule, Row, Schedule, ScheduledMessage, ScheduledValue, Send, command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{ClientMsgId, Fault, GroupId};

use super::answer::Reply;
use super::arguments::{group_id, invalid};
use super::send::{checked, new_append};
use crate::session::Session;
use crate::session::files::FileUse;

pub(super) async fn get(session: &Session, request: &GetScheduled) -> Reply {
    let group = group_id(&request.group)?;
    session.member(group).await?;
    let mut value = stored(session, group).await?;
    value.finished.clear();
    Ok(Body::Scheduled(value))
}

/// Reads the user's scheduled messages in a group from the group's home.
async fn stored(session: &Session, group: GroupId) -> Result<ScheduledValue, Fault> {
    let (cluster_port, key) = (session.port(), RowKey::Scheduled(session.user));
    let row = cluster_port.row_at_home(group, key).await?;
    Ok(row.and_then(Row::content).unwrap_or_default())
}

pub(super) async fn add(session: &Session, request: Schedule) -> Reply {
    let (group, message) = prepare(session, request.group, request.message).await?;
    if let Err(fault) = review(session, group, &message).await {
        // This may be a retry of a request that passed under older rules. If the message is already
        // stored, report success.
        session.member(group).await?;
        let held = stored(session, group).await?;
        let waiting = held.messages.iter().map(|held| held.id);
        if !waiting.chain(held.finished).any(|id| id == message.id) {
            return Err(fault);
        }
        return Ok(Body::Ok(Done {}));
    }
    let op = command::Op::AddScheduled(AddScheduled {
        user: session.user.to_bytes(),
        message: Some(message),
    });
    session.change(group, op).await
}

pub(super) async fn edit(session: &Session, request: EditScheduled) -> Reply {
    let (group, message) = prepare(session, request.group, request.message).await?;
    review(session, group, &message).await?;
    let op = command::Op::ReplaceScheduled(ReplaceScheduled {
        user: session.user.to_bytes(),
        message: Some(message),
    });
    session.change(group, op).await
}

/// Applies the word lists and the moderation webhook now, because the home later posts the message
/// without an edge.
async fn review(
    session: &Session,
    group: GroupId,
    message: &ScheduledMessage,
) -> Result<(), Fault> {
    let Some(moderation) = session.moderation() else {
        return Ok(());
    };
    session.member(group).await?;
    let append = Append {
        kind: Kind::Message as i32,
        client_msg_id: Bytes::copy_from_slice(&message.id.to_be_bytes()),
        body: message.body.clone(),
        thread: message.thread,
        ..new_append(session)?
    };
    moderation
        .admit_scheduled(group, &session.subject, &append)
        .await
}

/// Checks a message and its files, and fills in the fields that the edge sets.
async fn prepare(
    session: &Session,
    group: Bytes,
    message: Option<ScheduledMessage>,
) -> Result<(GroupId, ScheduledMessage), Fault> {
    let message = message.unwrap_or_default();
    if message.id == 0 {
        return Err(invalid("id: must be a random number"));
    }
    let cluster_port = session.port();
    let send = Send {
        group,
        client_msg_id: ClientMsgId::new(cluster_port.stamp()?, message.id).to_bytes(),
        kind: Kind::Message as i32,
        body: message.body.clone(),
        mentions: message.mentions.clone(),
        ..Send::default()
    };
    let (group, content) = checked(session, &send)?;
    if content.poll.is_some() {
        return Err(invalid("a poll cannot be scheduled"));
    }
    let append = new_append(session)?;
    let message = ScheduledMessage {
        holds: holds(&content),
        salt: append.salt,
        sender_name: append.sender_name,
        ..message
    };
    if !content.attachments.is_empty() {
        session.member(group).await?;
        let files = FileUse::Names(content.attachments);
        session.prepare_files(group, &files).await?;
    }
    Ok((group, message))
}

pub(super) async fn reschedule(session: &Session, request: &Reschedule) -> Reply {
    let group = group_id(&request.group)?;
    let op = command::Op::MoveScheduled(MoveScheduled {
        user: session.user.to_bytes(),
        id: request.id,
        at_ms: request.at_ms,
    });
    session.change(group, op).await
}

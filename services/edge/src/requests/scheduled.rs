//! Messages that the home of a group posts at a later time.

use bytes::Bytes;
use folkmoot_wire::content::holds;
use folkmoot_wire::proto::{
    AddScheduled, EditScheduled, GetScheduled, Kind, MoveScheduled, ReplaceScheduled, Reschedule,
    Schedule, ScheduledMessage, ScheduledValue, Send, command, row, server_frame,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{ClientMsgId, Fault, GroupId};

use super::arguments::{group_id, invalid};
use super::ok_or_refusal;
use super::send::{checked, new_append};
use crate::session::Session;
use crate::session::files::FileUse;

pub(super) async fn get(
    session: &Session,
    request: &GetScheduled,
) -> Result<server_frame::Body, Fault> {
    let group = group_id(&request.group)?;
    session.member(group).await?;
    let (cluster_port, key) = (&session.core.cluster_port, RowKey::Scheduled(session.user));
    let row = cluster_port.row_at_home(group, key).await?;
    let mut value = match row.and_then(|row| row.value) {
        Some(row::Value::Scheduled(value)) => value,
        _ => ScheduledValue::default(),
    };
    value.finished.clear();
    Ok(server_frame::Body::Scheduled(value))
}

pub(super) async fn add(session: &Session, request: Schedule) -> Result<server_frame::Body, Fault> {
    let (group, message) = prepare(session, request.group, request.message).await?;
    let op = command::Op::AddScheduled(AddScheduled {
        user: session.user.to_bytes(),
        message: Some(message),
    });
    ok_or_refusal(session.core.cluster_port.propose(group, op).await?)
}

pub(super) async fn edit(
    session: &Session,
    request: EditScheduled,
) -> Result<server_frame::Body, Fault> {
    let (group, message) = prepare(session, request.group, request.message).await?;
    let op = command::Op::ReplaceScheduled(ReplaceScheduled {
        user: session.user.to_bytes(),
        message: Some(message),
    });
    ok_or_refusal(session.core.cluster_port.propose(group, op).await?)
}

/// Checks a message and its files, and sets the fields of the edge.
async fn prepare(
    session: &Session,
    group: Bytes,
    message: Option<ScheduledMessage>,
) -> Result<(GroupId, ScheduledMessage), Fault> {
    let message = message.unwrap_or_default();
    if message.id == 0 {
        return Err(invalid("id: must be a random number"));
    }
    let cluster_port = &session.core.cluster_port;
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

pub(super) async fn reschedule(
    session: &Session,
    request: &Reschedule,
) -> Result<server_frame::Body, Fault> {
    let group = group_id(&request.group)?;
    let op = command::Op::MoveScheduled(MoveScheduled {
        user: session.user.to_bytes(),
        id: request.id,
        at_ms: request.at_ms,
    });
    ok_or_refusal(session.core.cluster_port.propose(group, op).await?)
}

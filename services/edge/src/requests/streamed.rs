//! The requests of the writers and viewers of streamed messages.

use std::sync::Arc;

use folkmoot_actions::streamed::StreamedMessage;
use folkmoot_ports::streamed::Writer;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AppendPiece, GetStreamText, Kind, Ok as Done, Send, StopStream, StreamPiece, Streaming,
};
use folkmoot_wire::{Fault, GroupId};
use tokio::time::Instant;

use super::answer::Reply;
use super::arguments::{group_id, invalid, too_many};
use crate::session::Session;
use crate::streamed::{self, Piece};

/// Checks an entry that may begin or finish a streamed message. For a finishing edit, drops this
/// edge's text of the message, and charges the quota for the bytes not yet charged as pieces.
pub(super) async fn admit(session: &Session, group: GroupId, send: &Send) -> Result<(), Fault> {
    match (send.kind(), Streaming::try_from(send.streaming)) {
        (_, Ok(Streaming::None)) | (Kind::Message, Ok(Streaming::Writing)) => Ok(()),
        (Kind::Edit, Ok(Streaming::Finished)) => {
            let writer = Writer {
                group,
                seq: send.target,
                user: Some(session.user),
                session: session.recipient.id,
            };
            // Boxed, which keeps the future of a plain message small.
            let paid = Box::pin(streamed::finish(&session.core, writer)).await;
            let rest = send.body.len().saturating_sub(paid);
            let charged = session.quota.may_store(rest, Instant::now());
            charged.map_err(|wait| too_many("the daily amount of messages", wait))
        }
        _ => Err(invalid(
            "streaming: a client sets WRITING in a message, or FINISHED in an edit",
        )),
    }
}

pub(super) async fn append(session: &Session, request: &AppendPiece) -> Reply {
    let writer = Writer {
        group: group_id(&request.group)?,
        seq: request.seq,
        user: Some(session.user),
        session: session.recipient.id,
    };
    let piece = Piece {
        offset: request.offset as usize,
        text: &request.text,
        subject: &session.subject,
        quota: Some(&**session.quota),
    };
    let appended = streamed::append(&session.core, writer, piece).await?;
    Ok(Body::Appended(appended))
}

pub(super) async fn get_text(session: &Arc<Session>, request: &GetStreamText) -> Reply {
    let (core, group) = (&session.core, group_id(&request.group)?);
    let from = session.viewer(group).await?.visible_from;
    let stored = StreamedMessage::read(&*core.cluster_port, group, request.seq, from).await?;
    let piece = streamed::live_text(core, group, &stored).await;
    // The read may have waited for new entries, and one of them may end the user's access.
    session.viewer(group).await?;
    Ok(Body::StreamText(piece.unwrap_or(StreamPiece {
        seq: request.seq,
        sender: stored.header.sender,
        ..StreamPiece::default()
    })))
}

pub(super) async fn stop(session: &Session, request: &StopStream) -> Reply {
    let group = group_id(&request.group)?;
    streamed::stop(&session.core, group, request.seq, Some(session.user)).await?;
    Ok(Body::Ok(Done {}))
}

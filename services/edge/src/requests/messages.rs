//! Returns single messages, such as quoted ones, and threads.

use folkmoot_wire::proto::{GetMessages, server_frame};
use folkmoot_wire::{Fault, limits};

use super::arguments::{group_id, invalid};
use crate::session::Session;

pub(super) async fn get_messages(
    session: &Session,
    request: GetMessages,
) -> Result<server_frame::Body, Fault> {
    let group = group_id(&request.group)?;
    if request.seqs.len() > limits::MESSAGES {
        return Err(invalid(format!("seqs: at most {}", limits::MESSAGES)));
    }
    let visible_from = session.visible_from(group).await?;
    let found = session
        .core
        .cluster_port
        .messages(group, request, visible_from);
    Ok(server_frame::Body::Messages(found.await?))
}

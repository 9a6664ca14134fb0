//! Requests other than `Send`, in the form in which the outbox and the local store keep them.

#[cfg(test)]
mod tests;

use folkmoot_wire::GroupId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ClientFrame, Send};
use prost::Message;

/// The `kind` of a stored `Send` that wraps another request: its body is a `ClientFrame`. Every
/// implementation of the local store can keep a request in this form. If an older SDK sends it as a
/// message, the edge refuses it.
const WRAPPED: i32 = -1;

/// Wraps a request in a `Send`, so that the local store can keep it like a message.
pub(crate) fn wrap(group: GroupId, request: Request) -> Send {
    let frame = ClientFrame {
        id: 0,
        request: Some(request),
    };
    Send {
        group: group.to_bytes(),
        kind: WRAPPED,
        body: frame.encode_to_vec().into(),
        ..Send::default()
    }
}

/// Whether [`wrap`] has made this `Send`.
pub(crate) fn is_wrapped(send: &Send) -> bool {
    send.kind == WRAPPED
}

/// Unwraps a request that [`wrap`] has wrapped. A red packet gets the id that the outbox has
/// assigned. `None` for a real message.
pub(crate) fn wrapped(send: &Send) -> Option<Request> {
    let body = is_wrapped(send).then(|| send.body.clone())?;
    let mut request = ClientFrame::decode(body).ok()?.request?;
    if let Request::SendPacket(packet) = &mut request {
        packet.client_msg_id = send.client_msg_id.clone();
    }
    Some(request)
}

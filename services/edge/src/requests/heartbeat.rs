//! Answers the heartbeat of a client.

use folkmoot_wire::proto::Pong;
use folkmoot_wire::proto::server_frame::Body;

use crate::session::{PendingRequest, Session};

pub(super) async fn ping(session: &Session, pending: PendingRequest) {
    session.recipient.outbound.end_idle_streams();
    let pong = session.port().stamp().map(|stamp| {
        let stamp = stamp.as_u64();
        Body::Pong(Pong { stamp })
    });
    pending.reply(pong).await;
}

//! Answers the heartbeat of a client.

use folkmoot_wire::proto::{Pong, server_frame};

use crate::session::{PendingRequest, Session};

pub(super) async fn ping(session: &Session, pending: PendingRequest) {
    session.recipient.outbound.end_idle_streams();
    let pong = session.core.cluster_port.stamp().map(|stamp| {
        let stamp = stamp.as_u64();
        server_frame::Body::Pong(Pong { stamp })
    });
    pending.reply(pong).await;
}

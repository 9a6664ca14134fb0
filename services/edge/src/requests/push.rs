//! How the devices of users receive push notifications.

use std::sync::Arc;

use folkmoot_ports::push::PushService;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{ChangePush, SetPush, command};
use folkmoot_wire::{Code, Fault};

use super::answer::Reply;
use crate::auth::creator_of;
use crate::session::Session;

fn service(session: &Session) -> Result<&Arc<dyn PushService>, Fault> {
    let service = session.core.options.push.as_ref();
    service.ok_or_else(|| Code::UnknownRequest.into())
}

pub(super) async fn get(session: &Session) -> Reply {
    Ok(Body::PushOffer(service(session)?.offer().await?))
}

pub(super) async fn set(session: &Session, request: SetPush) -> Reply {
    let claimed = request.target.is_some();
    if let Some(target) = &request.target {
        let service = service(session)?;
        service.check(target)?;
        // Through `offer`, the first device that registers turns notifications on in the whole
        // cluster.
        service.offer().await?;
        service.claim(session.user, target).await?;
    }
    let op = match &request.target {
        Some(target) if !target.call.is_empty() => command::Op::ChangePushWithCall,
        Some(target) if target.needs_key_support() => command::Op::ChangePushWithKey,
        _ => command::Op::ChangePush,
    };
    let change = op(ChangePush {
        device: session.device.0,
        target: request.target,
        ended: false,
        claimed,
        session: session.recipient.account_session.map_or(0, |own| own.id),
        waiting_since_ms: None,
        creator: creator_of(&session.token_creator)?.map(Box::new),
    });
    session.change_own(change).await
}

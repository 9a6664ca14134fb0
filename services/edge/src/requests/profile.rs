//! The profile document of a group, and the user's own settings in a group.

use std::sync::Arc;

use folkmoot_actions::profile::profile_document;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    NotifyAbout, Profile, SelfRowChange, SelfRows, UpdateSelf, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault};

use super::answer::Reply;
use super::arguments::{group_id, invalid};
use crate::session::Session;

pub(super) async fn get_profile(session: &Session, group: &[u8]) -> Reply {
    let group = group_id(group)?;
    session.viewer(group).await?;
    let row = session.port().row(group, RowKey::Profile).await?;
    let document = match row.and_then(|r| r.value) {
        Some(row::Value::Profile(stored)) => profile_document(&stored).ok_or(Code::Internal)?,
        _ => return Err(Fault::new(Code::NotFound, "the group has no profile")),
    };
    Ok(Body::Profile(Profile {
        group: group.to_bytes(),
        document,
    }))
}

/// Changes the user's settings in a group. The nick is not a setting: the client changes it by
/// sending an entry of the kind `Rename`.
pub(super) async fn update_self(session: &Arc<Session>, request: UpdateSelf) -> Reply {
    let group = group_id(&request.group)?;
    let held = session.member(group).await?.self_.unwrap_or_default();
    let Some(mut own) = request.self_ else {
        return Err(invalid("self: missing"));
    };
    if own.notify() == NotifyAbout::Default {
        // Keep the stored value, because older clients do not know this setting.
        own.notify = held.notify;
    }
    let cluster_port = session.port();
    // The clock of the edge orders concurrent changes, because clocks of clients are unreliable.
    own.hlc = cluster_port.stamp()?.as_u64();
    own.node = cluster_port.node().0;
    own.nick = String::new();
    let op = command::Op::SelfRows(SelfRows {
        changes: vec![SelfRowChange {
            user: session.user.to_bytes(),
            self_: Some(own),
        }],
    });
    let changed = session.change(group, op).await?;
    (session.core).own_state_changed(session.user, group, None);
    Ok(changed)
}

//! Tells a banned user why, and for how long.

use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Ban, BanBody, GetBan, GetMessages, Kind, MemberStatus, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, bans};
use prost::Message;

use super::answer::Reply;
use super::arguments::group_id;
use crate::session::Session;

pub(super) async fn get(session: &Session, request: &GetBan) -> Reply {
    let (cluster_port, group) = (session.port(), group_id(&request.group)?);
    let row = cluster_port.row_at_home(group, RowKey::Member(session.user));
    let authority = match row.await?.and_then(|row| row.value) {
        Some(row::Value::Member(member)) => member.authority.unwrap_or_default(),
        _ => return Err(Code::NotFound.into()),
    };
    if bans::status_at(&authority, cluster_port.wall_ms()) != MemberStatus::Banned {
        return Err(Code::NotFound.into());
    }
    let wanted = GetMessages {
        seqs: vec![authority.seq],
        ..GetMessages::default()
    };
    let found = cluster_port.messages(group, wanted, 0).await?;
    // An imported ban has no entry, so the entry at this seq may be unrelated.
    let entry = found.entries.into_iter().find(|entry| {
        let header = entry.decode_header().unwrap_or_default();
        header.kind() == Kind::Ban && header.subject == session.user.to_bytes()
    });
    let body = entry.and_then(|entry| BanBody::decode(entry.body).ok());
    Ok(Body::Ban(Ban {
        name: known_name(session, group).await?,
        reason: body.unwrap_or_default().reason,
        until_ms: authority.banned_until_ms,
    }))
}

/// Returns the group's name as stored in the user's self group. A banned user must not learn later
/// names of the group.
async fn known_name(session: &Session, group: GroupId) -> Result<String, Fault> {
    let (cluster_port, own) = (session.port(), session.user.self_group());
    for key in [RowKey::Listed(group), RowKey::Departure(group)] {
        match cluster_port.row(own, key).await?.and_then(|row| row.value) {
            Some(row::Value::Listed(listed)) => return Ok(listed.name),
            Some(row::Value::Departure(departure)) => return Ok(departure.name),
            _ => {}
        }
    }
    Ok(String::new())
}

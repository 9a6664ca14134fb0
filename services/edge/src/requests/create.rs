//! Creates groups.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::commands::{self, NewGroup};
use folkmoot_actions::consent::{Consent, consent_of};
use folkmoot_ports::ClusterPort;
use folkmoot_wire::error::Reason;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Append, CreateGroup, GroupCreated, OpenDirect, Outcome, command, outcome,
};
use folkmoot_wire::{Code, Fault, GroupId, RegionId, Slot, UserId, limits};
use tokio::time::{Instant, sleep};

use super::answer::Reply;
use super::arguments::{invalid, too_many, user_id};
use super::send::{check_id, new_append};
use crate::overload::newcomer::Newcomer;
use crate::session::additions::unwanted;
use crate::session::rights::no_such_user;
use crate::session::{Session, refuse_rejected};

/// Pauses between look-ups of a missing user, who may have been created a moment ago.
const USER_LOOKUP_PAUSES: [Duration; 3] = [
    Duration::from_millis(50),
    Duration::from_millis(200),
    Duration::from_millis(750),
];

pub(super) async fn create_group(session: &Arc<Session>, request: CreateGroup) -> Reply {
    check_id(&request.client_msg_id)?;
    let first = commands::create_group(NewGroup {
        name: &request.name,
        nick: &session.allowed_nick(request.nick).await?,
        threads_apart: request.threads_apart,
        in_team: session.is_in_team(),
        member_cap: request.member_cap,
        history_from_join: request.history_from_join,
        open: request.open,
    })?;
    let home = home(session, &request.region, &request.first_region)?;
    let group = new_group_id(session, home, &request.client_msg_id, request.encrypted);
    create(session, group, request.client_msg_id, first).await
}

/// Creates the group with this id and this first entry, which the user sends.
pub(super) async fn create(
    session: &Session,
    group: GroupId,
    client_msg_id: Bytes,
    first: Append,
) -> Reply {
    if group.is_encrypted() {
        session.require_encryption(group).await?;
    }
    let append = Append {
        client_msg_id,
        kind: first.kind,
        body: first.body,
        subject: first.subject,
        ..new_append(session)?
    };
    match refuse_rejected(propose(session, group, append).await?)?.result {
        Some(outcome::Result::Committed(committed)) => Ok(created(group, committed.seq)),
        _ => Err(Fault::new(Code::Internal, "unexpected outcome")),
    }
}

/// Proposes the first entry of a group, within the user's daily limit of new groups. Only a newly
/// created group counts, and the limit does not refuse a group of which the user is a member.
async fn propose(session: &Session, group: GroupId, append: Append) -> Result<Outcome, Fault> {
    let is_newcomer = session.is_new().await;
    let charged = charge(session, is_newcomer);
    if let Err(fault) = &charged
        && session.member(group).await.is_err()
    {
        return Err(fault.clone());
    }
    let op = command::Op::Append(append);
    let outcome = session.propose_reviewed(group, op).await;
    let result = outcome.as_ref().ok().and_then(|it| it.result.as_ref());
    let is_new = matches!(result, Some(outcome::Result::Committed(new)) if !new.duplicate);
    if charged.is_ok() && !is_new {
        session.quota.refund_group();
        if is_newcomer {
            session.quota.newcomer(|it, _| it.refund_group());
        }
    }
    outcome
}

/// Charges a new group to all limits of the user, or to none.
fn charge(session: &Session, is_newcomer: bool) -> Result<(), Fault> {
    let charged = session.quota.may_create(Instant::now());
    charged.map_err(|wait| too_many("the daily number of new groups", wait))?;
    if is_newcomer && let Err(wait) = session.quota.newcomer(Newcomer::may_create) {
        session.quota.refund_group();
        let detail = Reason::NEW_USER_GROUPS.with(limits::words::NEW_USER_GROUPS);
        return Err(too_many(&detail, wait));
    }
    Ok(())
}

/// Returns the id of the region with this name. Without a name, that is the user's own region if it
/// has a jurisdiction, so that a traveller's group stays at home. Otherwise it is `first`, the
/// region of the node that the client asked first, or else this node's.
pub(super) fn home(session: &Session, region: &str, first: &str) -> Result<RegionId, Fault> {
    let cluster_port = session.port();
    let placement = cluster_port.placement();
    placement.check_not_removed(region)?;
    let own = session.user.region();
    let name = match region {
        "" if placement.jurisdiction(own).is_some() => return Ok(own),
        "" if !first.is_empty() && placement.check_not_removed(first).is_ok() => first.to_owned(),
        "" => cluster_port.region(),
        name => name.to_owned(),
    };
    let id = placement.region_id(&name);
    id.ok_or_else(|| Fault::new(Code::UnknownRegion, name))
}

/// The id of the new group. A repeated request gets the same id, so that it does not create a
/// second group.
fn new_group_id(
    session: &Session,
    home: RegionId,
    client_msg_id: &[u8],
    is_encrypted: bool,
) -> GroupId {
    let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 group id");
    hasher.update(session.user.as_bytes());
    hasher.update(&session.device.0.to_be_bytes());
    hasher.update(client_msg_id);
    group_id_from(home, hasher.finalize().as_bytes(), is_encrypted)
}

/// Returns a random id for a group that somebody may create later.
pub(super) fn random_group_id(session: &Session, home: RegionId) -> GroupId {
    let mut bytes = [0; 32];
    session.port().random(&mut bytes);
    group_id_from(home, &bytes, false)
}

fn group_id_from(home: RegionId, bytes: &[u8; 32], is_encrypted: bool) -> GroupId {
    let slot = Slot(u16::from_be_bytes([bytes[0], bytes[1]]));
    let mut unique = [0; 11];
    unique.copy_from_slice(&bytes[2..13]);
    match is_encrypted {
        true => GroupId::new_encrypted(home, slot, unique),
        false => GroupId::new(home, slot, unique),
    }
}

/// The reply that names a new group. `seq` is that of its first entry.
pub(super) fn created(group: GroupId, seq: u64) -> Body {
    let group = group.to_bytes();
    Body::GroupCreated(GroupCreated { group, seq })
}

/// Whether a user exists. Every user has a self group, but that of a new user is created a moment
/// after the first Hello. A missing one is therefore looked up again.
pub(super) async fn exists(cluster_port: &dyn ClusterPort, user: UserId) -> Result<bool, Fault> {
    for pause in USER_LOOKUP_PAUSES {
        if cluster_port.head(user.self_group()).await?.is_some() {
            return Ok(true);
        }
        sleep(pause).await;
    }
    Ok(cluster_port.head(user.self_group()).await?.is_some())
}

/// Returns the direct group with another user. Creates the group if necessary.
pub(super) async fn open_direct(session: &Arc<Session>, request: &OpenDirect) -> Reply {
    check_id(&request.client_msg_id)?;
    let peer = user_id(&request.peer)?;
    if peer == session.user {
        return Err(invalid("a direct group needs two members"));
    }
    let cluster_port = session.port();
    let group = match request.encrypted {
        true => GroupId::encrypted_direct(&session.user, &peer),
        false => GroupId::direct(&session.user, &peer),
    };
    // A user who may no longer reach the peer can still open an existing direct group.
    let is_hidden = !session.reaches(peer).await? && session.member(group).await.is_err();
    if !exists(cluster_port, peer).await? || is_hidden {
        return Err(no_such_user());
    }
    let consent = consent_of(session.port(), peer, session.user).await?;
    if consent == Consent::Refused && session.member(group).await.is_err() {
        return Err(unwanted());
    }
    let first = commands::create_direct(peer, request.threads_apart || session.is_in_team());
    match create(session, group, request.client_msg_id.clone(), first).await {
        Err(fault) if fault.code == Code::AlreadyExists => Ok(created(group, 1)),
        reply => reply,
    }
}

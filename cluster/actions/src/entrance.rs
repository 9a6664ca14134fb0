//! What users may know of a group before they join it.

use folkmoot_chat::{invitation, may_invite};
use folkmoot_ports::{ClusterPort, member_of};
use folkmoot_replication::meta::creators::has_old_link_ended;
use folkmoot_wire::proto::{
    ApplicantValue, GroupKind, GroupValue, Invite, InvitesValue, MemberStatus, Role, Row, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId, bans};

use crate::access;
use crate::kinds::{self, UserRight};
use crate::rows::authority_of;

/// What a user sees of a group that they may join, or may ask to join.
#[derive(Debug, Clone)]
pub struct Entrance {
    pub group: GroupValue,
    /// Whether an admin must approve the user's request to join.
    pub approval: bool,
    /// The user is a member already.
    pub member: bool,
    /// The user has asked to join, and no admin has answered yet.
    pub asked: bool,
}

/// Reads a group for a user who wants to join. `secret` is the secret of an invitation link, or
/// empty if the user has no link.
///
/// # Errors
/// `not_found` if the user has no valid invitation and the group is not open, as for a group that
/// does not exist. `banned`, `dissolved`, or when the group or the creator of the invitation
/// cannot be reached.
pub async fn entrance(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    user: UserId,
    secret: &[u8],
) -> Result<Entrance, Fault> {
    let read = |key| cluster_port.row_at_home(group, key);
    let (value, invites, member, applicant) = futures_util::try_join!(
        read(RowKey::Group),
        read(RowKey::Invites),
        read(RowKey::Member(user)),
        read(RowKey::Applicant(user)),
    )?;
    let value: GroupValue = value.and_then(Row::content).ok_or(Code::NotFound)?;
    let invites = invites_of(invites);
    let mut invite = invitation(&invites, secret, &user, cluster_port.wall_ms());
    let asked = applicant.and_then(applicant_of).is_some();
    let status = bans::status_at(&authority_of(member.as_ref()), cluster_port.wall_ms());
    let member = member_of(member);
    if let Some(found) = invite.filter(|_| member.is_err() && !value.open)
        && !invite_holds(cluster_port, group, &value, found).await?
    {
        invite = None;
    }
    let may_know = member.is_ok() || value.open || invite.is_some() || asked;
    if value.kind() != GroupKind::Group || !may_know {
        return Err(Code::NotFound.into());
    }
    if status == MemberStatus::Banned {
        return Err(Code::Banned.into());
    }
    if value.dissolved {
        return Err(Code::Dissolved.into());
    }
    Ok(Entrance {
        approval: !value.open && invite.is_none_or(|invite| invite.approval),
        group: value,
        member: member.is_ok(),
        asked,
    })
}

/// Whether an invitation is still backed by its creator, who must have the right to make it now,
/// and must not have been disabled since. `value` is the group's own row.
///
/// # Errors
/// When the home of the group or of the creator does not answer.
pub async fn invite_holds(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    value: &GroupValue,
    invite: &Invite,
) -> Result<bool, Fault> {
    let Ok(by) = UserId::from_slice(&invite.by) else {
        return Ok(false);
    };
    let is_link = !invite.secret.is_empty();
    if is_link && has_old_link_ended(cluster_port.placement().state(), by, invite.made_ms) {
        return Ok(false);
    }
    let member = member_of(cluster_port.row_at_home(group, RowKey::Member(by)).await?);
    let role = member.map(|member| member.authority.unwrap_or_default().role);
    let may = role.is_ok_and(|role| match invite.accounts {
        true => role >= Role::Admin as i32,
        false => may_invite(value, role),
    });
    let placement = cluster_port.placement();
    let may = |person: &_| may && kinds::may(placement.state(), person, UserRight::Invite);
    access::is_link_valid(cluster_port, by, invite.made_ms, may).await
}

/// Whether an invitation that names the user admits them now.
///
/// # Errors
/// As [`entrance`].
pub async fn has_own_invitation(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    user: UserId,
) -> Result<bool, Fault> {
    let invites = invites_of(cluster_port.row(group, RowKey::Invites).await?);
    if invitation(&invites, &[], &user, cluster_port.wall_ms()).is_none() {
        return Ok(false);
    }
    Ok(!entrance(cluster_port, group, user, &[]).await?.approval)
}

/// Whether the user has asked to join, and an admin has answered with an invitation that names them.
///
/// # Errors
/// When the home of the group does not answer.
pub async fn is_accepted_by_invitation(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    user: UserId,
) -> Result<bool, Fault> {
    let read = |key| cluster_port.row_at_home(group, key);
    let asked = read(RowKey::Applicant(user)).await?.and_then(applicant_of);
    let invites = invites_of(read(RowKey::Invites).await?);
    let invite = asked.and(invitation(&invites, &[], &user, cluster_port.wall_ms()));
    let invite = invite.filter(|invite| !invite.approval);
    let Some(by) = invite.and_then(|invite| UserId::from_slice(&invite.by).ok()) else {
        return Ok(false);
    };
    let creator = member_of(read(RowKey::Member(by)).await?);
    Ok(creator
        .is_ok_and(|creator| creator.authority.unwrap_or_default().role >= Role::Admin as i32))
}

/// The invitations in this row.
#[must_use]
pub fn invites_of(row: Option<Row>) -> InvitesValue {
    row.and_then(Row::content).unwrap_or_default()
}

/// The applicant in this row, if no admin has answered yet.
#[must_use]
pub fn applicant_of(row: Row) -> Option<ApplicantValue> {
    match row.value {
        Some(row::Value::Applicant(value)) if value.waits => Some(value),
        _ => None,
    }
}

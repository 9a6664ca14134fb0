//! Accepts an applicant, a user who has asked to join a group. An admin can do so by answering the
//! request, by adding the user, or by inviting them.

use std::sync::Arc;

use folkmoot_actions::access::person_of;
use folkmoot_actions::kinds::{self, UserRight};
use folkmoot_actions::{applicant_of, is_accepted_by_invitation};
use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::{Invite, Role, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};

use super::answer::Reply;
use crate::session::send_queue::reply_to;
use crate::session::{Session, refuse_rejected};

pub(super) async fn is_admin(session: &Session, group: GroupId) -> Result<bool, Fault> {
    let authority = session.member(group).await?.authority.unwrap_or_default();
    Ok(authority.role >= Role::Admin as i32)
}

/// Whether adding `user` accepts their request to join: they are an applicant, and the session's
/// user is an admin. Returns false if a read fails, so that `user` gets no further rights.
pub(super) async fn accepts_applicant(session: &Session, group: GroupId, user: UserId) -> bool {
    let asked = session.port().row(group, RowKey::Applicant(user));
    asked.await.ok().flatten().and_then(applicant_of).is_some()
        && is_admin(session, group).await == Ok(true)
}

/// Whether the session's user has asked to join, and has an invitation that accepts them. Always
/// false for a user who has the right to join anyway, and so is no applicant.
pub(super) async fn is_invited(session: &Session, group: GroupId) -> Result<bool, Fault> {
    Ok(!session.may(UserRight::Join).await?
        && is_accepted_by_invitation(session.port(), group, session.user).await?)
}

/// Proposes the join of an applicant. If their account still has the kind `APPLICANT`, gives it the
/// kind and the expiry time of `link`, or without one those of the link with which they have asked.
pub(super) async fn accept(
    session: &Session,
    group: GroupId,
    user: UserId,
    join: command::Op,
    link: Option<Invite>,
) -> Reply {
    // Read the kind before the join, so that the request to join stays open while the user's home
    // is unreachable.
    let admit = admission(session.port(), group, user, link).await?;
    let cluster_port = Arc::clone(&session.core.cluster_port);
    // In its own task: a guest who closes the session after the join must still get an expiry time.
    let accepted = tokio::spawn(async move {
        let sent = reply_to(cluster_port.propose(group, join).await?)?;
        // Change the kind after the join: a user whom the group has refused stays an applicant.
        if let Some(op) = admit {
            refuse_rejected(cluster_port.propose(user.self_group(), op).await?)?;
        }
        Ok::<_, Fault>(sent)
    });
    accepted.await.map_err(|_| Fault::from(Code::Internal))?
}

/// The command that ends the user's time as an applicant. `None` if the user has another kind, or
/// if another admin has answered their request meanwhile.
async fn admission(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    user: UserId,
    link: Option<Invite>,
) -> Result<Option<command::Op>, Fault> {
    if !kinds::are_in_use(cluster_port.placement().state()) {
        return Ok(None);
    }
    let person = cluster_port.row_at_home(user.self_group(), RowKey::Person);
    if person_of(person.await?).kind != kinds::APPLICANT {
        return Ok(None);
    }
    let account = match link {
        Some(link) => Some((link.account_kind, link.account_until_ms)),
        None => {
            let row = cluster_port.row_at_home(group, RowKey::Applicant(user));
            let request = row.await?.and_then(applicant_of);
            request.map(|request| (request.account_kind, request.account_until_ms))
        }
    };
    let admit = account.map(|(kind, until_ms)| kinds::admit(cluster_port, user, kind, until_ms));
    admit.transpose()
}

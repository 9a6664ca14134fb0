//! Accepts an applicant, a user who has asked to join a group. An admin can do so by answering the
//! request, by adding the user, or by inviting them.

use folkmoot_actions::access::person_of;
use folkmoot_actions::kinds::{self, UserRight};
use folkmoot_actions::{applicant_of, is_accepted_by_invitation};
use folkmoot_wire::proto::{Role, command, server_frame};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, UserId};

use crate::session::Session;
use crate::session::send_queue::reply_to;

pub(super) async fn is_admin(session: &Session, group: GroupId) -> Result<bool, Fault> {
    let authority = session.member(group).await?.authority.unwrap_or_default();
    Ok(authority.role >= Role::Admin as i32)
}

/// Whether adding `user` accepts their request to join: they are an applicant, and the session's
/// user is an admin. Returns false if a read fails, so that `user` gets no further rights.
pub(super) async fn is_answer(session: &Session, group: GroupId, user: UserId) -> bool {
    let asked = session
        .core
        .cluster_port
        .row(group, RowKey::Applicant(user));
    asked.await.ok().flatten().and_then(applicant_of).is_some()
        && is_admin(session, group).await == Ok(true)
}

/// Whether the session's user has asked to join, and has an invitation that accepts them. Always
/// false for a user who has the right to join anyway, and so is no applicant.
pub(super) async fn is_invited(session: &Session, group: GroupId) -> Result<bool, Fault> {
    Ok(!session.may(UserRight::Join).await?
        && is_accepted_by_invitation(&*session.core.cluster_port, group, session.user).await?)
}

/// Proposes the join of an applicant. If their account still has the kind `APPLICANT`, gives it the
/// default kind.
pub(super) async fn accept(
    session: &Session,
    group: GroupId,
    user: UserId,
    join: command::Op,
) -> Result<server_frame::Body, Fault> {
    let (cluster_port, own) = (&*session.core.cluster_port, user.self_group());
    // Read the kind before the join, so that the request to join stays open while the user's home
    // is unreachable.
    let waits = kinds::are_in_use(cluster_port.placement().state())
        && person_of(cluster_port.row_at_home(own, RowKey::Person).await?).kind == kinds::APPLICANT;
    let sent = reply_to(cluster_port.propose(group, join).await?)?;
    // Change the kind after the join: a user whom the group has refused must not become a
    // colleague.
    if waits {
        let op = kinds::change(cluster_port, user, Some(String::new()), None)?;
        session.change(own, op).await?;
    }
    Ok(sent)
}

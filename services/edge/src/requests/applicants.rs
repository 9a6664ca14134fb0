//! An admin accepts a user who has asked to join: with an answer, by adding them, or by inviting them.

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

/// Whether this session answers a request by adding the user. Without an answer it does not: the user
/// then gets no further rights.
pub(super) async fn is_answer(session: &Session, group: GroupId, user: UserId) -> bool {
    let asked = session
        .core
        .cluster_port
        .row(group, RowKey::Applicant(user));
    asked.await.ok().flatten().and_then(applicant_of).is_some()
        && is_admin(session, group).await == Ok(true)
}

/// Whether the user of this session becomes accepted by joining. Who may join anyway is no applicant.
pub(super) async fn is_invited(session: &Session, group: GroupId) -> Result<bool, Fault> {
    Ok(!session.may(UserRight::Join).await?
        && is_accepted_by_invitation(&*session.core.cluster_port, group, session.user).await?)
}

/// Proposes the join of an applicant, and gives the default kind to an account that has waited for it.
pub(super) async fn accept(
    session: &Session,
    group: GroupId,
    user: UserId,
    join: command::Op,
) -> Result<server_frame::Body, Fault> {
    let (cluster_port, own) = (&*session.core.cluster_port, user.self_group());
    // First, so that the request stays open while the user's home is unreachable.
    let waits = kinds::are_in_use(cluster_port.placement().state())
        && person_of(cluster_port.row_at_home(own, RowKey::Person).await?).kind == kinds::APPLICANT;
    let sent = reply_to(cluster_port.propose(group, join).await?)?;
    // Last: a user whom the group has refused must not become a colleague.
    if waits {
        let op = kinds::change(cluster_port, user, Some(String::new()), None)?;
        session.change(own, op).await?;
    }
    Ok(sent)
}

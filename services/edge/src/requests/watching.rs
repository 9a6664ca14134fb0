//! The requests that visitors and tokens from the admin API may send, and the application's keys of groups.

use folkmoot_actions::kinds::UserRight;
use folkmoot_actions::watching::not_in_token;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{FindGroup, FoundGroup, server_frame};
use folkmoot_wire::watching::check_group_key;
use folkmoot_wire::{Code, Fault, GroupId};

use crate::auth::may_hold_secrets;
use crate::session::Session;

/// Refuses each request of a visitor that is not listed here. The handlers check its group with
/// [`Session::viewer`].
pub(super) fn admit(session: &Session, request: &Request) -> Result<(), Fault> {
    let is_for_visitors = matches!(
        request,
        Request::Activate(_)
            | Request::Deactivate(_)
            | Request::FindGroup(_)
            | Request::GetGroup(_)
            | Request::GetSettings(_)
            | Request::GetProfile(_)
            | Request::History(_)
            | Request::GetMessages(_)
            | Request::GetResponses(_)
            | Request::GetPeople(_)
            | Request::GetStreamText(_)
            | Request::SendSignal(_)
            | Request::FindEdges(_)
            | Request::SetAway(_)
            | Request::Ping(_)
            | Request::Goodbye(_)
    );
    if session.recipient.is_visitor && !is_for_visitors {
        let detail = "this token only lets a visitor watch groups: use the token of a user";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    // These would go on working as the user's after the creator of the token has left.
    let creates_secret = match request {
        Request::CreateWebhook(_) => true,
        Request::ChangeInvite(invite) => !invite.withdraw && !invite.secret.is_empty(),
        _ => false,
    };
    if creates_secret && !may_hold_secrets(&*session.core.cluster_port, &session.token_creator) {
        let detail = "a token that an owner or an API key has asked for, or that a node of an earlier release has signed, cannot create webhooks or links: sign in again as the user, or use a token from your application or a node's machine";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    Ok(())
}

/// The answer is the same for a key without a group, and for a group that the user may not know.
pub(super) async fn find_group(
    session: &Session,
    request: &FindGroup,
) -> Result<server_frame::Body, Fault> {
    check_group_key(&request.key)?;
    let found = session.core.group_by_key(&request.key).await?;
    if let Some(visitor) = &session.visitor {
        let has_id = found.is_some_and(|group| visitor.groups.contains(&group));
        if !has_id && !visitor.keys.contains(&request.key) {
            return Err(not_in_token());
        }
    }
    let group = found.ok_or(Code::NotFound)?;
    match check_may_know(session, group).await {
        Ok(()) => Ok(server_frame::Body::FoundGroup(FoundGroup {
            group: group.to_bytes(),
        })),
        Err(fault) if fault.code.temporary() => Err(fault),
        Err(_) => Err(Code::NotFound.into()),
    }
}

/// A visitor may know a group that admits watchers, and a user one that they are in or could enter.
async fn check_may_know(session: &Session, group: GroupId) -> Result<(), Fault> {
    let core = &session.core;
    let value = core.shared_value(group, false).await?;
    if session.recipient.is_visitor {
        // The nearest copy may be behind.
        return match value.admits_watchers()
            || core.shared_value(group, true).await?.admits_watchers()
        {
            true => Ok(()),
            false => Err(Code::NotFound.into()),
        };
    }
    let is_open = value.open && !value.dissolved && session.may(UserRight::Join).await?;
    if is_open || session.member(group).await.is_ok() {
        return Ok(());
    }
    session.entrance(group, &[]).await.map(drop)
}

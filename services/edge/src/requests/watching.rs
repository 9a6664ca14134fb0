//! Restricts the requests of visitors and of tokens from the admin API, and finds groups by the
//! keys that the application gave them.

use folkmoot_actions::kinds::UserRight;
use folkmoot_actions::watching::not_in_token;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{FindGroup, FoundGroup};
use folkmoot_wire::watching::check_group_key;
use folkmoot_wire::{Code, Fault, GroupId};

use super::answer::Reply;
use crate::auth::may_hold_secrets;
use crate::session::Session;

/// Refuses a visitor's request unless it is listed here. The handlers check the request's group
/// with [`Session::viewer`]. Also refuses new webhooks and links if the token may not hold secrets.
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
    // Webhooks and links would keep working in the user's name after the creator of the token has
    // left.
    let creates_secret = match request {
        Request::CreateWebhook(_) => true,
        Request::ChangeInvite(invite) => !invite.withdraw && !invite.secret.is_empty(),
        _ => false,
    };
    if creates_secret && !may_hold_secrets(session.port(), &session.token_creator) {
        let detail = "a token that an owner or an API key has asked for, or that a node of an earlier release has signed, cannot create webhooks or links: sign in again as the user, or use a token from your application or a node's machine";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    Ok(())
}

/// Finds a group by the application's key. The response is the same for an unknown key as for a
/// group that the user may not know of.
pub(super) async fn find_group(session: &Session, request: &FindGroup) -> Reply {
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
        Ok(()) => Ok(Body::FoundGroup(FoundGroup {
            group: group.to_bytes(),
        })),
        Err(fault) if fault.code.temporary() => Err(fault),
        Err(_) => Err(Code::NotFound.into()),
    }
}

/// Checks that the session may learn that the group exists. A visitor may if the group admits
/// watchers. A user may if they are a member or could join.
async fn check_may_know(session: &Session, group: GroupId) -> Result<(), Fault> {
    let core = &session.core;
    let value = core.shared_value(group, false).await?;
    if session.recipient.is_visitor {
        // The nearest replica may lag, so ask the home before refusing.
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

//! The request handlers, by subject.

pub(crate) mod activation;
mod arguments;
mod bots;
mod changed_since;
mod commands;
pub(crate) mod contacts;
mod create;
mod cursors;
mod digest;
pub(crate) mod edges;
mod files;
pub(crate) mod groups;
pub(crate) mod history;
mod invites;
mod last_messages;
mod meetings;
mod members;
mod messages;
mod packets;
pub(crate) mod people;
mod polls;
mod presence;
mod private;
mod profile;
mod push;
mod receipts;
mod responses;
pub(crate) mod send;
pub(crate) mod settings;

use std::sync::Arc;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Ok as Done, Outcome, outcome, server_frame};
use folkmoot_wire::{Code, Fault};

use crate::session::Session;

/// Handles a request whose order relative to other requests does not matter.
pub(crate) async fn answer(
    session: &Arc<Session>,
    request: Request,
) -> Result<server_frame::Body, Fault> {
    match request {
        Request::MarkRead(request) => cursors::mark_read(session, &request).await,
        Request::GetCursors(request) => cursors::get_cursors(session, &request).await,
        Request::GetMembers(request) => members::get_members(session, &request).await,
        Request::GetReceipts(request) => receipts::get_receipts(session, &request).await,
        Request::GetReaders(request) => receipts::get_readers(session, &request).await,
        Request::WatchPresence(request) => presence::watch(session, &request).await,
        Request::Typing(request) => presence::typing(session, &request).await,
        Request::CreateGroup(request) => create::create_group(session, request).await,
        Request::OpenDirect(request) => create::open_direct(session, &request).await,
        Request::GetGroup(request) => groups::get_group(session, &request.group).await,
        Request::ListGroups(request) => groups::list_groups(session, &request).await,
        Request::GetUnread(request) => groups::get_unread(session, &request).await,
        Request::GetProfile(request) => profile::get_profile(session, &request.group).await,
        Request::UpdateSelf(request) => profile::update_self(session, request).await,
        Request::GetSettings(request) => settings::get_settings(session, &request.group).await,
        Request::FindEdges(request) => Ok(edges::find_edges(session, &request)),
        Request::DigestRows(request) => digest::digest_rows(session, &request.group).await,
        Request::ReactTo(request) => responses::react(session, request).await,
        Request::VoteIn(request) => polls::vote(session, request).await,
        Request::EndPoll(request) => polls::end(session, &request).await,
        Request::SendPacket(request) => packets::send(session, request).await,
        Request::TakeShare(request) => packets::take(session, &request).await,
        Request::GetBalance(_) => packets::balance(session).await,
        Request::GetResponses(request) => responses::get_responses(session, &request).await,
        Request::GetReactors(request) => responses::get_reactors(session, &request).await,
        Request::GetMessages(request) => messages::get_messages(session, request).await,
        Request::GetPeople(request) => people::get_people(session, &request).await,
        Request::FindUser(request) => people::find_user(session, &request).await,
        Request::SetCard(request) => people::set_card(session, request).await,
        Request::UpdateContact(request) => contacts::update(session, request).await,
        Request::PreviewGroup(request) => invites::preview(session, &request).await,
        Request::JoinBy(request) => invites::join(session, request).await,
        Request::ChangeInvite(request) => invites::change(session, request).await,
        Request::GetInvites(request) => invites::list(session, &request).await,
        Request::AnswerApplicant(request) => invites::answer(session, request).await,
        Request::GetContacts(request) => contacts::get_contacts(session, &request).await,
        Request::Meet(request) => meetings::meet(session, &request).await,
        Request::EnterMeeting(request) => meetings::enter(session, &request).await,
        Request::LeaveMeeting(request) => meetings::leave(session, &request).await,
        Request::UpdateOwn(request) => private::update(session, request).await,
        Request::GetOwn(request) => private::get(session, &request).await,
        Request::TellMember(request) => private::tell(session, request).await,
        Request::GetPush(_) => push::get(session).await,
        Request::SetPush(request) => push::set(session, request).await,
        Request::GetBots(request) => bots::get(session, &request).await,
        Request::CreateWebhook(request) => bots::create_webhook(session, request).await,
        Request::RevokeWebhook(request) => bots::revoke_webhook(session, request).await,
        // The reader of the connection handles these.
        Request::Hello(_)
        | Request::Ping(_)
        | Request::Send(_)
        | Request::Activate(_)
        | Request::Deactivate(_)
        | Request::UpdateProfile(_)
        | Request::ChangeSettings(_)
        | Request::History(_)
        | Request::Goodbye(_) => Err(Code::UnknownRequest.into()),
    }
}

/// The answer to a request that changes rows and makes no entry.
fn ok_or_refusal(outcome: Outcome) -> Result<server_frame::Body, Fault> {
    match outcome.result {
        Some(outcome::Result::Rejected(rejected)) => {
            let code = Code::from_u32(rejected.code).unwrap_or(Code::Internal);
            let fault = Fault::new(code, rejected.detail);
            Err(fault.retry_after(rejected.retry_after_ms))
        }
        _ => Ok(server_frame::Body::Ok(Done {})),
    }
}

//! Checks a request against the operator's moderation rules before its handler runs.

use folkmoot_ports::moderation::ModerationService;
use folkmoot_wire::content_types::ContentType;
use folkmoot_wire::error::Reason;
use folkmoot_wire::proto::Kind;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::{Fault, GroupId, limits};

use super::arguments::too_many;
use crate::overload::newcomer::Newcomer;
use crate::session::Session;
use crate::withheld::is_encrypted;

/// Applies the rate limit for new users. Also applies the word lists to texts that do not become an
/// entry.
pub(super) async fn admit(
    session: &Session,
    moderation: &dyn ModerationService,
    request: &Request,
) -> Result<(), Fault> {
    // Check the rate first: few users exceed it, so few wait for their home to say whether they are
    // new.
    if is_post(request)
        && moderation.new_user_ms() > 0
        && let Err(wait) = session.quota.newcomer(Newcomer::may_post)
        && Box::pin(session.is_new()).await
    {
        let detail = Reason::NEW_USER_MESSAGES.with(limits::words::NEW_USER_MESSAGES);
        return Err(too_many(&detail, wait));
    }
    let Some((group, mut texts)) = texts(request) else {
        return Ok(());
    };
    // Skip the user's current name, which clients repeat when they join or change another setting.
    texts.retain(|text| *text != session.recipient.name.lock().as_str());
    moderation
        .admit_texts(session.user, GroupId::from_slice(group).ok(), &texts)
        .await
}

/// Whether a request counts towards the message limit for new users.
fn is_post(request: &Request) -> bool {
    match request {
        Request::Send(send) => matches!(send.kind(), Kind::Message | Kind::Action | Kind::Notice),
        other => matches!(
            other,
            Request::Schedule(_)
                | Request::SendPacket(_)
                | Request::StartCall(_)
                | Request::TellMember(_)
        ),
    }
}

/// Returns the group and the texts that the word lists check when an item of this type is created
/// with this name. `None`: the item is checked elsewhere.
fn name_of<'a>(
    content_type: ContentType,
    group: &'a [u8],
    name: &'a str,
) -> Option<(&'a [u8], Vec<&'a str>)> {
    match content_type {
        // The posts of a webhook are checked separately, as messages.
        ContentType::Sticker | ContentType::Emoji | ContentType::WebhookPost => {
            Some((group, vec![name]))
        }
        // These types are checked with their commands. For a note, only the message that announces
        // it is checked.
        ContentType::Message
        | ContentType::Scheduled
        | ContentType::GroupProfile
        | ContentType::Note => None,
    }
}

/// Returns the group of a request, which may be empty, and its texts that other people see. `None`
/// if there is nothing to check here. There is no default arm, so that the compiler forces a
/// decision for each new request.
#[allow(clippy::match_same_arms, reason = "each arm has its own reason")]
fn texts(request: &Request) -> Option<(&[u8], Vec<&str>)> {
    match request {
        Request::SetCard(card) => Some((&[], vec![&card.name])),
        Request::UpdateDetails(details) => Some((&[], vec![details.status()])),
        Request::UpdateContact(contact) => Some((&[], vec![&contact.text])),
        Request::JoinBy(join) => Some((&join.group, vec![&join.nick, &join.reason])),
        Request::AddSticker(add) => {
            let sticker = add.sticker.as_ref()?;
            name_of(ContentType::of_sticker(sticker), &add.group, &sticker.name)
        }
        Request::ReactTo(react) if react.remove || is_encrypted(&react.group) => None,
        Request::ReactTo(react) => Some((&react.group, vec![&react.emoji])),
        Request::TellMember(tell) => Some((&tell.group, vec![&tell.text])),
        Request::CreateWebhook(webhook) => {
            name_of(ContentType::WebhookPost, &webhook.group, &webhook.name)
        }
        // These requests are checked with their commands, so that a retry gets the same response.
        Request::Send(_)
        | Request::CreateGroup(_)
        | Request::SendPacket(_)
        | Request::Schedule(_)
        | Request::EditScheduled(_)
        | Request::ChangeSettings(_)
        | Request::SetGroupData(_) => None,
        // The handler applies the word lists itself, after its rate limit.
        Request::SendSignal(_) => None,
        // The edge screens the whole text so far, because a word can be split between two pieces.
        Request::AppendPiece(_) => None,
        // Changes to documents contain no whole words, and texts for moderators may quote blocked
        // words.
        Request::UpdateProfile(_)
        | Request::WriteNote(_)
        | Request::SendReport(_)
        | Request::AnswerNotice(_) => None,
        // These requests have no text that other people read.
        Request::OpenDirect(_)
        | Request::GetGroup(_)
        | Request::FindGroup(_)
        | Request::ListGroups(_)
        | Request::GetUnread(_)
        | Request::GetProfile(_)
        | Request::GetSettings(_)
        | Request::DigestRows(_)
        | Request::GetMembers(_)
        | Request::GetBan(_)
        | Request::UpdateSelf(_)
        | Request::WatchPresence(_)
        | Request::Typing(_)
        | Request::MarkRead(_)
        | Request::GetCursors(_)
        | Request::GetReceipts(_)
        | Request::GetReaders(_)
        | Request::MarkThread(_)
        | Request::MarkMentions(_)
        | Request::GetInbox(_)
        | Request::GetMessages(_)
        | Request::PreviewLink(_)
        | Request::Search(_)
        | Request::GetResponses(_)
        | Request::GetReactors(_)
        | Request::VoteIn(_)
        | Request::EndPoll(_)
        | Request::GetStreamText(_)
        | Request::StopStream(_)
        | Request::GetNotes(_)
        | Request::GetNote(_)
        | Request::DeleteNote(_)
        | Request::GetStickers(_)
        | Request::RemoveSticker(_)
        | Request::GetScheduled(_)
        | Request::Reschedule(_)
        | Request::TakeShare(_)
        | Request::GetBalance(_)
        | Request::StartCall(_)
        | Request::AnswerRing(_)
        | Request::JoinCall(_)
        | Request::LeaveCall(_)
        | Request::GetCall(_)
        | Request::GetPeople(_)
        | Request::GetDetails(_)
        | Request::FindUser(_)
        | Request::GetDirectory(_)
        | Request::GetContacts(_)
        | Request::PreviewGroup(_)
        | Request::ChangeInvite(_)
        | Request::GetInvites(_)
        | Request::AnswerApplicant(_)
        | Request::Meet(_)
        | Request::EnterMeeting(_)
        | Request::LeaveMeeting(_)
        | Request::UpdateOwn(_)
        | Request::GetOwn(_)
        | Request::GetPush(_)
        | Request::SetPush(_)
        | Request::GetBots(_)
        | Request::RevokeWebhook(_)
        | Request::Rekey(_)
        | Request::GetGroupKeys(_)
        | Request::GetKeyCopies(_)
        | Request::GiveUpLeaves(_)
        | Request::GetDevices(_)
        | Request::GetOwnKeys(_)
        | Request::SetDevices(_)
        | Request::ReportUnreadable(_)
        | Request::FindEdges(_)
        | Request::Activate(_)
        | Request::Deactivate(_)
        | Request::History(_)
        | Request::Ping(_)
        | Request::SetAway(_)
        | Request::Hello(_)
        | Request::Goodbye(_) => None,
    }
}

//! What each request takes of the limits of its user.

use folkmoot_wire::limits;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Kind, Send};
use prost::Message;

/// The cost of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Cost {
    /// The work of the voters, in small messages.
    pub(super) sends: u32,
    /// The bytes that stay on their disks.
    pub(super) bytes: usize,
}

impl Cost {
    /// The request needs no commit of its own.
    pub(super) const FREE: Self = Self::replacing(0);

    /// The request replaces something that is already stored.
    const fn replacing(sends: u32) -> Self {
        Self { sends, bytes: 0 }
    }

    /// The request adds an entry or a row of about its own size.
    fn adding(sends: u32, request: &impl Message) -> Self {
        let bytes = limits::STORED_BYTES + request.encoded_len();
        Self { sends, bytes }
    }
}

/// The cost of a request. The list has no default, so that a new request needs a decision.
pub(super) fn cost(request: &Request) -> Cost {
    match request {
        Request::Send(send) => Cost::adding(sends_of(send), send),
        Request::UpdateProfile(update) => Cost::adding(limits::PROFILE_SENDS, update),
        Request::ChangeSettings(change) => Cost::adding(limits::PROFILE_SENDS, change),
        Request::CreateGroup(create) => Cost::adding(limits::CREATE_SENDS, create),
        Request::EnterMeeting(enter) => Cost::adding(limits::CREATE_SENDS, enter),
        Request::OpenDirect(open) => Cost::adding(1, open),
        Request::ReactTo(react) => Cost::adding(1, react),
        Request::VoteIn(vote) => Cost::adding(1, vote),
        Request::SendPacket(packet) => Cost::adding(1, packet),
        Request::TakeShare(take) => Cost::adding(1, take),
        Request::JoinBy(join) => Cost::adding(1, join),
        Request::AnswerApplicant(answer) => Cost::adding(1, answer),
        Request::UpdateOwn(update) => {
            let bytes = update.draft.as_ref().map_or(0, String::len);
            Cost::replacing(1 + (bytes / limits::SEND_BYTES) as u32)
        }
        // These have limits of their own for what they store.
        Request::EndPoll(_)
        | Request::SetCard(_)
        | Request::UpdateSelf(_)
        | Request::UpdateContact(_)
        | Request::TellMember(_)
        | Request::ChangeInvite(_)
        | Request::SetPush(_)
        | Request::CreateWebhook(_)
        | Request::RevokeWebhook(_) => Cost::replacing(1),
        // The edge commits the cursors of all its users together.
        Request::MarkRead(_)
        | Request::Hello(_)
        | Request::Ping(_)
        | Request::Goodbye(_)
        | Request::Activate(_)
        | Request::Deactivate(_)
        | Request::History(_)
        | Request::GetCursors(_)
        | Request::GetMembers(_)
        | Request::GetGroup(_)
        | Request::ListGroups(_)
        | Request::GetProfile(_)
        | Request::DigestRows(_)
        | Request::GetUnread(_)
        | Request::GetReceipts(_)
        | Request::GetReaders(_)
        | Request::WatchPresence(_)
        | Request::Typing(_)
        | Request::FindEdges(_)
        | Request::GetResponses(_)
        | Request::GetReactors(_)
        | Request::GetMessages(_)
        | Request::GetPeople(_)
        | Request::FindUser(_)
        | Request::GetSettings(_)
        | Request::GetBalance(_)
        | Request::GetContacts(_)
        | Request::GetOwn(_)
        | Request::PreviewGroup(_)
        | Request::GetInvites(_)
        | Request::Meet(_)
        | Request::LeaveMeeting(_)
        | Request::GetPush(_)
        | Request::GetBots(_) => Cost::FREE,
    }
}

/// All voters receive the bytes of a message, and the home stores each mention. A change of the
/// profile costs as much as with a request of its own.
fn sends_of(send: &Send) -> u32 {
    let cost = 1 + send.body.len() / limits::SEND_BYTES + send.mentions.len();
    let least = match send.kind() {
        Kind::Profile => limits::PROFILE_SENDS,
        _ => 1,
    };
    u32::try_from(cost).unwrap_or(u32::MAX).max(least)
}

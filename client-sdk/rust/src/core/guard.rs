//! Keeps the plain text of encrypted conversations from reaching nodes, whose refusal would come
//! too late. The engine passes each request and each message through here. A new request or kind of
//! entry does not compile until it has a `match` arm.

#[cfg(test)]
mod tests;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    Attachment, Content, EditScheduled, Kind, Schedule, Send, SettingsChange,
};
use folkmoot_wire::{Code, Fault, GroupId};
use prost::Message;

/// Refuses a request that would reveal plain content of an encrypted conversation to a node.
pub(crate) fn check(request: &Request) -> Result<(), Fault> {
    let (group, what) = match request {
        Request::Send(send) => return check_send(send),
        Request::ReactTo(r) => (&r.group, "plain reactions"),
        Request::VoteIn(r) => (&r.group, "plain votes"),
        Request::UpdateOwn(r) if r.draft.as_ref().is_some_and(|draft| !draft.is_empty()) => {
            (&r.group, "plain drafts")
        }
        Request::ChangeSettings(r) if r.change.as_ref().is_some_and(has_text) => {
            (&r.group, "topic and no announcement")
        }
        Request::ChangeSettings(r) => {
            return check_file(r.change.as_ref().and_then(|change| change.picture.as_ref()));
        }
        Request::UpdateDetails(r) => return check_file(r.picture.as_ref()),
        Request::GetReactors(r) if !r.emoji.is_empty() => (&r.group, "plain reactions"),
        Request::UpdateProfile(r) => (&r.group, "profile document"),
        Request::Search(r) => (&r.group, "search on the server"),
        Request::SendPacket(r) => (&r.group, "red packets"),
        Request::TellMember(r) => (&r.group, "private notices"),
        Request::CreateWebhook(r) => (&r.group, "webhooks"),
        Request::WriteNote(r) => (&r.group, "notes"),
        Request::AddSticker(r) => (&r.group, "stickers"),
        Request::SendSignal(r) => (&r.group, "signals"),
        Request::AppendPiece(r) => (&r.group, "streamed messages"),
        Request::Schedule(Schedule { group, message })
        | Request::EditScheduled(EditScheduled { group, message }) => {
            message
                .iter()
                .try_for_each(|message| check_files(&message.body))?;
            (group, "scheduled messages")
        }
        // These requests contain only what nodes see anyway, or what a user shows to moderators.
        Request::Hello(_)
        | Request::Ping(_)
        | Request::StartCall(_)
        | Request::AnswerRing(_)
        | Request::JoinCall(_)
        | Request::LeaveCall(_)
        | Request::GetCall(_)
        | Request::GetStreamText(_)
        | Request::StopStream(_)
        | Request::FindGroup(_)
        | Request::Activate(_)
        | Request::Deactivate(_)
        | Request::History(_)
        | Request::MarkRead(_)
        | Request::GetCursors(_)
        | Request::GetMembers(_)
        | Request::CreateGroup(_)
        | Request::GetGroup(_)
        | Request::ListGroups(_)
        | Request::GetProfile(_)
        | Request::Goodbye(_)
        | Request::OpenDirect(_)
        | Request::UpdateSelf(_)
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
        | Request::PreviewLink(_)
        | Request::GetPeople(_)
        | Request::FindUser(_)
        | Request::SetCard(_)
        | Request::EndPoll(_)
        | Request::GetSettings(_)
        | Request::SetGroupData(_)
        | Request::GetDetails(_)
        | Request::TakeShare(_)
        | Request::GetBalance(_)
        | Request::UpdateContact(_)
        | Request::GetContacts(_)
        | Request::UpdateOwn(_)
        | Request::GetOwn(_)
        | Request::PreviewGroup(_)
        | Request::JoinBy(_)
        | Request::ChangeInvite(_)
        | Request::GetInvites(_)
        | Request::AnswerApplicant(_)
        | Request::Meet(_)
        | Request::EnterMeeting(_)
        | Request::LeaveMeeting(_)
        | Request::GetPush(_)
        | Request::SetPush(_)
        | Request::GetBots(_)
        | Request::RevokeWebhook(_)
        | Request::GetNotes(_)
        | Request::GetNote(_)
        | Request::DeleteNote(_)
        | Request::GetStickers(_)
        | Request::RemoveSticker(_)
        | Request::GetScheduled(_)
        | Request::Reschedule(_)
        | Request::SetAway(_)
        | Request::MarkThread(_)
        | Request::MarkMentions(_)
        | Request::GetInbox(_)
        | Request::GetDirectory(_)
        | Request::GetBan(_)
        | Request::SendReport(_)
        | Request::AnswerNotice(_)
        | Request::Rekey(_)
        | Request::GetGroupKeys(_)
        | Request::GetKeyCopies(_)
        | Request::GiveUpLeaves(_)
        | Request::GetDevices(_)
        | Request::GetOwnKeys(_)
        | Request::SetDevices(_)
        | Request::ReportUnreadable(_) => return Ok(()),
    };
    refuse_if_encrypted(group, what)
}

/// Refuses an entry that would be sent unencrypted, if it would reveal content of an encrypted
/// conversation.
pub(crate) fn check_send(send: &Send) -> Result<(), Fault> {
    let what = match send.kind() {
        Kind::Recall | Kind::Leave | Kind::Unban | Kind::Dissolve if send.body.is_empty() => {
            return Ok(());
        }
        Kind::Join | Kind::Rename | Kind::Role | Kind::Mute | Kind::Ban | Kind::Slow => {
            return Ok(());
        }
        Kind::Message | Kind::Action | Kind::Edit => "plain messages",
        Kind::Notice => "notices",
        Kind::Profile => "profile document",
        Kind::Recall
        | Kind::Leave
        | Kind::Unban
        | Kind::Dissolve
        | Kind::Create
        | Kind::Listed
        | Kind::Rekey
        | Kind::Unspecified => "such entries",
    };
    refuse_if_encrypted(&send.group, what)
}

fn has_text(change: &SettingsChange) -> bool {
    change.topic.is_some() || change.announcement.is_some()
}

/// Refuses a plain body that contains the key of a file, in any conversation.
pub(crate) fn check_files(body: &[u8]) -> Result<(), Fault> {
    // Search for the protobuf tags of `key` and `thumbnail_key` first, so that other messages need
    // no decoding.
    if !body
        .windows(2)
        .any(|tag| matches!(tag, [0xa2 | 0xb2, 0x0b]))
    {
        return Ok(());
    }
    let files = Content::decode(body).unwrap_or_default().attachments;
    files.iter().try_for_each(|file| check_file(Some(file)))
}

fn check_file(file: Option<&Attachment>) -> Result<(), Fault> {
    if file.is_some_and(|file| !file.key.is_empty() || !file.thumbnail_key.is_empty()) {
        let detail = "nodes would learn the key of this file, so nothing was sent: forward its message, or upload it again (a picture with `Upload::group_picture`)";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    Ok(())
}

/// Fails if `group` is encrypted. `what` names the unsupported feature in the error.
pub(crate) fn refuse_if_encrypted(group: &[u8], what: &str) -> Result<(), Fault> {
    if GroupId::from_slice(group).is_ok_and(|group| group.is_encrypted()) {
        let detail = format!("an encrypted conversation has no {what}: nothing was sent");
        return Err(Fault::new(Code::Forbidden, detail));
    }
    Ok(())
}

//! Checks the form of what members send into encrypted conversations.

use folkmoot_chat::has_profile_text;
use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Cipher, EncryptedParts, Kind, Send, SettingsChange};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, limits};

use super::arguments::{check_count, invalid};
use super::polls;
use crate::withheld::is_encrypted;

/// Minimum length of an encrypted reaction, in bytes: the size of its authentication tag.
const REACTION_MIN: usize = 16;

/// In an encrypted conversation, refuses requests for features whose text nodes could read. The
/// cluster refuses them too, but by then a word list or the moderation webhook would have seen the
/// text.
pub(super) fn refuse_plain(request: &Request) -> Result<(), Fault> {
    let has_text =
        |change: &SettingsChange| !(change.topic().is_empty() && change.announcement().is_empty());
    let (group, what) = match request {
        Request::Schedule(schedule) => (&schedule.group, "scheduled messages"),
        Request::EditScheduled(edit) => (&edit.group, "scheduled messages"),
        Request::WriteNote(write) => (&write.group, "notes"),
        Request::SendSignal(signal) => (&signal.group, "signals"),
        Request::AddSticker(add) => (&add.group, "stickers"),
        Request::SendPacket(packet) => (&packet.group, "red packets"),
        Request::TellMember(tell) => (&tell.group, "private notices"),
        Request::Send(send) if send.streaming != 0 => (&send.group, "streamed messages"),
        Request::AppendPiece(piece) => (&piece.group, "streamed messages"),
        Request::UpdateProfile(update) => (&update.group, "profile that clients edit"),
        Request::ChangeSettings(settings) if settings.change.as_ref().is_some_and(has_text) => {
            (&settings.group, "topic and no announcement")
        }
        Request::Send(send) if send.kind() == Kind::Profile && has_profile_text(&send.body) => {
            (&send.group, "topic and no announcement")
        }
        _ => return Ok(()),
    };
    let detail = || format!("encrypted conversations have no {what}");
    (!is_encrypted(group)).ok_or_else(|| Fault::new(Code::Forbidden, detail()))
}

/// Whether this is a message, an action or an edit of an encrypted conversation.
pub(super) fn is_message(group: GroupId, send: &Send) -> bool {
    group.is_encrypted() && matches!(send.kind(), Kind::Message | Kind::Action | Kind::Edit)
}

/// Checks the fields of a `Send` that concern encryption. They describe the content, which nodes
/// cannot read.
pub(super) fn check_send(group: GroupId, send: &Send) -> Result<(), Fault> {
    let is_plain = send.cipher() == Cipher::None;
    if !is_message(group, send) {
        if send.key > 0 || !send.files.is_empty() || send.poll.is_some() {
            return Err(invalid(
                "key, files, poll: only for messages in encrypted conversations",
            ));
        }
        if group.is_encrypted() && (!is_plain || send.kind() == Kind::Notice) {
            let detail = "an encrypted conversation has no notices, and encrypts only messages";
            return Err(Fault::new(Code::Forbidden, detail));
        }
        return Ok(());
    }
    if is_plain {
        let detail = "the conversation is encrypted, and this message is not";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    check_count("files", send.files.len(), limits::keys::FILES)?;
    for file in &send.files {
        ObjectId::from_slice(file).map_err(|error| invalid(error.to_string()))?;
    }
    match &send.poll {
        Some(rules) => polls::check_options(send.kind(), rules.options as usize),
        None => Ok(()),
    }
}

/// Returns the header's `holds` bits for an encrypted message: whether it has files or a poll. A
/// node cannot tell pictures from other files, and sees no links.
pub(super) fn holds_of(send: &Send) -> u32 {
    let files = if send.files.is_empty() {
        0
    } else {
        holds::FILE
    };
    files | send.poll.as_ref().map_or(0, |_| holds::POLL)
}

pub(super) fn files_of(send: &Send) -> Vec<ObjectId> {
    let ids = send.files.iter();
    ids.filter_map(|id| ObjectId::from_slice(id).ok()).collect()
}

/// The fields of an encrypted message that nodes may read: which key it uses, and its files.
pub(super) fn parts_of(send: &Send) -> Box<EncryptedParts> {
    Box::new(EncryptedParts {
        key: send.key,
        key_check: send.key_check,
        files: send.files.clone(),
        ..EncryptedParts::default()
    })
}

/// Checks the length and characters of an encrypted reaction. It must be ASCII, so that no plain
/// emoji passes by mistake.
pub(super) fn check_reaction(text: &str) -> Result<(), Fault> {
    let most = limits::keys::REACTION_MAX;
    let is_ascii = text.bytes().all(|byte| byte.is_ascii_graphic());
    let detail =
        || format!("emoji: must be encrypted, as {REACTION_MIN} to {most} ASCII characters");
    (is_ascii && (REACTION_MIN..=most).contains(&text.len())).ok_or_else(|| invalid(detail()))
}

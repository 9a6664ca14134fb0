//! Sends messages, and everything else that becomes an entry.
//!
//! This module checks the form of an entry, and in `check_rights` what the kind of the user
//! allows. Apply never checks that: the kind is in the user's self group, which may be on another
//! shard. The home of the group checks membership and roles, because the rows on this node may be
//! older: a user who has just joined must not get the reply that the group does not exist. An
//! outsider gets the same reply for an existing group as for a missing one.
//! `docs/design/permissions.md` lists all checks.

use std::sync::Arc;

use bytes::{BufMut, Bytes};
use folkmoot_actions::kinds::{self, UserRight};
use folkmoot_wire::content::holds;
use folkmoot_wire::entry::{APPEND_POLL, APPEND_SETTINGS, SALT_LEN};
use folkmoot_wire::expiry::kind_with_timer;
use folkmoot_wire::proto::{
    Append, BanBody, Cipher, Content, JoinBody, Kind, MuteBody, ProfileBody, RenameBody, Send,
    SlowBody, UpdateProfile, command,
};
use folkmoot_wire::text::{check_length, clean_name};
use folkmoot_wire::{
    ClientMsgId, Code, Fault, GroupId, MessageId, UserId, app_data, limits, link_preview,
};
use prost::Message;

use super::arguments::{check_count, check_json, group_id, invalid, user_id};
use super::files::check_form;
use super::{applicants, commands, encrypted, polls, streamed};
use crate::session::files::FileUse;
use crate::session::{PendingRequest, QueuedCommand, Session};

/// The first field of `Content` (the text) or of `JoinBody` (the nick), unchecked. Prost also
/// rejects invalid UTF-8, but its error does not allow the reply `not_utf8`.
#[derive(Clone, PartialEq, Message)]
struct RawText {
    #[prost(bytes = "bytes", tag = "1")]
    text: Bytes,
}

/// `RenameBody` with unchecked texts, so that invalid UTF-8 gets the reply `not_utf8`.
#[derive(Clone, PartialEq, Message)]
struct RawRename {
    #[prost(bytes = "bytes", tag = "1")]
    from: Bytes,
    #[prost(bytes = "bytes", tag = "2")]
    to: Bytes,
}

/// Checks a `Send`, and queues its entry behind the session's earlier ones. A slash command goes to
/// its bot instead, and a join that accepts an applicant is proposed at once.
pub(super) async fn send(session: &Arc<Session>, request: PendingRequest, mut send: Send) {
    if !send.follows.is_empty() && !session.sends.ends_with(&send.follows) {
        let fault = Fault::new(Code::Busy, "the message before this one must be sent first");
        return request.reply_first(Err(fault)).await;
    }
    if let Some(body) = with_clean_names(&send) {
        send.body = body.into();
    }
    let checked = checked(session, &send).and_then(|known| Ok((known, new_append(session)?)));
    let ((group, content), append) = match checked {
        Ok(checked) => checked,
        Err(fault) => return request.reply_first(Err(fault)).await,
    };
    if let Err(fault) = streamed::admit(session, group, &send).await {
        return request.reply_first(Err(fault)).await;
    }
    let mut applicant = None;
    if matches!(send.kind(), Kind::Join | Kind::Rename)
        && kinds::are_in_use(session.port().placement().state())
    {
        match Box::pin(check_rights(session, group, &mut send)).await {
            Ok(accepted) => applicant = accepted,
            Err(fault) => return request.reply_first(Err(fault)).await,
        }
    }
    let has_more = !content.attachments.is_empty()
        || content.poll.is_some()
        || !content.kind.is_empty()
        || !content.data.is_empty()
        || send.streaming != 0;
    if send.kind() == Kind::Message
        && !has_more
        && let Some(line) = content.text.strip_prefix('/')
        && let Some(command) = Box::pin(commands::find(session, group, line)).await
    {
        return commands::run(session, request, &send, command);
    }
    let holds = holds(&content) | encrypted::holds_of(&send);
    let files = match send.kind() {
        Kind::Recall => FileUse::Recalls(send.target),
        _ if !content.attachments.is_empty() => FileUse::Names(content.attachments),
        _ if !send.files.is_empty() => FileUse::Encrypted(encrypted::files_of(&send)),
        _ => FileUse::None,
    };
    let poll = content.poll.as_ref().map(polls::rules).or(send.poll);
    let kind = match poll {
        Some(_) => APPEND_POLL,
        None if has_settings(&send) => APPEND_SETTINGS,
        None => send.kind,
    };
    let append = Append {
        encrypted: encrypted::is_message(group, &send).then(|| encrypted::parts_of(&send)),
        kind: send
            .streaming()
            .append_kind(kind_with_timer(kind, send.keep_ms)),
        client_msg_id: send.client_msg_id,
        streaming: send.streaming,
        keep_ms: send.keep_ms,
        poll,
        body: send.body,
        mentions_all: send.mentions_all,
        mentions: send.mentions,
        removed_mentions: send.removed_mentions,
        removes_mention_of_all: send.removes_mention_of_all,
        based_on: send.based_on,
        thread: send.thread,
        also_in_group: send.also_in_group,
        target: send.target,
        reply_to: send.reply_to,
        expires_at_ms: send.expires_at_ms,
        cipher: send.cipher,
        subject: send.subject,
        holds,
        ..append
    };
    let op = command::Op::Append(append);
    if let Some(user) = applicant {
        let accept = async move {
            let sent = applicants::accept(session, group, user, op, None).await;
            request.reply(sent).await;
        };
        return Box::pin(accept).await;
    }
    let command = QueuedCommand { request, op, files };
    session.submit(group, command).await;
}

/// Checks that the user's kind allows this join or change of nick, and replaces a nick in a join
/// that the user may not choose. Returns the applicant whom this join accepts, if any.
async fn check_rights(
    session: &Session,
    group: GroupId,
    send: &mut Send,
) -> Result<Option<UserId>, Fault> {
    if send.kind() == Kind::Rename {
        return session.require(UserRight::Rename).await.map(|()| None);
    }
    let mut applicant = None;
    let mut join: JoinBody = decode(&send.body)?;
    match user_id(&send.subject)
        .ok()
        .filter(|user| *user != session.user)
    {
        Some(other) => {
            session.require(UserRight::Invite).await?;
            session.require_reach(other).await?;
            if !session.may(UserRight::Rename).await? {
                join.nick.clear();
            }
            if applicants::accepts_applicant(session, group, other).await {
                applicant = Some(other);
            }
        }
        None => {
            if !session.may(UserRight::Join).await? {
                session.entrance(group, &[]).await?;
                if applicants::is_invited(session, group).await? {
                    applicant = Some(session.user);
                }
            }
            join.nick = session.allowed_nick(join.nick).await?;
        }
    }
    send.body = join.encode_to_vec().into();
    Ok(applicant)
}

/// Returns the body of an entry with `clean_name` applied to its names, or `None` if that changes
/// nothing.
fn with_clean_names(send: &Send) -> Option<Vec<u8>> {
    let clean = |name: &mut String| {
        let cleaned = clean_name(name);
        let differs = cleaned != *name;
        *name = cleaned;
        differs
    };
    match send.kind() {
        Kind::Join => {
            let mut join: JoinBody = decode(&send.body).ok()?;
            clean(&mut join.nick).then(|| join.encode_to_vec())
        }
        Kind::Rename => {
            let mut rename: RenameBody = decode(&send.body).ok()?;
            let differ = [clean(&mut rename.from), clean(&mut rename.to)];
            differ.contains(&true).then(|| rename.encode_to_vec())
        }
        Kind::Profile => {
            let mut profile: ProfileBody = decode(&send.body).ok()?;
            let name = profile.settings.as_mut()?.name.as_mut()?;
            clean(name).then(|| profile.encode_to_vec())
        }
        _ => None,
    }
}

fn has_settings(send: &Send) -> bool {
    let body = || ProfileBody::decode(send.body.clone());
    send.kind() == Kind::Profile && body().is_ok_and(|body| body.settings.is_some())
}

pub(super) async fn update_profile(
    session: &Arc<Session>,
    request: PendingRequest,
    update: UpdateProfile,
) {
    let body = ProfileBody {
        changes: update.changes,
        settings: None,
    };
    let (kind, id) = (Kind::Profile as i32, update.client_msg_id);
    let files = FileUse::None;
    change_profile(session, request, &update.group, id, kind, &body, files).await;
}

/// Queues a change of the profile. `kind` becomes `Append::kind`.
pub(super) async fn change_profile(
    session: &Arc<Session>,
    request: PendingRequest,
    group: &[u8],
    client_msg_id: Bytes,
    kind: i32,
    body: &impl Message,
    files: FileUse,
) {
    let body = Bytes::from(body.encode_to_vec());
    let checked = group_id(group)
        .and_then(|group| check_id(&client_msg_id).map(|()| group))
        .and_then(|group| check_size(&body).map(|()| group))
        .and_then(|group| Ok((group, new_append(session)?)));
    let (group, append) = match checked {
        Ok(checked) => checked,
        Err(fault) => return request.reply_first(Err(fault)).await,
    };
    let op = command::Op::Append(Append {
        client_msg_id,
        kind,
        body,
        ..append
    });
    let command = QueuedCommand { request, op, files };
    session.submit(group, command).await;
}

/// An append by this session, with the fields that the edge sets in every append.
pub(super) fn new_append(session: &Session) -> Result<Append, Fault> {
    let cluster_port = session.port();
    let id = MessageId {
        hlc: cluster_port.stamp()?,
        node: cluster_port.node(),
    };
    // One allocation holds the id, the sender and the salt.
    let mut fields = [0; MessageId::LEN + UserId::LEN + SALT_LEN];
    let mut rest = &mut fields[..];
    rest.put_slice(&id.to_array());
    rest.put_slice(session.user.as_bytes());
    cluster_port.random(rest);
    let mut fields = Bytes::from_owner(fields);
    Ok(Append {
        id: fields.split_to(MessageId::LEN),
        sender: fields.split_to(UserId::LEN),
        salt: fields,
        device: session.device.0,
        sender_name: session.recipient.name.lock().clone(),
        ..Append::default()
    })
}

/// Checks the form of an entry. Returns its group and, if it has text, its content.
pub(super) fn checked(session: &Session, send: &Send) -> Result<(GroupId, Content), Fault> {
    let group = group_id(&send.group)?;
    check_id(&send.client_msg_id)?;
    check_size(&send.body)?;
    let count = send.mentions.len().max(send.removed_mentions.len());
    check_count("mentions", count, limits::MENTIONS_MAX)?;
    for mention in send.mentions.iter().chain(&send.removed_mentions) {
        user_id(mention)?;
    }
    if !send.subject.is_empty() {
        session.require_known_region(user_id(&send.subject)?)?;
    }
    let cipher = Cipher::try_from(send.cipher)
        .map_err(|_| invalid(format!("cipher: unknown value {}", send.cipher)))?;
    let kind = Kind::try_from(send.kind).unwrap_or(Kind::Unspecified);
    session.require_support(group)?;
    encrypted::check_send(group, send)?;
    let content = check_body(kind, cipher, &send.body)?;
    // A member who adds another user can leave the nick to that user.
    let is_own = send.subject.is_empty() || send.subject == session.user.to_bytes();
    if kind == Kind::Join && is_own && decode::<JoinBody>(&send.body)?.nick.is_empty() {
        let max = limits::NICK_MAX;
        return Err(invalid(format!("a nick must have 1 to {max} characters")));
    }
    Ok((group, content))
}

pub(super) fn check_id(id: &[u8]) -> Result<(), Fault> {
    ClientMsgId::from_slice(id)
        .map(drop)
        .map_err(|error| invalid(error.to_string()))
}

fn check_size(body: &[u8]) -> Result<(), Fault> {
    if body.len() > limits::BODY_MAX {
        let detail = format!("body: {} bytes, at most {}", body.len(), limits::BODY_MAX);
        return Err(Fault::new(Code::TooLarge, detail));
    }
    Ok(())
}

/// Checks that clients may send this kind of entry, and that the server can decode the bodies
/// that it needs. Returns the content of a message.
fn check_body(kind: Kind, cipher: Cipher, body: &Bytes) -> Result<Content, Fault> {
    match kind {
        Kind::Message | Kind::Action | Kind::Notice | Kind::Edit => {
            if cipher == Cipher::None {
                check_text(&decode_raw::<RawText>(body).text, "text")?;
                // The text field may occur twice. `RawText` holds only the last value, whereas
                // decoding `Content` checks both.
                let content = decode::<Content>(body)?;
                // An edit can remove the text below a file.
                if kind != Kind::Edit && is_blank(&content, body) {
                    return Err(invalid("text: must not be empty"));
                }
                check_form(&content)?;
                link_preview::check_content(&content)?;
                app_data::check_content(&content)?;
                check_json(&content.data)?;
                check_length("forwarded_from", &content.forwarded_from, limits::NAME_MAX)?;
                if let Some(poll) = &content.poll {
                    polls::check(kind, poll)?;
                }
                if content.packet.is_some() {
                    return Err(invalid("packet: use SendPacket to send a red packet"));
                }
                return Ok(content);
            }
        }
        Kind::Join => {
            check_text(&decode_raw::<RawText>(body).text, "nick")?;
            decode::<JoinBody>(body)?;
        }
        Kind::Rename => {
            let rename: RawRename = decode_raw(body);
            check_text(&rename.from, "from")?;
            check_text(&rename.to, "to")?;
            decode::<RenameBody>(body)?;
        }
        Kind::Profile if app_data::of_profile_entry(body).is_some() => {
            return Err(invalid(
                "body: use SetGroupData to change the data of a group",
            ));
        }
        Kind::Leave | Kind::Role | Kind::Unban | Kind::Profile | Kind::Recall | Kind::Dissolve => {}
        Kind::Mute => check_reason(&decode::<MuteBody>(body)?.reason)?,
        Kind::Ban => check_reason(&decode::<BanBody>(body)?.reason)?,
        Kind::Slow => check_reason(&decode::<SlowBody>(body)?.reason)?,
        Kind::Create => {
            return Err(invalid("kind: use CreateGroup to create a group"));
        }
        Kind::Rekey => return Err(invalid("kind: use Rekey to make a new key")),
        Kind::Listed | Kind::Unspecified => {
            return Err(invalid("kind: clients cannot send this kind of entry"));
        }
    }
    Ok(Content::default())
}

fn check_reason(reason: &str) -> Result<(), Fault> {
    check_length("reason", reason, limits::REASON_MAX)
}

/// Whether a body has nothing but white space. A field that this node does not know counts as
/// content, so such a body is not blank.
fn is_blank(content: &Content, body: &Bytes) -> bool {
    if !content.text.trim().is_empty() {
        return false;
    }
    let only_text = Content {
        text: content.text.clone(),
        ..Content::default()
    };
    only_text.encoded_len() == body.len()
}

fn decode<M: Message + Default>(body: &Bytes) -> Result<M, Fault> {
    M::decode(body.clone()).map_err(|error| invalid(format!("body: {error}")))
}

/// Decodes the unchecked texts of a body. A malformed body has none: the caller must then
/// [`decode`] it as the protocol's type, whose name the client knows and the error shows.
fn decode_raw<M: Message + Default>(body: &Bytes) -> M {
    M::decode(body.clone()).unwrap_or_default()
}

fn check_text(text: &[u8], field: &str) -> Result<(), Fault> {
    std::str::from_utf8(text).map(drop).map_err(|error| {
        Fault::new(
            Code::NotUtf8,
            format!("{field}: invalid UTF-8 at byte {}", error.valid_up_to()),
        )
    })
}

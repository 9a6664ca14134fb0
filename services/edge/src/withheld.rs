//! Removes encrypted conversations from everything that is sent to a session without the feature
//! `encrypted`, because released clients fail on their ids.
//!
//! `PendingRequest` filters every reply and `Outbound` every push, so handlers need not do it. Page
//! tokens stay as they are, because clients do not read them.

use bytes::Bytes;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Contacts, Groups, OwnStates, Row, ServerFrame};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId};
use prost::Message;

/// The error for a request that names an encrypted conversation, if the client does not support
/// encryption.
pub(crate) fn refusal() -> Fault {
    Fault::new(
        Code::Forbidden,
        "the conversation is encrypted: use an app that supports encryption",
    )
}

pub(crate) fn is_encrypted(group: &[u8]) -> bool {
    GroupId::from_slice(group).is_ok_and(|group| group.is_encrypted())
}

/// Whether a row is the entry of an encrypted conversation in a user's list of groups.
fn hides_row(row: &Row) -> bool {
    matches!(RowKey::from_slice(&row.key), Ok(RowKey::Listed(group)) if group.is_encrypted())
}

/// Removes encrypted conversations from an encoded push about `group`. Returns `None` if nothing
/// remains. Only the pushes of a self group can name other groups.
pub(crate) fn filter_push(group: &GroupId, frame: Bytes) -> Option<Bytes> {
    if group.self_user().is_none() {
        return (!group.is_encrypted()).then_some(frame);
    }
    let mut frame = ServerFrame::decode(frame).ok()?;
    let body = frame.body.as_mut()?;
    filter(body);
    let is_empty = matches!(body, Body::OwnChanged(own) if own.groups.is_empty());
    (!is_empty).then(|| frame.encode_to_vec().into())
}

/// Removes encrypted conversations from a body. There is no default arm, so that the compiler
/// forces a decision for each new kind of body.
#[allow(clippy::match_same_arms, reason = "each arm has its own reason")]
pub(crate) fn filter(body: &mut Body) {
    match body {
        Body::Welcome(welcome) => {
            welcome.changed.iter_mut().for_each(filter_list);
            welcome.own.as_deref_mut().into_iter().for_each(filter_own);
            (welcome.contacts.as_deref_mut().into_iter()).for_each(filter_contacts);
        }
        Body::Groups(list) => filter_list(list),
        Body::Unread(unread) => {
            unread.groups.retain(|count| !is_encrypted(&count.group));
            unread.unknown.retain(|group| !is_encrypted(group));
        }
        Body::Inbox(inbox) => {
            inbox.groups.retain(|inbox| !is_encrypted(&inbox.group));
            inbox.unknown.retain(|group| !is_encrypted(group));
        }
        Body::SearchResults(found) => found.hits.retain(|hit| !is_encrypted(&hit.group)),
        Body::Own(own) | Body::OwnChanged(own) => filter_own(own),
        Body::Contacts(list) | Body::ContactsChanged(list) => filter_contacts(list),
        Body::Directory(directory) => directory.entries.retain(|entry| !is_encrypted(&entry.id)),
        Body::RowsChanged(changed) => changed.rows.retain(|row| !hides_row(row)),
        // These name only the group of their request, or one that it has created.
        Body::Activated(_)
        | Body::Log(_)
        | Body::Messages(_)
        | Body::Cursors(_)
        | Body::Members(_)
        | Body::GroupCreated(_)
        | Body::Group(_)
        | Body::FoundGroup(_)
        | Body::Profile(_)
        | Body::Digest(_)
        | Body::Receipts(_)
        | Body::Readers(_)
        | Body::Presences(_)
        | Body::Responses(_)
        | Body::Reactors(_)
        | Body::Settings(_)
        | Body::GroupPreview(_)
        | Body::Joined(_)
        | Body::Meeting(_)
        | Body::Appended(_)
        | Body::StreamText(_)
        | Body::Notes(_)
        | Body::NewWebhook(_)
        | Body::GroupKeys(_)
        | Body::KeyCopies(_) => {}
        // Pushes about one group, which `Outbound` drops as a whole.
        Body::Deliver(_)
        | Body::Bump(_)
        | Body::Bumps(_)
        | Body::Gap(_)
        | Body::AccessLost(_)
        | Body::Tentative(_)
        | Body::Signals(_)
        | Body::PresenceChanged(_)
        | Body::ResponsesChanged(_)
        | Body::ProfileChanged(_)
        | Body::NotesChanged(_)
        | Body::ScheduledChanged(_)
        | Body::ThreadsChanged(_)
        | Body::KeysChanged(_) => {}
        // These name no group, or have already been filtered.
        Body::Error(_)
        | Body::Pong(_)
        | Body::Sent(_)
        | Body::Ok(_)
        | Body::CallSeat(_)
        | Body::Call(_)
        | Body::Edges(_)
        | Body::LinkPreview(_)
        | Body::People(_)
        | Body::Faces(_)
        | Body::Marked(_)
        | Body::Taken(_)
        | Body::Balance(_)
        | Body::Invites(_)
        | Body::PushOffer(_)
        | Body::GroupBots(_)
        | Body::Stickers(_)
        | Body::Scheduled(_)
        | Body::Ban(_)
        | Body::Devices(_)
        | Body::OwnKeys(_)
        | Body::Closing(_)
        | Body::Barrier(_)
        | Body::StreamHeader(_)
        | Body::Deflated(_) => {}
    }
}

/// Removes encrypted conversations, and counts in `withheld` those that are in the user's list.
fn filter_list(list: &mut Groups) {
    list.groups.retain(|summary| {
        let is_withheld = is_encrypted(&summary.group);
        list.withheld += u32::from(is_withheld && summary.listed);
        !is_withheld
    });
}

fn filter_contacts(list: &mut Contacts) {
    for contact in &mut list.contacts {
        (contact.invitations).retain(|invitation| !is_encrypted(&invitation.group));
    }
}

fn filter_own(own: &mut OwnStates) {
    own.groups.retain(|state| !is_encrypted(&state.group));
    for state in &mut own.groups {
        let Some(value) = &mut state.value else {
            continue;
        };
        // The user must still learn of a moderators' decision in an encrypted conversation, so it
        // is presented as a decision about the user.
        for case in value
            .notices
            .iter_mut()
            .filter_map(|notice| notice.about.as_mut())
        {
            if is_encrypted(&case.group) {
                (case.group, case.seq) = (state.group.clone(), 0);
            }
        }
    }
}

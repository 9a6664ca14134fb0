//! Tells users about changes of their friends and friend requests.

use folkmoot_actions::consent::is_friend;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{
    Contact, ContactHalf, ContactState, ContactValue, Contacts, GroupInvitation, GroupPush,
    InvitationValue, row, server_frame,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{UserId, limits};

use super::Fanout;
use crate::frames::push;

/// Maximum number of contacts in one frame, which keeps it far below the size limit.
const FRAME_CONTACTS: usize = 200;

impl Fanout {
    /// Pushes the changed contacts to the user's sessions, and stops showing them the presence of
    /// former friends.
    pub(super) fn update_contacts(&self, user: UserId, changes: &GroupPush) {
        let own = user.self_group();
        let mut changed = Vec::new();
        for row in &changes.rows {
            let (Ok(RowKey::Contact(other)), Some(row::Value::Contact(value))) =
                (RowKey::from_slice(&row.key), &row.value)
            else {
                continue;
            };
            if may_have_ended(value) {
                self.presence.left(own, other);
            }
            changed.push(contact(other, value));
        }
        if changed.is_empty() {
            return;
        }
        let head = changes.head.clone().unwrap_or_default();
        let frames = changed.chunks(FRAME_CONTACTS).map(|contacts| {
            push(server_frame::Body::ContactsChanged(Contacts {
                contacts: contacts.to_vec(),
                ..Contacts::default()
            }))
        });
        let frames: Vec<_> = frames.collect();
        let sessions = self.sessions_of(&user);
        for recipient in sessions.iter().filter(|recipient| recipient.chat) {
            for frame in &frames {
                recipient.outbound.push(own, &head, frame.clone());
            }
        }
    }
}

/// Whether a friendship may have ended: one of the two users has withdrawn, or the erasure of the
/// other user has cleared the contact. Other contacts have lost no right to a presence, and the
/// user may still see them as colleagues.
fn may_have_ended(value: &ContactValue) -> bool {
    let mut halves = value.mine.iter().chain(&value.theirs);
    let is_withdrawn = value.theirs.is_some() && halves.any(|half| !half.wants);
    let cleared = ContactValue {
        changed: value.changed,
        ..ContactValue::default()
    };
    is_withdrawn || *value == cleared
}

/// Converts an invitation for clients. `None` if it has ended.
fn invitation(value: &InvitationValue) -> Option<GroupInvitation> {
    (value.until_ms > 0).then(|| GroupInvitation {
        group: value.group.clone(),
        name: value.name.clone(),
        until_ms: value.until_ms,
    })
}

/// Describes the contact with `user`, as the owner of the contact row sees it.
pub(crate) fn contact(user: UserId, value: &ContactValue) -> Contact {
    let theirs = value.theirs.clone().unwrap_or_default();
    let mine = value.mine.clone().unwrap_or_default();
    let asks = theirs.wants && theirs.hlc > value.answered && !value.blocked;
    let (state, request) = match (mine.wants, asks) {
        _ if is_friend(value) => (ContactState::Friend, ContactHalf::default()),
        (true, _) => (ContactState::Asked, mine),
        (false, true) => (ContactState::Asks, theirs.clone()),
        (false, false) => (ContactState::None, ContactHalf::default()),
    };
    let asked = Hlc::from_u64(request.hlc).millis();
    Contact {
        user: user.to_bytes(),
        state: state as i32,
        name: theirs.name,
        text: request.text,
        hlc: request.hlc,
        until_ms: if asked > 0 {
            asked + limits::FRIEND_REQUEST_MS
        } else {
            0
        },
        remark: value.remark.clone(),
        blocked: value.blocked,
        changed: value.changed,
        invitations: match value.blocked {
            true => Vec::new(),
            false => value.invitations.iter().filter_map(invitation).collect(),
        },
    }
}

#[cfg(test)]
mod tests;

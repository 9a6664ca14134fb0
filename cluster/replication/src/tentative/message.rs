//! A message, or another change, that is durable in a region but in no log yet. Such a message is
//! called *tentative*. It waits until the group's *home*, the shard that commits its changes, is
//! reachable again.

use folkmoot_wire::entry::APPEND_SETTINGS;
use folkmoot_wire::proto::{Append, Cipher, JoinBody, Kind, ProfileBody, SettingsChange};
use folkmoot_wire::{ClientMsgId, DeviceId, GroupId, MessageId, UserId};
use prost::Message;

use folkmoot_chat::needs_home;

/// Identifies a message across retries.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Attempt {
    /// The sender.
    pub user: UserId,
    /// The device of the sender.
    pub device: DeviceId,
    /// The id that the client assigned.
    pub id: ClientMsgId,
}

impl Attempt {
    /// The identity of an append across retries. `None` if it lacks a valid sender or client
    /// message id.
    #[must_use]
    pub fn of(append: &Append) -> Option<Self> {
        Some(Self {
            user: UserId::from_slice(&append.sender).ok()?,
            device: DeviceId(append.device),
            id: ClientMsgId::from_slice(&append.client_msg_id).ok()?,
        })
    }
}

/// Whether an append may be accepted as tentative. It needs a client message id, which makes
/// retries harmless. Messages are allowed, as are changes of the sender's own membership (join,
/// leave, rename) and changes of the group's profile, which can be merged. Edits, recalls, actions
/// on other members and changes of members' rights are not, because they depend on the state at the
/// home.
#[must_use]
pub fn may_be(append: &Append) -> bool {
    let kind = match append.kind() {
        Kind::Message | Kind::Action | Kind::Notice | Kind::Profile => true,
        Kind::Join | Kind::Leave | Kind::Rename => {
            append.subject.is_empty() || append.subject == append.sender
        }
        _ => settings(append).is_some_and(|change| !needs_home(&change)),
    };
    kind && Cipher::try_from(append.cipher).is_ok() && Attempt::of(append).is_some()
}

fn settings(append: &Append) -> Option<SettingsChange> {
    if append.kind != APPEND_SETTINGS {
        return None;
    }
    ProfileBody::decode(append.body.clone()).ok()?.settings
}

/// The membership that results from waiting joins and leaves.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PendingMembership {
    /// The user will join with this nick.
    Joining {
        /// Empty if the nick does not decode. The home will refuse the join.
        nick: String,
    },
    /// The user will leave.
    Leaving,
}

/// One waiting message or change.
#[derive(Debug, Clone, PartialEq)]
pub struct Tentative {
    /// The group.
    pub group: GroupId,
    /// The append to propose to the home.
    pub append: Append,
    attempt: Attempt,
    pub(super) id: MessageId,
}

impl Tentative {
    /// Wraps an append. `None` if the append cannot be tentative: see [`may_be`].
    #[must_use]
    pub fn new(group: GroupId, append: Append) -> Option<Self> {
        Some(Self {
            attempt: Attempt::of(&append).filter(|_| may_be(&append))?,
            id: MessageId::from_slice(&append.id).ok()?,
            group,
            append,
        })
    }

    /// Identifies the message across retries.
    #[must_use]
    pub fn attempt(&self) -> Attempt {
        self.attempt
    }

    /// The message id, which orders the messages.
    #[must_use]
    pub fn id(&self) -> MessageId {
        self.id
    }

    /// Whether this append has the kind `Message` or `Action`. Slow mode applies to these kinds.
    #[must_use]
    pub fn speaks(&self) -> bool {
        matches!(self.append.kind(), Kind::Message | Kind::Action)
    }

    /// The change of the group's settings that this append makes, if any.
    #[must_use]
    pub fn settings(&self) -> Option<SettingsChange> {
        settings(&self.append)
    }

    /// The sender's membership after this append. `None` if it is not a join or leave.
    #[must_use]
    pub fn pending_membership(&self) -> Option<PendingMembership> {
        match self.append.kind() {
            Kind::Join => {
                let body = JoinBody::decode(self.append.body.clone());
                let nick = body.map(|body| body.nick).unwrap_or_default();
                Some(PendingMembership::Joining { nick })
            }
            Kind::Leave => Some(PendingMembership::Leaving),
            _ => None,
        }
    }
}

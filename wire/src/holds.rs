//! What the operator's legal holds cover, and the information about them that a recall carries.

use crate::proto::{HoldCheck, MetaState, Retention, RetentionHold};
use crate::{GroupId, UserId};

/// The error detail with which a recall is refused until a node has copied the held message. It
/// must not reveal the hold.
pub const NOT_COPIED: &str = "the server cannot recall this message now: try again";
/// The detail that explains why an erasure waits although no hold names its person. Only operators
/// see it.
pub const KEEPS_ITEMS: &str = "a hold keeps notes or stickers in a group of only this person";

impl RetentionHold {
    /// Whether this is a hold of all groups.
    #[must_use]
    pub fn is_for_all(&self) -> bool {
        self.groups.is_empty() && self.users.is_empty()
    }

    /// Whether this hold covers the group, regardless of who its members are.
    #[must_use]
    pub fn names(&self, group: &GroupId) -> bool {
        let mut ids = self.groups.iter().chain(&self.left_groups);
        (self.is_for_all() && group.self_user().is_none())
            || ids.any(|id| id[..] == group.as_bytes()[..])
    }

    /// The users whom this hold names.
    pub fn people(&self) -> impl Iterator<Item = UserId> {
        let ids = self.users.iter();
        ids.filter_map(|id| UserId::from_slice(id).ok())
    }
}

impl Retention {
    /// The users whom any hold names. A user with two holds appears twice.
    pub fn held_people(&self) -> impl Iterator<Item = UserId> {
        self.holds.iter().flat_map(RetentionHold::people)
    }

    /// Whether a hold names this person, whose erasure must then wait.
    #[must_use]
    pub fn holds_user(&self, user: &UserId) -> bool {
        self.held_people().any(|held| held == *user)
    }
}

impl HoldCheck {
    /// Builds the `HoldCheck` for a recall in this group, with nothing marked as copied yet.
    #[must_use]
    pub fn of(state: &MetaState, group: &GroupId) -> Self {
        let holds = || state.retention.iter().flat_map(|all| &all.holds);
        let whole_group = holds().any(|hold| hold.names(group));
        Self {
            meta_version: state.version,
            whole_group,
            users: match whole_group {
                true => Vec::new(),
                false => holds().flat_map(|hold| &hold.users).cloned().collect(),
            },
            ..Self::default()
        }
    }
}

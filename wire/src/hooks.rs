//! The settings of a hook, and the consumers of the event stream that serve it.
//!
//! A hook has up to three consumers, so that none of them delays another. The one for entries has
//! the id of the hook. The ids of the other two have an additional bit.

use crate::limits::hooks::{SMALL_GROUP_DEFAULT, UNREAD_AFTER_DEFAULT};
use crate::proto::Hook;

/// The kind of event for a member's read cursor.
pub const READ: &str = "read";
/// The kind of event for a member's reactions to a message.
pub const REACTION: &str = "reaction";
/// The kind of event for a user who blocks or unblocks another one.
pub const BLOCK: &str = "block";
/// The kind of event for a new or changed user.
pub const USER: &str = "user";
/// The kind of event for a message that is still unread after some time.
pub const UNREAD: &str = "unread";
/// The kinds of events that a hook gets only if it names them.
pub const OPTIONAL_KINDS: [&str; 5] = [READ, REACTION, BLOCK, USER, UNREAD];

/// The bit in the id of a consumer that gets changed rows instead of entries.
pub const ROWS_BIT: u32 = 1 << 31;
/// The bit in the id of a consumer that runs behind the log, to find unread messages.
pub const UNREAD_BIT: u32 = 1 << 30;

/// The id of the hook that a consumer serves.
#[must_use]
pub fn hook_of(consumer: u32) -> u32 {
    consumer & !(ROWS_BIT | UNREAD_BIT)
}

/// Whether a consumer gets changed rows instead of entries.
#[must_use]
pub fn takes_rows(consumer: u32) -> bool {
    consumer & ROWS_BIT != 0
}

/// Whether a consumer runs behind the log on purpose.
#[must_use]
pub fn is_delayed(consumer: u32) -> bool {
    consumer & UNREAD_BIT != 0
}

impl Hook {
    /// Whether the hook names this kind of event.
    #[must_use]
    pub fn names(&self, kind: &str) -> bool {
        self.kinds.iter().any(|named| named == kind)
    }

    /// Whether the hook gets events that belong to a user and to no group.
    #[must_use]
    pub fn gets_users(&self) -> bool {
        self.names(BLOCK) || self.names(USER)
    }

    /// How long a message must stay unread before the hook gets an [`UNREAD`] event, in seconds.
    /// `None` if the hook does not get such events.
    #[must_use]
    pub fn unread_after(&self) -> Option<u32> {
        self.names(UNREAD)
            .then_some(match self.unread_after_seconds {
                0 => UNREAD_AFTER_DEFAULT,
                seconds => seconds,
            })
    }

    /// The number of members up to which a group counts as small for this hook.
    #[must_use]
    pub fn small_group_max(&self) -> u32 {
        match self.small_group {
            0 => SMALL_GROUP_DEFAULT,
            members => members,
        }
    }
}

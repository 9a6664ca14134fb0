//! What people make in a group, and what is owed for each kind.
//!
//! Each duty is a `match` on [`ContentType`] without a default arm, so the compiler asks about a new kind in
//! all of these places:
//!
//! | duty | where |
//! |---|---|
//! | author | [`EntryHeader::author`] |
//! | report | `cluster/actions/src/cases/items.rs` |
//! | word list | `services/edge/src/requests/screening.rs` |
//! | sweep, erasure | `chat/src/rules/content_types.rs` |
//! | export | `services/import-export/src/export/person.rs` |

use crate::limits::NOTE_WRITERS;
use crate::proto::{EntryHeader, NoteValue, Sticker};

/// Defines `ContentType` together with `ContentType::ALL`, so that the list cannot miss a variant.
macro_rules! content_types {
    ($($(#[$doc:meta])* $kind:ident,)+) => {
        /// A kind of content that a person creates.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum ContentType {
            $($(#[$doc])* $kind,)+
        }

        impl ContentType {
            /// All kinds.
            pub const ALL: &[Self] = &[$(Self::$kind,)+];
        }
    };
}

content_types! {
    /// A message, with its edits and files.
    Message,
    /// A message that another system has posted through a webhook.
    WebhookPost,
    /// A message that is scheduled for a later time.
    Scheduled,
    /// A page that members write together.
    Note,
    /// A group's custom picture that is sent as a message of its own.
    Sticker,
    /// A group's custom picture that is used in texts and reactions.
    Emoji,
    /// The name, picture, topic and announcement of a group.
    GroupProfile,
}

impl ContentType {
    /// The kind of a picture in the collection of a group.
    #[must_use]
    pub fn of_sticker(sticker: &Sticker) -> Self {
        match sticker.emoji {
            true => Self::Emoji,
            false => Self::Sticker,
        }
    }

    /// The kind of a message or an edit.
    #[must_use]
    pub fn of_message(header: &EntryHeader) -> Self {
        match (header.webhook_name.is_empty(), header.scheduled) {
            (false, _) => Self::WebhookPost,
            (true, true) => Self::Scheduled,
            (true, false) => Self::Message,
        }
    }
}

impl EntryHeader {
    /// The user who is responsible for a message. Empty: an application, or a bot.
    #[must_use]
    pub fn author(&self) -> &[u8] {
        match ContentType::of_message(self) {
            ContentType::Message | ContentType::Scheduled => &self.sender,
            ContentType::WebhookPost => &self.webhook_by,
            // These are not messages. Their rows name the author, in `creator`, `by` or `owner`.
            ContentType::Note
            | ContentType::Sticker
            | ContentType::Emoji
            | ContentType::GroupProfile => &[],
        }
    }
}

impl NoteValue {
    /// Whether this user has created the note, and nobody else has written in it.
    #[must_use]
    pub fn is_only_by(&self, user: &[u8]) -> bool {
        self.creator == user && self.writers.iter().all(|writer| writer.user == user)
    }

    /// Whether this user has created the note, or is among its last writers.
    #[must_use]
    pub fn is_also_by(&self, user: &[u8]) -> bool {
        self.creator == user || self.writers.iter().any(|writer| writer.user == user)
    }

    /// Like `is_also_by`, but also true if the list of writers is full, and so may have dropped
    /// this user.
    #[must_use]
    pub fn may_be_also_by(&self, user: &[u8]) -> bool {
        self.is_also_by(user) || self.writers.len() >= NOTE_WRITERS
    }
}

//! Converts stored fields to the optional fields of responses. An empty field becomes `None`.

use folkmoot_wire::{ObjectId, UserId};

pub(crate) fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

/// The id of a user as text.
pub(crate) fn user_text(id: &[u8]) -> Option<String> {
    UserId::from_slice(id).ok().map(|user| user.to_string())
}

/// The id of a file as text.
pub(crate) fn file_text(id: &[u8]) -> Option<String> {
    ObjectId::from_slice(id).ok().map(|file| file.to_string())
}

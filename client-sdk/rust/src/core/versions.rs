//! Remembers the entries (the original and its edits) that make up a message in an encrypted
//! conversation.
//!
//! No signature covers a seq, so a node could respond with a different message or edit than the
//! user has seen, and so get that one forwarded or reported.

use folkmoot_wire::{ClientMsgId, UserId};

use crate::entry::Entry;

/// Identifies a message or an edit as this device has decrypted it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Version {
    pub(crate) seq: u64,
    /// The sender, device and message id: the signed fields that identify the entry.
    authorship: (Option<UserId>, u64, Option<ClientMsgId>),
    body_hash: [u8; 32],
    has_files: bool,
}

impl Version {
    pub(crate) fn of(entry: &Entry) -> Self {
        Self {
            seq: entry.seq(),
            authorship: (entry.sender(), entry.header.device, entry.client_msg_id()),
            body_hash: blake3::hash(&entry.body).into(),
            has_files: (entry.content()).is_some_and(|content| !content.attachments.is_empty()),
        }
    }

    /// Whether both versions are the same entry, whether decrypted or not.
    pub(crate) fn is_same_entry(&self, other: &Self) -> bool {
        self.authorship == other.authorship
    }
}

/// Adds an edit to the versions of its message. Of the earlier versions, only the original and the
/// edit that added the current files are kept.
pub(crate) fn add_edit(versions: &mut Vec<Version>, edit: Version) {
    let author = versions.first().map(|first| first.authorship.0);
    if author == Some(edit.authorship.0) {
        let keeps_files = !edit.has_files && versions.get(1).is_some_and(|old| old.has_files);
        versions.truncate(1 + usize::from(keeps_files));
        versions.push(edit);
    }
}

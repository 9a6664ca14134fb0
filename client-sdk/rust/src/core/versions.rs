//! The entries of which a message of an encrypted conversation is made.
//!
//! No signature covers a seq, so a node can answer with another message or another edit than the
//! one that the user has seen. It would then get that one forwarded or reported.

use folkmoot_wire::{ClientMsgId, UserId};

use crate::entry::Entry;

/// A message or an edit, as this device has opened it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Version {
    pub(crate) seq: u64,
    /// The signed fields that tell one entry from all others.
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

    /// Whether both are the same entry, opened or not.
    pub(crate) fn is_same_entry(&self, other: &Self) -> bool {
        self.authorship == other.authorship
    }
}

/// Adds an edit to the versions of its message. The first version stays, and the edit that has
/// brought the present files.
pub(crate) fn add_edit(versions: &mut Vec<Version>, edit: Version) {
    let author = versions.first().map(|first| first.authorship.0);
    if author == Some(edit.authorship.0) {
        let keeps_files = !edit.has_files && versions.get(1).is_some_and(|old| old.has_files);
        versions.truncate(1 + usize::from(keeps_files));
        versions.push(edit);
    }
}

//! What the user has seen, to read it without a connection.

use std::collections::BTreeMap;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{Contacts, GroupSummary, OwnStates, Responses};

use super::StoreError;
use crate::core::messages::Message;
use crate::entry::Entry;

/// Keeps the entries that views have read, and finds them again.
///
/// An archive is a cache: it never fails. What it cannot keep or read, the
/// client gets from the edge again.
#[async_trait]
pub trait Archive: Send + Sync {
    /// Keeps entries. Returns at once. If one of them recalls a message, the
    /// archive deletes the text of that message.
    fn keep(&self, entries: Vec<Entry>);

    /// Deletes the entries of a group and the reactions to them, because the group
    /// was deleted, the edge has another history, or a view has skipped
    /// entries that may recall them. Returns at once. By default, deletes nothing.
    fn forget(&self, _group: GroupId) {}

    /// Deletes the entries of a group up to the seq `floor`, and from now on entries that reach the
    /// age `keep_ms` (0: no age limit). An archive also deletes the texts of messages when their
    /// [timers](Entry::disappears_at_ms) end. Returns at once. By default, deletes nothing.
    fn expire(&self, _group: GroupId, _floor: u64, _keep_ms: u64) {}

    /// The seqs, newest first, of up to `limit` stored messages that may have been recalled
    /// unnoticed: they precede a gap in the stored log, and were not [checked](Archive::checked)
    /// since the gap arose. By default, there are none.
    async fn unchecked(&self, _group: GroupId, _limit: usize) -> Vec<u64> {
        Vec::new()
    }

    /// Notes that the client has asked the edge about the messages that [`Archive::unchecked`]
    /// returned, and deletes the texts of the `recalled` ones. Returns at once.
    fn checked(&self, _group: GroupId, _seqs: Vec<u64>, _recalled: Vec<Entry>) {}

    /// Returns up to `limit` entries that directly precede the seq `before`, or the newest ones.
    /// They are in order and without gaps.
    async fn page(&self, group: GroupId, before: Option<u64>, limit: usize) -> Vec<Entry>;

    /// The messages with these words, in one group or in all: exact hits first, and of
    /// equal ones the newest. The crate `folkmoot-words` has the rules.
    async fn search(&self, text: &str, group: Option<GroupId>, limit: usize) -> Vec<Message>;

    /// Keeps the list of the user's groups. Returns at once. By default, keeps
    /// none.
    fn keep_groups(&self, _groups: Vec<GroupSummary>) {}

    /// The list of groups that [`Archive::keep_groups`] has stored.
    async fn groups(&self) -> Vec<GroupSummary> {
        Vec::new()
    }

    /// Keeps a group's draft that this device has not saved anywhere else. `None` deletes it,
    /// because it is saved now. Returns at once. By default, keeps none.
    fn keep_draft(&self, _group: GroupId, _text: Option<String>) {}

    /// The drafts that [`Archive::keep_draft`] has stored.
    async fn drafts(&self) -> Vec<(GroupId, String)> {
        Vec::new()
    }

    /// Keeps unsent edits of a note under a key, or deletes them with `None`. They are on disk
    /// when this returns. By default, keeps none.
    async fn keep_note_edits(&self, _key: u64, _edits: Option<Bytes>) {}

    /// The edits that [`Archive::keep_note_edits`] has stored, by their keys.
    async fn note_edits(&self) -> BTreeMap<u64, Bytes> {
        BTreeMap::new()
    }

    /// Keeps the user's private state for their groups, which all their devices share. Returns at
    /// once. Searches leave out the messages that the user has deleted. By default, keeps none.
    fn keep_own(&self, _own: OwnStates) {}

    /// The private state that [`Archive::keep_own`] has stored.
    async fn own(&self) -> OwnStates {
        OwnStates::default()
    }

    /// Keeps the reactions to a group's newest messages, and the votes in their
    /// polls. Returns at once. By default, keeps none.
    fn keep_responses(&self, _group: GroupId, _newest: Responses) {}

    /// The reactions and votes of a group.
    async fn responses(&self, _group: GroupId) -> Responses {
        Responses::default()
    }

    /// Keeps the user's contacts. Returns at once. By default, keeps none.
    fn keep_contacts(&self, _contacts: Contacts) {}

    /// The user's contacts.
    async fn contacts(&self) -> Contacts {
        Contacts::default()
    }

    /// The reason why the archive works without its file or has lost a part of it. `None` if there
    /// is no problem.
    fn problem(&self) -> Option<StoreError> {
        None
    }
}

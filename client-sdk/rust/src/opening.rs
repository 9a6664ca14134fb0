//! The methods of a group that decrypt ("open") the entries of an encrypted conversation.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::{GroupSummary, Kind, LastMessage, Reactors};
use folkmoot_wire::{Code, Fault, GroupId, UserId, text};
use futures_util::future::join_all;
use tokio::time::timeout;

use crate::client::Client;
use crate::core::messages::Message;
use crate::core::polls::options_at;
use crate::core::versions::Version;
use crate::entry::Entry;
use crate::error::{ClientError, Result};
use crate::group::Group;
use crate::keys::{Keys, Patience, Showing, turned_off};
use crate::responses::{Found, by_seqs};
use crate::unreadable::{SignedWith, Unreadable};

/// Maximum number of characters in a "last line", the preview of a conversation's last message.
const PREVIEW_CHARS: usize = 100;
/// Maximum number of last messages to decrypt at once for the list of conversations.
const PREVIEWS_AT_ONCE: usize = 16;
/// Timeout for fetching a last message that was too long to be included in the list of
/// conversations.
const PREVIEW_TIMEOUT: Duration = Duration::from_secs(3);

/// The error for when a node returns a different message for a seq than the message that the
/// application was given earlier.
fn message_swapped() -> Fault {
    let detail = "the node has another message there than the one that was shown: open the conversation again";
    Fault::new(Code::TargetNotFound, detail)
}

impl Group {
    /// The keys, if this conversation is encrypted.
    pub(crate) fn keys(&self) -> Result<Option<Arc<dyn Keys>>> {
        let keys = &self.client.shared().keys;
        match self.id.is_encrypted() {
            true => Ok(Some(keys.clone().ok_or_else(turned_off)?)),
            false => Ok(None),
        }
    }

    /// Decrypts entries of this group. Entries of an unencrypted conversation are returned
    /// unchanged.
    pub(crate) async fn open(&self, entries: Vec<Entry>, patience: Patience) -> Result<Vec<Entry>> {
        match self.keys()?.filter(|_| !entries.is_empty()) {
            Some(keys) => keys
                .open(entries, patience)
                .await
                .map_err(|_| ClientError::Closed),
            None => Ok(entries),
        }
    }

    pub(crate) async fn open_found(&self, found: Found, patience: Patience) -> Result<Found> {
        Ok(Found {
            entries: self.open(found.entries, patience).await?,
            changes: self.open(found.changes, patience).await?,
            more: found.more,
        })
    }

    /// Calls [`Keys::note_shown`] for each item, if this conversation is encrypted.
    pub(crate) fn note_shown<'a>(&self, showings: impl IntoIterator<Item = Showing<'a>>) {
        if let Ok(Some(keys)) = self.keys() {
            for showing in showings {
                keys.note_shown(showing);
            }
        }
    }

    /// Fetches exactly the versions of a message that the application was given, each as a pair of
    /// the encrypted and the decrypted entry. Empty if the message is gone. Content that leaves the
    /// conversation must come from here.
    async fn shown_versions(&self, seq: u64, keys: &dyn Keys) -> Result<Vec<(Entry, Entry)>> {
        let detail = "this client has not shown that message: read it first";
        let shown = keys.shown(self.id, seq);
        let shown = shown.ok_or_else(|| Fault::new(Code::TargetNotFound, detail))?;
        let mut versions = Vec::new();
        for version in shown {
            let mut found = self.look_up_unopened(by_seqs(vec![version.seq])).await?;
            let is_recalled = found.changes.iter().any(|by| by.kind() == Kind::Recall);
            let Some(unopened) = found.entries.pop().filter(|it| !it.erased && !is_recalled) else {
                return Ok(Vec::new());
            };
            let mut opened = self
                .open(vec![unopened.clone()], Patience::OneAttempt)
                .await?;
            let opened = opened.pop().filter(|opened| Version::of(opened) == version);
            versions.push((unopened, opened.ok_or_else(message_swapped)?));
        }
        match versions.is_empty() {
            true => Err(message_swapped().into()),
            false => Ok(versions),
        }
    }

    /// Fetches a message to forward. In an encrypted conversation, it is exactly the one that the
    /// application was given.
    pub(crate) async fn as_shown(&self, seq: u64) -> Result<Found> {
        let Some(keys) = self.keys()? else {
            return self.target(seq).await;
        };
        let mut opened = self
            .shown_versions(seq, &*keys)
            .await?
            .into_iter()
            .map(|it| it.1);
        Ok(Found {
            entries: Vec::from_iter(opened.next()),
            changes: opened.collect(),
            more: false,
        })
    }

    /// Fetches the message that the user edits or responds to, without decrypting it. Fails if it
    /// differs from the message that the application was given for this seq.
    async fn target_unopened(&self, seq: u64) -> Result<Found> {
        let mut found = self.look_up_unopened(by_seqs(vec![seq])).await?;
        let Some(keys) = self.keys()? else {
            return Ok(found);
        };
        let message = found.entries.pop().filter(|entry| entry.seq() == seq);
        if let Some(message) = message.as_ref().filter(|message| !message.erased)
            && let Some(shown) = keys.shown(self.id, seq)
            && !(shown.first()).is_some_and(|first| first.is_same_entry(&Version::of(message)))
        {
            return Err(message_swapped().into());
        }
        let author = message
            .as_ref()
            .filter(|message| !message.erased)
            .and_then(Entry::sender);
        found.changes.retain(|by| {
            by.header.target == seq
                && (by.kind() == Kind::Recall || (by.kind() == Kind::Edit && by.sender() == author))
        });
        found.entries = Vec::from_iter(message);
        Ok(found)
    }

    /// Like `target_unopened`, but also decrypts the message.
    pub(crate) async fn target(&self, seq: u64) -> Result<Found> {
        let found = self.target_unopened(seq).await?;
        self.open_found(found, Patience::OneAttempt).await
    }

    /// Runs `work` on the decrypted original of the message `seq`, whose key also encrypts its
    /// reactions and votes.
    pub(crate) async fn with_key_of<T>(
        &self,
        seq: u64,
        keys: &dyn Keys,
        work: impl FnOnce(&Entry) -> T,
    ) -> Result<T> {
        let missing = || Fault::from(Code::TargetNotFound);
        let unopened = self
            .target_unopened(seq)
            .await?
            .entries
            .pop()
            .ok_or_else(missing)?;
        let opened = self
            .open(vec![unopened.clone()], Patience::OneAttempt)
            .await?
            .pop()
            .ok_or_else(missing)?;
        let result = work(&opened);
        match (opened.unreadable(), opened.signed_with()) {
            (Some(reason), _) => Err(reason.into()),
            // A forged copy of the key may have replaced the real one since the message was
            // decrypted.
            (None, Some(_)) if !keys.has_key_of(&unopened) => Err(Unreadable::KeyPending.into()),
            (None, Some(_)) => Ok(result),
            (None, None) => Err(missing().into()),
        }
    }

    /// Decrypts the emoji and the poll choices in a page of the users who reacted to message `seq`.
    pub(crate) async fn open_reactors(&self, seq: u64, mut page: Reactors) -> Result<Reactors> {
        let Some(keys) = self.keys()?.filter(|_| !page.reactors.is_empty()) else {
            return Ok(page);
        };
        let opening = self.with_key_of(seq, &*keys, |message| {
            let order = keys.poll_order(message);
            for reactor in &mut page.reactors {
                let emoji = reactor.emoji.iter();
                reactor.emoji = emoji
                    .filter_map(|emoji| keys.open_reaction(message, emoji))
                    .collect();
                reactor.choices = options_at(&order, &reactor.choices);
            }
        });
        opening.await?;
        Ok(page)
    }

    /// Returns the evidence for a report: the text of an encrypted message as the application was
    /// given it, and the proof of its author. `None` if the conversation is not encrypted, this
    /// device cannot read the message, or it was never shown and the application supplies its own
    /// quote (`has_quote`).
    pub(crate) async fn evidence(
        &self,
        seq: u64,
        has_quote: bool,
    ) -> Result<Option<(String, Bytes)>> {
        let keys = self.keys()?;
        let Some(keys) = keys.filter(|keys| !has_quote || keys.shown(self.id, seq).is_some())
        else {
            return Ok(None);
        };
        let newest = self.shown_versions(seq, &*keys).await?.pop();
        Ok(newest.and_then(|(unopened, opened)| opened.text().zip(keys.proof(&unopened))))
    }

    async fn last_message(&self, last: &mut LastMessage) -> Option<Message> {
        let entry = |sealed| Entry::unproven(self.id, &sealed).ok();
        let change = last.change.take().and_then(entry);
        let found = match last.entry.take().and_then(entry) {
            Some(entry) => Found {
                entries: vec![entry],
                changes: Vec::from_iter(change),
                more: false,
            },
            None => timeout(
                PREVIEW_TIMEOUT,
                self.look_up_unopened(by_seqs(vec![last.seq])),
            )
            .await
            .ok()?
            .ok()?,
        };
        let mut found = self.open_found(found, Patience::Brief).await.ok()?;
        Some(Message::with_changes(found.entries.pop()?, &found.changes))
    }
}

impl Client {
    /// Decrypts the last message of each encrypted conversation in `groups`. Returns the groups
    /// whose keys have not arrived yet.
    pub(crate) async fn decrypt_previews(&self, groups: &mut [GroupSummary]) -> Vec<GroupId> {
        let mut pending = Vec::new();
        for groups in groups.chunks_mut(PREVIEWS_AT_ONCE) {
            let mut lines = Vec::new();
            for summary in groups {
                if let Ok(group) = GroupId::from_slice(&summary.group)
                    && group.is_encrypted()
                {
                    self.check_peer(group, summary);
                    if let Some(last) = &mut summary.last {
                        lines.push(self.decrypt_preview(group, last));
                    }
                }
            }
            pending.extend(join_all(lines).await.into_iter().flatten());
        }
        pending
    }

    /// Clears the other user of an encrypted chat if they do not match the group's id, so that a
    /// node cannot pass the chat off as one with somebody else.
    fn check_peer(&self, group: GroupId, summary: &mut GroupSummary) {
        let is_peer = |user: UserId| group.is_direct_of(&self.user(), &user);
        if group.is_direct() {
            let others = &mut summary.others;
            others.retain(|other| UserId::from_slice(&other.user).is_ok_and(is_peer));
        }
        if UserId::from_slice(&summary.peer).is_ok_and(|peer| !is_peer(peer)) {
            summary.peer.clear();
        }
    }

    /// Replaces the text of `last` with its decrypted preview. Returns the group if the key has not
    /// arrived yet.
    async fn decrypt_preview(&self, group: GroupId, last: &mut LastMessage) -> Option<GroupId> {
        // Discard any plain text, which only a node can have written.
        last.text.clear();
        if last.recalled || last.seq == 0 {
            return None;
        }
        let message = self.group(group).last_message(last).await?;
        last.sender.clone_from(&message.entry.header.sender);
        last.text = match message.unreadable {
            Some(reason) => reason.to_string(),
            // A preview has no room for a warning about the signature, so show no text.
            None if message.signed_with != Some(SignedWith::Current) => String::new(),
            None => {
                let line = message.text.or_else(|| message.entry.text());
                text::cut(&line.unwrap_or_default(), PREVIEW_CHARS).to_owned()
            }
        };
        (message.unreadable == Some(Unreadable::KeyPending)).then_some(group)
    }
}

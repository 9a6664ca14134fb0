//! Keeps the unsent edits of notes in the local store, and sends those that belong to no open note.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use folkmoot_wire::{Code, GroupId};
use prost::Message;
use tokio::time::sleep;
use tracing::warn;

use super::{ASK_AGAIN, Note};
use crate::client::{Client, Inner};
use crate::core::note_draft::{NoteDraft, StoredDraft};
use crate::event::{Event, Events};
use crate::note_claims::NoteClaims;

/// The unsent edits of one open note. Its key in the store is the seed of its draft.
#[derive(Clone, PartialEq, Message)]
struct StoredEdits {
    #[prost(bytes = "bytes", tag = "1")]
    group: Bytes,
    #[prost(fixed64, tag = "2")]
    id: u64,
    #[prost(message, required, tag = "3")]
    draft: StoredDraft,
}

/// The exclusive right to continue a draft. Two notes that shared a draft would make conflicting
/// changes.
#[derive(Debug)]
pub(super) struct Claim {
    claims: Arc<NoteClaims>,
    key: u64,
    /// Whether the store may have edits under this key.
    is_stored: bool,
}

impl Claim {
    /// Claims a key that was just drawn at random.
    pub(super) fn new(client: &Client, key: u64) -> Self {
        client.note_claims().claim(key);
        Self {
            claims: Arc::clone(client.note_claims()),
            key,
            is_stored: false,
        }
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.claims.release(self.key, self.is_stored);
    }
}

impl Note {
    /// Brings the store up to date with the draft.
    pub(super) async fn store(&mut self) {
        if self.draft.is_saved() {
            return self.delete_stored().await;
        }
        if let Some(archive) = self.group.client.archive() {
            let edits = StoredEdits {
                group: self.group.id.to_bytes(),
                id: self.id,
                draft: self.draft.to_stored(),
            };
            self.claim.is_stored = true;
            let edits = Some(edits.encode_to_vec().into());
            archive.keep_note_edits(self.claim.key, edits).await;
        }
    }

    pub(super) async fn delete_stored(&mut self) {
        if let Some(archive) = self.group.client.archive().filter(|_| self.claim.is_stored) {
            archive.keep_note_edits(self.claim.key, None).await;
            self.claim.is_stored = false;
        }
    }
}

/// Opens a note from stored edits that no open note has claimed. `is_wanted` selects the edits by
/// their key, their group and the id of their note.
pub(super) async fn restore(
    client: &Client,
    is_wanted: impl Fn(u64, GroupId, u64) -> bool,
) -> Option<Note> {
    let archive = client.archive()?;
    let decode = |bytes: Bytes| {
        let edits = StoredEdits::decode(bytes).ok()?;
        Some((GroupId::from_slice(&edits.group).ok()?, edits))
    };
    for (key, bytes) in archive.note_edits().await {
        let wanted = decode(bytes).is_some_and(|(group, edits)| is_wanted(key, group, edits.id));
        if !wanted || !client.note_claims().claim(key) {
            continue;
        }
        let mut claim = Claim::new(client, key);
        // The note that had the claim until now may have changed the edits since the first read.
        let current = archive.note_edits().await.remove(&key);
        let Some((group, edits)) = current.and_then(decode) else {
            continue;
        };
        match NoteDraft::from_stored(edits.draft) {
            Ok(draft) => {
                claim.is_stored = true;
                return Some(client.group(group).note_of(edits.id, draft, claim));
            }
            Err(error) => warn!(%error, "the stored edits of a note are damaged, and are not sent"),
        }
    }
    None
}

/// Sends the stored edits that no open note has claimed, whenever the client is connected. Runs
/// until the client ends.
pub(crate) async fn send_stored(client: Weak<Inner>, claims: Arc<NoteClaims>, mut events: Events) {
    let (mut is_connected, mut refused) = (false, BTreeSet::new());
    loop {
        tokio::select! {
            biased;
            event = events.next() => match event {
                None => return,
                Some(Event::Connected { .. } | Event::Missed(_)) => is_connected = true,
                Some(Event::Disconnected { .. }) => is_connected = false,
                Some(_) => continue,
            },
            () = claims.abandoned() => {}
        }
        if is_connected
            && let Some(client) = Client::upgrade(&client)
            && !send_each(client, &mut refused).await
        {
            sleep(ASK_AGAIN).await;
        }
    }
}

/// Tries once to send each stored note that is not in `refused`. Returns false if any of them needs
/// a retry.
async fn send_each(client: Client, refused: &mut BTreeSet<u64>) -> bool {
    let (mut tried, mut is_done) = (refused.clone(), true);
    while let Some(mut note) = restore(&client, |key, _, _| !tried.contains(&key)).await {
        tried.insert(note.claim.key);
        match note.exchange().await {
            Ok(()) => {}
            Err(error) if !note.is_refusal(&error) => is_done = false,
            Err(error) if error.code() == Some(Code::TargetNotFound) => note.delete_stored().await,
            Err(error) => {
                warn!(%error, note = note.id, "the edits of a note were refused: they stay in the store until the application opens that note");
                refused.insert(note.claim.key);
            }
        }
    }
    is_done
}

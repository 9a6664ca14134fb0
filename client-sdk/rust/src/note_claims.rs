//! Which drafts of notes are in use by an open note.

use std::collections::BTreeSet;

use tokio::sync::Notify;

use crate::mutex::Mutex;

#[derive(Debug, Default)]
pub(crate) struct NoteClaims {
    keys: Mutex<BTreeSet<u64>>,
    abandoned: Notify,
}

impl NoteClaims {
    /// Claims the draft with this key. Returns false if it is already in use.
    pub(crate) fn claim(&self, key: u64) -> bool {
        self.keys.lock().insert(key)
    }

    /// Ends the claim. If the store still has edits of the draft, wakes [`NoteClaims::abandoned`].
    pub(crate) fn release(&self, key: u64, has_stored_edits: bool) {
        self.keys.lock().remove(&key);
        if has_stored_edits {
            self.abandoned.notify_one();
        }
    }

    /// Waits until a draft is released whose edits are still in the store.
    pub(crate) async fn abandoned(&self) {
        self.abandoned.notified().await;
    }
}

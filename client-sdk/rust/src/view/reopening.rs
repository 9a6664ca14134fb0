//! Opens the unreadable messages of a view when their keys have arrived.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until};

use crate::core::messages::Messages;
use crate::entry::Entry;
use crate::keys::{Keys, Patience};
use crate::unreadable::Unreadable;

/// The time between two attempts while the nodes do not answer.
const RETRY: Duration = Duration::from_secs(3);

/// Retries the decryption of a view's unreadable messages: when the keys change, and periodically
/// while a key is being fetched.
#[derive(Debug)]
pub(super) struct Reopening {
    keys: Arc<dyn Keys>,
    changes: watch::Receiver<()>,
    task: Option<JoinHandle<Vec<Entry>>>,
    retry_at: Instant,
}

impl Reopening {
    pub(super) fn new(keys: Arc<dyn Keys>) -> Self {
        Self {
            changes: keys.changes(),
            keys,
            task: None,
            retry_at: Instant::now(),
        }
    }

    /// Triggers another attempt to decrypt: keys may have arrived while an entry was on its way
    /// into the view.
    pub(super) fn again(&mut self) {
        self.changes.mark_changed();
    }

    /// Waits for the next attempt to decrypt the unreadable messages, and returns their entries.
    /// Never returns if `this` is `None`, as in an unencrypted conversation. If you drop the
    /// future, nothing is lost.
    pub(super) async fn next(this: Option<&mut Self>, messages: &Messages) -> Vec<Entry> {
        let Some(this) = this else {
            return std::future::pending().await;
        };
        loop {
            if let Some(task) = &mut this.task {
                let entries = task.await.unwrap_or_default();
                (this.task, this.retry_at) = (None, Instant::now() + RETRY);
                return entries;
            }
            let is_pending = messages
                .unreadable()
                .any(|entry| entry.unreadable() == Some(Unreadable::KeyPending));
            tokio::select! {
                biased;
                // `keys` owns the sender of this channel, so the wait never fails.
                _ = this.changes.changed() => {}
                () = sleep_until(this.retry_at), if is_pending => {}
            }
            let entries: Vec<Entry> = messages.unreadable().cloned().collect();
            if !entries.is_empty() {
                this.task = Some(Arc::clone(&this.keys).open(entries, Patience::OneAttempt));
            }
        }
    }
}

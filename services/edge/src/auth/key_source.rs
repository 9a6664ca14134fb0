//! Keys that change while the edge runs: from a file, or from an identity provider.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::RwLock;
use tokio::sync::watch;
use tokio::time::timeout;

use super::Key;

/// How long a client waits for newer keys when no known key fits its token.
const RENEWAL_WAIT: Duration = Duration::from_secs(5);

/// The token keys that can change at runtime, and the channels that request newer keys.
#[derive(Debug, Default)]
pub(super) struct ChangingKeys {
    keys: RwLock<Arc<Vec<Key>>>,
    /// Signals that newer keys are needed. Only a [`KeySource`] subscribes to this.
    requests: watch::Sender<()>,
    /// Signals that the [`KeySource`] has finished looking for newer keys.
    answers: watch::Sender<()>,
}

impl ChangingKeys {
    pub(super) fn current(&self) -> Arc<Vec<Key>> {
        Arc::clone(&self.keys.read())
    }

    /// Asks the source for newer keys, and waits for its answer. Returns false if there is no
    /// source, or no answer in time.
    pub(super) async fn renew(&self) -> bool {
        let mut answers = self.answers.subscribe();
        if self.requests.send(()).is_err() {
            return false;
        }
        matches!(timeout(RENEWAL_WAIT, answers.changed()).await, Ok(Ok(())))
    }
}

/// Sets keys of an [`Auth`](super::Auth) while the edge runs. Sessions that exist continue
/// until their tokens expire.
#[derive(Debug)]
pub struct KeySource {
    keys: Arc<ChangingKeys>,
    requests: watch::Receiver<()>,
}

impl KeySource {
    pub(super) fn of(keys: Arc<ChangingKeys>) -> Self {
        let requests = keys.requests.subscribe();
        Self { keys, requests }
    }

    /// Replaces the keys. Returns whether they differ from the previous ones.
    pub fn set(&self, keys: Vec<Key>) -> bool {
        let mut held = self.keys.keys.write();
        let differs = **held != keys;
        *held = Arc::new(keys);
        differs
    }

    /// Waits until a client presents a token that matches no key. The caller should then look for
    /// newer keys, and must call [`KeySource::answer`] even if it finds none.
    pub async fn requested(&mut self) {
        if self.requests.changed().await.is_err() {
            std::future::pending().await
        }
    }

    /// Wakes the clients that wait for newer keys, so that their tokens are checked again.
    pub fn answer(&self) {
        self.keys.answers.send_replace(());
    }
}

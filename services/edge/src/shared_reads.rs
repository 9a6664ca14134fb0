//! Coalesces identical concurrent reads: all sessions that ask for the same data wait for one
//! result.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_wire::Fault;
use parking_lot::Mutex;
use tokio::sync::OnceCell;

type Answer<V> = Arc<OnceCell<Result<V, Fault>>>;

/// The reads in progress, by key. Each belongs to an open request, and no result is cached after
/// its read.
pub(crate) struct SharedReads<K, V>(Mutex<BTreeMap<K, Answer<V>>>);

impl<K, V> Default for SharedReads<K, V> {
    fn default() -> Self {
        Self(Mutex::new(BTreeMap::new()))
    }
}

/// A guard that removes a read from [`SharedReads`] when its caller has the result, or gives up.
struct Waiting<'a, K: Ord, V> {
    reads: &'a SharedReads<K, V>,
    key: K,
    answer: Answer<V>,
}

impl<K: Ord, V> Drop for Waiting<'_, K, V> {
    fn drop(&mut self) {
        let mut reads = self.reads.0.lock();
        let held = reads.get(&self.key);
        if held.is_some_and(|held| Arc::ptr_eq(held, &self.answer)) {
            reads.remove(&self.key);
        }
    }
}

impl<K: Ord + Clone, V: Clone> SharedReads<K, V> {
    /// Returns the result of the read in progress with this key. If there is none, runs `read`.
    pub(crate) async fn get(
        &self,
        key: K,
        read: impl Future<Output = Result<V, Fault>>,
    ) -> Result<V, Fault> {
        let answer = Arc::clone(self.0.lock().entry(key.clone()).or_default());
        let waiting = Waiting {
            reads: self,
            key,
            answer,
        };
        let found = waiting.answer.get_or_init(|| read).await;
        found.clone()
    }
}

//! Lets all sessions that ask the same at the same moment wait for one answer.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_wire::Fault;
use parking_lot::Mutex;
use tokio::sync::OnceCell;

type Answer<V> = Arc<OnceCell<Result<V, Fault>>>;

/// The reads that are under way. Each belongs to an open request, and no answer outlasts them.
pub(crate) struct SharedReads<K, V>(Mutex<BTreeMap<K, Answer<V>>>);

impl<K, V> Default for SharedReads<K, V> {
    fn default() -> Self {
        Self(Mutex::new(BTreeMap::new()))
    }
}

/// Removes a read when its caller has the answer, or gives up.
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
    /// The answer of the read with this key that is under way, or else that of `read`.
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

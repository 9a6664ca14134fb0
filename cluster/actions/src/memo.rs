//! Caches the results of a costly function from bytes to bytes.

use bytes::Bytes;
use foldhash::fast::RandomState;
use moka::policy::EvictionPolicy;
use moka::sync::Cache;

/// The memory overhead of a cache entry, in bytes, in addition to its input and its result.
const ENTRY_BYTES: usize = 256;

/// A cache for the results of one function. The whole input is the key, so a result is never stale,
/// and never reveals more than the caller already has.
pub struct Memo(Cache<Vec<u8>, Bytes, RandomState>);

impl Memo {
    /// Creates a cache that evicts the least recently used results when it exceeds `max_bytes`.
    #[must_use]
    pub fn new(max_bytes: u64) -> Self {
        let weigh = |input: &Vec<u8>, result: &Bytes| {
            u32::try_from(input.len() + result.len() + ENTRY_BYTES).unwrap_or(u32::MAX)
        };
        let cache = Cache::builder()
            .max_capacity(max_bytes)
            .eviction_policy(EvictionPolicy::lru())
            .weigher(weigh);
        Self(cache.build_with_hasher(RandomState::default()))
    }

    /// Returns the cached result for `input`, or computes it. While one thread computes it, the
    /// others wait. A result of `None` is not cached.
    pub fn get(&self, input: &[u8], compute: &dyn Fn() -> Option<Bytes>) -> Option<Bytes> {
        self.0.optionally_get_with_by_ref(input, compute)
    }
}

#[cfg(test)]
mod tests;

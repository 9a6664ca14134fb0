//! Remembers how the last calls to other systems have ended, for operators.

mod providers;

use std::collections::BTreeMap;

use parking_lot::Mutex;

pub use providers::{LastGroups, ProviderLog};

/// Maximum number of systems in one log. Beyond it, a new system evicts another.
const SYSTEMS_MAX: usize = 20_000;
/// Maximum length of an error's text, in bytes.
const ERROR_MAX: usize = 300;

/// The last success and the last failure. Times are milliseconds since 1970; 0: never.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LastCalls {
    pub success_ms: u64,
    pub error_ms: u64,
    pub error: String,
}

/// The last calls to each system, since the node started.
#[derive(Debug)]
pub struct CallLog<K>(Mutex<BTreeMap<K, LastCalls>>);

impl<K> Default for CallLog<K> {
    fn default() -> Self {
        Self(Mutex::new(BTreeMap::new()))
    }
}

impl<K: Ord + Clone> CallLog<K> {
    /// Records the result of a call. `error` says why it failed, and must contain no secrets; it is
    /// `None` after a success.
    pub fn note(&self, system: K, now_ms: u64, error: Option<&str>) {
        let mut all = self.0.lock();
        if all.len() >= SYSTEMS_MAX && !all.contains_key(&system) {
            all.pop_first();
        }
        let calls = all.entry(system).or_default();
        // Adjust the time so that a success and a failure within one millisecond keep their order.
        let now_ms = now_ms.max(calls.success_ms.max(calls.error_ms));
        match error {
            None => calls.success_ms = now_ms + u64::from(now_ms == calls.error_ms),
            Some(error) => {
                calls.error_ms = now_ms + u64::from(now_ms == calls.success_ms);
                error[..error.floor_char_boundary(ERROR_MAX)].clone_into(&mut calls.error);
            }
        }
    }

    /// The systems in this range of keys.
    pub fn range(&self, keys: impl std::ops::RangeBounds<K>) -> Vec<(K, LastCalls)> {
        let all = self.0.lock();
        let found = all.range(keys);
        found
            .map(|(system, calls)| (system.clone(), calls.clone()))
            .collect()
    }
}

#[cfg(test)]
mod tests;

//! Prevents a provider that has stopped sending groups from emptying the groups of the team.
//!
//! Most providers omit the claim for a person without groups, so a missing claim must count as "no
//! groups". But a deleted mapper looks the same, and so does a provider that sends groups only at a
//! sign-in. These faults differ from real removals in that one person after another loses their
//! last group, and no recheck lists any group.

use std::collections::BTreeMap;

use parking_lot::Mutex;

use super::Groups;

/// Maximum number of people in a row whom the rechecks of one node remove because the claim is
/// missing.
const REMOVALS_MAX: u32 = 3;

/// For each provider, the number of people whom this node has removed for a missing claim since a
/// recheck last listed somebody's groups. After a restart, the counts begin again.
#[derive(Default)]
pub struct Omissions(Mutex<BTreeMap<String, u32>>);

impl Omissions {
    /// Returns the provider's groups from a recheck, if the person's memberships in the team's
    /// groups should follow them. Returns `None` if they are unknown, or if the claim is missing
    /// and that has already removed `REMOVALS_MAX` people. A listed claim resets that count.
    #[must_use]
    pub fn believe<'a>(&self, provider: &str, groups: &'a Groups) -> Option<&'a [String]> {
        let mut removals = self.0.lock();
        if matches!(groups, Groups::Listed(_)) {
            removals.remove(provider);
        }
        let is_trusted = removals.get(provider).copied().unwrap_or(0) < REMOVALS_MAX;
        groups.known().filter(|_| is_trusted)
    }

    /// Notes that a missing claim has removed a person from a group of the team.
    pub fn note_removal(&self, provider: &str) {
        let mut removals = self.0.lock();
        let count = removals.entry(provider.to_owned()).or_default();
        *count += 1;
        if *count == REMOVALS_MAX {
            tracing::warn!(
                provider,
                "the provider no longer sends groups, so rechecks have stopped removing people \
                 from the team's groups: check its scopes and claims"
            );
        }
    }
}

#[cfg(test)]
mod tests;

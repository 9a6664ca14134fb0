//! Distinguishes a person whom a provider no longer knows from an outage of that provider.
//!
//! Some providers answer alike in both cases: Dex with 500 when LDAP lacks the person, and GitLab
//! with 401 at its `userinfo_endpoint` when they are blocked. Only in an outage does everybody
//! fail.

use std::collections::BTreeMap;

use folkmoot_wire::UserId;
use parking_lot::Mutex;

/// Maximum number of tolerated failures of a person's recheck that follow a successful recheck of
/// somebody else. A provider that has just come back often fails once more.
const FAILURES_TOLERATED: u32 = 1;

/// The people whose last recheck at this node has failed, by provider. There is at most one entry for
/// each person in the shards that the node leads. After a restart, the counts begin again.
#[derive(Default)]
pub struct Unconfirmed(Mutex<BTreeMap<(String, UserId), Failures>>);

/// The failed rechecks of one person. Times are in milliseconds since 1970.
struct Failures {
    /// The time of the first failure, or of the provider's latest confirmation of somebody else
    /// that has raised `count`. Only a later confirmation raises it again.
    counted_ms: u64,
    /// Number of failures that followed a confirmation of somebody else.
    count: u32,
    expires_ms: u64,
}

impl Unconfirmed {
    /// Records a failed recheck, which is remembered until `expires_ms`. Returns whether the person
    /// now counts as refused. `confirmed_ms` is when the provider last confirmed anybody.
    pub(crate) fn note_failure(
        &self,
        (provider, user): (&str, UserId),
        confirmed_ms: u64,
        now_ms: u64,
        expires_ms: u64,
    ) -> bool {
        let mut all = self.0.lock();
        let failures = all.entry((provider.to_owned(), user)).or_insert(Failures {
            counted_ms: now_ms.max(confirmed_ms),
            count: 0,
            expires_ms,
        });
        failures.expires_ms = expires_ms;
        if confirmed_ms > failures.counted_ms {
            failures.counted_ms = confirmed_ms;
            failures.count += 1;
        }
        failures.count > FAILURES_TOLERATED
    }

    pub(crate) fn forget(&self, provider: &str, user: UserId) {
        self.0.lock().remove(&(provider.to_owned(), user));
    }

    /// Returns the unconfirmed people by the name of their provider. First drops the expired
    /// entries, about which this node no longer asks.
    #[must_use]
    pub fn people(&self, now_ms: u64) -> BTreeMap<String, Vec<UserId>> {
        let mut all = self.0.lock();
        all.retain(|_, failures| failures.expires_ms > now_ms);
        let mut people = BTreeMap::<String, Vec<UserId>>::new();
        for (provider, user) in all.keys() {
            people.entry(provider.clone()).or_default().push(*user);
        }
        people
    }
}

#[cfg(test)]
mod tests;

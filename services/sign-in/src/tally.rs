//! Counts and logs failed sign-ins and new accounts. Anybody can cause failures, so log lines and
//! audit entries are rate-limited. The counters are not.

use std::net::IpAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use folkmoot_wire::rate_limit::{Keys, RateLimiter, subscriber};
use folkmoot_wire::{Code, UserId, limits};
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::refusal::Refusal;

/// Maximum number of log lines in a minute: for one address, and in total.
const LINES: (u64, u64) = (30, 300);
/// Maximum number of audit entries in a day: for one address, and in total. Audit entries are kept
/// for ever.
const ENTRIES: (u64, u64) = (20, 500);

/// The names of the refusals that count as failed sign-ins.
const REASONS: [&str; 4] = [
    "wrong_password",
    "passkey_refused",
    "too_many_requests",
    "user_disabled",
];

/// A rate limit for each address, and one for all addresses together.
struct Budget {
    each: RateLimiter<Option<IpAddr>, Instant>,
    all: RateLimiter<(), Instant>,
}

impl Budget {
    fn new((each, all): (u64, u64), period: Duration) -> Mutex<Self> {
        let keys = Keys::RefuseBeyond(limits::RATE_LIMIT_KEYS);
        Mutex::new(Self {
            each: RateLimiter::new(each, period, keys),
            all: RateLimiter::new(all, period, keys),
        })
    }

    /// Uses one token of both limits. Returns false, and uses none, if either limit is reached.
    fn take(&mut self, client: Option<IpAddr>, now: Instant) -> bool {
        self.all.wait(&(), 1, now).is_zero()
            && self.each.take(client.map(subscriber), 1, now).is_ok()
            && self.all.take((), 1, now).is_ok()
    }
}

/// The counts of failed sign-ins and new accounts at this node since its start.
pub struct Tally {
    failures: [AtomicU64; REASONS.len()],
    accounts: AtomicU64,
    lines: Mutex<Budget>,
    entries: Mutex<Budget>,
}

impl Default for Tally {
    fn default() -> Self {
        Self {
            failures: Default::default(),
            accounts: AtomicU64::new(0),
            lines: Budget::new(LINES, Duration::from_mins(1)),
            entries: Budget::new(ENTRIES, Duration::from_hours(24)),
        }
    }
}

impl Tally {
    /// Counts and logs a refused password or passkey, but not a failure that an outage caused. The
    /// log line omits the name, because people type their password into that field by mistake.
    pub fn refused(&self, refusal: &Refusal, client: Option<IpAddr>) {
        let reason = refusal.name();
        let Some(at) = REASONS.iter().position(|known| *known == reason) else {
            return;
        };
        self.failures[at].fetch_add(1, Ordering::Relaxed);
        if self.lines.lock().take(client, Instant::now()) {
            let address = client.map_or_else(|| "unknown".to_owned(), |client| client.to_string());
            tracing::warn!(%address, %reason, "a sign-in has failed");
        }
    }

    pub(crate) fn created(&self, user: UserId) {
        self.accounts.fetch_add(1, Ordering::Relaxed);
        tracing::info!(%user, "created an account");
    }

    /// Whether the audit log should get an entry for a sign-in that failed with this code. Outages
    /// get none. Each `true` counts against the rate limit for entries.
    pub fn takes_entry(&self, code: Code, client: Option<IpAddr>) -> bool {
        let is_outage = code.temporary() && code != Code::TooManyRequests;
        !is_outage && self.entries.lock().take(client, Instant::now())
    }

    /// The number of failed sign-ins for each reason.
    pub fn failures(&self) -> impl Iterator<Item = (&'static str, u64)> {
        let counts = self
            .failures
            .iter()
            .map(|count| count.load(Ordering::Relaxed));
        REASONS.into_iter().zip(counts)
    }

    /// The number of new accounts.
    #[must_use]
    pub fn accounts(&self) -> u64 {
        self.accounts.load(Ordering::Relaxed)
    }
}

#[cfg(test)]
mod tests;

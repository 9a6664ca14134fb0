//! Limits how much each user uploads through this node in a day.

use std::time::Duration;

use folkmoot_wire::rate_limit::{Keys, RateLimiter};
use folkmoot_wire::{Code, Fault, UserId, limits};
use parking_lot::Mutex;
use tokio::time::Instant;

const DAY: Duration = Duration::from_secs(24 * 3600);
/// Each file counts as at least this many bytes, because small files take up space too.
const FILE_BYTES_MIN: u64 = 64 * 1024;

/// Tracks the bytes that each user has uploaded. The count drains steadily, at the rate of one
/// daily limit per day.
pub(crate) struct DailyQuota {
    limit: u64,
    used: Mutex<RateLimiter<UserId, Instant>>,
}

impl DailyQuota {
    pub(crate) fn new(limit: u64) -> Self {
        let keys = Keys::ForgetBeyond(limits::RATE_LIMIT_KEYS);
        Self {
            limit,
            used: Mutex::new(RateLimiter::new(limit, DAY, keys)),
        }
    }

    /// Charges a new file to the user's quota, or fails if the quota is used up.
    pub(crate) fn take(&self, user: UserId, size: u64, now: Instant) -> Result<(), Fault> {
        let taken = self.used.lock().take(user, size.max(FILE_BYTES_MIN), now);
        taken.map_err(|wait| {
            let limit = self.limit / 1_000_000;
            let detail = format!("you can upload {limit} MB in a day");
            Fault::new(Code::TooManyRequests, detail).retry_after(wait.as_millis() as u64)
        })
    }

    /// Undoes [`DailyQuota::take`] for a file that was refused, so that retries during an outage do
    /// not use up the quota.
    pub(crate) fn give_back(&self, user: UserId, size: u64) {
        self.used.lock().give_back(&user, size.max(FILE_BYTES_MIN));
    }
}

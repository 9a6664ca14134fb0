//! Limits how many reports to the moderators each user files. Also serializes the reports of one
//! message, so that the message is copied as evidence only once.

use std::time::Duration;

use folkmoot_wire::limits::reports::{COUNTED_REPORTERS, DAY_MS, REPORTS_PER_DAY};
use folkmoot_wire::rate_limit::{Keys, RateLimiter};
use folkmoot_wire::{GroupId, UserId};
use parking_lot::Mutex;
use tokio::time::Instant;

pub(crate) struct ReportQuota {
    daily: Mutex<RateLimiter<UserId, Instant>>,
    copying: [tokio::sync::Mutex<()>; 32],
}

impl Default for ReportQuota {
    fn default() -> Self {
        let day = Duration::from_millis(DAY_MS);
        let keys = Keys::ForgetBeyond(COUNTED_REPORTERS);
        Self {
            daily: Mutex::new(RateLimiter::new(REPORTS_PER_DAY, day, keys)),
            copying: Default::default(),
        }
    }
}

impl ReportQuota {
    /// Counts a report, or returns how long the user has to wait.
    pub(crate) fn take(&self, user: UserId) -> Result<(), Duration> {
        self.daily.lock().take(user, 1, Instant::now())
    }

    /// Refunds a report that has failed through no fault of the user.
    pub(crate) fn give_back(&self, user: UserId) {
        self.daily.lock().give_back(&user, 1);
    }

    /// The lock to hold while a reported message is copied as evidence. All reports of this message
    /// get the same lock.
    pub(crate) fn copying(&self, group: GroupId, seq: u64) -> &tokio::sync::Mutex<()> {
        &self.copying[(usize::from(group.slot().0) ^ seq as usize) % self.copying.len()]
    }
}

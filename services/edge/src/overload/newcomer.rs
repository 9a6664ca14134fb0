//! The stricter rate limits for new users.

use std::time::Duration;

use folkmoot_wire::limits::words::{NEW_USER_GROUPS, NEW_USER_MESSAGES};
use tokio::time::Instant;

use super::token_bucket::TokenBucket;

/// The age of a user, and what they have used of the limits for new users.
pub(crate) struct Newcomer {
    messages: TokenBucket,
    groups: TokenBucket,
    /// When the user was created, in milliseconds since 1970.
    pub(crate) created_ms: Option<u64>,
    /// When a request to the user's home for `created_ms` last failed.
    pub(crate) unanswered_at: Option<Instant>,
}

impl Newcomer {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            messages: TokenBucket::per_minute(NEW_USER_MESSAGES, now),
            groups: TokenBucket::daily(NEW_USER_GROUPS.into(), now),
            created_ms: None,
            unanswered_at: None,
        }
    }

    /// Charges a message, or returns how long to wait.
    pub(crate) fn may_post(&mut self, now: Instant) -> Result<(), Duration> {
        self.messages.take(1, now)
    }

    /// Charges a new group, or returns how long to wait.
    pub(crate) fn may_create(&mut self, now: Instant) -> Result<(), Duration> {
        self.groups.take(1, now)
    }

    pub(crate) fn refund_group(&mut self) {
        self.groups.give_back();
    }

    /// Whether both token buckets are full again, so that nothing counts as used.
    pub(super) fn is_full(&self, now: Instant) -> bool {
        self.messages.is_full(now) && self.groups.is_full(now)
    }
}

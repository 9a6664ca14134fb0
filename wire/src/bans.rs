//! Temporary bans. No row is written when a ban ends, so each reader compares its end with the
//! current time.

use crate::proto::{MemberAuthority, MemberStatus};

/// The status of a user at this time, in milliseconds since 1970.
#[must_use]
pub fn status_at(authority: &MemberAuthority, now_ms: u64) -> MemberStatus {
    match authority.status() {
        MemberStatus::Banned if (1..=now_ms).contains(&authority.banned_until_ms) => {
            MemberStatus::Left
        }
        status => status,
    }
}

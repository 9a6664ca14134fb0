//! Limits on the notifications that are queued or in flight. They grow with the node's maximum of
//! sessions, because a larger node is also the home of more groups and users.

use crate::unseen::PEOPLE;

/// The bounds grow in proportion to the node's maximum of sessions, within this range.
const SESSIONS_RANGE: (usize, usize) = (100_000, 100_000_000);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Bounds {
    /// Maximum number of groups with queued messages.
    pub groups: usize,
    /// Maximum number of groups in which the members to notify are looked up concurrently.
    pub groups_at_once: usize,
    /// Maximum number of `AbsentNews` requests that are on their way to the homes of users, or
    /// pending there. Further ones are sent later.
    pub news_permits: usize,
    /// Maximum number of groups with messages that are queued for one unreachable home.
    pub unreached_groups: usize,
    /// Maximum number of users with queued messages.
    pub users: usize,
    /// Maximum number of users whose notifications are being prepared, or wait for a permit to call
    /// their push service.
    pub users_at_once: usize,
    /// Maximum number of concurrent calls to one push service.
    pub calls: usize,
}

impl Bounds {
    pub fn for_sessions(sessions: usize) -> Self {
        let percent = sessions.clamp(SESSIONS_RANGE.0, SESSIONS_RANGE.1) / (SESSIONS_RANGE.0 / 100);
        let scaled = |least: usize| least.saturating_mul(percent) / 100;
        Self {
            groups: scaled(50_000),
            groups_at_once: scaled(32),
            news_permits: scaled(20_000),
            unreached_groups: scaled(10_000),
            users: scaled(PEOPLE),
            users_at_once: scaled(1_024),
            calls: scaled(512),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bounds_grow_with_the_sessions_and_never_shrink() {
        let of = |sessions| {
            let bounds = Bounds::for_sessions(sessions);
            (bounds.groups, bounds.users, bounds.calls)
        };
        assert_eq!(of(0), (50_000, 200_000, 512));
        assert_eq!(of(100_000), of(0));
        assert_eq!(of(400_000), (200_000, 800_000, 2_048));
        assert_eq!(of(usize::MAX), of(SESSIONS_RANGE.1));
    }
}

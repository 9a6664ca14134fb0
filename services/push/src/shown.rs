//! What the phones of users show, and when to check whether the users have read it elsewhere.
//!
//! The home of a user does not learn when a read cursor moves. It checks often while the user
//! uses a session, and rarely otherwise.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_ports::push::Connected;
use folkmoot_wire::{GroupId, UserId};
use tokio::time::Instant;

use crate::badge::Unread;
use crate::unseen::{CONVERSATIONS, KEEP, PEOPLE};

/// Interval between scans for users who have a session in use.
pub(crate) const SCAN: Duration = Duration::from_secs(2);
/// Minimum interval between two silent pushes, and maximum interval between two checks during a
/// session.
const CLEAR_PAUSE: Duration = Duration::from_mins(1);
/// Delay from a notification to the first check while no session is in use. Such checks find what
/// the user has read between two scans or in the background. Each further one comes when the
/// notification's age has doubled.
const FIRST_RARE_CHECK: Duration = Duration::from_mins(5);

/// What the phones of one user show.
#[derive(Debug)]
struct Phones {
    notified_at: Instant,
    /// The badge that the phones show; `None` if it is unknown, for example because counting
    /// failed.
    badge: Option<u64>,
    /// For each conversation, the seq of the newest message that its notification covers.
    seqs: BTreeMap<GroupId, u64>,
    /// The user has used a session since the last check began.
    may_have_read: bool,
    is_checking: bool,
    /// No check begins before this time.
    next_check: Instant,
    /// When a check is due even if the user has used no session. See [`FIRST_RARE_CHECK`].
    rare_check: Instant,
    /// The interval until the next check. It doubles while the checks during a session find
    /// nothing.
    pause: Duration,
}

/// The content of a silent push.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Clearing {
    /// The conversations whose notifications the phones should remove.
    pub read: Vec<GroupId>,
    /// Whether `read` covers all notifications, so that a summary is removed too.
    pub is_all_read: bool,
    pub badge: u64,
}

/// The outcome of checking what a user has read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Checked {
    Unchanged,
    Cleared(Clearing),
    /// A home or a push service failed. Holds the retry delay, if it asked for one.
    Failed(Option<Duration>),
    /// The user no longer has a device with a key.
    NoPhones,
}

/// The users whose phones show notifications. Beyond [`PEOPLE`] users, further ones get no silent
/// push.
#[derive(Debug, Default)]
pub(crate) struct Shown {
    users: BTreeMap<UserId, Phones>,
}

impl Shown {
    /// Notes that phones of the user got notifications about these messages.
    pub fn notified(
        &mut self,
        user: UserId,
        seqs: impl IntoIterator<Item = (GroupId, u64)>,
        badge: Option<u64>,
        now: Instant,
    ) {
        if self.users.len() >= PEOPLE && !self.users.contains_key(&user) {
            return;
        }
        let phones = self.users.entry(user).or_insert_with(|| Phones {
            notified_at: now,
            badge,
            seqs: BTreeMap::new(),
            may_have_read: false,
            is_checking: false,
            next_check: now,
            rare_check: now,
            pause: SCAN,
        });
        (phones.notified_at, phones.badge, phones.pause) = (now, badge, SCAN);
        phones.rare_check = now + FIRST_RARE_CHECK;
        for (group, seq) in seqs {
            if phones.seqs.len() < CONVERSATIONS || phones.seqs.contains_key(&group) {
                phones.seqs.insert(group, seq);
            }
        }
    }

    /// The users to check now. Each check must end with [`Shown::checked`].
    pub fn due(&mut self, connected: impl Fn(&UserId) -> Connected, now: Instant) -> Vec<UserId> {
        let mut due = Vec::new();
        self.users.retain(|user, phones| {
            let is_due = now >= phones.next_check && !phones.is_checking;
            let is_blank = phones.badge == Some(0) && phones.seqs.is_empty();
            if is_due && (is_blank || now >= phones.notified_at + KEEP) {
                return false;
            }
            match connected(user) {
                Connected::Elsewhere => return false,
                Connected::Away => phones.pause = SCAN,
                Connected::InUse | Connected::Unknown => phones.may_have_read = true,
            }
            if now >= phones.rare_check {
                phones.rare_check = now + (now - phones.notified_at);
                phones.may_have_read = true;
            }
            if is_due && phones.may_have_read {
                (phones.may_have_read, phones.is_checking) = (false, true);
                due.push(*user);
            }
            true
        });
        due
    }

    /// Returns what to clear, given the `unread` that a check counted from the time `started` on.
    /// `None` if there is nothing to clear, or a notification with a newer badge was sent since.
    pub fn clearing(&self, user: &UserId, unread: &Unread, started: Instant) -> Option<Clearing> {
        let phones = self.users.get(user)?;
        let seqs = phones.seqs.iter();
        let read = seqs.filter(|(group, seq)| unread.has_read(group, **seq));
        let read: Vec<GroupId> = read.map(|(group, _)| *group).collect();
        let is_lower = phones.badge.is_none_or(|badge| unread.badge < badge);
        (phones.notified_at < started && (is_lower || !read.is_empty())).then_some(Clearing {
            is_all_read: read.len() == phones.seqs.len(),
            read,
            badge: unread.badge,
        })
    }

    /// Ends the check that began at `started`.
    pub fn checked(&mut self, user: &UserId, checked: Checked, started: Instant, now: Instant) {
        let Some(phones) = self.users.get_mut(user) else {
            return;
        };
        phones.is_checking = false;
        let is_overtaken = phones.notified_at >= started;
        phones.may_have_read |= is_overtaken;
        let pause = match checked {
            Checked::Unchanged => {
                phones.pause = (phones.pause * 2).min(CLEAR_PAUSE);
                phones.pause
            }
            Checked::Failed(wait) => {
                phones.may_have_read = true;
                wait.unwrap_or_default().clamp(CLEAR_PAUSE, KEEP)
            }
            // A notification was sent during the check. It is unknown which push arrived last, so
            // the next check sets the badge.
            _ if is_overtaken => {
                phones.badge = None;
                CLEAR_PAUSE
            }
            Checked::Cleared(Clearing { read, badge, .. }) => {
                phones.seqs.retain(|group, _| !read.contains(group));
                phones.badge = Some(badge);
                CLEAR_PAUSE
            }
            Checked::NoPhones => {
                self.users.remove(user);
                return;
            }
        };
        phones.next_check = now + pause;
    }
}

#[cfg(test)]
mod tests;

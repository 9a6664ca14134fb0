//! Limits of followed threads and of the inbox.

/// Soft limit of the threads that a member follows in a group. Beyond it, a new thread replaces one
/// that is read and in which the member has not been for [`IDLE_MS`]. If there is none, the new
/// thread is added anyway.
pub const FOLLOWED: usize = 100;
/// Idle time after which a new thread can replace a followed one, in milliseconds.
pub const IDLE_MS: u64 = 30 * 24 * 3_600_000;
/// Hard limit of the threads that a member follows in a group. Beyond it, a new thread always
/// replaces another: a read one, or else an unread one. Those with an unread mention are replaced
/// last.
pub const FOLLOWED_MAX: usize = 500;
/// Up to this number of followers, each reply writes its seq into the thread's `Followers` row.
/// Beyond it, the home does not know who has read the thread, so the thread is replaced only after
/// the read ones, and only at [`FOLLOWED_MAX`].
pub const FEW_FOLLOWERS: usize = 50;
/// Maximum number of a thread's followers whom each reply notifies. Further ones still get unread
/// counts, and are notified when a reply mentions them.
pub const FOLLOWERS: usize = 500;
/// Number at which the count of a thread's unread replies stops.
pub const UNREAD_REPLIES: usize = 100;
/// Maximum number of messages in a group for which a member's row records that an edit added or
/// removed a mention. A further one replaces the oldest.
pub const EDIT_MENTIONS: usize = 20;
/// Maximum number of a group's mentions of all that stay unread until a member marks them. Older
/// ones are read together with their messages.
pub const MENTIONS_OF_ALL: usize = 20;
/// Maximum number of groups in a request for the inbox. Beyond it: `too_large`.
pub const INBOX_GROUPS: usize = 50;
/// Number of users whom a thread shows as its last repliers.
pub const REPLIERS: usize = 3;
/// Number of replies that a node searches for a thread's last repliers.
pub const REPLIERS_SEARCHED: usize = 6;

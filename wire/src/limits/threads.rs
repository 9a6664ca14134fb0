//! Limits of followed threads and of the inbox.

/// Number of threads that a member follows in a group. A further one replaces one that is read,
/// and in which the member has not been for [`IDLE_MS`]. Without such a thread, it is added.
pub const FOLLOWED: usize = 100;
/// Time after which a thread makes room, in milliseconds.
pub const IDLE_MS: u64 = 30 * 24 * 3_600_000;
/// Number of threads at which a further one always replaces another: a read one, or else an unread
/// one. Those with an unread mention go last.
pub const FOLLOWED_MAX: usize = 500;
/// Number of followers up to which each reply writes its seq into their row. Beyond it, the home does
/// not know who has read the thread: it makes room after the read ones, and only at [`FOLLOWED_MAX`].
pub const FEW_FOLLOWERS: usize = 50;
/// Number of followers of a thread whom each reply notifies. Further ones still count its replies,
/// and are notified when a reply names them.
pub const FOLLOWERS: usize = 500;
/// Number at which the count of a thread's unread replies stops.
pub const UNREAD_REPLIES: usize = 100;
/// Number of messages of a group in which edits have added or removed a mention of a member. A
/// further one replaces the oldest.
pub const EDIT_MENTIONS: usize = 20;
/// Maximum number of groups in a request for the inbox. Beyond it: `too_large`.
pub const INBOX_GROUPS: usize = 50;
/// Number of users whom a thread shows as its last repliers...
pub const REPLIERS: usize = 3;
/// ...and number of replies in which a node looks for them.
pub const REPLIERS_SEARCHED: usize = 6;

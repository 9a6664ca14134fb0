//! Limits of what a node prepares once for all viewers of a group.

use std::time::Duration;

/// Maximum number of groups in one request that get an `Opening`. For the others, the client sends
/// separate requests.
pub const OPENINGS: usize = 4;
/// Maximum size of one `Opening`, in bytes. A larger one omits the responses, or if still too large
/// is left out, and the client requests what is missing.
pub const OPENING_BYTES: usize = 32 * 1024;
/// Maximum size of each of three parts of `Welcome`, in bytes: the user's private state, the
/// contacts, and the keys. The client requests a larger part separately.
pub const WELCOME_OWN_BYTES: usize = 16 * 1024;
/// How long an answer waits for optional content, which would only save the client a request.
pub const OPENING_WAIT: Duration = Duration::from_secs(1);
/// Maximum number of admins in an `Opening`. The client finds the others with `GetMembers`.
pub const OPENING_ADMINS: u32 = 50;
/// Size of the cache of profile documents and their content, in bytes. Beyond it the least recently
/// used ones are evicted.
pub const PROFILE_CACHE_BYTES: u64 = 32 * 1024 * 1024;
/// Size of the cache of large answers, such as pages of members, and of their compressed form, in
/// bytes. Beyond it the least recently used ones are evicted.
pub const DEFLATED_CACHE_BYTES: u64 = 8 * 1024 * 1024;
/// Maximum number of pages of members that an edge caches for all requests. Further pages are read
/// for each request.
pub const MEMBER_PAGES: usize = 128;
/// Interval at which an edge checks whether a session may still see the presence that it watches.
/// Most watches end sooner, as soon as an entry or row revokes the right.
pub const WATCH_CHECK: Duration = Duration::from_secs(300);
/// How long an edge caches a page of members.
pub const MEMBER_PAGE_AGE: Duration = Duration::from_secs(1);
/// Minimum time between two pushes of the number of members, or of the number of viewers, in a
/// group that more than [`SMALL_GROUP`](super::SMALL_GROUP) sessions of an edge have open. Each
/// push costs a write to every session.
pub const CROWD_COUNT_PAUSE: Duration = Duration::from_secs(5);

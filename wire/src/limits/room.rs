//! Limits of what a node prepares once for all viewers of a group.

use std::time::Duration;

/// Maximum number of groups in one request that get an `Opening`. For the others, the client sends
/// the single requests.
pub const OPENINGS: usize = 4;
/// Maximum size of one `Opening`, in bytes. Beyond it the client asks for the responses itself, and
/// then for all of it.
pub const OPENING_BYTES: usize = 32 * 1024;
/// Maximum size of the user's own states in `Welcome`, of the contacts, and of the keys, in bytes.
/// Beyond it the client asks for them.
pub const WELCOME_OWN_BYTES: usize = 16 * 1024;
/// How long an answer waits for what would only save the client a request.
pub const OPENING_WAIT: Duration = Duration::from_secs(1);
/// Maximum number of admins in an `Opening`. The client finds the others with `GetMembers`.
pub const OPENING_ADMINS: u32 = 50;
/// Memory for profile documents and their content, in bytes. Beyond it the least recently used ones
/// are loaded again.
pub const PROFILE_CACHE_BYTES: u64 = 32 * 1024 * 1024;
/// The same for large answers, such as pages of members, and their compressed form.
pub const DEFLATED_CACHE_BYTES: u64 = 8 * 1024 * 1024;
/// Maximum number of pages of members that an edge shares. Further pages are read for each request.
pub const MEMBER_PAGES: usize = 128;
/// How often an edge checks whether a session may still see the presence that it watches. Most
/// watches end at once, by the entry or row that ends the right.
pub const WATCH_CHECK: Duration = Duration::from_secs(300);
/// How long an edge shares a page of members.
pub const MEMBER_PAGE_AGE: Duration = Duration::from_secs(1);

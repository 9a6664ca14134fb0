//! Limits of the team, its directory and the kinds of users.

/// Maximum number of groups that colleagues join by themselves. Beyond it: `too_large`.
pub const TEAM_GROUPS: usize = 20;
/// Number of entries from before apply version 16 in which a node looks for the former members of
/// such a group. Beyond it, a closed group needs the operator's confirmation.
pub const SEARCHED_ENTRIES: u64 = 1_000_000;
/// Maximum number of colleagues, and of open groups, in the directory. Beyond it: `too_large`.
pub const DIRECTORY: usize = 10_000;
/// Number of entries in a page of the directory, unless the request names one...
pub const DIRECTORY_PAGE: usize = 50;
/// ...and at most.
pub const DIRECTORY_PAGE_MAX: usize = 200;
/// Maximum number of kinds of users. Beyond it: `too_large`.
pub const KINDS: usize = 32;
/// Maximum length of the name of a kind, in bytes. Beyond it: `invalid`.
pub const KIND_NAME_MAX: usize = 32;
/// Maximum length of the name of a time zone, in bytes. Beyond it: `invalid`.
pub const ZONE_MAX: usize = 64;

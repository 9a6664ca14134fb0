//! Limits of the team, its directory and the kinds of users.

/// Maximum number of groups that colleagues join automatically. Beyond it: `too_large`.
pub const TEAM_GROUPS: usize = 20;
/// Maximum number of entries from before apply version 16 that a node searches for the former
/// members of a team's group. Beyond it, a closed group needs the operator's confirmation.
pub const SEARCHED_ENTRIES: u64 = 1_000_000;
/// Maximum number of colleagues, and of open groups, in the directory. Beyond it: `too_large`.
pub const DIRECTORY: usize = 10_000;
/// Default number of entries in a page of the directory.
pub const DIRECTORY_PAGE: usize = 50;
/// Maximum number of entries in a page of the directory.
pub const DIRECTORY_PAGE_MAX: usize = 200;
/// Maximum number of kinds of users. Beyond it: `too_large`.
pub const KINDS: usize = 32;
/// Maximum length of the name of a kind, in bytes. Beyond it: `invalid`.
pub const KIND_NAME_MAX: usize = 32;
/// Maximum length of the name of a time zone, in bytes. Beyond it: `invalid`.
pub const ZONE_MAX: usize = 64;

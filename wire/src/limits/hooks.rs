//! The limits and defaults of a hook's settings.

/// The number of members up to which a group's events name their recipients, unless the hook sets
/// another number. Larger groups also have no events for reads, reactions and unread messages.
pub const SMALL_GROUP_DEFAULT: u32 = 100;
/// The highest value that a hook can set in place of [`SMALL_GROUP_DEFAULT`]. Beyond it: `invalid`.
pub const SMALL_GROUP_MAX: u32 = super::LARGE_GROUP;
/// Default time for which a message must stay unread before a hook gets an `unread` event, in
/// seconds.
pub const UNREAD_AFTER_DEFAULT: u32 = 10 * 60;
/// The highest value that a hook can set in place of [`UNREAD_AFTER_DEFAULT`], in seconds. Beyond
/// it: `invalid`.
pub const UNREAD_AFTER_MAX: u32 = 7 * 24 * 60 * 60;

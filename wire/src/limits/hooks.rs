//! The limits and defaults of a hook's settings.

/// The number of members up to which a group's events name their recipients, unless the hook sets
/// another number. Larger groups also have no events for reads, reactions and unread messages.
pub const SMALL_GROUP_DEFAULT: u32 = 100;
/// The highest such number that a hook can set. Beyond it: `invalid`.
pub const SMALL_GROUP_MAX: u32 = super::LARGE_GROUP;
/// How long a message is unread before a hook hears of it, in seconds, unless the hook sets another
/// time.
pub const UNREAD_AFTER_DEFAULT: u32 = 10 * 60;
/// The longest such time that a hook can set, in seconds. Beyond it: `invalid`.
pub const UNREAD_AFTER_MAX: u32 = 7 * 24 * 60 * 60;

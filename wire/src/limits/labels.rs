//! Short texts that say why a moderator acted, or where a user keeps a group.

/// Maximum length of a moderator's reason, in characters. Beyond it: `too_large`.
pub const REASON_MAX: usize = 300;
/// Maximum length of the name of a user's folder, in characters. Beyond it: `too_large`.
pub const FOLDER_MAX: usize = 32;

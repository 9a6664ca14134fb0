//! Limits of two short texts: a moderator's reason, and the name of a user's folder.

/// Maximum length of a moderator's reason, in characters. Beyond it: `too_large`.
pub const REASON_MAX: usize = 300;
/// Maximum length of the name of a user's folder, in characters. Beyond it: `too_large`.
pub const FOLDER_MAX: usize = 32;

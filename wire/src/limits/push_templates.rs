//! Limits of the templates from which nodes write the texts of push notifications.

/// Maximum size of a template, or of one of its plural forms, in bytes, so that a title has room for
/// its values too. Beyond it: `too_large`.
pub const TEMPLATE_BYTES: usize = 200;
/// The default for the maximum size of the templates of all languages as JSON, in bytes. Every change
/// of the cluster sends them to all nodes. Beyond it: `too_large`.
pub const SETTING_BYTES: usize = 128 * 1024;
/// The highest limit that an operator can set in place of [`SETTING_BYTES`], in bytes. The
/// templates must fit into one command.
pub const SETTING_BYTES_MAX: usize = super::BATCH_BYTES / 2;
/// Maximum size of a title that a template yields, in bytes. The rest is cut off.
pub const TITLE_BYTES: usize = 400;
/// Like [`TITLE_BYTES`], for a body. A push may have 4,096 bytes; the one for APNs contains both
/// texts twice, and JSON can double their size.
pub const BODY_BYTES: usize = 500;

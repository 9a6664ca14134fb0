//! The limits of link previews.

use std::time::Duration;

/// Maximum length of the address in a preview, in bytes. Beyond it: `too_large`.
pub const URL_MAX: usize = 2 * 1024;
/// Maximum length of the title, in characters. An edge cuts the title of a page; in a message, a
/// longer one is `too_large`.
pub const TITLE_MAX: usize = 200;
/// The same for the description.
pub const DESCRIPTION_MAX: usize = 300;
/// Maximum size of the picture in a message, in bytes. Beyond it: `too_large`.
pub const PICTURE_MAX: usize = 8 * 1024;
/// Maximum width and height of that picture, in pixels. Beyond it: `invalid`.
pub const PICTURE_SIDE: u32 = 256;
/// Previews that a user may ask one node for in a day, and in a minute. Beyond them:
/// `too_many_requests`.
pub const DAILY: u64 = 1_000;
pub const PER_MINUTE: u32 = 20;
/// Previews that a node makes at the same time. Beyond them: `busy`.
pub const AT_ONCE: usize = 32;
/// A node reads this many bytes of a page, and ignores the rest.
pub const PAGE_BYTES: usize = 1024 * 1024;
/// The largest picture of a page, in bytes and in pixels. Beyond them, the preview has none.
pub const SOURCE_BYTES: usize = 3 * 1024 * 1024;
pub const SOURCE_PIXELS: u64 = 16_000_000;
/// Redirects that a node follows. Beyond them, the link has no preview.
pub const REDIRECTS: usize = 5;
/// Time for a page with its redirects, and the same again for its picture. Beyond it, the link has
/// no preview, or the preview has no picture.
pub const WAIT: Duration = Duration::from_secs(5);

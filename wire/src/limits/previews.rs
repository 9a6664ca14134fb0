//! The limits of link previews.

use std::time::Duration;

/// Maximum length of the address in a preview, in bytes. Beyond it: `too_large`.
pub const URL_MAX: usize = 2 * 1024;
/// Maximum length of the title, in characters. An edge truncates a longer title of a fetched page;
/// in a message, a longer one is `too_large`.
pub const TITLE_MAX: usize = 200;
/// Maximum length of the description, in characters. A longer one is handled as for [`TITLE_MAX`].
pub const DESCRIPTION_MAX: usize = 300;
/// Maximum size of the picture in a message, in bytes. Beyond it: `too_large`.
pub const PICTURE_MAX: usize = 8 * 1024;
/// Maximum width and height of the preview's picture, in pixels. Beyond it: `invalid`.
pub const PICTURE_SIDE: u32 = 256;
/// Number of previews that a user may request from one node per day; `PER_MINUTE` is the limit per
/// minute. Beyond them: `too_many_requests`.
pub const DAILY: u64 = 1_000;
pub const PER_MINUTE: u32 = 20;
/// Maximum number of previews that a node makes at the same time. Beyond it: `busy`.
pub const AT_ONCE: usize = 32;
/// A node reads this many bytes of a page, and ignores the rest.
pub const PAGE_BYTES: usize = 1024 * 1024;
/// Maximum size of a page's picture, in bytes; `SOURCE_PIXELS` is the limit in pixels. Beyond them,
/// the preview has no picture.
pub const SOURCE_BYTES: usize = 3 * 1024 * 1024;
pub const SOURCE_PIXELS: u64 = 16_000_000;
/// Maximum number of redirects that a node follows. Beyond it, the link has no preview.
pub const REDIRECTS: usize = 5;
/// Timeout for fetching a page with its redirects, and separately for its picture. After it, the
/// link has no preview, or the preview has no picture.
pub const WAIT: Duration = Duration::from_secs(5);

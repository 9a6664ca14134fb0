//! Limits of files: attachments, their transfer, and the previews of pictures.

use std::time::Duration;

/// Maximum number of attachments of a message.
pub const ATTACHMENTS_MAX: usize = 10;
/// Maximum length of a file name, in bytes, as in most file systems. A node shortens a longer name
/// of an upload, and keeps its extension.
pub const FILE_NAME_MAX: usize = 255;
/// Maximum length of a file's media type, in bytes.
pub const FILE_TYPE_MAX: usize = 127;
/// Maximum size of the placeholder of a picture, in bytes.
pub const THUMBHASH_MAX: usize = 32;
/// Maximum number of values in the waveform of a sound.
pub const WAVEFORM_MAX: usize = 64;
/// Size in bytes of the parts in which nodes send each other files, and cache the files of other
/// nodes.
pub const MEDIA_PART: usize = 1024 * 1024;
/// Number of parts of a file that a node fetches at once, so that a download from a distant node is
/// not slow.
pub const MEDIA_PARTS_AHEAD: usize = 8;
/// Size of the smallest file that comes from a CDN. Nodes send smaller ones themselves.
pub const CDN_FILE_MIN: u64 = 64 * 1024;
/// Maximum number of hashes of file parts that a node caches for clients that download from a CDN.
/// It recomputes the others.
pub const CDN_HASHES_KEPT: u64 = 50_000;
/// How long a node may take to compute the hashes for one offer of a CDN URL. Then it sends the
/// file itself.
pub const CDN_OFFER_TIME: Duration = Duration::from_secs(5);
/// Timeout of a request to the node that has a file.
pub const MEDIA_DEADLINE: Duration = Duration::from_secs(20);
/// Timeout of a file request that transfers data, or waits until an upload has reached S3. It is
/// long, because the link may be slow. The request ends earlier if the other node dies.
pub const MEDIA_TRANSFER_DEADLINE: Duration = Duration::from_secs(600);
/// How long a node keeps an unfinished upload without new data, and a file that no message
/// names.
pub const MEDIA_UNUSED: Duration = Duration::from_secs(24 * 3600);
/// Maximum size of a picture for which a node makes a preview, in bytes. Beyond it apps show the
/// picture itself.
pub const PICTURE_BYTES: u64 = 64 * 1024 * 1024;
/// Maximum number of pixels of a picture for which a node makes a preview. Beyond it apps show the
/// picture itself.
pub const PICTURE_PIXELS: u64 = 64_000_000;
/// Like [`PICTURE_PIXELS`], for a JPEG with a single scan, as cameras write them. Decoding one
/// needs only 3 bytes for each pixel.
pub const PHOTO_PIXELS: u64 = 202_000_000;
/// The most pixels that a node decodes of a picture with this size in bytes. A few bytes can claim
/// any size, but even a blank scan in black and white has hardly more than 8,192 pixels for each byte.
#[must_use]
pub const fn decoded_pixels(bytes: usize) -> u64 {
    4_200_000 + 8_192 * bytes as u64
}
/// The largest picture that apps show, in pixels. Beyond it: members can only download it.
pub const SHOWN_PIXELS: u64 = 16_384 * 16_384;
/// Free space that uploads leave on the disk, in bytes, because a node without space stops.
pub const MEDIA_SPARE: u64 = 1024 * 1024 * 1024;

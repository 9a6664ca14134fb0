//! Detects the MIME type of a file from its content. The type that the client claims only decides
//! between types that look alike.

use folkmoot_wire::limits;

/// Number of bytes from the start of a file that are enough to find its type.
pub(crate) const START: usize = 8 * 1024;

/// The type of files of which nothing is known.
pub(crate) const UNKNOWN: &str = "application/octet-stream";

/// Types that browsers may show in a page. They cannot contain scripts.
const SHOWN: &[&str] = &[
    "image/jpeg",
    "image/png",
    "image/gif",
    "image/webp",
    "image/avif",
    "video/mp4",
    "video/webm",
    "video/ogg",
    "video/quicktime",
    "audio/mpeg",
    "audio/mp4",
    "audio/m4a",
    "audio/aac",
    "audio/ogg",
    "audio/opus",
    "audio/webm",
    "audio/x-wav",
    "audio/x-flac",
];

/// Generic container types, on which more specific formats are built.
const CONTAINERS: &[&str] = &["application/zip", "application/x-ole-storage", "text/xml"];

/// Returns the MIME type of a file that begins with `start`. `claimed` is the type that the client
/// gave.
pub(crate) fn of(start: &[u8], claimed: &str) -> String {
    let claimed = claimed.split(';').next().unwrap_or_default().trim();
    let claimed = claimed.to_ascii_lowercase();
    let is_valid = |c: char| c.is_ascii_alphanumeric() || "/+-._".contains(c);
    let has_form = claimed.len() <= limits::FILE_TYPE_MAX
        && claimed.split('/').filter(|part| !part.is_empty()).count() == 2
        && claimed.chars().all(is_valid);
    let claimed = if has_form { claimed.as_str() } else { UNKNOWN };
    let found = infer::get(start).map(|found| found.mime_type());
    let is_known = infer::is_mime_supported(claimed);
    let kind = match found {
        Some(found) if is_sound_of(claimed, found) => claimed,
        Some(found) if CONTAINERS.contains(&found) && !is_known && !is_media(claimed) => claimed,
        Some("text/xml") if claimed == "image/svg+xml" => claimed,
        Some(found) => found,
        None if is_text(start) && !is_known && !is_media(claimed) && claimed != UNKNOWN => claimed,
        None if is_text(start) && claimed == "image/svg+xml" => claimed,
        None if is_text(start) => "text/plain",
        None if !is_known && !is_media(claimed) && !claimed.starts_with("text/") => claimed,
        None => UNKNOWN,
    };
    kind.to_owned()
}

/// Whether pages may show files of this type.
pub(crate) fn is_shown(kind: &str) -> bool {
    SHOWN.contains(&kind)
}

/// Whether `claimed` is another audio or video type for the container that was detected as `found`.
/// Only the sender knows whether such a container has audio or video.
fn is_sound_of(claimed: &str, found: &str) -> bool {
    let same = |video: &str, sound: &str| found == video && claimed == sound;
    same("video/webm", "audio/webm")
        || same("video/x-matroska", "audio/webm")
        || same("video/x-matroska", "video/webm")
        || same("video/mp4", "audio/mp4")
        || same("audio/m4a", "audio/mp4")
        || same("audio/ogg", "video/ogg")
        || same("audio/opus", "audio/ogg")
}

fn is_media(kind: &str) -> bool {
    let starts = ["image/", "video/", "audio/"];
    starts.iter().any(|start| kind.starts_with(start))
}

/// Whether this is the start of a text in UTF-8.
fn is_text(start: &[u8]) -> bool {
    let valid = match std::str::from_utf8(start) {
        Ok(text) => text,
        // The last character may be cut off.
        Err(error) if error.error_len().is_none() => {
            std::str::from_utf8(&start[..error.valid_up_to()]).unwrap_or_default()
        }
        Err(_) => return false,
    };
    !valid.contains('\0')
}

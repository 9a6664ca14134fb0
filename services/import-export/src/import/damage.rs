//! Detects what a failed download leaves instead of a file: a sign-in page, or a truncated file.

use crate::format::File;

/// Number of bytes at the start of a file that [`judge`] needs.
pub(super) const START: u64 = 256;
/// Prefixes of the media types whose size may differ: Slack recompresses such files, or removes
/// their metadata, and still reports the size of the upload.
const MEDIA: [&str; 3] = ["image/", "video/", "audio/"];
/// Files with these endings are never web pages.
const BINARY: [&str; 14] = [
    "png", "jpg", "jpeg", "gif", "webp", "heic", "mp3", "mp4", "mov", "pdf", "zip", "docx", "xlsx",
    "pptx",
];

/// Files with these extensions or media subtypes begin with one of [`SIGNATURES`].
const SIGNED: [&str; 13] = [
    "png", "jpg", "jpeg", "gif", "webp", "heic", "mp4", "mov", "pdf", "zip", "docx", "xlsx", "pptx",
];
/// Magic numbers of file formats, each with its offset. Any of them is accepted for any type,
/// because people give a JPEG the extension of a PNG.
const SIGNATURES: [(usize, &[u8]); 13] = [
    (0, b"\x89PNG"),
    (0, b"\xff\xd8\xff"),
    (0, b"GIF8"),
    (0, b"RIFF"),
    (0, b"BM"),
    (0, b"%PDF"),
    (0, b"PK"),
    // A document of Office with a password.
    (0, b"\xd0\xcf\x11\xe0"),
    (0, b"\x1a\x45\xdf\xa3"),
    (4, b"ftyp"),
    (4, b"moov"),
    (4, b"mdat"),
    (4, b"wide"),
];

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Good,
    /// The file may be intact, although its size differs from what the archive says.
    OtherSize,
    /// The file does not begin as files of its type do. It can be encrypted, or merely misnamed.
    OtherContent,
    /// The file is unusable, for this reason, which goes into the report.
    Damaged(&'static str),
}

fn is_page(start: &[u8]) -> bool {
    let start = start.trim_prefix(b"\xef\xbb\xbf");
    let start = start.trim_ascii_start().to_ascii_lowercase();
    start.starts_with(b"<!doctype html") || start.starts_with(b"<html")
}

fn has_signature(start: &[u8]) -> bool {
    let is_at = |(offset, signature): &(usize, &[u8])| {
        (start.get(*offset..)).is_some_and(|rest| rest.starts_with(signature))
    };
    SIGNATURES.iter().any(is_at)
}

/// Compares what the archive says of a file with the size and the start of its content.
pub(super) fn judge(file: &File, size: u64, start: &[u8]) -> Verdict {
    let is_media = MEDIA.iter().any(|kind| file.media_type.starts_with(kind));
    let ending = file.name.rsplit_once('.').unwrap_or_default().1;
    let is_binary = is_media || BINARY.contains(&ending.to_lowercase().as_str());
    let is_known = file.size > 0;
    let subtype = file.media_type.rsplit('/').next().unwrap_or_default();
    let is_signed = |kind: &str| SIGNED.contains(&kind.to_lowercase().as_str());
    let is_odd = (is_signed(ending) || is_signed(subtype)) && !has_signature(start);
    let is_other_size = is_known && size != file.size;
    if is_page(start) && (is_other_size || (is_binary && !is_known)) {
        Verdict::Damaged("file in whose place is a web page, such as one for signing in")
    } else if is_other_size && (size == 0 || (size < file.size && !is_media)) {
        Verdict::Damaged("file that is shorter than the archive says")
    } else if is_odd {
        Verdict::OtherContent
    } else if is_other_size {
        Verdict::OtherSize
    } else {
        Verdict::Good
    }
}

#[cfg(test)]
mod tests;

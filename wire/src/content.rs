//! What the writer of a message derives from its content.

use crate::entry::holds;
use crate::proto::{Attachment, Content};

/// Computes the bits of `EntryHeader.holds` that follow from the content: media, other files, links
/// and a poll.
#[must_use]
pub fn holds(content: &Content) -> u32 {
    let kind = |file: &Attachment| {
        let is = |start: &str| file.r#type.starts_with(start);
        match is("image/") || is("video/") || is("audio/") {
            true => holds::MEDIA,
            false => holds::FILE,
        }
    };
    let files = content
        .attachments
        .iter()
        .map(kind)
        .fold(0, |all, bit| all | bit);
    let has_link = ["https://", "http://"]
        .iter()
        .any(|start| content.text.contains(start));
    let link = if has_link { holds::LINK } else { 0 };
    let poll = if content.poll.is_some() {
        holds::POLL
    } else {
        0
    };
    files | link | poll
}

/// Returns a fallback text, such as "[photo]", for clients that do not support attachments. It
/// describes only the first file, unless all are photos.
#[must_use]
pub fn files_in_words(files: &[Attachment]) -> String {
    let words = |file: &Attachment| match file.r#type.split('/').next() {
        _ if !file.waveform.is_empty() => "[voice message]".to_owned(),
        Some("image") => "[photo]".to_owned(),
        Some("video") => "[video]".to_owned(),
        _ => format!("[file: {}]", file.name),
    };
    let all: Vec<String> = files.iter().map(words).collect();
    match all.len() {
        0 => String::new(),
        count if count > 1 && all.iter().all(|text| text == "[photo]") => {
            format!("[{count} photos]")
        }
        _ => all[0].clone(),
    }
}

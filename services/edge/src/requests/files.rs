//! The files of messages: checks their form, and finds out what a message holds.

use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::{Attachment, Content};
use folkmoot_wire::{Code, Fault, ObjectId, limits};

use super::arguments::invalid;

/// Checks the form of the attachments in a message. The media service compares them with the
/// uploads.
pub(super) fn check_form(content: &Content) -> Result<(), Fault> {
    let attachments = &content.attachments;
    let too_large = |what: &str, is: usize, most: usize| match is > most {
        true => Err(Fault::new(
            Code::TooLarge,
            format!("{what}: {is}, at most {most}"),
        )),
        false => Ok(()),
    };
    too_large("attachments", attachments.len(), limits::ATTACHMENTS_MAX)?;
    for one in attachments {
        ObjectId::from_slice(&one.object).map_err(|error| invalid(error.to_string()))?;
        if !one.thumbnail.is_empty() {
            ObjectId::from_slice(&one.thumbnail).map_err(|error| invalid(error.to_string()))?;
        }
        too_large(
            "bytes in a file name",
            one.name.len(),
            limits::FILE_NAME_MAX,
        )?;
        too_large(
            "bytes in a thumbhash",
            one.thumbhash.len(),
            limits::THUMBHASH_MAX,
        )?;
        too_large(
            "values in a waveform",
            one.waveform.len(),
            limits::WAVEFORM_MAX,
        )?;
    }
    Ok(())
}

/// What a message contains, for its header.
pub(super) fn holds(content: &Content) -> u32 {
    let kind = |one: &Attachment| {
        let is = |start: &str| one.r#type.starts_with(start);
        match is("image/") || is("video/") || is("audio/") {
            true => holds::MEDIA,
            false => holds::FILE,
        }
    };
    let files = content
        .attachments
        .iter()
        .map(kind)
        .fold(0, |all, one| all | one);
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

//! Checks the attachments of messages for valid ids and for the limits on their metadata.

use folkmoot_wire::proto::Content;
use folkmoot_wire::{Fault, ObjectId, limits};

use super::arguments::{check_count, invalid};

/// Checks the form of the attachments in a message. The media service compares them with the
/// uploads.
pub(super) fn check_form(content: &Content) -> Result<(), Fault> {
    let attachments = &content.attachments;

    check_count("attachments", attachments.len(), limits::ATTACHMENTS_MAX)?;
    for one in attachments {
        ObjectId::from_slice(&one.object).map_err(|error| invalid(error.to_string()))?;
        if !one.thumbnail.is_empty() {
            ObjectId::from_slice(&one.thumbnail).map_err(|error| invalid(error.to_string()))?;
        }
        check_count(
            "bytes in a file name",
            one.name.len(),
            limits::FILE_NAME_MAX,
        )?;
        check_count(
            "bytes in a thumbhash",
            one.thumbhash.len(),
            limits::THUMBHASH_MAX,
        )?;
        check_count(
            "values in a waveform",
            one.waveform.len(),
            limits::WAVEFORM_MAX,
        )?;
    }
    Ok(())
}

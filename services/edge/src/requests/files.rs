//! Checks the attachments of messages for valid ids and for the limits on their metadata.

use folkmoot_wire::limits::{ATTACHMENTS_MAX, FILE_NAME_MAX, THUMBHASH_MAX, WAVEFORM_MAX};
use folkmoot_wire::proto::Content;
use folkmoot_wire::{Fault, ObjectId};

use super::arguments::{check_count, invalid};

/// Checks the form of the attachments in a message. The media service compares them with the
/// uploads.
pub(super) fn check_form(content: &Content) -> Result<(), Fault> {
    let attachments = &content.attachments;

    check_count("attachments", attachments.len(), ATTACHMENTS_MAX)?;
    for one in attachments {
        ObjectId::from_slice(&one.object).map_err(|error| invalid(error.to_string()))?;
        if !one.thumbnail.is_empty() {
            ObjectId::from_slice(&one.thumbnail).map_err(|error| invalid(error.to_string()))?;
        }
        for (what, count, most) in [
            ("bytes in a file name", one.name.len(), FILE_NAME_MAX),
            ("bytes in a thumbhash", one.thumbhash.len(), THUMBHASH_MAX),
            ("values in a waveform", one.waveform.len(), WAVEFORM_MAX),
        ] {
            check_count(what, count, most)?;
        }
    }
    Ok(())
}

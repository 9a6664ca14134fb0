//! The names and files of a group's custom emoji and stickers.

use crate::proto::{Attachment, Row, Sticker, StickersValue};
use crate::{Code, Fault, limits};

/// `Content.kind` of a message whose only attachment is a sticker.
pub const CONTENT_KIND: &str = "folkmoot.sticker";

/// The name in a text of the form `:name:`.
#[must_use]
pub fn name_in(text: &str) -> Option<&str> {
    let name = text.strip_circumfix(':', ':')?;
    is_name(name).then_some(name)
}

fn is_name(name: &str) -> bool {
    let is_allowed = |c: char| (c.is_alphanumeric() && !c.is_uppercase()) || "_-".contains(c);
    // With its colons, the name must fit into a reaction.
    name.len() + 2 <= limits::EMOJI_MAX
        && (1..=limits::STICKER_NAME_MAX).contains(&name.chars().count())
        && name.chars().all(is_allowed)
}

/// Checks the form of a new sticker. Only edges do this, because builds can differ in their Unicode
/// version.
///
/// # Errors
/// `invalid` for a wrong name or a file that is not a picture, `too_large` for a large picture.
pub fn check(sticker: &Sticker) -> Result<(), Fault> {
    if !is_name(&sticker.name) {
        let most = limits::STICKER_NAME_MAX;
        let detail = format!("a name needs 1 to {most} lowercase letters, digits, _ or -");
        return Err(Fault::new(Code::Invalid, detail));
    }
    let (size, most) = (sticker.size, limits::STICKER_MAX);
    if size > most {
        let detail = format!("the file has {size} bytes, but a sticker can have {most}: shrink it");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if !sticker.r#type.starts_with("image/") || sticker.width == 0 {
        return Err(Fault::new(Code::Invalid, "the file is not a picture"));
    }
    let (side, most) = (sticker.width.max(sticker.height), limits::STICKER_PIXELS);
    if side > most {
        let detail = format!("a side has {side} pixels, but a sticker can have {most}: shrink it");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    Ok(())
}

/// The file of a sticker, for a message.
#[must_use]
pub fn attachment(sticker: &Sticker) -> Attachment {
    Attachment {
        object: sticker.object.clone(),
        r#type: sticker.r#type.clone(),
        name: sticker.name.clone(),
        size: sticker.size,
        width: sticker.width,
        height: sticker.height,
        ..Attachment::default()
    }
}

/// The stickers in a group's row of stickers; empty if the row is missing.
#[must_use]
pub fn of_row(row: Option<Row>) -> StickersValue {
    row.and_then(Row::content).unwrap_or_default()
}

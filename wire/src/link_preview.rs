//! Checks the form of the link preview in a message.

use crate::limits::previews::{DESCRIPTION_MAX, PICTURE_MAX, PICTURE_SIDE, TITLE_MAX, URL_MAX};
use crate::proto::Content;
use crate::{Code, Fault, app_data, text};

/// Checks a URL for which a user wants a preview.
///
/// # Errors
/// `too_large`, or `invalid` if it is not an http or https URL.
pub fn check_url(url: &str) -> Result<(), Fault> {
    app_data::check_size("url", url, URL_MAX)?;
    let scheme = url.split_once("://").map_or("", |(scheme, _)| scheme);
    if scheme.eq_ignore_ascii_case("https") || scheme.eq_ignore_ascii_case("http") {
        return Ok(());
    }
    let detail = "url: must begin with https:// or http://";
    Err(Fault::new(Code::Invalid, detail))
}

/// Checks the preview of a message, if it has one.
///
/// # Errors
/// `too_large`, or `invalid` if the text lacks the link or the picture is not a small JPEG.
pub fn check_content(content: &Content) -> Result<(), Fault> {
    let Some(preview) = &content.preview else {
        return Ok(());
    };
    check_url(&preview.url)?;
    if !content.text.contains(&preview.url) {
        let detail = "preview: the text must contain its url";
        return Err(Fault::new(Code::Invalid, detail));
    }
    text::check_length("title", &preview.title, TITLE_MAX)?;
    text::check_length("description", &preview.description, DESCRIPTION_MAX)?;
    let size = preview.picture.len();
    if size > PICTURE_MAX {
        let detail = format!("picture: {size} bytes, at most {PICTURE_MAX}");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    // Check the dimensions too: a few bytes can declare a picture that fills the memory of every
    // reader.
    if size > 0 && longest_side(&preview.picture).is_none_or(|side| side > PICTURE_SIDE) {
        let detail = format!("picture: must be a JPEG of at most {PICTURE_SIDE} pixels a side");
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(())
}

/// The longer side of a JPEG, in pixels, from the header of its frame.
fn longest_side(jpeg: &[u8]) -> Option<u32> {
    let mut rest = jpeg.strip_prefix(&[0xff, 0xd8])?;
    loop {
        let number = |at: usize| Some(u16::from_be_bytes([*rest.get(at)?, *rest.get(at + 1)?]));
        match number(0)? {
            0xffc0..=0xffc2 => return Some(number(5)?.max(number(7)?).into()),
            // Skip tables, comments and application segments.
            0xffc4 | 0xffdb | 0xffdd | 0xffe0..=0xffef | 0xfffe => {
                rest = rest.get(2 + usize::from(number(2)?)..)?;
            }
            _ => return None,
        }
    }
}

#[cfg(test)]
mod tests;

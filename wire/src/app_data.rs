//! The application's own data. It travels as the text of a JSON object; an empty text means none.
//!
//! Edges and the HTTP API parse the JSON. This module checks only sizes, so that all replicas agree
//! whichever parser they have.

use prost::Message;

use crate::proto::{Content, GroupDataBody};
use crate::{Code, Fault, limits};

/// Returns the group's new application data, if the body of this `Profile` entry changes it.
#[must_use]
pub fn of_profile_entry(body: &[u8]) -> Option<String> {
    GroupDataBody::decode(body).ok()?.data
}

/// Checks that the text in a field has at most `max` bytes.
///
/// # Errors
/// `too_large` if it has more.
pub fn check_size(field: &str, text: &str, max: usize) -> Result<(), Fault> {
    if text.len() > max {
        let detail = format!("{field}: {} bytes, at most {max}", text.len());
        return Err(Fault::new(Code::TooLarge, detail));
    }
    Ok(())
}

/// Checks `kind` and the size of `data` in a message or an edit.
///
/// # Errors
/// `too_large` or `invalid`. A message that has `kind` or `data` but no text is invalid.
pub fn check_content(content: &Content) -> Result<(), Fault> {
    if content.kind.is_empty() && content.data.is_empty() {
        return Ok(());
    }
    check_size("kind", &content.kind, limits::CONTENT_KIND_MAX)?;
    if content.kind.chars().any(char::is_control) {
        let detail = "kind: control characters are not allowed";
        return Err(Fault::new(Code::Invalid, detail));
    }
    if content.text.trim().is_empty() {
        let detail = "text: a message with a kind or data needs one, for apps that know neither";
        return Err(Fault::new(Code::Invalid, detail));
    }
    check_size("data", &content.data, limits::MESSAGE_DATA_MAX)
}

#[cfg(test)]
mod tests;

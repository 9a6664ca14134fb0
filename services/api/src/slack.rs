//! Reads messages in the form that Slack's webhooks take: JSON with a text, blocks or attachments.

mod addresses;
mod blocks;
mod emoji;
mod escape;
mod marks;
mod payload;

use folkmoot_wire::limits;
use folkmoot_wire::text::{clean_name, cut};
use serde_json::Value;

use crate::tool_error::ToolError;
pub use addresses::{enclosed as enclosed_address, with_address};
pub use emoji::emoji;
pub use escape::{escape as escape_markdown, finish_lines};
use marks::Converter;
pub use marks::with_emoji;

/// Maximum length of the text, in bytes. The rest of an entry's body is reserved for the overhead
/// of encoding it.
const TEXT_MAX: usize = limits::BODY_MAX - 16;
/// Appended to a text that was truncated. The node truncates rather than refuses, because an
/// automated sender would not send a shorter text.
const CUT: &str = "\n\n… (cut: the message was too long)";

/// A message from another system.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Posted {
    /// In Markdown.
    pub(crate) text: String,
    /// The sender's `username`, which is shown before the name of the webhook.
    pub(crate) name: Option<String>,
    pub(crate) mentions_all: bool,
}

/// Parses the body of a request. `is_partial` says that `body` is only its beginning.
pub(crate) fn read(body: &[u8], is_partial: bool) -> Result<Posted, ToolError> {
    let payload = payload::read(body, is_partial)?;
    let mut converter = Converter::default();
    let mut text = convert(&mut converter, &payload);
    if text.is_empty() {
        return Err(ToolError::NO_TEXT);
    }
    if is_partial || text.len() > TEXT_MAX {
        text.truncate(text.floor_char_boundary(TEXT_MAX - CUT.len()));
        text.push_str(CUT);
    }
    Ok(Posted {
        text,
        name: name(&payload),
        mentions_all: converter.mentions_all,
    })
}

/// Converts the text, blocks and attachments of a message in a Slack export to Markdown.
#[must_use]
pub fn markdown(message: &Value) -> String {
    let mut converter = Converter {
        is_export: true,
        escapes: true,
        ..Converter::default()
    };
    finish_lines(&convert(&mut converter, message))
}

/// Like `markdown`, but for the attachments of a chat that allows Markdown in them, so existing
/// Markdown is not escaped.
#[must_use]
pub fn card_markdown(message: &Value) -> String {
    let mut converter = Converter {
        is_export: true,
        ..Converter::default()
    };
    convert(&mut converter, message)
}

fn convert(converter: &mut Converter, message: &Value) -> String {
    let attachments = blocks::items(&message["attachments"]);
    let parts = std::iter::once(message).chain(&attachments);
    let mut text = blocks::join(parts.map(|part| converter.attachment(part)), "\n");
    text.truncate(text.trim_end().len());
    text
}

fn name(payload: &Value) -> Option<String> {
    let name = payload["username"].as_str()?;
    let name = clean_name(name);
    let name = cut(&name, limits::NICK_MAX);
    (!name.is_empty()).then(|| name.to_owned())
}

#[cfg(test)]
mod tests;

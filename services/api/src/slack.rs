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

/// Length of the longest text, in bytes. The rest of the body of an entry is for its encoding.
const TEXT_MAX: usize = limits::BODY_MAX - 16;
/// The end of a text that was too long. Nobody is there to send a shorter one.
const CUT: &str = "\n\n… (cut: the message was too long)";

/// A message from another system.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Posted {
    /// In Markdown.
    pub(crate) text: String,
    /// Stands before the name of the webhook.
    pub(crate) name: Option<String>,
    pub(crate) mentions_all: bool,
}

/// Reads the body of a request. `is_partial`: this is only its beginning.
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

/// The text, the blocks and the attachments of an exported message of Slack's, in Markdown.
#[must_use]
pub fn markdown(message: &Value) -> String {
    let mut converter = Converter {
        is_export: true,
        escapes: true,
        ..Converter::default()
    };
    finish_lines(&convert(&mut converter, message))
}

/// The same for the attachments of a chat that reads Markdown in them.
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

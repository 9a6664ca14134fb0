//! Extracts the content of a forwarded Slack message.

use serde_json::Value;

use super::fallback;
use crate::json::{list, text};

/// Copies the blocks of the forwarded message into the attachment's own `blocks`. Leaves out
/// rich-text blocks if the attachment's text already has their content.
pub(super) fn with_blocks(mut attachment: Value) -> Value {
    let originals = list(&attachment["message_blocks"]).iter();
    let blocks = originals.flat_map(|original| list(&original["message"]["blocks"]));
    let mut blocks: Vec<Value> = blocks.cloned().collect();
    let written = text(&attachment["text"]);
    let is_missing = written.trim().is_empty() || fallback::is_placeholder(written);
    let own = list(&attachment["blocks"]);
    blocks.retain(|block| !own.contains(block) && (is_missing || block["type"] != "rich_text"));
    if !blocks.is_empty() {
        let blocks = [own, &blocks].concat();
        if is_missing || fallback::repeats(written, &blocks) {
            attachment["text"] = Value::Null;
        }
        attachment["blocks"] = blocks.into();
    }
    attachment
}

/// Whether a forwarded message shows nothing but who wrote it, and where.
pub(super) fn is_empty(attachment: &Value) -> bool {
    let mut content = attachment.as_object().cloned().unwrap_or_default();
    content.retain(|field, value| match field.as_str() {
        "author_name" | "author_link" | "footer" => false,
        // Slack writes "[TIME] NAME: TEXT".
        "fallback" => !text(value).trim_end().ends_with(':'),
        _ => true,
    });
    list(&attachment["files"]).is_empty()
        && folkmoot_api::slack_markdown(&content.into()).is_empty()
}

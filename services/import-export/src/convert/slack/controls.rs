//! Counts the buttons, menus and calls in Slack's messages, which work only in Slack.

use serde_json::Value;

use crate::json::{first_text, list, text};
use crate::report::Skipped;

fn is_control(element: &Value) -> bool {
    match text(&element["type"]) {
        // A button with an address becomes a link.
        "button" => !element["url"].is_string(),
        "checkboxes" | "input" | "overflow" | "radio_buttons" => true,
        kind => ["select", "picker", "_button", "_buttons"]
            .iter()
            .any(|end| kind.ends_with(end)),
    }
}

/// Counts the controls in a block, or in a list of elements. The recursion is safe, because the
/// parser has limited the depth.
pub(super) fn count(part: &Value, skipped: &mut Skipped) {
    if is_control(part) {
        let label = first_text(&[&part["text"]["text"], &part["text"], &part["type"]]);
        skipped.add("button or menu of an integration", label);
    } else if let kind @ ("call" | "file") = text(&part["type"]) {
        skipped.add("block that has only an id of Slack", kind);
    }
    let inner = list(part).iter().chain(list(&part["elements"]));
    for element in inner.chain(part.get("accessory")) {
        count(element, skipped);
    }
}

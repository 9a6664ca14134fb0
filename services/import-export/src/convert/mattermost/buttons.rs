//! The buttons and menus in the attachments of Mattermost's posts. They call an integration, so
//! they cannot work after an import. But a running poll of the plugin Matterpoll has its options
//! only as buttons, and its votes only in the plugin's own store.

use serde_json::Value;

use crate::json::{list, text};
use crate::report::Skipped;

/// The ids of Matterpoll's buttons that are no options.
const MANAGING: [&str; 4] = ["resetVote", "addOption", "deletePoll", "endPoll"];

/// Whether a button is an option of a Matterpoll poll, and not one that manages the poll. This also
/// checks the URL, because older versions of Matterpoll give their buttons no ids.
fn is_option(button: &Value) -> bool {
    let address = text(&button["integration"]["url"]);
    !MANAGING.contains(&text(&button["id"])) && (address.is_empty() || address.contains("/vote/"))
}

/// Returns the options of a running poll as a list in Markdown, which can follow the post's text.
/// Counts the buttons of any other post as left out.
pub(super) fn poll_options(post: &Value, id: &str, skipped: &mut Skipped) -> String {
    let cards = list(&post["props"]["attachments"]).iter();
    let buttons = cards.flat_map(|card| list(&card["actions"]));
    let mut options = String::new();
    for button in buttons {
        let label = text(&button["name"]);
        if post["type"] != "custom_matterpoll" {
            skipped.add("button or menu of an integration", label);
        } else if is_option(button) {
            let label = folkmoot_api::with_emoji(&label.replace(char::is_control, " "));
            options += &format!("\n- {}", folkmoot_api::escape_markdown(&label));
        }
    }
    if !options.is_empty() {
        skipped.add("votes of a running poll: its options stay as text", id);
    }
    options
}

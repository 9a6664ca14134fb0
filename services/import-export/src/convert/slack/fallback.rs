//! Beside blocks, Slack shows the text of a message only in notifications. Often it has made that
//! text from the blocks itself.

use std::collections::BTreeSet;

use serde_json::{Value, json};

/// What Slack writes if an application gives no text.
const PLACEHOLDERS: [&str; 2] = [
    "This content can't be displayed.",
    "This content can’t be displayed.",
];
/// What Slack adds to the words of the blocks.
const ADDITION: &str = "with interactive elements";

pub(super) fn is_placeholder(written: &str) -> bool {
    PLACEHOLDERS.contains(&written.trim())
}

/// Whether rich text has signs as text that would be marks in the text of the message, as after
/// pasting `*a*`. Only the blocks tell the two apart. The parser has limited their depth.
pub(super) fn has_plain_marks(part: &Value) -> bool {
    if part["type"] == "rich_text_preformatted" || part["style"]["code"] == true {
        return false;
    }
    let text = part["text"].as_str().filter(|_| part["type"] == "text");
    let text = text.unwrap_or_default();
    let is_paired = |mark: char| {
        let mut words = text.split_whitespace();
        text.matches(mark).count() > 1 && words.any(|word| word.starts_with(mark))
    };
    let mut children = part["elements"].as_array().into_iter().flatten();
    ['*', '_', '~', '`'].into_iter().any(is_paired)
        || text.lines().any(|line| line.starts_with('>'))
        || children.any(has_plain_marks)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|c: char| c.is_whitespace() || c.is_ascii_punctuation());
    words.filter(|word| !word.is_empty())
}

/// Whether the text has no word that the blocks lack.
pub(super) fn repeats(written: &str, blocks: &[Value]) -> bool {
    let shown = folkmoot_api::slack_markdown(&json!({ "blocks": blocks }));
    // The labels of buttons are only here.
    let source = json!(blocks).to_string();
    let known: BTreeSet<&str> = words(&shown).chain(words(&source)).collect();
    let written = written.strip_suffix(ADDITION).unwrap_or(written);
    let written = folkmoot_api::slack_markdown(&json!({ "text": written }));
    !shown.is_empty() && words(&written).all(|word| known.contains(word))
}

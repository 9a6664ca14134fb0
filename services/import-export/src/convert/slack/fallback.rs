//! Recognizes fallback texts. If a message has blocks, Slack shows its `text` only in
//! notifications, and has often generated that text from the blocks.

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

/// Whether rich text contains literal characters that would be formatting marks in the message's
/// `text`, as after pasting `*a*`. Only the blocks tell the two apart. The recursion is safe,
/// because the parser has limited the depth.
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

/// Whether `written` only repeats the blocks: it has no word that they lack.
pub(super) fn repeats(written: &str, blocks: &[Value]) -> bool {
    let shown = folkmoot_api::slack_markdown(&json!({ "blocks": blocks }));
    // The labels of buttons appear only in the JSON, not in the Markdown.
    let source = json!(blocks).to_string();
    let known: BTreeSet<&str> = words(&shown).chain(words(&source)).collect();
    let written = written.trim_suffix(ADDITION);
    let written = folkmoot_api::slack_markdown(&json!({ "text": written }));
    !shown.is_empty() && words(&written).all(|word| known.contains(word))
}

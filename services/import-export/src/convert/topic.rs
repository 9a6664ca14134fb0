//! Converts a topic to plain text. Other chats allow formatting and links in a topic, but Folkmoot
//! does not.

use folkmoot_wire::limits::TOPIC_MAX;
use folkmoot_wire::text::cut;

/// The marks that are removed if they come in pairs. A single `*` or `_` stays, because it is
/// readable.
const PAIRED: [&str; 3] = ["**", "~~", "`"];

/// Markdown as plain text. A link becomes `label (address)`.
pub(super) fn plain(markdown: &str) -> String {
    // Limit the input, so that the search for the ends of links stays short. The import shortens
    // the result anyway.
    let mut rest = cut(markdown, 8 * TOPIC_MAX);
    let (mut shown, mut is_open) = (String::new(), [false; 3]);
    while let Some(first) = rest.chars().next() {
        if let Some(kind) = PAIRED.iter().position(|mark| rest.starts_with(mark)) {
            let after = &rest[PAIRED[kind].len()..];
            if is_open[kind] || after.contains(PAIRED[kind]) {
                is_open[kind] = !is_open[kind];
                rest = after;
                continue;
            }
        }
        if let Some((label, address, after)) = link(rest) {
            match plain(label) {
                label if label.is_empty() || label == address => shown += address,
                label => shown += &format!("{label} ({address})"),
            }
            rest = after;
            continue;
        }
        let (sign, after) = escaped(rest).unwrap_or((first, &rest[first.len_utf8()..]));
        shown.push(sign);
        rest = after;
    }
    shown
}

/// The label and the address of a link at the start of the text, and the rest.
fn link(text: &str) -> Option<(&str, &str, &str)> {
    let (label, rest) = enclosed(text, '[', ']')?;
    let (address, rest) = match rest.strip_prefix("(<") {
        Some(inside) => inside.split_once(">)")?,
        None => enclosed(rest, '(', ')')?,
    };
    (address.contains(':') && !label.contains("](")).then_some((label, address, rest))
}

/// Returns the text between the opening bracket at the start of `text` and its closing bracket, and
/// the rest.
fn enclosed(text: &str, open: char, close: char) -> Option<(&str, &str)> {
    let (inside, mut depth) = (text.strip_prefix(open)?, 1);
    let end = inside.find(|sign: char| {
        depth += i32::from(sign == open) - i32::from(sign == close);
        depth == 0
    })?;
    Some((&inside[..end], &inside[end + 1..]))
}

/// Decodes a backslash escape or a numeric character reference at the start of `text`. Returns the
/// character and the rest.
fn escaped(text: &str) -> Option<(char, &str)> {
    if let Some(rest) = text.strip_prefix('\\') {
        let after = rest.strip_prefix(['#', '*', '-', '>', '.', '[', ']', '~', '`'])?;
        return Some((rest.chars().next()?, after));
    }
    let (number, rest) = text.strip_prefix("&#")?.split_once(';')?;
    let sign = char::from_u32(number.parse().ok()?)?;
    (!sign.is_control()).then_some((sign, rest))
}

#[cfg(test)]
mod tests;

//! Removes Markdown, to get a text as apps show it: there, `s**pa**m`, `sp&#97;m` and
//! `s[pa](https://example.org)m` all read as `spam`.

use html5gum::{Token, Tokenizer};

/// Returns the text without formatting characters and link targets. `None` if it has no markup.
pub(crate) fn as_shown(text: &str) -> Option<String> {
    // `fold` has no early exit, so the compiler can vectorize it.
    let is_markup = |byte| is_mark(byte) | (byte == b'&');
    if !text.bytes().fold(false, |any, byte| any | is_markup(byte)) {
        return None;
    }
    let mut pieces = text.split("](");
    let mut shown = pieces.next().unwrap_or_default().to_owned();
    shown.extend(pieces.map(after_address));
    shown = shown.replace("![", "");
    shown.retain(|letter| !u8::try_from(letter).is_ok_and(is_mark));
    Some(match shown.contains('&') {
        true => with_characters(&shown),
        false => shown,
    })
}

fn is_mark(byte: u8) -> bool {
    matches!(byte, b'*' | b'_' | b'~' | b'`' | b'\\' | b'[')
}

/// Skips the link target at the start of `rest`, the text after `](`. Returns all of `rest` if the
/// target has no closing parenthesis, or if apps show it as text. They hide only an empty target
/// and an absolute URL, whose `:` may be a character reference.
fn after_address(rest: &str) -> &str {
    let (mut depth, mut closing, mut previous) = (1, None, ' ');
    let end = rest.find(|letter: char| {
        // Parentheses do not count in a title, in `<…>`, or after a backslash.
        match letter {
            _ if previous == '\\' => {}
            _ if closing.is_some() => closing = closing.filter(|end| *end != letter),
            '<' if previous.is_whitespace() => closing = Some('>'),
            '"' | '\'' if previous.is_whitespace() => closing = Some(letter),
            '(' => depth += 1,
            ')' => depth -= 1,
            _ => {}
        }
        previous = if previous == '\\' { 'x' } else { letter };
        depth == 0
    });
    let is_hidden = |target: &str| target.trim().is_empty() || target.contains([':', '&']);
    let end = end.filter(|end| is_hidden(&rest[..*end]));
    end.map_or(rest, |end| &rest[end + 1..])
}

/// Decodes HTML character references such as `&shy;`.
fn with_characters(text: &str) -> String {
    let without_tags = text.replace('<', "&lt;");
    let mut decoded = String::with_capacity(text.len());
    for token in Tokenizer::new(without_tags.as_str()).flatten() {
        if let Token::String(piece) = token {
            decoded.push_str(&String::from_utf8_lossy(piece.value.as_slice()));
        }
    }
    decoded
}

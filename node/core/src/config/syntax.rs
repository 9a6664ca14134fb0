//! Describes a syntax error in a configuration file.

/// Describes the error and its position. Leaves out the text of the line, which may contain a
/// secret.
pub(super) fn describe(text: &str, error: &toml::de::Error) -> String {
    let before = error.span().and_then(|span| text.get(..span.start));
    let number = before.map_or(1, |before| before.matches('\n').count() + 1);
    let line = text.lines().nth(number - 1).unwrap_or_default();
    match lookalike(line) {
        Some((column, found)) => format!(
            "line {number}, column {column}: {} (U+{:04X}), perhaps copied from a web page. Type this part of the line again",
            name(found),
            u32::from(found)
        ),
        None => format!("line {number}: {}", error.message()),
    }
}

/// Finds the first character outside quotes and comments that is neither ASCII nor alphanumeric,
/// with its column. TOML allows none there, and editors hide such characters or show them like
/// allowed ones.
fn lookalike(line: &str) -> Option<(usize, char)> {
    let mut quote = None;
    let mut characters = (1..).zip(line.trim_start_matches('\u{feff}').chars());
    while let Some((column, character)) = characters.next() {
        match (quote, character) {
            (None, '#') => break,
            (None, '"' | '\'') => quote = Some(character),
            (None, _) if !character.is_ascii() && !character.is_alphanumeric() => {
                return Some((column, character));
            }
            (Some('"'), '\\') => {
                characters.next();
            }
            _ if quote == Some(character) => quote = None,
            _ => {}
        }
    }
    None
}

fn name(character: char) -> &'static str {
    match character {
        '\u{a0}' | '\u{2007}' | '\u{202f}' => "a no-break space",
        '\u{2018}'..='\u{201f}' | '«' | '»' => "a typographic quote",
        '\u{ad}'
        | '\u{200b}'..='\u{200f}'
        | '\u{202a}'..='\u{202e}'
        | '\u{2060}'..='\u{2069}'
        | '\u{feff}' => "an invisible character",
        _ if character.is_whitespace() => "a special space",
        _ => "a character that is not ASCII",
    }
}

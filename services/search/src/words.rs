//! Divides a text into the terms of the index.

use folkmoot_wire::words::is_written_without_spaces;

/// Maximum length of a word in the index, in bytes. Longer words are truncated.
const WORD_MAX: usize = 64;

/// A part of a text that is in its [search form](folkmoot_wire::words::search_form).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Piece<'a> {
    /// Letters and digits, or one emoji.
    Word(&'a str),
    /// Characters of a script without spaces. A word may begin at each of them.
    Run(&'a str),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Class {
    Letter,
    Unspaced,
    Emoji,
    /// A regional indicator symbol. Two of them form a flag emoji.
    FlagHalf,
    Separator,
}

fn class_of(c: char) -> Class {
    match c {
        _ if c.is_ascii_alphanumeric() => Class::Letter,
        _ if c.is_ascii() => Class::Separator,
        '\u{1f1e6}'..='\u{1f1ff}' => Class::FlagHalf,
        // Skin tone modifiers are ignored.
        '\u{1f3fb}'..='\u{1f3ff}' => Class::Separator,
        '\u{2300}'..='\u{23ff}'
        | '\u{2600}'..='\u{27bf}'
        | '\u{2b00}'..='\u{2bff}'
        | '\u{1f000}'..='\u{1faff}' => Class::Emoji,
        // The marks of Thai and its neighbours belong to their words, the punctuation of Chinese does not.
        _ if is_written_without_spaces(c) && (c.is_alphanumeric() || c < '\u{2e80}') => {
            Class::Unspaced
        }
        '\u{964}' | '\u{965}' => Class::Separator,
        // The scripts of India have marks that Unicode does not count as letters.
        '\u{900}'..='\u{dff}' => Class::Letter,
        _ if c.is_alphanumeric() => Class::Letter,
        _ => Class::Separator,
    }
}

/// The pieces of a text that is in its search form.
pub(crate) fn pieces(text: &str) -> impl Iterator<Item = Piece<'_>> {
    let mut chars = text.char_indices().peekable();
    std::iter::from_fn(move || {
        let (start, first) = chars.find(|(_, c)| class_of(*c) != Class::Separator)?;
        let class = class_of(first);
        let further = match class {
            Class::Emoji => 0,
            Class::FlagHalf => 1,
            _ => usize::MAX,
        };
        for _ in 0..further {
            if chars.next_if(|(_, c)| class_of(*c) == class).is_none() {
                break;
            }
        }
        let piece = &text[start..chars.peek().map_or(text.len(), |(at, _)| *at)];
        Some(match class {
            Class::Unspaced => Piece::Run(piece),
            _ => Piece::Word(&piece[..piece.floor_char_boundary(WORD_MAX)]),
        })
    })
}

/// Returns the bigrams of a run: each character with the next one, and the last one alone. So each
/// character begins a term, and a search finds every part of the run without a dictionary.
pub(crate) fn pairs(run: &str) -> impl Iterator<Item = &str> {
    run.char_indices().map(move |(start, _)| {
        let rest = &run[start..];
        let end = rest.char_indices().nth(2).map_or(rest.len(), |(at, _)| at);
        &rest[..end]
    })
}

/// The terms of a text that is in its search form, with a space after each.
pub(crate) fn terms(text: &str) -> String {
    let mut terms = String::with_capacity(text.len() + 1);
    let mut add = |term: &str| {
        terms.push_str(term);
        terms.push(' ');
    };
    for piece in pieces(text) {
        match piece {
            Piece::Word(word) => add(word),
            Piece::Run(run) => pairs(run).for_each(&mut add),
        }
    }
    terms
}

#[cfg(test)]
mod tests;

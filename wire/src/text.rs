//! Names and short texts that people write: how long they are, and what they may contain.
//!
//! Their limits count characters (Unicode scalar values), as `maxLength` of JSON Schema does. A
//! character has at most four bytes. Code that applies commands may use [`Unit`] and
//! [`clean_name`], which do not depend on the version of Unicode.

use std::fmt;

use unicode_segmentation::UnicodeSegmentation;

use crate::{Code, Fault, limits, version};

/// What the limit of a text counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unit {
    /// Bytes of UTF-8.
    Bytes,
    /// Unicode scalar values.
    Characters,
}

impl Unit {
    /// What names and short texts are measured in at this apply version.
    #[must_use]
    pub fn of(apply_version: u32) -> Self {
        match apply_version >= version::APPLY_15 {
            true => Self::Characters,
            false => Self::Bytes,
        }
    }

    /// The length of a text.
    #[must_use]
    pub fn length(self, text: &str) -> usize {
        match self {
            Self::Bytes => text.len(),
            Self::Characters => length(text),
        }
    }

    /// The beginning of a text with a length of at most `max`.
    #[must_use]
    pub fn beginning(self, text: &str, max: usize) -> &str {
        let end = match self {
            Self::Bytes => text.floor_char_boundary(max),
            Self::Characters => text.char_indices().nth(max).map_or(text.len(), |c| c.0),
        };
        &text[..end]
    }
}

impl fmt::Display for Unit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Bytes => "bytes",
            Self::Characters => "characters",
        })
    }
}

/// The number of characters in a text.
#[must_use]
pub fn length(text: &str) -> usize {
    text.chars().count()
}

/// Checks that the text in a field has at most `max` characters.
///
/// # Errors
/// `too_large` if it has more.
pub fn check_length(field: &str, text: &str, max: usize) -> Result<(), Fault> {
    let count = length(text);
    if count > max {
        let detail = format!("{field}: {count} characters, at most {max}");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    Ok(())
}

/// Shortens a text to at most `max` characters. A letter keeps its accents and an emoji its parts,
/// unless the first one alone is too long.
#[must_use]
pub fn cut(text: &str, max: usize) -> &str {
    let beginning = Unit::Characters.beginning(text, max);
    let ends = text
        .grapheme_indices(true)
        .map(|(at, grapheme)| at + grapheme.len());
    let end = ends.take_while(|end| *end <= beginning.len()).last();
    end.map_or(beginning, |end| &text[..end])
}

/// Returns the name on one line, without control characters and without the marks that reverse the
/// direction of the following text. Joiners stay, because emoji and several scripts need them.
#[must_use]
pub fn clean_name(name: &str) -> String {
    let cleaned = name.chars().filter_map(|c| match c {
        '\t'..='\r' | '\u{85}' | '\u{2028}' | '\u{2029}' => Some(' '),
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => None,
        _ if c.is_control() => None,
        _ => Some(c),
    });
    cleaned.collect::<String>().trim().to_owned()
}

/// Checks a new reaction. It is one grapheme, and need not be in Unicode's list of emoji: phones
/// know new ones before this node does.
///
/// # Errors
/// `invalid` for anything else.
pub fn check_reaction(emoji: &str) -> Result<(), Fault> {
    let is_one = emoji.len() <= limits::EMOJI_MAX && emoji.graphemes(true).count() == 1;
    if is_one && clean_name(emoji) == emoji {
        return Ok(());
    }
    let max = limits::EMOJI_MAX;
    let detail = format!("emoji: must be one emoji or letter of at most {max} bytes");
    Err(Fault::new(Code::Invalid, detail))
}

/// Returns the longest prefix of a streamed text that has at most `most` bytes and splits no
/// character. If [`full_message`] returns `None`, only trailing white space is cut off.
#[must_use]
pub fn fitting(text: &str, most: usize) -> &str {
    &text[..text.floor_char_boundary(most)]
}

/// If a streamed text has more than white space after `most` bytes, returns the part that fills one
/// message. That ends after a line or a word if it can.
#[must_use]
pub fn full_message(text: &str, most: usize) -> Option<&str> {
    // White space alone would make an empty next message.
    if text.trim_end().len() <= most {
        return None;
    }
    let start = text.ceil_char_boundary(most - limits::live::STREAM_CUT_RANGE);
    let tail = text[start..text.floor_char_boundary(most)].trim_end();
    let line_or_word = tail.rfind('\n').or_else(|| tail.rfind(' '));
    let last_character = tail.floor_char_boundary(tail.len().saturating_sub(1));
    Some(&text[..start + line_or_word.map_or(last_character, |at| at + 1)])
}

#[cfg(test)]
mod tests;

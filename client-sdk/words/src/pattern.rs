//! What a text must contain to match a query.

use std::ops::Range;

use crate::dictionary::is_whole_words;
use crate::forms::Forms;
use crate::terms::{self, Lookup, TERM_MAX};
use crate::text::{Text, is_connector, is_unspaced, needs_dictionary};

/// Maximum number of places in a text that are tested for [`Pattern::Linked`] and
/// [`Pattern::Alone`].
const PLACES_MAX: usize = 16;

/// A condition for a text. An index translates it into a query that finds at least the texts that
/// match.
#[derive(Debug, Clone, PartialEq)]
pub enum Pattern {
    /// All of these match.
    All(Vec<Self>),
    /// One of these matches.
    Any(Vec<Self>),
    /// [`Text::words`] contains this. A space at an end demands that a word begins or ends there.
    Words(String),
    /// Like `Words`, but without spaces between them, as in an address.
    Linked(String),
    /// Like `Linked`, but they are not part of a longer address, and cut through no Chinese or
    /// Japanese word.
    Alone(String),
    /// A compound ends so.
    End(String),
    /// The text has one of these forms.
    Forms(Forms),
    /// A word differs from this one by at most so many letters.
    Similar(String, u8),
}

impl Pattern {
    /// The pattern for the words of `text` in their order. `None` if it has no word.
    #[must_use]
    pub fn phrase(text: &str) -> Option<Self> {
        let text = Text::new(text);
        (text.written > 0).then(|| Self::Words(sequence(&text, 0..text.written)))
    }

    /// What an index must have for a pattern with words or an `End` to match. Empty for the others.
    #[must_use]
    pub fn lookups(&self) -> Vec<Lookup> {
        match self {
            Self::Words(words) | Self::Linked(words) | Self::Alone(words) => terms::lookups(words),
            Self::End(end) => vec![Lookup::Beginning(terms::end_term(end).collect())],
            _ => Vec::new(),
        }
    }

    /// Whether the terms of a text decide if it matches. Otherwise an index, which does not know
    /// their order, also finds texts that do not match.
    #[must_use]
    pub fn is_decided_by_terms(&self) -> bool {
        match self {
            Self::All(parts) | Self::Any(parts) => parts.iter().all(Self::is_decided_by_terms),
            Self::Words(words) if words.contains(is_unspaced) => {
                !words.contains(' ') && words.chars().count() <= 2
            }
            Self::Words(words) => words.len() < TERM_MAX && !words.trim().contains(' '),
            Self::Forms(_) => true,
            Self::Linked(_) | Self::Alone(_) | Self::End(_) | Self::Similar(..) => false,
        }
    }

    /// Returns the parts of the text that match, or `None` if the text does not match.
    pub(crate) fn find<'a>(&self, text: &Text<'a>) -> Option<Vec<&'a str>> {
        let word = |is_wanted: &dyn Fn(&str) -> bool| {
            let index = (0..text.pieces.len()).find(|index| is_wanted(text.word(*index)))?;
            Some(text.pieces[index].at.clone())
        };
        let found = match self {
            Self::All(parts) => {
                let found: Option<Vec<_>> = parts.iter().map(|part| part.find(text)).collect();
                return Some(found?.concat());
            }
            Self::Any(parts) => return parts.iter().find_map(|part| part.find(text)),
            Self::Words(words) => occurrences(text, words).next(),
            Self::Linked(words) => occurrences(text, words).find(|found| is_linked(text, found)),
            Self::Alone(words) => occurrences(text, words).find(|found| is_alone(text, found)),
            Self::End(end) => {
                word(&|word| terms::without_head(word).is_some_and(|rest| rest.ends_with(end)))
            }
            Self::Forms(forms) => word(&|word| forms.contains(word)),
            Self::Similar(wanted, most) => word(&|word| {
                let most = usize::from(*most);
                word.chars().count().abs_diff(wanted.chars().count()) <= most
                    && strsim::osa_distance(wanted, word) <= most
            }),
        };
        Some(vec![text.source_of(found?)])
    }
}

/// These pieces as [`Text::words`] has them. A run at an end may continue there.
pub(crate) fn sequence(text: &Text<'_>, pieces: Range<usize>) -> String {
    let words = &text.words[text.pieces[pieces.start].at.start..text.pieces[pieces.end - 1].at.end];
    let space = |is_run: bool| if is_run { "" } else { " " };
    let before = space(words.starts_with(is_unspaced));
    [before, words, space(words.ends_with(is_unspaced))].concat()
}

/// The first places of `words` in [`Text::words`]. Two of them may share a space.
fn occurrences(text: &Text<'_>, words: &str) -> impl Iterator<Item = Range<usize>> {
    let mut from = 0;
    let places = std::iter::from_fn(move || {
        let start = from + text.words[from..].find(words)?;
        from = text.words.ceil_char_boundary(start + 1);
        Some(start..start + words.len())
    });
    places.take(PLACES_MAX)
}

fn is_linked(text: &Text<'_>, found: &Range<usize>) -> bool {
    let (first, last) = text.pieces_in(found);
    (first + 1..=last).all(|next| !text.gap_before(next).contains(char::is_whitespace))
}

fn is_alone(text: &Text<'_>, found: &Range<usize>) -> bool {
    let (first, last) = text.pieces_in(found);
    if !needs_dictionary(&text.words[found.clone()]) {
        let gaps = [text.gap_before(first), text.gap_before(last + 1)];
        return is_linked(text, found) && !gaps.into_iter().any(is_connector);
    }
    let start = text.pieces[first].at.start;
    is_whole_words(text.word(first), found.start - start..found.end - start)
}

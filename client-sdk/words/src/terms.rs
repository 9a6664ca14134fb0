//! What an index has of a text, and what a search looks up in it. An index has no stems, so a
//! change of the word forms needs no new index.

use crate::text::{Text, is_unspaced};

/// Raise this when [`Text::words`] or the terms change: nodes then rebuild their index. The
/// store of the Rust SDK has a version of its own, which must rise too.
pub const INDEX_VERSION: u32 = 2;

/// Maximum length of a term, in bytes. Longer words are truncated.
pub(crate) const TERM_MAX: usize = 64;
/// Minimum length of a compound, such as `haustur`, and of its first part, in letters.
const COMPOUND_MIN: usize = 7;
const HEAD_MIN: usize = 3;
/// Number of letters that an index has of the end of a compound.
const END_MAX: usize = 8;

/// What an index must have for a text to match.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Lookup {
    /// This term.
    Term(String),
    /// A term that begins so.
    Beginning(String),
}

impl Text<'_> {
    /// The terms for an index, with a space after each: the words, and the bigrams of runs.
    #[must_use]
    pub fn terms(&self) -> String {
        let mut terms = String::with_capacity(self.words.len() * 2);
        for word in (0..self.pieces.len()).map(|index| self.word(index)) {
            match word.starts_with(is_unspaced) {
                true => bigrams(word).for_each(|bigram| terms.extend([bigram, " "])),
                false => terms.extend([truncated(word), " "]),
            }
        }
        terms
    }

    /// The [terms](Self::terms), and the ends of long words, backwards. With those, a search finds
    /// the last part of a compound without reading all words of the index.
    #[must_use]
    pub fn terms_with_ends(&self) -> String {
        let mut terms = self.terms();
        for end in (0..self.written).filter_map(|index| without_head(self.word(index))) {
            terms.extend(end_term(end).chain([' ']));
        }
        terms
    }
}

/// The part of a word in which the last part of a compound may lie. `None` for a word that is short,
/// or not in Latin letters.
pub(crate) fn without_head(word: &str) -> Option<&str> {
    let may_be_compound =
        word.len() >= COMPOUND_MIN && word.bytes().all(|b| b.is_ascii_lowercase());
    may_be_compound.then(|| &word[HEAD_MIN..])
}

pub(crate) fn end_term(end: &str) -> impl Iterator<Item = char> {
    std::iter::once('<').chain(end.chars().rev().take(END_MAX))
}

fn truncated(word: &str) -> &str {
    &word[..word.floor_char_boundary(TERM_MAX)]
}

/// Each character of a run with the next one, and the last one alone. So each character begins a
/// term, and a search finds every part of the run without a dictionary.
pub(crate) fn bigrams(run: &str) -> impl Iterator<Item = &str> {
    run.char_indices().map(move |(start, _)| {
        let rest = &run[start..];
        let end = rest.char_indices().nth(2).map_or(rest.len(), |(at, _)| at);
        &rest[..end]
    })
}

/// What an index has of each text whose [`Text::words`] contain `words`.
pub(crate) fn lookups(words: &str) -> Vec<Lookup> {
    let mut lookups = Vec::new();
    for part in words.trim_start_matches(' ').split_inclusive(' ') {
        let (word, is_whole) = (part.trim_end_matches(' '), part.ends_with(' '));
        let length = word.chars().count();
        if word.starts_with(is_unspaced) && length > 1 {
            let known = bigrams(word).take(length - usize::from(!is_whole));
            lookups.extend(known.map(|bigram| Lookup::Term(bigram.to_owned())));
        } else if is_whole {
            lookups.push(Lookup::Term(truncated(word).to_owned()));
        } else {
            lookups.push(Lookup::Beginning(truncated(word).to_owned()));
        }
    }
    lookups
}

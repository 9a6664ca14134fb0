//! Turns a query into a pattern for each rank.

use std::ops::Range;

use crate::forms::{Forms, german_stem};
use crate::pattern::Pattern::{self, All, Alone, Any, End, Linked, Similar, Words};
use crate::pattern::sequence;
use crate::text::{JOINED, Text, is_connector, is_joiner, is_letters, is_unspaced};
use crate::unspaced;

/// Minimum number of letters with which a part of a word is found. Fewer would match much of an
/// index.
const PART_MIN: usize = 3;
/// Maximum number of words and of characters in a query that finds more than exact hits.
const WORDS_MAX: usize = 16;
const CHARS_MAX: usize = 120;
/// Maximum number of words in a query that finds similar words.
const SIMILAR_WORDS_MAX: usize = 6;
/// What may follow the stem of the last part of a compound.
const COMPOUND_ENDINGS: [&str; 8] = ["", "e", "en", "n", "s", "es", "er", "ern"];

/// How well a text matches. The best rank is the lowest, and the word that matches worst decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rank {
    /// It has the words as they were typed, one after the other.
    Exact,
    /// It has these very words, but with others between them or in another order.
    Apart,
    /// It has a word with a short ending, such as that of a plural. A stemmer also joins words that
    /// are only related, such as `Drucker` and `Druck`, and those come later.
    Ending,
    /// It has another form or spelling of a word.
    Form,
    /// It has a word as a part of a longer one.
    Part,
    /// It has a word that differs by a letter or two.
    Similar,
}

impl Rank {
    /// All ranks, the best one first. The index is the rank's number in the protocol.
    pub const ALL: [Self; 6] = [
        Self::Exact,
        Self::Apart,
        Self::Ending,
        Self::Form,
        Self::Part,
        Self::Similar,
    ];
}

/// For each rank, the patterns with which a word, an address or a phrase of a query reaches it.
#[derive(Debug, Default)]
struct Alternatives([Vec<Pattern>; Rank::ALL.len()]);

impl Alternatives {
    fn exactly(pattern: Pattern) -> Self {
        let mut found = Self::default();
        found.add(Rank::Exact, [pattern]);
        found
    }

    fn add(&mut self, rank: Rank, patterns: impl IntoIterator<Item = Pattern>) {
        self.0[rank as usize].extend(patterns);
    }

    /// The pattern for this rank and the better ones.
    fn up_to(&self, rank: Rank) -> Pattern {
        Any(self.0[..=rank as usize].concat())
    }
}

/// The words that a search looks for. A text must have all of them.
#[derive(Debug, Clone, PartialEq)]
pub struct Query {
    /// The ranks that find more than the one before, each with the pattern for it and all better
    /// ones. The first one is [`Rank::Exact`].
    patterns: Vec<(Rank, Pattern)>,
}

impl Default for Query {
    /// The query without words, which every text matches.
    fn default() -> Self {
        Self::parse("")
    }
}

impl Query {
    /// Parses a query that is in its search form.
    #[must_use]
    pub fn parse(query: &str) -> Self {
        let count = Text::new(query).written;
        let is_short = count <= WORDS_MAX && query.chars().count() <= CHARS_MAX;
        let mut all = Vec::new();
        for (part, is_quoted) in quoted_parts(query) {
            if is_quoted {
                all.extend(Pattern::phrase(part).map(Alternatives::exactly));
                continue;
            }
            let text = Text::new(part);
            let is_linked = |gap: &str| gap.is_empty() || is_connector(gap);
            all.extend(
                divided(&text, 0..text.written, is_linked).map(|pieces| match is_short {
                    true => linked(&text, pieces),
                    false => Alternatives::exactly(Words(sequence(&text, pieces))),
                }),
            );
        }
        let finds_more = |rank: &Rank| {
            let is_allowed = *rank != Rank::Similar || count <= SIMILAR_WORDS_MAX;
            *rank == Rank::Exact
                || (is_allowed && all.iter().any(|one| !one.0[*rank as usize].is_empty()))
        };
        let pattern = |rank| (rank, All(all.iter().map(|one| one.up_to(rank)).collect()));
        let ranks = Rank::ALL.into_iter().filter(finds_more);
        let mut patterns: Vec<_> = ranks.map(pattern).collect();
        if is_short && all.len() > 1 {
            let apart = pattern(Rank::Apart);
            patterns[0].1 = All(vec![together(query), apart.1.clone()]);
            patterns.insert(1, apart);
        }
        Self { patterns }
    }

    /// Whether a text can have this rank.
    #[must_use]
    pub fn has_rank(&self, rank: Rank) -> bool {
        self.patterns.iter().any(|(other, _)| *other == rank)
    }

    /// Whether the query has no word, such as one of only punctuation.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.patterns[0].1 == All(Vec::new())
    }

    /// The ranks that a text can have, the best one first. A text matches the pattern of its rank
    /// and of all later ones.
    #[must_use]
    pub fn patterns(&self) -> &[(Rank, Pattern)] {
        &self.patterns
    }

    /// Returns the rank of a text and its parts that match, or `None` if it does not reach `worst`.
    /// The text must be in its search form.
    #[must_use]
    pub fn find<'a>(&self, text: &'a str, worst: Rank) -> Option<(Rank, Vec<&'a str>)> {
        let text = Text::new(text);
        let patterns = self.patterns.iter().filter(|(rank, _)| *rank <= worst);
        let found = patterns
            .rev()
            .map_while(|(rank, pattern)| Some((*rank, pattern.find(&text)?)));
        let (rank, mut words) = found.last()?;
        if rank == Rank::Exact && self.has_rank(Rank::Apart) {
            // The first part is the whole query, and its single words follow.
            words.remove(0);
        }
        words.dedup();
        Some((rank, words))
    }
}

/// The pattern for the words of a query one after the other. People type spaces between Chinese or
/// Japanese words, which a text does not have.
fn together(query: &str) -> Pattern {
    let mut closed = String::new();
    for token in query.split_whitespace() {
        if !(closed.ends_with(is_unspaced) && token.starts_with(is_unspaced)) {
            closed.push(' ');
        }
        closed.push_str(token);
    }
    let mut phrases = Vec::from_iter([query, &closed].into_iter().filter_map(Pattern::phrase));
    phrases.dedup();
    Any(phrases)
}

/// Whether a character is a double quote in some language. Phones substitute curly ones while
/// people type.
#[must_use]
pub fn is_quote(c: char) -> bool {
    "\"“”„‟«»「」『』".contains(c)
}

/// The positions of the quotes that enclose phrases. A quote without a partner is punctuation, and
/// so is one inside of a Hebrew abbreviation.
fn quotes(query: &str) -> Vec<usize> {
    let is_hebrew = |c| matches!(c, 'א'..='ת');
    let encloses = |(at, quote): &(usize, &str)| {
        !(query[..*at].ends_with(is_hebrew) && query[at + quote.len()..].starts_with(is_hebrew))
    };
    let found = query.match_indices(is_quote).filter(encloses);
    let mut quotes: Vec<usize> = found.map(|(at, _)| at).collect();
    quotes.truncate(quotes.len() / 2 * 2);
    quotes
}

/// Divides a query at its quotes, and says of each part whether it is between quotes.
fn quoted_parts(query: &str) -> impl Iterator<Item = (&str, bool)> {
    let (ends, mut start) = (quotes(query).into_iter().chain([query.len()]), 0);
    let parts = ends.map(move |end| &query[std::mem::replace(&mut start, end)..end]);
    parts.zip([false, true].into_iter().cycle())
}

/// Divides a query at the spaces that are not between quotes. Each token may be a filter.
pub fn tokens(query: &str) -> impl Iterator<Item = &str> {
    let (quotes, mut next) = (quotes(query), 0);
    let divides = move |c: char| {
        next += c.len_utf8();
        c.is_whitespace()
            && quotes
                .partition_point(|quote| *quote < next)
                .is_multiple_of(2)
    };
    query.split(divides).filter(|token| !token.is_empty())
}

/// Divides a range of pieces at each gap that does not link them.
fn divided(
    text: &Text<'_>,
    pieces: Range<usize>,
    is_linked: impl Fn(&str) -> bool,
) -> impl Iterator<Item = Range<usize>> {
    let Range { mut start, end } = pieces;
    let ends =
        (start + 1..=end).filter(move |next| *next == end || !is_linked(text.gap_before(*next)));
    ends.map(move |next| std::mem::replace(&mut start, next)..next)
}

/// The alternatives for pieces without a space between them.
fn linked(text: &Text<'_>, pieces: Range<usize>) -> Alternatives {
    if pieces.len() == 1 {
        return word(text.word(pieces.start));
    }
    let words = sequence(text, pieces.clone());
    let chunks: Vec<_> = divided(text, pieces.clone(), is_connector).collect();
    if chunks.len() > 1 {
        // The script changes, as in `iphone手机`, so these may be separate words.
        let mut found = Alternatives::exactly(Words(words));
        let is_word = |chunk: &Range<usize>| {
            chunk.start == pieces.start || !unspaced::is_particle(text.word(chunk.start))
        };
        let each = chunks
            .into_iter()
            .filter(is_word)
            .map(|chunk| linked(text, chunk).up_to(Rank::Part));
        found.add(Rank::Part, [All(each.collect())]);
        return found;
    }
    let mut found = Alternatives::exactly(Alone(words.clone()));
    // People write `wi-fi` and `plt-3699` with a space too, but no address.
    let is_joined = (pieces.start + 1..pieces.end).all(|next| is_joiner(text.gap_before(next)));
    let within = if is_joined { Words } else { Linked };
    found.add(Rank::Form, [within(words.clone())]);
    if let Some(joined) = text.joined(pieces.start + 1).filter(|_| pieces.len() == 2) {
        found.add(Rank::Form, [word(&joined).up_to(Rank::Form)]);
    }
    // An unfinished number would find other tickets and addresses.
    if words.trim_end().ends_with(char::is_alphabetic) {
        found.add(Rank::Part, [Linked(words.trim_end().to_owned())]);
    }
    if is_joined && pieces.clone().all(|index| is_letters(text.word(index))) {
        // `l'hotel` finds `hotel`, and `anna's` finds `anna`.
        let is_elided = |index: &usize| {
            let inner = [*index, index + 1]
                .into_iter()
                .filter(|next| (pieces.start + 1..pieces.end).contains(next));
            let mut gaps = inner.map(|next| text.gap_before(next));
            text.word(*index).chars().count() < PART_MIN && gaps.any(|gap| matches!(gap, "'" | "’"))
        };
        let each = pieces.clone().filter(|index| !is_elided(index));
        let each: Vec<_> = each
            .map(|index| word(text.word(index)).up_to(Rank::Part))
            .collect();
        found.add(Rank::Part, (!each.is_empty()).then_some(All(each)));
    }
    found
}

/// The alternatives for one word, run or emoji.
fn word(word: &str) -> Alternatives {
    if word.starts_with(is_unspaced) {
        let [exact, forms, parts] = unspaced::patterns(word);
        let mut found = Alternatives::default();
        found.add(Rank::Exact, exact);
        found.add(Rank::Form, forms);
        found.add(Rank::Part, parts);
        return found;
    }
    let whole = |word: &str| Words(format!(" {word} "));
    if word.contains('.') {
        let mut found = Alternatives::exactly(Alone(format!(" {word} ")));
        let number = word.strip_prefix('v').unwrap_or(word);
        for version in [number.to_owned(), format!("v{number}")] {
            found.add(Rank::Form, [whole(&version)]);
            found.add(Rank::Part, [Words(format!(" {version}."))]);
        }
        return found;
    }
    let (mut found, length) = (Alternatives::exactly(whole(word)), word.chars().count());
    if let Some(forms) = Forms::of(word) {
        found.add(
            Rank::Ending,
            [Pattern::Forms(forms.with_short_ending(word))],
        );
        found.add(Rank::Form, [Pattern::Forms(forms)]);
    }
    if length < PART_MIN {
        return found;
    }
    found.add(Rank::Form, [whole(&format!("{word}{JOINED}"))]);
    found.add(Rank::Part, [Words(format!(" {word}"))]);
    if word.bytes().all(|byte| byte.is_ascii_lowercase()) {
        found.add(
            Rank::Form,
            umlaut_spellings(word).iter().map(|other| whole(other)),
        );
        found.add(Rank::Part, compounds(word));
    }
    // A number with one wrong digit is a different number.
    if length >= 5 && !word.contains(char::is_numeric) {
        let wrong_letters = if length < 9 { 1 } else { 2 };
        found.add(Rank::Similar, [Similar(word.to_owned(), wrong_letters)]);
    }
    found
}

/// The spellings of a German word with `ae`, `oe` and `ue` for its umlauts, or the reverse. The
/// search form does not show which vowels had dots.
fn umlaut_spellings(word: &str) -> Vec<String> {
    let vowels = word.match_indices(['a', 'o', 'u']);
    let mut spellings: Vec<String> =
        (vowels.map(|(at, _)| format!("{}e{}", &word[..=at], &word[at + 1..]))).collect();
    spellings.push(word.replace('u', "ue"));
    spellings.push(
        word.replace("ae", "a")
            .replace("oe", "o")
            .replace("ue", "u"),
    );
    spellings.retain(|other| other != word && other.len().min(word.len()) > 4);
    spellings
}

/// The patterns for compounds that begin or end with a form of the word.
fn compounds(word: &str) -> Vec<Pattern> {
    let stem = german_stem(word);
    let mut patterns = vec![End(word.to_owned())];
    if stem.len() > PART_MIN {
        patterns.extend(COMPOUND_ENDINGS.map(|ending| End(format!("{stem}{ending}"))));
    }
    if stem.len() > PART_MIN + 1 && stem != word {
        patterns.push(Words(format!(" {stem}")));
    }
    patterns
}

#[cfg(test)]
mod tests;

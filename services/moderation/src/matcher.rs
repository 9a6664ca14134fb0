//! Finds many words in a text at once.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::LazyLock;

use aho_corasick::{AhoCorasick, BuildError};
use foldhash::fast::FixedState;
use folkmoot_wire::words::{is_written_without_spaces, search_form};

/// Normalizes a text for comparison with word lists: lower case, without accents and invisible
/// characters.
pub(crate) fn compared_form(text: &str) -> String {
    let table = &*COMMON_FORMS;
    visible_form(text, |letter| char_form(table, letter), search_form)
}

/// Like [`compared_form`], but keeps accents.
pub(crate) fn accented_form(text: &str) -> String {
    visible_form(text, |_| None, str::to_lowercase)
}

/// Whether this is a common non-ASCII letter of the Latin, Greek, Cyrillic, Hebrew or Arabic
/// script.
fn is_common(letter: char) -> bool {
    matches!(letter,
        '\u{400}'..='\u{45f}' | '\u{c0}'..='\u{d6}' | '\u{d8}'..='\u{f6}' | '\u{f8}'..='\u{17f}'
        | '\u{391}'..='\u{3a1}' | '\u{3a3}'..='\u{3ce}' | '\u{5d0}'..='\u{5ea}'
        | '\u{621}'..='\u{63f}' | '\u{641}'..='\u{64a}')
}

/// A table of the `search_form` of each common letter and visible ASCII character, indexed by code
/// point. `None` for other characters, and where the form is not a single character.
static COMMON_FORMS: LazyLock<Vec<Option<char>>> = LazyLock::new(|| {
    let form = |letter: char| {
        let form = search_form(&letter.to_string()).parse().ok();
        form.filter(|_| is_common(letter) || letter.is_ascii_graphic())
    };
    ('\0'..='\u{64a}').map(form).collect()
});

/// Returns the `search_form` of one character quickly, or `None` if it is not known. The result is
/// valid only if all characters of the word have one.
fn char_form(table: &[Option<char>], letter: char) -> Option<char> {
    match letter {
        // Chinese, Japanese and Korean characters and their punctuation stay unchanged.
        '\u{4e00}'..='\u{9fff}'
        | '\u{3001}'
        | '\u{3002}'
        | '\u{3041}'..='\u{3096}'
        | '\u{30a1}'..='\u{30fc}'
        | '\u{ac00}'..='\u{d7a3}'
        | '“'
        | '”' => Some(letter),
        // ASCII in full width.
        '\u{ff01}'..='\u{ff5e}' => table[letter as usize - 0xfee0],
        _ => *table.get(letter as usize)?,
    }
}

/// The text in lower case, with single spaces, and without invisible characters. Only words with a
/// character that `fold_one` does not know go through `fold`, which is slow.
fn visible_form(
    text: &str,
    fold_one: impl Fn(char) -> Option<char>,
    fold: fn(&str) -> String,
) -> String {
    // `fold` has no early exit, so the compiler can vectorize it.
    let is_plain = |text: &str| {
        text.bytes()
            .fold(true, |all, byte| all & matches!(byte, b' '..=b'~'))
    };
    if is_plain(text) && !text.contains("  ") {
        return text.trim().to_ascii_lowercase();
    }
    let (mut form, mut visible) = (String::with_capacity(text.len()), String::new());
    for word in text.split_whitespace() {
        if !form.is_empty() && !form.ends_with(' ') {
            form.push(' ');
        }
        if is_plain(word) {
            form.push_str(word);
            continue;
        }
        let start = form.len();
        let push = |letter| fold_one(letter).map(|folded| form.push(folded));
        if word.chars().try_for_each(push).is_some() {
            continue;
        }
        form.truncate(start);
        let letters = word.chars().filter(|letter| !is_invisible(*letter));
        visible.clear();
        // Phones type the curly apostrophe.
        visible.extend(letters.map(|letter| if letter == '’' { '\'' } else { letter }));
        form.push_str(&fold(&visible));
    }
    form.truncate(form.trim_end().len());
    form.make_ascii_lowercase();
    form
}

/// Whether matching ignores this character: control characters, Unicode's default ignorables, and
/// the tatweel, which stretches Arabic words.
fn is_invisible(letter: char) -> bool {
    letter.is_control()
        || matches!(letter,
            '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{640}' | '\u{115f}' | '\u{1160}'
            | '\u{17b4}' | '\u{17b5}' | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}'
            | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{3164}' | '\u{fdd0}'
            | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' | '\u{ffa0}' | '\u{fff0}'..='\u{fffb}'
            | '\u{1bca0}'..='\u{1bca3}' | '\u{1d173}'..='\u{1d17a}' | '\u{e0000}'..='\u{e0fff}')
}

/// Whether this is a word character: two of them next to each other belong to the same word.
pub(crate) fn is_in_word(letter: char) -> bool {
    match letter {
        '\0'..='\x7f' => IS_ALPHANUMERIC[letter as usize],
        // Indic scripts join letters with combining marks. The gap between the ranges holds their
        // full stops.
        '\u{900}'..='\u{963}' | '\u{966}'..='\u{dff}' => true,
        _ if is_common(letter) => true,
        _ => !is_written_without_spaces(letter) && letter.is_alphanumeric(),
    }
}

/// A lookup table for ASCII. Range comparisons would be branches that the processor cannot predict.
static IS_ALPHANUMERIC: [bool; 128] = {
    let (mut table, mut byte) = ([false; 128], 0_u8);
    while byte < 128 {
        table[byte as usize] = byte.is_ascii_alphanumeric();
        byte += 1;
    }
    table
};

/// A word or phrase to search for, with a tag that identifies its matches.
pub(crate) struct Pattern<T> {
    text: String,
    begins_word: bool,
    ends_word: bool,
    tag: T,
}

impl<T> Pattern<T> {
    /// Creates a pattern from a normalized entry. With `is_whole` it matches only whole words,
    /// except that a single `*` at either end is a wildcard. Several stars in a row are literal.
    pub(crate) fn new(form: &str, is_whole: bool, tag: T) -> Self {
        let open_start = form.strip_prefix('*').filter(|rest| !rest.starts_with('*'));
        let text = open_start.unwrap_or(form);
        let open_end = text.strip_suffix('*').filter(|rest| !rest.ends_with('*'));
        let text = open_end.unwrap_or(text);
        Self {
            text: text.to_owned(),
            begins_word: is_whole && open_start.is_none() && text.starts_with(is_in_word),
            ends_word: is_whole && open_end.is_none() && text.ends_with(is_in_word),
            tag,
        }
    }

    /// The whole word with which every match begins, if the pattern is a phrase that has one.
    fn first_word(&self) -> Option<&str> {
        let (first, _) = self.text.split_once(|letter| !is_in_word(letter))?;
        self.begins_word.then_some(first)
    }
}

/// Finds patterns, each of which has a tag.
pub(crate) struct Matcher<T> {
    /// The patterns that are a single whole word, which are most of a list. One lookup per word of
    /// a text touches far less memory than one step of an automaton per byte. The first words of
    /// phrases are here too, without a tag.
    single: HashMap<String, Vec<T>, FixedState>,
    others: Vec<Pattern<T>>,
    automaton: AhoCorasick,
    /// Whether a pattern in `others` can match a text that has no word of `single`.
    has_open_patterns: bool,
}

impl<T: Copy> Matcher<T> {
    pub(crate) fn new(patterns: impl Iterator<Item = Pattern<T>>) -> Result<Self, BuildError> {
        let mut single: HashMap<String, Vec<T>, FixedState> = HashMap::default();
        let (mut others, mut has_open_patterns) = (Vec::new(), false);
        for pattern in patterns.filter(|pattern| !pattern.text.is_empty()) {
            if pattern.begins_word && pattern.ends_word && pattern.text.chars().all(is_in_word) {
                single.entry(pattern.text).or_default().push(pattern.tag);
            } else {
                if let Some(first) = pattern.first_word() {
                    single.entry(first.to_owned()).or_default();
                } else {
                    has_open_patterns = true;
                }
                others.push(pattern);
            }
        }
        let automaton = AhoCorasick::new(others.iter().map(|pattern| &pattern.text))?;
        Ok(Self {
            single,
            others,
            automaton,
            has_open_patterns,
        })
    }

    /// Calls `found` with the tag and the byte range of each match in the normalized text `form`.
    pub(crate) fn find(&self, form: &str, mut found: impl FnMut(T, Range<usize>)) {
        let mut others_may_match = self.has_open_patterns;
        let mut look_up = |word: Range<usize>| {
            let tags = self.single.get(&form[word.clone()]);
            others_may_match |= tags.is_some();
            for tag in tags.into_iter().flatten() {
                found(*tag, word.clone());
            }
        };
        let mut start = 0;
        for (at, letter) in form.char_indices() {
            if !is_in_word(letter) {
                if start < at {
                    look_up(start..at);
                }
                start = at + letter.len_utf8();
            }
        }
        look_up(start..form.len());
        if !others_may_match {
            return;
        }
        for place in self.automaton.find_overlapping_iter(form) {
            let pattern = &self.others[place.pattern().as_usize()];
            let is_within_word = (pattern.begins_word
                && form[..place.start()].ends_with(is_in_word))
                || (pattern.ends_word && form[place.end()..].starts_with(is_in_word));
            if !is_within_word {
                found(pattern.tag, place.range());
            }
        }
    }
}

#[cfg(test)]
mod tests;

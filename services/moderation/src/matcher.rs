//! Finds many words in a text at once.

use std::collections::HashMap;
use std::ops::Range;

use aho_corasick::{AhoCorasick, BuildError};
use foldhash::fast::FixedState;
use folkmoot_wire::words::{is_written_without_spaces, search_form};

/// The form in which lists and texts are compared.
pub(crate) fn compared_form(text: &str) -> String {
    visible_form(text, search_form)
}

/// As [`compared_form`], but with accents.
pub(crate) fn accented_form(text: &str) -> String {
    visible_form(text, str::to_lowercase)
}

/// The text in lower case, with single spaces, and without invisible characters. Only words beyond
/// ASCII go through `fold`, which is slow.
fn visible_form(text: &str, fold: fn(&str) -> String) -> String {
    // Without an early end, the compiler checks many bytes at once.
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

/// Controls, what Unicode ignores by default, and the stroke that stretches Arabic words.
fn is_invisible(letter: char) -> bool {
    letter.is_control()
        || matches!(letter,
            '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{640}' | '\u{115f}' | '\u{1160}'
            | '\u{17b4}' | '\u{17b5}' | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}'
            | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{3164}'
            | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' | '\u{ffa0}' | '\u{fff0}'..='\u{fffb}'
            | '\u{1bca0}'..='\u{1bca3}' | '\u{1d173}'..='\u{1d17a}' | '\u{e0000}'..='\u{e0fff}')
}

/// Whether two such characters beside each other belong to one word.
fn is_in_word(letter: char) -> bool {
    match letter {
        '\0'..='\x7f' => IS_ALPHANUMERIC[letter as usize],
        // The scripts of India join letters with marks. The gap has their full stops.
        '\u{900}'..='\u{963}' | '\u{966}'..='\u{dff}' => true,
        _ => !is_written_without_spaces(letter) && letter.is_alphanumeric(),
    }
}

/// For ASCII. Comparisons would be branches that the processor cannot predict.
static IS_ALPHANUMERIC: [bool; 128] = {
    let (mut table, mut byte) = ([false; 128], 0_u8);
    while byte < 128 {
        table[byte as usize] = byte.is_ascii_alphanumeric();
        byte += 1;
    }
    table
};

/// Something to find.
pub(crate) struct Pattern<T> {
    text: String,
    begins_word: bool,
    ends_word: bool,
    tag: T,
}

impl<T> Pattern<T> {
    /// A single star at an end of `form` lets the word go on there. Several are part of the word.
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
}

/// Finds patterns, each of which has a tag.
pub(crate) struct Matcher<T> {
    /// Single whole words, which are most of a list. One look-up for each word of a text touches
    /// far less memory than one step of an automaton for each byte.
    single: HashMap<String, Vec<T>, FixedState>,
    others: Vec<Pattern<T>>,
    automaton: AhoCorasick,
}

impl<T: Copy> Matcher<T> {
    pub(crate) fn new(patterns: impl Iterator<Item = Pattern<T>>) -> Result<Self, BuildError> {
        let mut single: HashMap<String, Vec<T>, FixedState> = HashMap::default();
        let mut others = Vec::new();
        for pattern in patterns.filter(|pattern| !pattern.text.is_empty()) {
            if pattern.begins_word && pattern.ends_word && pattern.text.chars().all(is_in_word) {
                single.entry(pattern.text).or_default().push(pattern.tag);
            } else {
                others.push(pattern);
            }
        }
        let automaton = AhoCorasick::new(others.iter().map(|pattern| &pattern.text))?;
        Ok(Self {
            single,
            others,
            automaton,
        })
    }

    /// Calls `found` with the tag and the place of each match.
    pub(crate) fn find(&self, form: &str, mut found: impl FnMut(T, Range<usize>)) {
        let mut look_up = |word: Range<usize>| {
            for tag in self.single.get(&form[word.clone()]).into_iter().flatten() {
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
        if self.others.is_empty() {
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

//! Compares the words of a search with the words of a nick.

use folkmoot_wire::words::is_written_without_spaces;

/// The words that a user searches for.
pub(super) struct Words(Vec<String>);

impl Words {
    pub(super) fn of(search: &str) -> Self {
        Self(search.split_whitespace().map(without_case).collect())
    }

    /// Whether each of these words begins a word of the nick.
    pub(super) fn are_in(&self, nick: &str) -> bool {
        let nick = without_case(nick);
        let begins = |word: &String| word_starts(&nick).any(|at| nick[at..].starts_with(word));
        self.0.iter().all(begins)
    }
}

/// Lower case, in which letters with the same upper case are the same: `ς` and `σ`, `ß` and `ss`,
/// and the Turkish `ı` and `i`.
fn without_case(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    let upper = text.chars().flat_map(char::to_uppercase);
    // The lower case of `İ` has a second dot.
    let lower = upper.flat_map(char::to_lowercase);
    lower.filter(|c| *c != '\u{307}').collect()
}

fn word_starts(text: &str) -> impl Iterator<Item = usize> {
    let mut is_in_word = false;
    text.char_indices().filter_map(move |(at, c)| {
        let continues = c.is_alphanumeric() && !is_written_without_spaces(c);
        let starts = !(is_in_word && continues);
        is_in_word = continues;
        starts.then_some(at)
    })
}

#[cfg(test)]
mod tests;

//! Compares the words of a search with the words of a nick.

use folkmoot_wire::words::{is_written_without_spaces, search_form};

/// The words that a user searches for.
pub(super) struct Words(Vec<String>);

impl Words {
    pub(super) fn of(search: &str) -> Self {
        Self(search.split_whitespace().map(search_form).collect())
    }

    /// Whether each of these words begins a word of the nick.
    pub(super) fn are_in(&self, nick: &str) -> bool {
        let nick = search_form(nick);
        let begins = |word: &String| word_starts(&nick).any(|at| nick[at..].starts_with(word));
        self.0.iter().all(begins)
    }
}

/// The byte offsets at which words begin. Each character that is no letter or digit, or is of a
/// script without spaces, counts as a word of its own.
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

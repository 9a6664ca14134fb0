//! Message texts. Each begins with the message's number. Those of the measurements have a fixed
//! length and do not repeat, so that no system gains by compression.

#[cfg(test)]
mod tests;

use crate::peer::Tag;

/// Bytes of a message.
pub(crate) const PAYLOAD: usize = 256;
const DIGITS: usize = 16;
const POOL: usize = 64 * 1024;
/// The words of [`Texts::Chat`].
const WORDS: [&str; 13] = [
    "are",
    "we",
    "still",
    "meeting",
    "tomorrow?",
    "I",
    "think",
    "so,",
    "the",
    "café",
    "opens",
    "明天",
    "👍",
];
/// The numbers of words in [`Texts::Chat`], in turns. Most messages of a chat are short.
const WORD_COUNTS: [usize; 8] = [1, 4, 9, 2, 24, 6, 13, 70];

/// What follows the number of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Texts {
    /// Random characters, 256 bytes in all
    Fixed,
    /// From 1 to 70 words
    Chat,
}

/// Makes payloads.
pub(crate) struct Payloads {
    texts: Texts,
    pool: String,
    text: String,
}

impl Payloads {
    pub(crate) fn new() -> Self {
        Self::with(Texts::Fixed)
    }

    pub(crate) fn with(texts: Texts) -> Self {
        Self {
            texts,
            pool: pool(),
            text: String::with_capacity(PAYLOAD),
        }
    }

    /// The payload of a message.
    pub(crate) fn of(&mut self, tag: Tag) -> &str {
        use std::fmt::Write;
        self.text.clear();
        // Writing to a string cannot fail.
        let _ = write!(self.text, "{tag:016x}");
        let rest = PAYLOAD - DIGITS;
        let at = (tag.wrapping_mul(7_919) % (POOL - rest) as u64) as usize;
        match self.texts {
            Texts::Fixed => self.text.push_str(&self.pool[at..at + rest]),
            Texts::Chat => {
                let count = WORD_COUNTS[tag as usize % WORD_COUNTS.len()];
                let words = WORDS.iter().cycle().skip(at % WORDS.len());
                for word in words.step_by(1 + at % 5).take(count) {
                    self.text.push(' ');
                    self.text.push_str(word);
                }
            }
        }
        &self.text
    }
}

/// The number of the message with this payload.
pub(crate) fn tag_of(payload: &[u8]) -> Option<Tag> {
    let digits = std::str::from_utf8(payload.get(..DIGITS)?).ok()?;
    Tag::from_str_radix(digits, 16).ok()
}

/// ASCII characters from a xorshift generator, the same in every run.
fn pool() -> String {
    const ALPHABET: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789 .";
    let mut state = 0x9e37_79b9_7f4a_7c15_u64;
    let mut next = || {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        char::from(ALPHABET[(state >> 58) as usize])
    };
    (0..POOL).map(|_| next()).collect()
}

//! Divides a text into words.

use std::ops::Range;

/// Follows a word that was joined from two, such as `wifi-` from `wi-fi`.
pub(crate) const JOINED: char = '-';
/// Lengthens a vowel in both kinds of Japanese kana.
pub(crate) const LONG_VOWEL: char = 'ー';

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Class {
    Letter,
    /// A character of a script in which a word may begin anywhere, except for katakana.
    Unspaced,
    /// Japanese writes loanwords in katakana, so a change of script separates words.
    Katakana,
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
        // Thai, Lao, Burmese and Khmer, with their marks.
        '\u{e00}'..='\u{eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' => {
            Class::Unspaced
        }
        'ァ'..='ヺ' | LONG_VOWEL => Class::Katakana,
        '々'..='〇' | 'ぁ'..='ゖ' => Class::Unspaced,
        _ if is_han(c) || is_hangul(c) => Class::Unspaced,
        '\u{964}' | '\u{965}' => Class::Separator,
        // The scripts of India have marks that Unicode does not count as letters.
        '\u{900}'..='\u{dff}' => Class::Letter,
        _ if c.is_alphanumeric() => Class::Letter,
        _ => Class::Separator,
    }
}

pub(crate) fn is_han(c: char) -> bool {
    matches!(c, '\u{3400}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{3ffff}')
}

pub(crate) fn is_hangul(c: char) -> bool {
    matches!(c, '가'..='힣')
}

pub(crate) fn is_hiragana(c: char) -> bool {
    matches!(c, 'ぁ'..='ゖ')
}

/// Whether a dictionary must show where this text begins and ends as a word. Katakana needs none,
/// because it forms its own runs.
pub(crate) fn needs_dictionary(text: &str) -> bool {
    (text.chars()).all(|c| is_han(c) || is_hiragana(c) || matches!(c, '々'..='〇' | LONG_VOWEL))
}

/// Whether `c` belongs to a script without spaces. A sequence of such characters is called a run.
pub(crate) fn is_unspaced(c: char) -> bool {
    c >= '\u{e00}' && matches!(class_of(c), Class::Unspaced | Class::Katakana)
}

/// Whether `gap` is a hyphen or an apostrophe, which people often leave out. Hebrew abbreviations
/// have a double quote.
pub(crate) fn is_joiner(gap: &str) -> bool {
    matches!(gap, "-" | "‐" | "–" | "־" | "'" | "’" | "׳" | "״" | "\"")
}

/// Whether `gap` connects the parts of an address, a ticket or a URL.
pub(crate) fn is_connector(gap: &str) -> bool {
    is_joiner(gap) || (gap.len() == 1 && "._@/\\:+=?&#~%".contains(gap))
}

/// The positions of the words, runs and emoji of a text, in bytes.
pub(crate) fn pieces(text: &str) -> impl Iterator<Item = Range<usize>> {
    let mut end = 0;
    std::iter::from_fn(move || {
        let start = end + text[end..].find(|c| class_of(c) != Class::Separator)?;
        end = start + piece_length(&text[start..]);
        Some(start..end)
    })
}

/// The length of the piece at the beginning of `text`, in bytes.
fn piece_length(text: &str) -> usize {
    let mut chars = text.char_indices();
    let class = chars.next().map_or(Class::Separator, |(_, c)| class_of(c));
    let is_digit = |at: usize| text.as_bytes().get(at).is_some_and(u8::is_ascii_digit);
    let continues = |(at, c): &(usize, char)| match class {
        Class::Emoji => false,
        Class::FlagHalf => *at == c.len_utf8() && class_of(*c) == class,
        // An IP address or a version is one word.
        Class::Letter if *c == '.' => is_digit(at - 1) && is_digit(at + 1),
        Class::Unspaced if *c == LONG_VOWEL => true,
        _ => class_of(*c) == class,
    };
    let end = chars.find(|next| !continues(next));
    let (word, rest) = text.split_at(end.map_or(text.len(), |(at, _)| at));
    // C++ and C# are different words.
    match (word.as_bytes(), rest.as_bytes()) {
        ([.., b'a'..=b'z'], [b'+', b'+', ..]) => word.len() + 2,
        ([b'a'..=b'z'], [b'#', ..]) => word.len() + 1,
        _ => word.len(),
    }
}

/// Appends a word in the one spelling that stands for all its variants.
fn push_folded(folded: &mut String, word: &str) {
    if !word.contains(|c| matches!(c, '\u{5d0}'..='\u{6ff}')) {
        return folded.push_str(word);
    }
    folded.extend(word.chars().filter_map(|c| match c {
        // The final letters of Hebrew precede their ordinary forms.
        'ך' | 'ם' | 'ן' | 'ף' | 'ץ' => char::from_u32(u32::from(c) + 1),
        'ة' => Some('ه'),
        'ى' | 'ی' => Some('ي'),
        'ک' => Some('ك'),
        'ٱ' => Some('ا'),
        // The tatweel only stretches a word.
        'ـ' if word.contains(|other| other != c) => None,
        '٠'..='٩' | '۰'..='۹' => char::from_digit(u32::from(c) % 16, 10),
        _ => Some(c),
    }));
}

/// A word, a run or an emoji of a [`Text`].
#[derive(Debug)]
pub(crate) struct Piece {
    /// Its position in the original text.
    pub(crate) source: Range<usize>,
    /// Its position in [`Text::words`].
    pub(crate) at: Range<usize>,
}

/// A text that is divided into words.
#[derive(Debug)]
pub struct Text<'a> {
    pub(crate) source: &'a str,
    pub(crate) words: String,
    pub(crate) pieces: Vec<Piece>,
    /// The number of pieces without the joined words.
    pub(crate) written: usize,
}

impl<'a> Text<'a> {
    /// Divides a text that is in its search form.
    #[must_use]
    pub fn new(source: &'a str) -> Self {
        let mut text = Self {
            source,
            words: String::with_capacity(source.len() + 16),
            pieces: Vec::with_capacity(source.len() / 4),
            written: 0,
        };
        text.words.push(' ');
        for piece in pieces(source) {
            let start = text.words.len();
            push_folded(&mut text.words, &source[piece.clone()]);
            text.finish(piece, start);
        }
        text.written = text.pieces.len();
        for second in 1..text.written {
            if let Some(joined) = text.joined(second) {
                // The second space keeps a phrase from continuing here.
                text.words.push(' ');
                let start = text.words.len();
                text.words.push_str(&joined);
                text.words.push(JOINED);
                let source = text.pieces[second - 1].source.start..text.pieces[second].source.end;
                text.finish(source, start);
            }
        }
        text
    }

    fn finish(&mut self, source: Range<usize>, start: usize) {
        let at = start..self.words.len();
        self.pieces.push(Piece { source, at });
        self.words.push(' ');
    }

    /// The words with a space before and after each, and then the joined words. `Wi-Fi, ok?`
    /// becomes `" wi fi ok  wifi- "`.
    #[must_use]
    pub fn words(&self) -> &str {
        &self.words
    }

    /// The piece with this index.
    pub(crate) fn word(&self, index: usize) -> &str {
        &self.words[self.pieces[index].at.clone()]
    }

    /// The characters between the piece with this index and the one before it. At both ends of the
    /// text, it is a space.
    pub(crate) fn gap_before(&self, index: usize) -> &'a str {
        if index == 0 || index >= self.written {
            return " ";
        }
        &self.source[self.pieces[index - 1].source.end..self.pieces[index].source.start]
    }

    /// The piece with this index and the one before it as one word, if people write them so too.
    pub(crate) fn joined(&self, index: usize) -> Option<String> {
        if !is_joiner(self.gap_before(index)) {
            return None;
        }
        let (first, second) = (self.word(index - 1), self.word(index));
        let is_number = second.bytes().all(|byte| byte.is_ascii_digit());
        (is_letters(first) && (is_letters(second) || is_number)).then(|| [first, second].concat())
    }

    /// The part of the original text for a part of [`Text::words`]: whole words, or the very
    /// characters of a run.
    pub(crate) fn source_of(&self, found: Range<usize>) -> &'a str {
        let (first, last) = self.pieces_in(&found);
        let (first, last) = (&self.pieces[first], &self.pieces[last]);
        let (mut start, mut end) = (first.source.start, last.source.end);
        if self.words[first.at.clone()].starts_with(is_unspaced) {
            start += found.start.saturating_sub(first.at.start);
        }
        if self.words[last.at.clone()].starts_with(is_unspaced) {
            end -= last.at.end.saturating_sub(found.end);
        }
        &self.source[start..end]
    }

    /// The indexes of the first and the last piece that a part of [`Text::words`] touches. The part
    /// must have more than spaces.
    pub(crate) fn pieces_in(&self, found: &Range<usize>) -> (usize, usize) {
        let first = (self.pieces).partition_point(|piece| piece.at.end <= found.start);
        let after = (self.pieces).partition_point(|piece| piece.at.start < found.end);
        (first, after - 1)
    }
}

/// Whether a word has only letters of scripts with spaces.
pub(crate) fn is_letters(word: &str) -> bool {
    word.chars().all(|c| c.is_alphabetic() && !is_unspaced(c))
}

#[cfg(test)]
mod tests;

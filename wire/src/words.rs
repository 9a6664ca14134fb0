//! Normalizes text for searching, on nodes and on devices. The TypeScript SDK has the same rule,
//! and both SDKs are tested against its `test/search_vectors.json`.

use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};

/// The form in which names are compared: in lower case, and without differences of width, spaces and
/// invisible characters. The directory stores it, so it must never change.
#[must_use]
pub fn sign_in_name(name: &str) -> String {
    let visible: String = crate::text::clean_name(name)
        .chars()
        .filter(is_visible)
        .collect();
    let normalizer = ComposingNormalizerBorrowed::new_nfkc();
    let lower = normalizer.normalize(&visible).to_lowercase();
    lower.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn is_visible(character: &char) -> bool {
    !matches!(
        character,
        '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}'..='\u{2064}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}'
    )
}

/// The text in lower case, without accents, and in one normal form.
#[must_use]
pub fn search_form(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    let decomposed = DecomposingNormalizerBorrowed::new_nfkd().normalize(text);
    let mut plain = String::with_capacity(decomposed.len());
    for letter in decomposed.chars().flat_map(char::to_lowercase) {
        match letter {
            // Unicode does not decompose these letters.
            'ß' => plain.push_str("ss"),
            'æ' => plain.push_str("ae"),
            'œ' => plain.push_str("oe"),
            'ø' => plain.push('o'),
            'ł' => plain.push('l'),
            'đ' => plain.push('d'),
            'ħ' => plain.push('h'),
            'ı' => plain.push('i'),
            'ς' => plain.push('σ'),
            mark if is_optional(mark) => {}
            other => plain.push(other),
        }
    }
    let composed = ComposingNormalizerBorrowed::new_nfc().normalize(&plain);
    composed.into_owned()
}

/// Whether people leave out this mark when they type: accents, the vowel points of Hebrew and
/// Arabic, and variation selectors. The marks of other scripts, such as Devanagari, Thai and kana,
/// change the word.
fn is_optional(mark: char) -> bool {
    matches!(
        u32::from(mark),
        0x0300..=0x036f
            | 0x0591..=0x05bd
            | 0x05bf
            | 0x05c1
            | 0x05c2
            | 0x05c7
            | 0x064b..=0x065f
            | 0x0670
            | 0x1ab0..=0x1aff
            | 0x1dc0..=0x1dff
            | 0xfe00..=0xfe0f
            | 0xfe20..=0xfe2f
    )
}

/// Whether `c` belongs to a script in which a word can begin at any character: Thai, Lao, Burmese,
/// Khmer, Chinese, Japanese or Korean.
#[must_use]
pub fn is_written_without_spaces(c: char) -> bool {
    matches!(c,
        '\u{e00}'..='\u{eff}'
        | '\u{1000}'..='\u{109f}'
        | '\u{1780}'..='\u{17ff}'
        | '\u{2e80}'..='\u{9fff}'
        | '\u{ac00}'..='\u{d7af}'
        | '\u{f900}'..='\u{faff}'
        | '\u{20000}'..='\u{3ffff}')
}

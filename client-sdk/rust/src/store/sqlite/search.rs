//! What a search compares. The TypeScript SDK has the same rule, and both check
//! its `test/search_vectors.json`.

use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};

use crate::core::messages::Message;

/// The text in lower case, without accents, and in one normal form.
pub(super) fn search_form(text: &str) -> String {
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

/// Whether people leave out this mark when they type: accents, the vowel points
/// of Hebrew and Arabic, and variation selectors. The marks of other scripts,
/// such as Devanagari, Thai and kana, make another word.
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

/// The [`search_form`] of what somebody wrote in a message: its text, the names
/// of its files, its poll and the greeting of its red packet.
pub(super) fn searchable(message: &Message) -> String {
    let mut parts: Vec<&str> = message.text.as_deref().into_iter().collect();
    parts.extend(message.attachments.iter().map(|file| file.name.as_str()));
    if let Some(poll) = &message.poll {
        parts.push(&poll.question);
        parts.extend(poll.options.iter().map(|option| option.text.as_str()));
    }
    parts.extend(message.packet.iter().map(|packet| packet.greeting.as_str()));
    search_form(&parts.join("\n"))
}

//! The names that Slack and Mattermost have for emoji. Most are GitHub's or Unicode's, which the
//! crate `emojis` knows.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use emojis::{Emoji, SkinTone};

/// The skin tone suffixes that Mattermost appends to an emoji's name. Longer ones come first.
const TONES: [(&str, SkinTone); 5] = [
    ("_medium_light_skin_tone", SkinTone::MediumLight),
    ("_medium_dark_skin_tone", SkinTone::MediumDark),
    ("_light_skin_tone", SkinTone::Light),
    ("_medium_skin_tone", SkinTone::Medium),
    ("_dark_skin_tone", SkinTone::Dark),
];

/// Slack's emoji names that no rule in this file finds, as lines of a name and its emoji. They come
/// from the list `iamcal` in the npm package `emoji-picker-element-data`.
const OTHER_NAMES: &str = include_str!("emoji_names.txt");

/// Unicode's names, with `_` between the words, and [`OTHER_NAMES`].
static BY_NAME: LazyLock<BTreeMap<String, &Emoji>> = LazyLock::new(|| {
    let code = |emoji: &Emoji| {
        let name = emoji.name().to_lowercase();
        let words = name.split(|c: char| !c.is_alphanumeric());
        Vec::from_iter(words.filter(|word| !word.is_empty())).join("_")
    };
    let other = OTHER_NAMES.lines().filter_map(|line| {
        let (name, emoji) = line.split_once(' ')?;
        Some((name.to_owned(), emojis::get(emoji)?))
    });
    let unicode = emojis::iter().map(|emoji| (code(emoji), emoji));
    unicode.chain(other).collect()
});

/// The emoji with this name, which can end in a skin tone: `v::skin-tone-2`.
#[must_use]
pub fn emoji(name: &str) -> Option<String> {
    if let Some((plain, tone)) = name.split_once("::") {
        let (plain, tone) = (single(plain)?, single(tone)?);
        // In a compound emoji the tone follows each person, and it replaces U+FE0F.
        let mut variants = emojis::get(&plain)
            .and_then(Emoji::skin_tones)
            .into_iter()
            .flatten();
        let has_only_tone = |variant: &&Emoji| {
            let is_tone = |c: &char| ('\u{1f3fb}'..='\u{1f3ff}').contains(c);
            let text = variant.as_str();
            text.contains(&tone) && text.chars().filter(is_tone).all(|c| tone.contains(c))
        };
        let found = variants.find(has_only_tone);
        return Some(found.map_or_else(
            || format!("{plain}{tone}"),
            |found| found.as_str().to_owned(),
        ));
    }
    single(name)
}

fn single(name: &str) -> Option<String> {
    if let Some(tone) = name.strip_prefix("skin-tone-") {
        let tone: usize = tone.parse().ok()?;
        let tones = ('\u{1f3fb}'..='\u{1f3ff}').nth(tone.checked_sub(2)?);
        return tones.map(String::from);
    }
    let name = name.replace('-', "_");
    let with_tone = |(end, tone): &(&str, SkinTone)| {
        let plain = find(name.strip_suffix(end)?)?;
        Some(plain.with_skin_tone(*tone).unwrap_or(plain))
    };
    let found = find(&name).or_else(|| TONES.iter().find_map(with_tone));
    found.map(|emoji| emoji.as_str().to_owned())
}

fn find(name: &str) -> Option<&'static Emoji> {
    let shorter = [
        name.strip_prefix("large_"),
        name.strip_suffix("_face"),
        (name == "_1").then_some("-1"),
    ];
    let by_shorter_name = || {
        shorter
            .into_iter()
            .flatten()
            .find_map(emojis::get_by_shortcode)
    };
    emojis::get_by_shortcode(name)
        .or_else(|| BY_NAME.get(name).copied())
        .or_else(|| flag(name))
        .or_else(by_shorter_name)
}

/// Finds a flag by a name with its two-letter code, such as `flag_de`.
fn flag(name: &str) -> Option<&'static Emoji> {
    let letters = name.strip_prefix("flag_").filter(|code| code.len() == 2)?;
    let symbol = |letter: u8| ('🇦'..='🇿').nth(letter.checked_sub(b'a')?.into());
    emojis::get(&letters.bytes().map(symbol).collect::<Option<String>>()?)
}

#[cfg(test)]
mod tests;

//! The characters that the name of a bot's command may have.

use std::ops::RangeInclusive;

/// Ranges that cover every character that [`is_allowed`] accepts only since Unicode 18, and none
/// that it accepted before. A test fails when a new version of Unicode needs further ranges.
const AFTER_UNICODE_17: &[RangeInclusive<u32>] = &[
    0x558..=0x558,
    0x58b..=0x58c,
    0x5c8..=0x5c9,
    0x208f..=0x208f,
    0x209d..=0x209f,
    0x107bb..=0x107bf,
    0x10ecb..=0x10ef8,
    0x11b0a..=0x11b0a,
    0x11df0..=0x11df1,
    0x1246f..=0x1247f,
    0x12550..=0x12686,
    0x18cd6..=0x18cda,
    0x18d1f..=0x18d20,
    0x18e00..=0x191d2,
    0x1b123..=0x1b128,
    0x1b168..=0x1b168,
    0x1d6a6..=0x1d6a6,
    0x1df1f..=0x1df24,
    0x1df2b..=0x1dfff,
    0x2b81e..=0x2b81e,
    0x3d000..=0x3fc3f,
];

/// Whether `c` is `-`, `_`, a digit, or a letter without a separate lowercase form. The answer
/// depends on the version of Rust, so apply must not use it.
pub(super) fn is_allowed(c: char) -> bool {
    (c.is_alphanumeric() && c.to_lowercase().eq([c])) || c == '-' || c == '_'
}

/// The answer of [`is_allowed`] in Rust 1.95, with which the releases up to apply version 17 were
/// built.
pub(super) fn is_allowed_in_unicode_17(c: char) -> bool {
    is_allowed(c) && !AFTER_UNICODE_17.iter().any(|new| new.contains(&c.into()))
}

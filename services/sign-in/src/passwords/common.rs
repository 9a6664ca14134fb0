//! Recognises the passwords that guessers try first. They consist of a few obvious pieces, such as a
//! row of keys, a repetition, a year, the name, or one of the usual words.

/// A password that consists of at most this many pieces is refused. A character that belongs to no
/// obvious pattern is a piece of its own.
const PIECES_MAX: usize = 4;

/// Rows of keys and other obvious sequences. Every substring of one, forwards or backwards, counts
/// as one piece.
const ROWS: [&str; 12] = [
    "01234567890",
    "abcdefghijklmnopqrstuvwxyz",
    "qwertyuiop",
    "qwertzuiop",
    "azertyuiop",
    "asdfghjkl",
    "zxcvbnm",
    "!@#$%^&*()",
    "1q2w3e4r5t6y7u8i9o0p",
    "q1w2e3r4t5y6u7i8o9p0",
    "1qaz2wsx3edc4rfv5tgb6yhn",
    "qazwsxedcrfvtgbyhn",
];

const WORDS: [&str; 16] = [
    "password",
    "passwort",
    "folkmoot",
    "administrator",
    "admin",
    "welcome",
    "letmein",
    "changeme",
    "iloveyou",
    "secret",
    "football",
    "basketball",
    "baseball",
    "sunshine",
    "princess",
    "woaini",
];

/// Whether a password is easy to guess for the account with this name. Both are in lower case.
pub(super) fn is_common(password: &str, name: &str) -> bool {
    let password: Vec<char> = password.chars().collect();
    let names = name.split(' ').chain([name]);
    let words: Vec<Vec<char>> = names
        .chain(WORDS)
        .map(|word| word.chars().collect())
        .collect();
    let mut at = 0;
    for _ in 0..PIECES_MAX {
        let rest = &password[at..];
        if rest.is_empty() {
            break;
        }
        let repeated = (0..at).map(|earlier| shared(&password[earlier..], rest));
        let known = words
            .iter()
            .filter(|word| begins_with(rest, word))
            .map(Vec::len);
        at += repeated
            .chain(known)
            .chain([row(rest), year(rest), 1])
            .max()
            .unwrap_or(1);
    }
    at == password.len()
}

/// The length of the common prefix of two texts.
fn shared(one: &[char], other: &[char]) -> usize {
    one.iter().zip(other).take_while(|(a, b)| a == b).count()
}

/// Whether `text` begins with `word`. Digits and signs also match the letters that they resemble.
fn begins_with(text: &[char], word: &[char]) -> bool {
    let fits = |(typed, letter): (&char, &char)| {
        typed == letter
            || matches!(
                (typed, letter),
                ('@' | '4', 'a') | ('3', 'e') | ('1' | '!', 'i') | ('0', 'o') | ('$' | '5', 's')
            )
    };
    text.len() >= word.len() && text.iter().zip(word).all(fits)
}

/// The length of the longest prefix of `text` that occurs in one of `ROWS`, forwards or backwards.
fn row(text: &[char]) -> usize {
    let rows = ROWS
        .iter()
        .flat_map(|row| -> [Vec<char>; 2] { [row.chars().collect(), row.chars().rev().collect()] });
    let longest = |row: Vec<char>| (0..row.len()).map(|from| shared(&row[from..], text)).max();
    rows.filter_map(longest).max().unwrap_or_default()
}

/// Returns 4 if `text` begins with a year from 1900 to 2099, and otherwise 0.
fn year(text: &[char]) -> usize {
    match text {
        ['1', '9', '0'..='9', '0'..='9', ..] | ['2', '0', '0'..='9', '0'..='9', ..] => 4,
        _ => 0,
    }
}

use serde_json::Value;

use super::{Path, escaped, printable, shell_word};

#[test]
fn a_path_stays_one_argument() {
    assert_eq!(shell_word(Path::new("/a/b-1.toml")), "/a/b-1.toml");
    assert_eq!(shell_word(Path::new("/Ann's chat")), r"'/Ann'\''s chat'");
}

#[test]
fn text_of_other_users_stays_harmless() {
    assert_eq!(printable("a\u{1b}[2Jb\u{7}é"), "a\u{fffd}[2Jb\u{fffd}é");
    assert_eq!(printable("a\r\nb\nc\td"), "a\u{23ce}b\u{23ce}c d");
    for harmful in ['\u{9b}', '\u{7f}', '\u{202e}', '\u{2066}', '\u{2028}', '\r'] {
        assert_eq!(printable(&format!("a{harmful}b")), "a\u{fffd}b");
    }
    for fine in ["שלום עולם", "👩‍👩‍👧", "a\u{200f}b"] {
        assert_eq!(printable(fine), fine);
    }
}

#[test]
fn json_with_harmful_characters_keeps_its_meaning() {
    let value = Value::from("\u{9b}2J \u{202e}abc\u{7f}\n");
    let text = serde_json::to_string_pretty(&[&value]).expect("JSON");
    let safe = escaped(&text);
    assert!(safe.contains("\\u009b2J \\u202eabc\\u007f\\n"), "{safe}");
    let back: Vec<Value> = serde_json::from_str(&safe).expect("JSON");
    assert_eq!(back, [value]);
}

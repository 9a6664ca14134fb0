use super::*;

#[test]
fn the_tables_agree_with_the_rules() {
    for letter in '\0'..='\u{ffff}' {
        assert!(!is_common(letter) || letter.is_alphanumeric(), "{letter}");
        if char_form(&COMMON_FORMS, letter).is_some() {
            let text = format!("É{letter}{letter}가{letter} {letter}\u{200b}\u{3099}");
            assert_eq!(
                compared_form(&text),
                visible_form(&text, |_| None, search_form)
            );
        }
    }
}

#[test]
fn a_phrase_is_found_with_or_without_a_whole_first_word() {
    for (entry, text, expected) in [
        ("buy now", "so, buy now!", 1),
        ("buy now", "buy or rebuy now", 0),
        ("buy now*", "buy nowhere", 1),
        ("*buy now", "rebuy now", 1),
        ("qq群", "加qq群吧", 1),
        ("$5 off", "a$5 off", 1),
    ] {
        let matcher = Matcher::new([Pattern::new(entry, true, ())].into_iter());
        let mut count = 0;
        matcher.expect("small").find(text, |(), _| count += 1);
        assert_eq!(count, expected, "{entry} in {text}");
    }
}

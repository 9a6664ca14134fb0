use super::*;

const KISS: &str =
    "\u{1f469}\u{1f3fb}\u{200d}\u{2764}\u{fe0f}\u{200d}\u{1f48b}\u{200d}\u{1f468}\u{1f3ff}";
const WALES: &str = "\u{1f3f4}\u{e0067}\u{e0062}\u{e0077}\u{e006c}\u{e0073}\u{e007f}";

#[test]
fn all_scripts_have_the_same_limit() {
    for letter in ["a", "é", "த", "𠮷"] {
        assert!(check_length("name", &letter.repeat(64), 64).is_ok());
        let fault = check_length("name", &letter.repeat(65), 64).unwrap_err();
        assert_eq!(fault.detail, "name: 65 characters, at most 64");
    }
}

#[test]
fn a_cut_leaves_letters_and_emoji_whole() {
    assert_eq!(cut("short", 5), "short");
    assert_eq!(cut("山田太郎", 3), "山田太");
    assert_eq!(cut("Rene\u{301}e", 4), "Ren");
    assert_eq!(cut(&format!("Ann{KISS}"), 8), "Ann");
    assert_eq!(cut("a\u{301}\u{302}\u{303}", 2), "a\u{301}");
    assert_eq!(cut("", 3), "");
}

#[test]
fn a_clean_name_has_one_line_and_one_direction() {
    assert_eq!(clean_name(" two\nlines\u{2028}"), "two lines");
    assert_eq!(clean_name("b\u{7}ell\u{9b}"), "bell");
    assert_eq!(clean_name("\u{202e}nimda\u{2067}"), "nimda");
    for name in ["שלום", "می\u{200c}خواهم", KISS, WALES] {
        assert_eq!(clean_name(name), name);
    }
}

#[test]
fn a_reaction_is_one_grapheme() {
    for emoji in [
        "👍",
        "👍🏽",
        "❤\u{fe0f}",
        "🇨🇭",
        "1\u{fe0f}\u{20e3}",
        KISS,
        WALES,
    ] {
        assert!(check_reaction(emoji).is_ok(), "{emoji}");
    }
    let piled = format!("a{}", "\u{301}".repeat(40));
    for wrong in [
        "", " ", "nonsense", "👍👍", "\r\n", "\u{7}", "\u{202e}", &piled,
    ] {
        assert!(check_reaction(wrong).is_err(), "{wrong:?}");
    }
}

#[test]
fn white_space_at_the_cut_of_a_stream_loses_no_text_and_begins_no_message() {
    let (most, range) = (4_096, limits::live::STREAM_CUT_RANGE);
    for space in [" ", "\n", "\t", "\u{3000}"] {
        for words in [1, most - range - 1, most - range + 1, most] {
            for spaces in [range, 2 * range, 3 * most] {
                let start = "x".repeat(words);
                let blank_end = start.clone() + &space.repeat(spaces);
                assert_eq!(full_message(&blank_end, most), None);
                let last = fitting(&blank_end, most);
                assert!(last.len() <= most && last.trim_end() == start);

                let whole = blank_end + "end";
                let mut rest = whole.as_str();
                while let Some(full) = full_message(rest, most) {
                    // A repeated stream recognises a full message by this length.
                    assert!((most - range..=most).contains(&full.len()));
                    rest = rest.strip_prefix(full).expect("the start of the text");
                }
                assert!(rest.len() <= most && rest.ends_with('d'));
            }
        }
    }
}

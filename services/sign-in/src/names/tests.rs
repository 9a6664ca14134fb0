use super::*;

#[test]
fn names_that_differ_only_in_form_are_the_same() {
    for name in [
        "Zoë Li",
        " zoe\u{308}  LI\n",
        "Ｚoë\u{200b} Li",
        "zo\u{202e}ë li",
    ] {
        assert_eq!(sign_in_name(name), "zoë li", "{name:?}");
    }
    for name in ["", " \u{200b}", &"a".repeat(65), &"\u{fdfa}".repeat(10)] {
        assert!(check(name).is_err(), "{name:?}");
    }
    assert_eq!(check(" 李雷"), Ok(("李雷".into(), "李雷".into())));
}

use folkmoot_wire::{RegionId, Slot};

use super::*;
use crate::settings::Settings;

fn list(words: &str, parts: &str, exceptions: &str) -> WordList {
    let entries = |all: &str| all.split(',').map(str::to_owned).collect();
    let mut list = WordList {
        name: "ads".to_owned(),
        words: entries(words),
        parts: entries(parts),
        exceptions: entries(exceptions),
        ..WordList::default()
    };
    list.tidy();
    list
}

/// Bars separate the texts.
#[track_caller]
fn judge(list: WordList, found: &str, passed: &str) {
    let words = Words::new(vec![list]).expect("a small list");
    for (texts, matches) in [(found, 1), (passed, 0)] {
        for text in texts.split('|') {
            assert_eq!(words.find(None, text).len(), matches, "{text:?}");
        }
    }
}

#[test]
fn a_word_is_found_in_disguise_but_not_in_its_neighbours() {
    let found = "SPAM|. spam|sp\u{200b}am|s\u{ad}p\u{202c}a\0m|spám|ｓｐａｍ|𝐬𝐩𝐚𝐦|s**pa**m|my_spam.png|买spam吧";
    judge(
        list("Spam,,", "", ""),
        found,
        "|spammer|antispam|wasp am|s pam|:)",
    );
}

#[test]
fn a_word_is_found_as_apps_show_it() {
    let found = "sp&#97;m|&#x73;pam|sp&shy;am|<b sp&aacute;m|s[pa](https://a.example/(1))m|s![pa](https://a.example)m|[a](https://a.example/spam)";
    let passed = "sp&am|sp&amp;#97;m|[sp](https://a.example) am|sp](x)am|](|&";
    judge(list("spam", "", ""), found, passed);
    let found = "s[pa](https&#58;//a.example)m|s[pa](https://a.example '(')m|s[pa](<https://a.example/(>)m|s[pa](https://a.example/\\))m|sp\u{fdd0}am";
    judge(list("spam,ano", "", "año"), found, "a&ntilde;o");
}

#[test]
fn an_empty_link_target_is_hidden_but_a_relative_one_is_shown() {
    let found = "s[pa]()m|s[pa]( )m|s[pa](\n)m|s![pa]()m|s[]()pam";
    judge(list("spam", "", ""), found, "s[pa](/x)m|s[pa](#x)m");
}

#[test]
fn phrases_parts_and_open_ends() {
    let found = "Buy \n now|buy\u{a0}now|buy \u{200b} now|buy *now*|won’t pay|casinos|f***|c++!|a.example/x|megalotto5";
    let passed = "buy nowhere|buynow|minicasino|fine|abc++|data.example";
    judge(
        list("buy now,won't pay,casino*,f***,c++,a.example", "lotto", ""),
        found,
        passed,
    );
}

#[test]
fn other_scripts() {
    let found = "ну ПРИВЕТ!|网上赌博网站|a🎰\u{fe0f}b|यह कम।|قمـــار";
    judge(
        list("привет,赌博,🎰,कम,قمار", "", ""),
        found,
        "приветствие|赌，博|कम्पनी",
    );
}

#[test]
fn an_exception_covers_only_itself_and_keeps_its_accents() {
    let found = "ano|año ano|Essex sex|a spam filter for spam";
    judge(
        list("ano,spam", "sex", "año,essex,spam filter*"),
        found,
        "AÑO|in Essex.|spam filters",
    );
}

#[test]
fn a_list_with_groups_holds_only_there() {
    let [here, there] = [1, 2].map(|number| GroupId::new(RegionId(1), Slot(1), [number; 11]));
    let local = WordList {
        groups: vec![here.to_string()],
        ..list("spam", "", "")
    };
    let words = Words::new(vec![local, list("spam", "", "")]).expect("small lists");
    let matches = [Some(here), Some(there), None].map(|group| words.find(group, "spam").len());
    assert_eq!(matches, [2, 1, 1]);
}

#[test]
fn ten_thousand_words_fit_and_none_matches_everything() {
    let refusal = |words: &str| {
        let settings = Settings {
            lists: vec![list(words, "", "")],
            ..Settings::default()
        };
        settings.to_setting().err().map(|fault| fault.code)
    };
    let many = |count| {
        (0..count)
            .map(|number| format!("реклама{number}"))
            .collect::<Vec<_>>()
            .join(",")
    };
    assert_eq!(refusal(&many(10_000)), None);
    assert_eq!(refusal(&many(20_000)), Some(Code::TooLarge));
    for word in ["*", "* *", "\u{200b}", "\u{301}"] {
        assert_eq!(refusal(word), Some(Code::Invalid), "{word:?}");
    }
}

#[test]
fn an_exception_can_have_marks() {
    let found = "spam_filter s*pa*m|spam_filter sp&ZeroWidthSpace;am";
    judge(list("", "spam", "spam_filter"), found, "my spam_filter");
    judge(list("spam", "", "s_pam"), "spam", "s_pam");
}

/// What viewers have seen of a text that grows by characters, and whether it was refused.
fn streamed(list: WordList, text: &str) -> (&str, bool) {
    let words = Words::new(vec![list]).expect("a small list");
    let (group, mut shown) = (GroupId::new(RegionId(1), Slot(1), [1; 11]), 0);
    for (at, letter) in text.char_indices() {
        match words.passed_bytes(group, &text[..at + letter.len_utf8()]) {
            Ok(passed) => shown = passed.max(shown),
            Err(_) => return (&text[..shown], true),
        }
        assert!(words.find(None, &text[..shown]).is_empty(), "{text}");
    }
    (&text[..shown], false)
}

#[test]
fn a_growing_text_never_shows_a_word_and_is_not_refused_for_a_prefix() {
    for (text, shown, is_refused) in [
        ("no spam here", "no ", true),
        ("a spammer came.", "a spammer came.", false),
        ("so buy now please", "so buy ", true),
        ("buy nowhere.", "buy nowhere.", false),
        ("s**pa**m ", "s**pa**", true),
        ("请加群吧", "请加", false),
    ] {
        let found = streamed(list("spam,buy now", "加群", ""), text);
        assert_eq!(found, (shown, is_refused), "{text}");
    }
    let excused = list("spam", "", "spam filter");
    let text = "a spam filter works.";
    assert_eq!(streamed(excused.clone(), text), (text, false));
    let text = format!("a spam {}", "again ".repeat(WORD_MAX));
    assert_eq!(streamed(excused, &text), ("a ", true));
}

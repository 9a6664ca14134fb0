use super::*;

#[test]
fn the_names_of_slack_and_mattermost_are_known() {
    for (name, expected) in [
        ("rolling_on_the_floor_laughing", "🤣"),
        ("face_with_rolling_eyes", "🙄"),
        ("hugging_face", "🤗"),
        ("face_palm", "🤦"),
        ("female-cook", "👩\u{200d}🍳"),
        ("flag-nz", "🇳🇿"),
        ("-1", "👎"),
        (
            "woman-shrugging::skin-tone-4",
            "\u{1f937}\u{1f3fd}\u{200d}\u{2640}\u{fe0f}",
        ),
        (
            "male-technologist::skin-tone-5",
            "\u{1f468}\u{1f3fe}\u{200d}\u{1f4bb}",
        ),
        ("v::skin-tone-2", "\u{270c}\u{1f3fb}"),
        ("point_up::skin-tone-6", "\u{261d}\u{1f3ff}"),
        ("+1_medium_dark_skin_tone", "👍🏾"),
    ] {
        assert_eq!(emoji(name).as_deref(), Some(expected), "{name}");
    }
    for (name, expected) in OTHER_NAMES.lines().filter_map(|line| line.split_once(' ')) {
        assert_eq!(emoji(name).as_deref(), Some(expected), "{name}");
    }
    for name in ["flag-zz", "flag-", "our_logo", ""] {
        assert_eq!(emoji(name), None, "{name}");
    }
}

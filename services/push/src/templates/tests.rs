use std::sync::Arc;

use folkmoot_wire::limits::push_templates::{SETTING_BYTES, TEMPLATE_BYTES};
use serde_json::json;

use super::*;

fn sources(json: &Value) -> Sources {
    serde_json::from_value(json.clone()).expect("an object")
}

fn templates(by_language: &Value) -> Templates {
    let mut templates = Templates::default();
    for (language, json) in sources(by_language) {
        templates.set(&language, sources(&json)).expect("valid");
    }
    templates
}

/// The wording for a device in a cluster that has these templates.
pub(crate) fn wording(by_language: &Value, language: &str) -> Arc<Wording> {
    Catalog::new(&templates(by_language)).wording(language)
}

pub(crate) fn built_in(language: &str) -> Arc<Wording> {
    wording(&json!({}), language)
}

/// An English wording whose templates yield the longest texts that are possible with `letter`.
pub(crate) fn longest(letter: &str) -> Arc<Wording> {
    let template = |text: Text| {
        let pattern = text.placeholders.iter().map(|name| format!("{{{name}}}"));
        let mut source = pattern.collect::<String>().repeat(3);
        source += &letter.repeat(TEMPLATE_BYTES - source.len());
        (text.name, source)
    };
    let all = BTreeMap::from(Text::ALL.map(template));
    wording(&json!({ "en": all }), "en")
}

fn state(version: u64, templates: &Templates) -> MetaState {
    MetaState {
        version,
        settings: vec![templates.to_setting(SETTING_BYTES).expect("small enough")],
        ..MetaState::default()
    }
}

#[test]
fn the_built_in_languages_have_a_valid_template_for_each_text() {
    for (language, json) in [
        ("en", include_str!("en.json")),
        ("zh", include_str!("zh.json")),
    ] {
        let written: Sources = serde_json::from_str(json).expect("JSON");
        assert_eq!(written.len(), Text::ALL.len());
        assert_eq!(built_in(language).sources(), written);
    }
}

#[test]
fn each_text_falls_back_from_the_region_to_the_language_to_english() {
    let all = json!({
        "de_at": { "new_message": "Neue Post" },
        "de": { "new_message": "Neue Nachricht", "deleted": "Gelöscht" },
        "en": { "voice_call": "Ring" },
        "zh-Hant": { "new_message": "新訊息" },
    });
    let texts = |language| {
        let wording = wording(&all, language);
        let texts = [Text::NEW_MESSAGE, Text::DELETED, Text::VOICE_CALL];
        texts.map(|text| wording.fixed(text))
    };
    for language in ["de-AT", "DE_at", "de-AT-u-mu-celsius"] {
        assert_eq!(texts(language), ["Neue Post", "Gelöscht", "Ring"]);
    }
    for language in ["de", "de-CH"] {
        assert_eq!(texts(language), ["Neue Nachricht", "Gelöscht", "Ring"]);
    }
    for language in ["", "fr", "den", "-", "茶-茶"] {
        assert_eq!(texts(language), ["New message", "Message deleted", "Ring"]);
    }
    assert_eq!(texts("zh-Hant-TW"), ["新訊息", "消息已撤回", "语音来电"]);
    assert_eq!(texts("zh_CN"), ["新消息", "消息已撤回", "语音来电"]);

    let shown = templates(&all).show("de-at").expect("a tag");
    assert_eq!(shown.language, "de-AT");
    assert_eq!(shown.own, sources(&all["de_at"]));
    assert_eq!(shown.inherited["deleted"], "Gelöscht");
    assert_eq!(shown.inherited.len(), Text::ALL.len() - 1);
}

#[test]
fn plural_forms_follow_cldr() {
    let counts = [2, 3, 5, 11, 12, 21, 22, 100, 101, 103, 111];
    for (language, expected) in [
        ("ru", "few few many many many one few many one few many"),
        ("be", "few few many many many one few many one few many"),
        ("pl", "few few many many many many few many many few many"),
        ("ar", "two few few many many many many other other few many"),
        (
            "ar-EG",
            "two few few many many many many other other few many",
        ),
        ("lt", "few few few other other one few other one few other"),
        ("ro", "few few few few few other other other few few few"),
    ] {
        let names = expected.split(' ').chain(["other"]);
        let forms: BTreeMap<&str, &str> = names.map(|form| (form, form)).collect();
        let wording = wording(&json!({ language: { "messages": forms } }), language);
        let chosen = counts.map(|count| wording.counted(Text::MESSAGES, count, false));
        assert_eq!(chosen.join(" "), expected, "{language}");
    }
}

#[test]
fn a_fallback_text_keeps_the_plural_rules_of_its_own_language() {
    let russian = wording(&json!({ "ru": { "deleted": "Удалено" } }), "ru");
    assert_eq!(
        russian.counted(Text::MESSAGES, 21, false),
        "21 new messages"
    );
}

#[test]
fn a_language_that_cldr_lacks_has_one_form() {
    let all = json!({ "tlh": { "messages": { "other": "{count} QIn" } } });
    assert_eq!(
        wording(&all, "tlh").counted(Text::MESSAGES, 2, false),
        "2 QIn"
    );
}

#[test]
fn a_wrong_template_is_refused_with_its_name_and_the_reason() {
    let braces = "direct_title: each pair of single braces must enclose the name of a placeholder; this text has {sender}";
    let cases = [
        (json!({}), "templates: must have at least one template"),
        (
            json!({ "title": "a" }),
            "there is no text `title`: the texts are new_message, direct_title,",
        ),
        (
            json!({ "group_title": "{name}" }),
            "group_title: the placeholder {name} is unknown; this text has {sender} and {group}",
        ),
        (
            json!({ "new_message": "{text}" }),
            "new_message: the placeholder {text} is unknown; this text has no placeholders",
        ),
        (json!({ "direct_title": "{sender" }), braces),
        (json!({ "direct_title": "sender}" }), braces),
        (json!({ "direct_title": "{{ sender }}" }), braces),
        (
            json!({ "deleted": "" }),
            "deleted: must be a string that is not empty",
        ),
        (
            json!({ "deleted": 1 }),
            "deleted: must be a string that is not empty",
        ),
        (
            json!({ "deleted": "a\u{1}" }),
            "deleted: must have no control characters",
        ),
        (
            json!({ "deleted": "я".repeat(101) }),
            "deleted: has 202 bytes, at most 200",
        ),
        (
            json!({ "deleted": { "other": "a" } }),
            "deleted: has no plural forms",
        ),
        (
            json!({ "messages": { "few": "{n}" } }),
            "messages.few: the placeholder {n} is unknown; this text has {count}",
        ),
        (
            json!({ "messages": { "two": "a" } }),
            "messages: the language `ru` has no plural form `two`, only one, few, many, other",
        ),
        (
            json!({ "messages": { "one": "a", "other": "b" } }),
            "messages: the language `ru` needs further plural forms: few, many",
        ),
        (
            json!({ "messages": { "one": "a", "few": "b", "many": "c" } }),
            "messages: the language `ru` needs further plural forms: other",
        ),
    ];
    let before = json!({ "deleted": "Удалено" });
    let mut templates = templates(&json!({ "ru": before }));
    for (wrong, why) in cases {
        let fault = templates.set("ru", sources(&wrong)).expect_err(why);
        assert!(fault.detail.starts_with(why), "{fault}");
    }
    for language in ["", "german", "de-", "de AT", "../de"] {
        let fault = templates
            .set(language, sources(&before))
            .expect_err(language);
        assert!(fault.detail.starts_with("language: "), "{fault}");
    }
    assert_eq!(templates.remove("RU").expect("set"), sources(&before));
    assert_eq!(
        templates.remove("ru").expect_err("gone").code,
        Code::NotFound
    );
}

#[test]
fn all_languages_together_have_a_limit() {
    let mut templates = Templates::default();
    let long = sources(&json!({ "deleted": "a".repeat(TEMPLATE_BYTES) }));
    for region in 0..SETTING_BYTES / TEMPLATE_BYTES {
        let language = format!("de-{region:03}");
        templates.set(&language, long.clone()).expect("valid");
    }
    assert_eq!(
        templates.to_setting(SETTING_BYTES).expect_err("full").code,
        Code::TooLarge
    );
    assert!(templates.to_setting(2 * SETTING_BYTES).is_ok());
}

#[test]
fn templates_are_parsed_again_only_when_they_change() {
    let german = templates(&json!({ "de": { "deleted": "Gelöscht" } }));
    let mut cache = CatalogCache::default();
    let first = cache.current(&state(1, &german)).wording("de");
    assert_eq!(first.fixed(Text::DELETED), "Gelöscht");
    for version in [1, 2] {
        let again = cache.current(&state(version, &german)).wording("de-AT");
        assert!(Arc::ptr_eq(&first, &again));
    }
    let removed = cache
        .current(&state(3, &Templates::default()))
        .wording("de");
    assert_eq!(removed.fixed(Text::DELETED), "Message deleted");
}

#[test]
fn a_template_of_a_newer_release_leaves_the_others_working() {
    let newer = json!({ "deleted": "Gelöscht", "voice_call": "{caller}", "reaction": "a" });
    let stored = Templates([("de".to_owned(), sources(&newer))].into());
    let wording = Catalog::new(&stored).wording("de");
    assert_eq!(wording.fixed(Text::DELETED), "Gelöscht");
    assert_eq!(wording.fixed(Text::VOICE_CALL), "Incoming voice call");
}

#[test]
fn the_example_of_the_manual_is_valid() {
    let manual = include_str!("../../../../docs/operating/push.md");
    let (_, section) = manual
        .split_once("## Texts in any language")
        .expect("a section");
    let (_, example) = section.split_once("```json").expect("an example");
    let (example, _) = example.split_once("```").expect("its end");
    let example: Value = serde_json::from_str(example).expect("JSON");
    let polish = wording(&json!({ "pl": example }), "pl");
    assert_eq!(
        polish.counted(Text::MESSAGES, 22, false),
        "22 nowe wiadomości"
    );
}

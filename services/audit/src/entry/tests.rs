use serde_json::json;

use super::super::Way;
use super::*;

#[test]
fn an_entry_names_only_the_host_that_a_hook_or_a_bot_calls() {
    for (action, url, kept) in [
        (
            "hook.add",
            "https://a.example/T1/hush?a=b#c",
            "https://a.example/...?...",
        ),
        (
            "bot.set",
            "http://a.example:81/hush",
            "http://a.example:81/...",
        ),
        ("hook.add", "a.example/hush", "..."),
        (
            "hook.add",
            "kafka://a.example/topic",
            "kafka://a.example/topic",
        ),
        ("backup.set", "s3://bucket/folder", "s3://bucket/folder"),
    ] {
        let entry = Entry {
            new: json!({ "url": url }),
            ..Entry::new(Way::Machine, action)
        };
        assert_eq!(cleaned(entry, |_| false).new["url"], kept);
    }
}

#[test]
fn an_entry_keeps_no_secret_and_has_a_limited_size() {
    let entry = Entry {
        old: json!({ "text": "a".repeat(VALUES_MAX), "role": "owner" }),
        new: json!({
            "client_secret": "hunter2",
            "keep_survival": true,
            "urls": [
                "https://a.example/b",
                "nats://hunter2@a.example/b",
                "https://ann:hunter2@a.example/b?token=hunter2",
            ],
        }),
        reason: "é".repeat(TEXT_MAX + 1),
        ..Entry::new(Way::Machine, "hook.add")
    };
    let entry = cleaned(entry, |_| false);
    let expected = json!({
        "client_secret": "...",
        "keep_survival": true,
        "urls": [
            "https://a.example/b",
            "nats://...@a.example/b",
            "https://ann:...@a.example/b?...",
        ],
    });
    assert_eq!(entry.new, expected);
    assert!(entry.old.to_string().len() < 100);
    assert_eq!(entry.old["role"], "owner");
    assert_eq!(entry.reason.chars().count(), TEXT_MAX);
}

//! An attachment gives its words, or is counted.

use super::*;

#[test]
fn a_forwarded_message_has_the_words_of_its_blocks_once() {
    let words =
        json!({ "type": "rich_text_section", "elements": [{ "type": "text", "text": "tea" }] });
    let rich = json!({ "type": "rich_text", "elements": [words] });
    for (text, block, shown, skipped) in [
        ("", rich.clone(), "see\n> Bo\n> tea", 0),
        ("tea", rich, "see\n> Bo\n> tea", 0),
        ("", json!({ "type": "call" }), "see\n> Bo", 1),
    ] {
        let shared = json!({ "is_share": true, "author_name": "Bo", "text": text, "message_blocks": [{ "message": { "blocks": [block] } }] });
        let contents = files(&[
            ("channels.json", json!([{ "id": "C1", "name": "a" }])),
            (
                "a/2020-01-01.json",
                json!([{ "ts": "1.0", "user": "U1", "text": "see", "attachments": [shared] }]),
            ),
        ]);
        let pack = convert_bytes(Origin::Slack, &zipped(&contents)).unwrap();
        assert_eq!(
            (&*pack.groups[0].2[0].text, pack.skipped.len()),
            (shown, skipped)
        );
    }
}

#[test]
fn a_card_of_mattermost_without_a_text_is_counted() {
    let props = json!({ "attachments": [{ "text": "a" }, { "color": "red" }] });
    let post =
        json!({ "channel_members": ["a", "b"], "user": "a", "create_at": 1, "props": props });
    let user = json!({ "type": "user", "user": { "username": "a" } });
    let lines = format!(
        "{user}\n{}",
        json!({ "type": "direct_post", "direct_post": post })
    );
    let draft = draft(Origin::Mattermost, &[("a.jsonl", lines.into())]);
    assert_eq!(
        draft.skipped.lines(),
        ["1 × attachment without a text (1 a)"]
    );
}

fn slack_message(item: Value) -> Message {
    let mut export = slack();
    export[2].1 = Value::Array(vec![item]).to_string().into_bytes();
    let mut pack = convert_bytes(Origin::Slack, &zipped(&export)).unwrap();
    pack.groups[0].2.remove(0)
}

#[test]
fn an_external_file_is_a_link_with_its_title_or_is_missing() {
    for (title, url, shown) in [
        ("Plan", "https://a.example/b", "[Plan](https://a.example/b)"),
        (
            "a]\nb",
            "https://a.example/(",
            "[a&#93; b](<https://a.example/(>)",
        ),
        ("", "https://a.example/b", "<https://a.example/b>"),
        ("Plan", "attachments/F1-plan", ""),
    ] {
        let file = json!({ "id": "F1", "mode": "external", "title": title, "url_private": url });
        let message = slack_message(json!({ "ts": "1.0", "user": "U1", "files": [file] }));
        assert_eq!(message.text, shown);
        assert_eq!(message.files.len(), usize::from(shown.is_empty()));
        for file in &message.files {
            assert_eq!(file.name, title);
            assert!(file.url.is_empty() && !file.missing.is_empty());
        }
    }
}

#[test]
fn a_comment_on_a_file_has_its_reactions_and_does_not_mention_its_author() {
    let reaction = json!({ "name": "tada", "users": ["U2"], "count": 1 });
    let comment = json!({ "user": "U1", "comment": "nice", "reactions": [reaction] });
    let text = "<@U1> commented on a file: nice";
    let item = json!({ "ts": "1.0", "subtype": "file_comment", "text": text, "comment": comment });
    let message = slack_message(item);
    assert!(message.mentions.is_empty());
    assert_eq!(message.responses[0].person, "U2");
    assert_eq!(message.responses[0].emoji, ["🎉"]);
}

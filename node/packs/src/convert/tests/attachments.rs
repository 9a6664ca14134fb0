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

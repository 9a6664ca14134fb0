//! The rarer parts of Slack's messages and Mattermost's cards are kept, or counted.

use super::*;

/// Converts one message of Slack. Also returns the lines of the report.
fn from_slack(mut item: Value) -> (Message, Vec<String>) {
    item["ts"] = "2.0".into();
    let contents = [
        ("users.json", json!([{ "id": "U1", "name": "ada" }])),
        ("channels.json", json!([{ "id": "C1", "name": "a" }])),
        ("a/2020-01-01.json", json!([item])),
    ];
    only_message(Origin::Slack, &contents)
}

fn only_message(origin: Origin, contents: &[(&str, Value)]) -> (Message, Vec<String>) {
    let mut report = crate::Report::default();
    draft(origin, contents).add_to(&mut report);
    let mut pack = convert_bytes(origin, &zipped(&files(contents))).unwrap();
    (pack.groups[0].2.remove(0), report.skipped.lines())
}

fn rich(parts: Value) -> Value {
    json!({ "bot_id": "B1", "blocks": [{ "type": "rich_text", "elements": parts }] })
}

#[test]
fn a_reply_that_was_also_sent_to_the_channel_shows_there() {
    for (field, value, is_in_group) in [
        ("subtype", json!("thread_broadcast"), true),
        ("is_thread_broadcast", json!(true), true),
        ("root", json!({ "ts": "1.0" }), true),
        ("parent_user_id", json!("U1"), false),
    ] {
        let item = json!({ "user": "U1", "text": "Friday", "thread_ts": "1.0", field: value });
        let (reply, report) = from_slack(item);
        assert_eq!((&*reply.thread, reply.also_in_group), ("1.0", is_in_group));
        assert_eq!(report, [""; 0]);
    }
}

#[test]
fn each_element_of_a_rich_text_keeps_its_words_and_its_address() {
    let url = "https://a.example/b";
    for (element, shown) in [
        (json!({ "type": "color", "value": "#F405B3" }), "#F405B3"),
        (json!({ "type": "team", "team_id": "T1" }), "@T1"),
        (
            json!({ "type": "emoji", "name": "newest", "unicode": "1fae9" }),
            "\u{1fae9}",
        ),
        (
            json!({ "type": "emoji", "name": "logo", "url": url }),
            ":logo:",
        ),
        (
            json!({ "type": "date", "timestamp": 1, "fallback": "May 1", "url": url }),
            "[May 1](https://a.example/b)",
        ),
        (json!({ "type": "message_mention", "url": url }), url),
        (
            json!({ "type": "canvas", "label": "Plan", "url": url }),
            "[Plan](https://a.example/b)",
        ),
    ] {
        let section = json!({ "type": "rich_text_section", "elements": [element] });
        assert_eq!(from_slack(rich(json!([section]))).0.text, shown);
    }
    let code = json!([{ "type": "text", "text": "ping " }, { "type": "user", "user_id": "U1" }, { "type": "emoji", "name": "x" }]);
    let code = json!([{ "type": "rich_text_preformatted", "elements": code }]);
    assert_eq!(from_slack(rich(code)).0.text, "```\nping @ada:x:\n```");

    let elements =
        json!([{ "type": "usergroup", "usergroup_id": "S1" }, { "type": "text", "text": " *a*" }]);
    let blocks =
        rich(json!([{ "type": "rich_text_section", "elements": elements }]))["blocks"].take();
    let typed = json!({ "user": "U1", "text": "<!subteam^S1|@ops> *a*", "blocks": blocks });
    assert_eq!(from_slack(typed).0.text, "@ops &#42;a*");
    let plain = json!({ "bot_id": "B1", "text": "*a*", "mrkdwn": false });
    assert_eq!(from_slack(plain).0.text, "&#42;a*");
}

#[test]
fn a_list_keeps_its_levels_and_numbers() {
    let flat = |style: &str, [indent, offset, border]: [u64; 3], words: &str| {
        let item =
            json!({ "type": "rich_text_section", "elements": [{ "type": "text", "text": words }] });
        json!({ "type": "rich_text_list", "style": style, "indent": indent, "offset": offset, "border": border, "elements": [item] })
    };
    let nested = json!([
        flat("ordered", [0, 0, 0], "boil"),
        flat("bullet", [3, 0, 0], "water"),
        flat("ordered", [0, 1, 0], "pour"),
    ]);
    let (message, report) = from_slack(rich(nested));
    assert_eq!(message.text, "1. boil\n    - water\n2. pour");
    assert_eq!(report, [""; 0]);
    let quoted = json!([flat("bullet", [0, 0, 1], "tea")]);
    assert_eq!(from_slack(rich(quoted)).0.text, "> - tea");
}

#[test]
fn slack_counts_the_controls_and_styles_that_markdown_lacks() {
    let words =
        json!({ "type": "text", "text": "a", "style": { "bold": true, "underline": true } });
    let label = json!({ "type": "plain_text", "text": "Approve" });
    let blocks = json!([
        { "type": "rich_text", "elements": [{ "type": "rich_text_section", "elements": [words] }] },
        { "type": "section", "accessory": { "type": "static_select" } },
        { "type": "actions", "elements": [{ "type": "button", "text": label }, { "type": "button", "url": "https://a.example" }] },
        { "type": "call", "call_id": "R1" },
    ]);
    let card = json!({ "text": "b", "actions": [{ "type": "button", "text": "Deny" }] });
    let item = json!({ "bot_id": "B1", "blocks": blocks, "attachments": [card] });
    assert_eq!(
        from_slack(item).1,
        [
            "1 × block that has only an id of Slack (call)",
            "3 × button or menu of an integration (static_select, Approve, Deny)",
            "1 × field `elements.style.underline` of a rich text",
        ]
    );
}

#[test]
fn a_running_poll_of_mattermost_keeps_its_options_and_other_buttons_are_counted() {
    let button = |name: &str, end: &str| json!({ "name": name, "integration": { "url": format!("/plugins/polls/p1/{end}") } });
    let actions = json!([button("Pizza (2)", "vote/0"), { "id": "vote1", "name": "Soup :tada:" },
        button("Reset", "votes/reset"), { "id": "endPoll", "name": "End" }]);
    for (kind, shown, line) in [
        (
            "custom_matterpoll",
            "Lunch?\n- Pizza (2)\n- Soup 🎉",
            "1 × votes of a running poll: its options stay as text (1 a)",
        ),
        (
            "slack_attachment",
            "Lunch?",
            "4 × button or menu of an integration (Pizza (2), Soup :tada:, Reset, End)",
        ),
    ] {
        let props =
            json!({ "poll_id": "p1", "attachments": [{ "title": "Lunch?", "actions": actions }] });
        let post = json!({ "channel_members": ["a", "b"], "user": "a", "create_at": 1, "type": kind, "props": props });
        let user = json!({ "type": "user", "user": { "username": "a" } });
        let post = json!({ "type": "direct_post", "direct_post": post });
        let lines = format!("{user}\n{post}");
        let (message, report) = only_message(Origin::Mattermost, &[("a.jsonl", lines.into())]);
        assert_eq!(
            (message.text.trim(), report),
            (shown, vec![line.to_owned()])
        );
    }
}

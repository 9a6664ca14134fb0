//! What an archive has is in the pack or in the report.

use super::*;

#[test]
fn slack_reads_all_workspaces_and_names_the_folders_of_no_channel() {
    let day = || json!([{ "ts": "1.0", "user": "U1", "text": "hello" }]);
    let draft = draft(
        Origin::Slack,
        &[
            ("a/org_users.json", json!([{ "id": "U1" }, { "id": "U2" }])),
            ("a/channels.json", json!([{ "id": "C1", "name": "büro" }])),
            ("a/b├╝ro/2020-01-01.json", day()),
            ("a/canvases.json", json!([{}])),
            ("a/FC:F1:plan/2020-01-01.json", day()),
            ("a/teams/sales/users.json", json!([{ "id": "U1" }])),
            (
                "a/teams/sales/channels.json",
                json!([{ "id": "C1" }, { "id": "C2", "name": "leads" }]),
            ),
            ("a/teams/sales/leads/2020-01-01.json", day()),
            ("b/büro/2021-01-01.json", day()),
        ],
    );
    let totals = draft.totals();
    assert_eq!((totals.groups, totals.closed, totals.messages), (2, 2, 1));
    assert_eq!(Vec::from_iter(&draft.unread), ["b/büro", "b├╝ro"]);
    let line = &draft.skipped.lines()[0];
    assert!(
        line.starts_with("4 ×") && line.contains("canvases.json"),
        "{line}"
    );
}

#[test]
fn slack_keeps_forwarded_messages_and_tables() {
    let attachments = json!([
        { "is_share": true, "from_url": "https://example.org/1", "author_name": "Bo", "text": "ask <@U1>", "files": [{ "id": "F1" }] },
        { "from_url": "https://example.org/2", "text": "a preview" },
        { "blocks": [{ "type": "table", "rows": [[{ "type": "raw_text", "text": "cell" }]] }] },
    ]);
    let day = json!([{ "ts": "1.0", "user": "U1", "text": "look", "attachments": attachments }]);
    let mut export = slack();
    export[2].1 = day.to_string().into_bytes();
    export.pop();
    let pack = convert_bytes(Origin::Slack, &zipped(&export)).unwrap();
    let message = &pack.groups[0].2[0];
    assert_eq!(message.text, "look\n> Bo\n> ask @Ada L\n\ncell");
    assert_eq!(pack.files, [message.files[0].path.clone()]);
    assert_eq!(pack.skipped, ["1 × preview of a link"]);
}

#[test]
fn mattermost_names_unknown_records_and_a_second_export() {
    let user = json!({ "type": "user", "user": { "username": "ada" } });
    let lines = format!("{user}\n{}", json!({ "type": "scheme" }));
    let draft = draft(
        Origin::Mattermost,
        &[("a.jsonl", lines.into()), ("b.jsonl", user)],
    );
    assert_eq!(Vec::from_iter(&draft.unread), ["b.jsonl"]);
    assert_eq!(
        draft.skipped.lines()[1],
        "1 × record of another type (scheme)"
    );
}

#[test]
fn slack_keeps_a_comment_on_a_file() {
    let day = json!([{ "ts": "1.0", "subtype": "file_comment", "comment": { "user": "U1", "comment": "nice" } }]);
    let mut export = slack();
    export[2].1 = day.to_string().into_bytes();
    let pack = convert_bytes(Origin::Slack, &zipped(&export)).unwrap();
    let message = &pack.groups[0].2[0];
    assert_eq!((&*message.author, &*message.text), ("U1", "nice"));
}

#[test]
fn slack_shows_a_post_once_and_says_why_a_canvas_is_missing() {
    let post = json!({ "id": "F1", "name": "Plan", "mode": "space", "preview": "<p>a &amp; b</p>", "url_private": "https://x.example/1" });
    let canvas = json!({ "id": "F9", "name": "Board", "mode": "quip", "url_private": "https://x.example/2" });
    let day = json!([
        { "ts": "1.0", "user": "U1", "subtype": "file_share", "file": post },
        { "ts": "2.0", "user": "U1", "subtype": "file_comment", "text": "nice", "file": post },
        { "ts": "3.0", "user": "U1", "files": [canvas] },
    ]);
    let mut export = slack();
    export[2].1 = day.to_string().into_bytes();
    let pack = convert_bytes(Origin::Slack, &zipped(&export)).unwrap();
    let messages = &pack.groups[0].2;
    assert_eq!(messages[0].text, "> a & b");
    assert_eq!(messages[0].files[0].name, "Plan.json");
    assert!(messages[1].files.is_empty());
    let canvas = &messages[2].files[0];
    assert!(canvas.url.is_empty() && canvas.missing.starts_with("canvas"));
}

#[test]
fn slack_finds_a_folder_in_half_width_unless_it_is_of_another_channel() {
    for channels in [
        json!([{ "name": "ビューア" }]),
        json!([{ "name": "ビューア" }, { "name": "ﾋﾞｭｰｱ" }]),
    ] {
        let day = json!([{ "ts": "1.0", "text": "hello" }]);
        let draft = draft(
            Origin::Slack,
            &[("channels.json", channels), ("ﾋﾞｭｰｱ/2020-01-01.json", day)],
        );
        assert_eq!((draft.totals().messages, draft.unread.len()), (1, 0));
    }
}

#[test]
fn matrix_tells_files_of_one_name_and_size_apart_by_their_times() {
    let events = [9, 20, 20, 920].into_iter().enumerate().map(|(id, second)| {
        json!({ "event_id": format!("${id}"), "origin_server_ts": second * 1000, "room_id": "!r", "type": "m.room.message",
            "content": { "msgtype": "m.file", "body": "a.txt", "url": format!("mxc://x/{id}"), "info": { "size": 1 } } })
    });
    let paths = [
        "12-31-1969 at 7-00-20 PM",
        "12-31-1969 at 7-00-20 PM (1)",
        "31.12.1969 um 19-15-20",
    ]
    .map(|time| format!("files/a-{time}.txt"));
    let mut export = vec![("export.json", json!({ "messages": Vec::from_iter(events) }))];
    export.extend(paths.iter().map(|path| (path.as_str(), json!("x"))));
    let pack = convert_bytes(Origin::Matrix, &zipped(&files(&export))).unwrap();
    let found = Vec::from_iter(
        pack.groups[0]
            .2
            .iter()
            .map(|message| &*message.files[0].path),
    );
    assert_eq!(found[0], "");
    assert_eq!(found[1..], paths.map(|path| format!("files/{path}")));
}

#[test]
fn slack_shows_the_names_of_people_and_of_public_channels() {
    let elements =
        json!([{ "type": "user", "user_id": "U1" }, { "type": "channel", "channel_id": "C1" }]);
    let blocks = json!([
        { "type": "section", "text": { "type": "mrkdwn", "text": "for <@U1>" } },
        { "type": "rich_text", "elements": [{ "type": "rich_text_section", "elements": elements }] },
    ]);
    let day = json!([
        { "ts": "1.0", "user": "U1", "text": "<#C1> <#C1|> <#C1|old> <#G1> <#C9>" },
        { "ts": "2.0", "bot_id": "B1", "blocks": blocks },
    ]);
    let export = files(&[
        ("users.json", json!([{ "id": "U1", "name": "ada" }])),
        ("channels.json", json!([{ "id": "C1", "name": "tea" }])),
        ("groups.json", json!([{ "id": "G1", "name": "layoffs" }])),
        ("tea/2020-01-01.json", day),
    ]);
    let pack = convert_bytes(Origin::Slack, &zipped(&export)).unwrap();
    let texts = Vec::from_iter(pack.groups[0].2.iter().map(|message| &message.text));
    assert_eq!(
        texts,
        ["#tea #tea #tea #private-channel #C9", "for @ada\n@ada#tea"]
    );
}

#[test]
fn mattermost_has_emoji_and_the_files_beside_a_file_of_any_name() {
    let post = json!({
        "team": "t", "channel": "c", "user": "ada", "create_at": 5,
        "message": ":smile: `:smile:` :ours:", "attachments": [{ "path": "a.txt" }],
    });
    let records = [
        json!({ "type": "channel", "channel": { "team": "t", "name": "c", "type": "P" } }),
        json!({ "type": "post", "post": post }),
    ];
    let records = records.map(|record| record.to_string()).join("\n");
    let folder = tempfile::tempdir().unwrap();
    let export = [("export.json", records.into()), ("data/a.txt", "a".into())];
    unpack(&files(&export), folder.path());
    let pack = convert(Origin::Mattermost, &folder.path().join("export.json")).unwrap();
    assert_eq!(pack.groups[0].2[0].text, "😄 `:smile:` :ours:");
    assert_eq!(pack.files, ["files/data/a.txt"]);
}

#[test]
fn an_archive_with_deflate64_is_read() {
    // Deflate without long repetitions is also Deflate64, so only the number of the method differs.
    let day = json!([{ "ts": "1.0", "user": "U1", "text": "hello" }]);
    let mut bytes = zipped(&files(&[
        ("users.json", json!([{ "id": "U1", "name": "ada" }])),
        ("channels.json", json!([{ "id": "C1", "name": "tea" }])),
        ("tea/2020-01-01.json", day),
    ]));
    for (signature, offset) in [(b"PK\x03\x04", 8), (b"PK\x01\x02", 10)] {
        for at in 0..bytes.len() {
            if bytes[at..].starts_with(signature) {
                assert_eq!(std::mem::replace(&mut bytes[at + offset], 9), 8);
            }
        }
    }
    let pack = convert_bytes(Origin::Slack, &bytes).unwrap();
    assert_eq!(pack.groups[0].2[0].text, "hello");
}

fn slack_message(item: Value) -> Message {
    let mut export = slack();
    export[2].1 = json!([item]).to_string().into_bytes();
    let mut pack = convert_bytes(Origin::Slack, &zipped(&export)).unwrap();
    pack.groups.remove(0).2.remove(0)
}

#[test]
fn slack_has_code_as_it_was_typed() {
    for (exported, typed) in [
        (
            "```git clone <mailto:git@example.org|git@example.org>:a/b.git```",
            "```git clone git@example.org:a/b.git```",
        ),
        (
            "```curl <https://example.org/?a=1&amp;b=2>\nping <http://db.example.org|db.example.org>```",
            "```\ncurl https://example.org/?a=1&b=2\nping db.example.org\n```",
        ),
        (
            "`<@U1> <#C1> <!here> &lt;@U1&gt; &lt;b&gt;`",
            "`@Ada L #café @here <@U1> <b>`",
        ),
    ] {
        let item = json!({ "ts": "1.0", "user": "U1", "text": exported });
        assert_eq!(slack_message(item).text, typed);
    }
}

#[test]
fn slack_has_each_part_of_a_message_with_blocks_once() {
    let typed =
        json!({ "type": "rich_text_section", "elements": [{ "type": "text", "text": "Hello!" }] });
    let blocks = json!([
        { "type": "rich_text", "elements": [typed] },
        { "type": "section", "text": { "type": "mrkdwn", "text": "*Bo* :fire:" } },
    ]);
    for (user, text, shown) in [
        ("U1", "Hello! *Bo* :fire:, with interactive elements", ""),
        ("U1", "Hello!", ""),
        ("", "This content can't be displayed.", ""),
        ("", "Deploy finished", "Deploy finished\n"),
    ] {
        let item = json!({ "ts": "1.0", "user": user, "text": text, "blocks": blocks });
        assert_eq!(
            slack_message(item).text,
            format!("{shown}Hello!\n**Bo** 🔥")
        );
    }
}

#[test]
fn slack_has_no_marks_where_its_rich_text_has_none() {
    for (text, typed, shown) in [
        ("*a*", "*a*", "&#42;a*"),
        ("&gt; a", "> a", "\\> a"),
        ("# of users", "# of users", "\\# of users"),
    ] {
        let section =
            json!({ "type": "rich_text_section", "elements": [{ "type": "text", "text": typed }] });
        let blocks = json!([{ "type": "rich_text", "elements": [section] }]);
        let item = json!({ "ts": "1.0", "user": "U1", "text": text, "blocks": blocks });
        assert_eq!(slack_message(item).text, shown);
    }
}

#[test]
fn slack_names_the_size_only_of_uploads() {
    let files = json!([{ "mode": "hosted", "size": 7 }, { "mode": "snippet", "size": 7 }]);
    let message = slack_message(json!({ "ts": "1.0", "files": files }));
    assert_eq!((message.files[0].size, message.files[1].size), (7, 0));
}

#[test]
fn the_messages_of_a_missing_or_refused_group_are_counted() {
    let post = json!({ "channel_members": [], "team": "t", "channel": "gone", "user": "ada", "create_at": 1, "replies": [{ "create_at": 2 }] });
    let lines = [
        json!({ "type": "user", "user": { "username": "ada" } }),
        json!({ "type": "post", "post": post }),
        json!({ "type": "direct_post", "direct_post": post }),
    ];
    let lines = lines.map(|line| line.to_string()).join("\n");
    let mut report = crate::Report::default();
    report.leave_out(0, "chat", "");
    draft(Origin::Mattermost, &[("a.jsonl", lines.into())]).add_to(&mut report);
    assert_eq!(
        report.skipped.lines(),
        [
            "1 × chat",
            "2 × message in a channel that the archive lacks (t/gone)",
            "2 × message of a group or direct chat that is left out",
        ]
    );
}

#[test]
fn matrix_has_polls_with_the_last_votes_before_their_end() {
    let event = |sender: &str, kind: &str, mut content: Value, id: &str| {
        if !kind.ends_with("start") {
            content["m.relates_to"] = json!({ "rel_type": "m.reference", "event_id": id });
        }
        let id = if kind.ends_with("start") {
            id
        } else {
            "$other"
        };
        json!({ "room_id": "!r", "event_id": id, "origin_server_ts": 1, "sender": sender, "type": kind, "content": content })
    };
    let vote = |sender: &str, answer: &str| {
        let kind = "org.matrix.msc3381.poll.response";
        event(sender, kind, json!({ kind: { "answers": [answer] } }), "$1")
    };
    let (start, words) = ("org.matrix.msc3381.poll.start", "org.matrix.msc1767.text");
    let early = json!({ "question": { words: "When?" }, "kind": "org.matrix.msc3381.poll.disclosed",
        "answers": [{ "id": "a", words: "Mon" }, { "id": "b", words: "Tue" }] });
    let stable = json!({ "question": { "m.text": [{ "body": "Tea?" }] }, "max_selections": 2,
        "answers": [{ "m.id": "y", "m.text": [{ "body": "yes" }] }, { "m.id": "n", "m.text": [{ "body": "no" }] }] });
    let events = json!([
        event("@al", start, json!({ start: early }), "$1"),
        vote("@bo", "a"),
        event("@bo", "m.poll.end", json!({}), "$1"),
        vote("@bo", "b"),
        event("@al", "m.poll.end", json!({}), "$1"),
        vote("@cy", "a"),
        event("@al", "m.poll.start", json!({ "m.poll": stable }), "$2"),
        event(
            "@bo",
            "m.poll.response",
            json!({ "m.selections": ["y", "n"] }),
            "$2"
        ),
    ]);
    let export = files(&[("export.json", events)]);
    let pack = convert_bytes(Origin::Matrix, &zipped(&export)).unwrap();
    let polls = pack.groups[0].2.iter().map(|message| {
        let (poll, [vote]) = (message.poll.as_ref().unwrap(), &message.responses[..]) else {
            panic!("{message:?}");
        };
        let text = format!(
            "{} {} {:?}",
            poll.question,
            poll.options.join("/"),
            vote.choices
        );
        (text, [poll.closed, poll.several, poll.anonymous])
    });
    assert_eq!(
        Vec::from_iter(polls),
        [
            ("When? Mon/Tue [1]".to_owned(), [true, false, false]),
            ("Tea? yes/no [0, 1]".to_owned(), [false, true, true]),
        ]
    );
    assert!(pack.skipped[0].starts_with("2 × vote"), "{pack:?}");
}

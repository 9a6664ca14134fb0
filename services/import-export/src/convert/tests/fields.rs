//! The report names each field that is set and that the pack does not get.

use super::*;

fn unused(origin: Origin, contents: &[(&str, Value)]) -> Vec<String> {
    let mut report = crate::Report::default();
    draft(origin, contents).add_to(&mut report);
    report.skipped.lines()
}

#[test]
fn mattermost_counts_flags_favorites_and_mutes_and_shows_no_secret() {
    let member = |favorite: bool, mark_unread: &str| json!({ "name": "c", "favorite": favorite, "notify_props": { "desktop": "default", "mark_unread": mark_unread } });
    let teams =
        json!([{ "name": "t", "channels": [member(true, "mention"), member(false, "all")] }]);
    let reply = json!({ "user": "ada", "create_at": 2, "flagged_by": ["ada"] });
    let lines = [
        json!({ "type": "channel", "channel": { "team": "t", "name": "c", "scheme": null } }),
        json!({ "type": "user", "user": { "username": "ada", "password": "secret", "teams": teams } }),
        json!({ "type": "post", "post": { "team": "t", "channel": "c", "user": "ada", "create_at": 1, "flagged_by": ["ada"], "replies": [reply] } }),
    ];
    let lines = lines.map(|line| line.to_string()).join("\n");
    assert_eq!(
        unused(Origin::Mattermost, &[("a.jsonl", lines.into())]),
        [
            "2 × field `flagged_by` of a message",
            "1 × field `password` of a person",
            "1 × field `teams.channels.favorite` of a person",
            "1 × field `teams.channels.notify_props.mark_unread` of a person (mention)",
        ]
    );
}

#[test]
fn slack_and_matrix_count_fields_that_nobody_has_foreseen() {
    let reactions = json!([{ "name": "+1", "users": ["U1"], "count": 3 }]);
    let slack = [
        (
            "users.json",
            json!([{ "id": "U1", "profile": { "title": "Boss", "phone": "", "image_24": "x" } }]),
        ),
        (
            "channels.json",
            json!([{ "id": "C1", "name": "a", "mood": 1 }]),
        ),
        (
            "a/2020-01-01.json",
            json!([{ "ts": "1.0", "user": "U1", "text": "hi", "is_starred": true, "reactions": reactions }]),
        ),
    ];
    assert_eq!(
        unused(Origin::Slack, &slack),
        [
            "1 × field `is_starred` of a message",
            "1 × field `mood` of a channel",
            "1 × field `profile.title` of a person",
            "2 × reaction whose person the archive lacks",
        ]
    );
    let content = json!({ "msgtype": "m.location", "body": "here", "geo_uri": "geo:1,2" });
    let event = json!({ "type": "m.room.message", "room_id": "!r:x", "sender": "@a:x", "event_id": "$1", "content": content });
    assert_eq!(
        unused(
            Origin::Matrix,
            &[("a.json", json!({ "messages": [event] }))]
        ),
        ["1 × field `geo_uri` of a message"]
    );
}

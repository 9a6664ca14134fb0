//! Readers get names instead of ids, and names that differ.

use super::*;

#[test]
fn channels_of_mattermost_with_one_display_name_differ() {
    let names = |channels: &[(&str, &str)]| {
        let lines = channels.iter().map(|(team, name)| {
            let channel = json!({ "team": team, "name": name, "display_name": "Plan" });
            json!({ "type": "channel", "channel": channel }).to_string()
        });
        let lines = Vec::from_iter(lines).join("\n");
        let groups = draft(Origin::Mattermost, &[("a.jsonl", lines.into())]).groups;
        Vec::from_iter(groups.into_iter().map(|(group, _)| group.name))
    };
    assert_eq!(names(&[("t", "a"), ("t", "b")]), ["Plan (a)", "Plan (b)"]);
    assert_eq!(
        names(&[("t", "a"), ("t", "b"), ("u", "a")]),
        ["Plan (t/a)", "Plan (t/b)", "Plan (u)"]
    );
}

#[test]
fn slack_names_people_and_channels_in_topics_and_bots_from_any_channel() {
    let topic = json!({ "value": "ask <@U1> in <#C2> <https://x.example|now>" });
    let added = "added an integration to this channel: <https://x.example/services/B1|github>";
    let contents = files(&[
        ("users.json", json!([{ "id": "U1", "name": "ada" }])),
        (
            "channels.json",
            json!([{ "id": "C1", "name": "a", "topic": topic, "purpose": topic }, { "id": "C2", "name": "b" }]),
        ),
        (
            "a/2020-01-01.json",
            json!([{ "ts": "2.0", "subtype": "bot_message", "bot_id": "B1", "text": "pushed" }]),
        ),
        (
            "b/2020-01-01.json",
            json!([{ "ts": "1.0", "subtype": "bot_add", "bot_id": "B1", "text": added }]),
        ),
        (
            "teams/sales/channels.json",
            json!([{ "id": "C3", "name": "b" }]),
        ),
    ]);
    let pack = convert_bytes(Origin::Slack, &zipped(&contents)).unwrap();
    let (group, _, messages) = &pack.groups[0];
    assert_eq!(group.topic, "ask @ada in #b now (https://x.example)");
    assert_eq!(
        group.announcement,
        "ask @ada in #b [now](https://x.example)"
    );
    assert_eq!(messages[0].name, "github");
    let (second, third) = (&pack.groups[1].0, &pack.groups[2].0);
    assert_eq!([&second.name, &third.name], ["b", "b (2)"]);
    assert_eq!(second.topic, "");
}

#[test]
fn a_profile_in_any_message_names_a_stranger_everywhere() {
    let contents = files(&[
        ("users.json", json!([{ "id": "U1", "name": "ada" }])),
        (
            "channels.json",
            json!([{ "id": "C1", "name": "a", "members": ["UX"], "topic": { "value": "<@UX>" } }]),
        ),
        (
            "mpims.json",
            json!([{ "id": "G1", "name": "mpdm", "members": ["U1", "UX"] }]),
        ),
        (
            "a/2020-01-01.json",
            json!([
                { "ts": "1.0", "user": "U1", "text": "hi <@UX>" },
                { "ts": "2.0", "user": "UX", "text": "hi", "user_profile": { "real_name": "Pat" } },
            ]),
        ),
    ]);
    let pack = convert_bytes(Origin::Slack, &zipped(&contents)).unwrap();
    let (group, _, messages) = &pack.groups[0];
    assert_eq!(
        (&*pack.people[1].name, pack.people[1].disabled),
        ("Pat", true)
    );
    assert_eq!([&group.topic, &messages[0].text], ["@Pat", "hi @Pat"]);
    assert_eq!(pack.groups[1].0.name, "ada, Pat");
}

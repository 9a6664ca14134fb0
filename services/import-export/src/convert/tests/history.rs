//! Nobody reads what the source had hidden, deleted or replaced.

use super::*;

/// A room with one event in each millisecond: `say`, a setting, or a membership of `@late` or, as
/// in `join@bo`, of somebody else.
fn room(steps: &[&str]) -> Draft {
    let events = (1..).zip(steps).map(|(time, step): (u64, &&str)| {
        let (step, who) = step.split_once('@').unwrap_or((*step, "late"));
        let mut event = match step {
            "say" => json!({ "type": "m.room.message", "content": { "body": "hi" } }),
            "join" | "leave" | "invite" => {
                json!({ "type": "m.room.member", "state_key": format!("@{who}"), "content": { "membership": step } })
            }
            setting => {
                let (before, now) = setting.split_once('>').unzip();
                json!({ "type": "m.room.history_visibility", "state_key": "", "content": { "history_visibility": now.unwrap_or(setting) },
                    "unsigned": { "prev_content": { "history_visibility": before } } })
            }
        };
        (event["room_id"], event["sender"]) = ("!r".into(), "@al".into());
        (event["origin_server_ts"], event["event_id"]) = (time.into(), format!("${time}").into());
        event
    });
    draft(Origin::Matrix, &[("export.json", events.collect())])
}

#[test]
fn matrix_hides_each_message_by_the_setting_of_its_time() {
    for (steps, hidden_until_ms, from_join, notes) in [
        ("shared say join say", 0, false, 0),
        ("joined say join say", 2, true, 0),
        ("joined say shared say join say", 2, true, 1),
        ("shared say joined say join", 4, true, 1),
        ("invited say invite say join", 2, true, 0),
        ("joined invite say join", 3, true, 0),
        ("joined join say leave join say join", 0, true, 0),
        ("joined join say leave say join say", 5, true, 1),
        ("say join say", 1, true, 1),
        ("say joined>shared join", 1, true, 1),
        ("say join shared>joined say", 0, true, 0),
    ] {
        let draft = room(&Vec::from_iter(steps.split(' ')));
        let (group, members) = &draft.groups[0];
        assert_eq!(
            (
                members[1].hidden_until_ms,
                group.history_from_join,
                draft.notes.len()
            ),
            (hidden_until_ms, from_join, notes),
            "{steps}"
        );
    }
}

#[test]
fn the_report_names_each_member_who_loses_a_first_stay() {
    let all = |step: &str| Vec::from_iter((1..=6).map(|n| format!("{step}@m{n}"))).join(" ");
    let (join, leave) = (all("join"), all("leave"));
    let steps = format!("joined {join} say join say {leave} say {join} say");
    let notes = room(&Vec::from_iter(steps.split(' '))).notes;
    let losses = ": @m1 (2), @m2 (2), @m3 (2), @m4 (2), @m5 (2), @m6 (2)";
    assert!(notes.len() == 1 && notes[0].ends_with(losses), "{notes:?}");
}

#[test]
fn slack_applies_edits_and_deletions_of_any_day_in_any_order() {
    let change = |subtype: &str, ts: &str, of: &str, text: &str| json!({ "subtype": subtype, "ts": ts, "original_ts": of, "user": "U1", "text": text });
    let first = json!([{ "type": "section", "text": "first" }]);
    let messages = json!([
        { "ts": "1.0", "user": "U1", "text": "first", "blocks": first },
        { "ts": "2.0", "user": "U1", "text": "secret" },
        { "ts": "3.0", "user": "U1", "text": "final", "edited": { "ts": "30.0" } },
    ]);
    let mut changes = vec![
        change("message_changed", "9.0", "1.0", "second"),
        change("message_changed", "10.0", "1.0", "last"),
        change("message_changed", "11.0", "2.0", "still secret"),
        change("message_deleted", "12.0", "2.0", ""),
        change("message_changed", "13.0", "3.0", "earlier"),
        change("message_changed", "14.0", "0.5", "alone"),
    ];
    for day in ["c/2020-01-01.json", "c/2020-01-03.json"] {
        changes.reverse();
        let export = files(&[
            ("channels.json", json!([{ "name": "c" }])),
            ("c/2020-01-02.json", messages.clone()),
            (day, json!(changes)),
        ]);
        let pack = convert_bytes(Origin::Slack, &zipped(&export)).unwrap();
        let all = pack.groups[0].2.iter();
        assert_eq!(
            Vec::from_iter(all.map(|message| (&*message.text, &*message.edits))),
            [
                ("last", ""),
                ("final", ""),
                ("last", "1.0"),
                ("final", "3.0")
            ]
        );
        assert_eq!(
            pack.skipped,
            [
                "1 × edit of a message that the archive lacks (0.5)",
                "1 × message that was deleted"
            ]
        );
    }
}

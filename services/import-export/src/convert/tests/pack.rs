//! Packs that somebody's own program has written.

use super::*;
use crate::format::{File, Numbered, Poll, Record, Response, Rules};

const MANUAL: &str = include_str!("../../../../../docs/operating/import-and-export.md");
const MESSAGES: &str = "groups/1/messages.jsonl";
const MEMBERS: &str = "groups/1/members.jsonl";
const TIME_MS: u64 = 1_600_000_000_000;

/// Reads a small pack in which the file `path` has these lines.
fn with_lines(source: &str, path: &str, lines: &[Value]) -> anyhow::Result<Draft> {
    let manifest = json!({ "format": "folkmoot-pack", "version": 1, "source": source });
    let mut contents = vec![
        ("pack.json", manifest),
        (
            format::PEOPLE,
            json!({ "id": "ada", "sub": "u1", "email": "ada@example.org" }),
        ),
        (format::GROUPS, json!({ "id": "g" })),
        (MEMBERS, json!({ "person": "ada", "role": "owner" })),
        (MESSAGES, json!("")),
    ];
    contents.retain(|(name, _)| *name != path);
    let lines = Vec::from_iter(lines.iter().map(Value::to_string));
    contents.push((path, lines.join("\n").into()));
    let file = tempfile::NamedTempFile::new()?;
    fs::write(file.path(), zipped(&files(&contents)))?;
    read(Origin::Folkmoot, file.path(), LIMITS)
}

fn message(fields: Value) -> Value {
    let mut message = json!({ "id": "m", "time_ms": TIME_MS, "author": "ada", "text": "Tea?" });
    for (name, value) in fields.as_object().unwrap() {
        message[name] = value.clone();
    }
    message
}

fn assert_refused(path: &str, lines: &[Value], expected: &str) {
    let error = with_lines("old", path, lines).err().expect(expected);
    let error = format!("{error:#}");
    let expected = format!("{path}: line {}: {expected}", lines.len());
    assert!(error.contains(&expected), "{error}");
}

#[test]
fn a_slip_in_a_message_is_refused_with_its_line_and_field() {
    for (fields, expected) in [
        (json!({ "time_ms": TIME_MS / 1_000 }), "time_ms: 16"),
        (json!({ "time_ms": TIME_MS * 1_000 }), "time_ms: 16"),
        (json!({ "time_ms": "2020-09-13" }), "time_ms: invalid type"),
        (json!({ "time_ms": null }), "time_ms: a message needs"),
        (json!({ "id": "" }), "id: a message needs"),
        (json!({ "id": 0 }), "id: the number 0"),
        (json!({ "author": "ADA" }), "author: people.jsonl has no"),
        (json!({ "author": "u1" }), "author: people.jsonl has no"),
        (json!({ "author": "sub:u2" }), "author: nobody"),
        (json!({ "mentions": ["ada@example.org"] }), "mentions: "),
        (
            json!({ "responses": [{ "person": "ada " }] }),
            "responses: ",
        ),
        (json!({ "data": [1] }), "data: must be a JSON object"),
        (
            json!({ "data": { "a": "x".repeat(9_000) } }),
            "data: 9008 bytes",
        ),
        (json!({ "kind": "x".repeat(65) }), "kind: 65 bytes"),
    ] {
        let lines = [message(json!({ "id": "first" })), message(fields)];
        assert_refused(MESSAGES, &lines, expected);
    }
}

#[test]
fn a_slip_in_a_person_a_group_or_a_member_is_refused() {
    let first = json!({ "id": "a", "key": "k" });
    for (line, expected) in [
        (json!({ "id": "a" }), "id: another group"),
        (json!({ "id": "b", "key": "k" }), "key: another group"),
        (json!({ "key": "k".repeat(257) }), "the key of a group must"),
        (json!({ "key": "b", "direct": true }), "key: a direct chat"),
        (json!({ "created_ms": 1_600_000_000 }), "created_ms: "),
        (json!({ "off": ["poll"] }), "off: \"poll\""),
        (json!({ "callers": 7 }), "callers: 7"),
        (json!({ "keep_seconds": -1 }), "keep_seconds: "),
        (json!({ "members": ["Ada"] }), "members: "),
        (json!({ "data": "open" }), "data: must be"),
    ] {
        assert_refused(format::GROUPS, &[first.clone(), line], expected);
    }
    let people = [json!({ "id": "a" }), json!({ "id": "a", "name": "Other" })];
    assert_refused(format::PEOPLE, &people, "id: another person");
    for (line, expected) in [
        (json!({ "user": "ada" }), "person: a member needs"),
        (json!({ "person": "ada", "role": "boss" }), "role: unknown"),
        (
            json!({ "person": "ada", "banned_until_ms": 1_900_000_000 }),
            "banned_until_ms: ",
        ),
    ] {
        assert_refused(MEMBERS, &[line], expected);
    }
}

#[test]
fn an_export_keeps_the_odd_values_that_its_node_has_stored() {
    let odd = message(json!({ "time_ms": 1, "app_data": "no JSON" }));
    let draft = with_lines("folkmoot:c", MESSAGES, &[odd]).unwrap();
    assert_eq!(draft.totals().messages, 1);
}

#[test]
fn the_report_names_what_a_pack_has_and_its_import_lacks() {
    let poll = json!({ "question": "When?", "options": ["4", "5"], "multiple": true });
    let vote = json!([{ "person": "ada", "choices": [2] }]);
    let lines = [
        message(json!({ "author": "gone", "mentions": ["cy"], "body": "Tea!" })),
        message(json!({ "text": "Coffee?" })),
        message(json!({ "id": "p", "poll": poll, "responses": vote })),
    ];
    let mut report = crate::Report::default();
    let draft = with_lines("old", MESSAGES, &lines).unwrap();
    draft.add_to(&mut report);
    assert_eq!(
        report.skipped.lines(),
        [
            "1 × field `body` of a message",
            "1 × field `multiple` of `poll`",
            "1 × mention of somebody whom people.jsonl lacks (cy)",
            "1 × message with the id of an earlier one (m)",
            "1 × person whom people.jsonl lacks: a disabled user gets their message or reaction (gone)",
            "1 × vote that does not fit its poll, whose options count from 0 (p)",
        ]
    );
    assert!(report.notes.is_empty());
}

#[test]
fn the_forms_of_the_api_and_of_an_export_give_the_same_group() {
    let of_api = json!({ "key": 7, "data": { "a": null }, "topic": null, "callers": "nobody", "off": ["polls"],
        "admins_post": true, "edit_within_seconds": 2, "slow_mode_seconds": 3, "members": ["sub:u1"] });
    let of_export = json!({ "id": "7", "key": "7", "data": "{\"a\":null}", "callers": 2, "off": [1],
        "rules": { "admins_post": true, "edit_within_ms": 2_000 }, "slow_ms": 3_000 });
    let expected: Group = serde_json::from_value(of_export.clone()).unwrap();
    for line in [of_api, of_export] {
        let draft = with_lines("old", format::GROUPS, &[line]).unwrap();
        let owner = Member::new("ada", Role::Owner);
        assert_eq!(draft.groups, [(expected.clone(), vec![owner])]);
        assert_eq!(draft.unused.lines(), [""; 0]);
    }
}

/// Asserts that the manual has each field of a record, and one of the `examples` too, unless it is
/// among the `others`.
fn assert_shown<'a, T: Record + serde::Serialize + 'a>(
    examples: impl Iterator<Item = &'a T>,
    others: &str,
) {
    let examples = Vec::from_iter(examples.map(|example| json!(example)));
    for field in T::FIELDS.split_whitespace().filter(|it| *it != "target") {
        assert!(MANUAL.contains(&format!("`{field}`")), "manual: {field}");
        let is_used = examples.iter().any(|example| example.get(field).is_some());
        let is_other = others.split(' ').any(|other| other == field);
        assert_eq!(is_used, !is_other, "example: {field}");
    }
}

#[test]
fn the_manual_and_its_example_have_every_field() {
    let example = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/examples/pack");
    let pack = convert(Origin::Folkmoot, &example).unwrap();
    let groups = || pack.groups.iter().map(|(group, ..)| group);
    let messages = || pack.groups.iter().flat_map(|(_, _, messages)| messages);
    // A region depends on the cluster, and an import leaves out what the other fields mark.
    assert_shown(pack.people.iter(), "region");
    assert_shown(groups(), "region encrypted");
    assert_shown(messages(), "recalled erase_at_ms");
    assert_shown::<Rules>(groups().map(|group| &group.rules), "");
    assert_shown::<Member>(pack.groups.iter().flat_map(|(_, members, _)| members), "");
    assert_shown::<File>(messages().flat_map(|message| &message.files), "");
    assert_shown::<Poll>(messages().flat_map(|message| &message.poll), "");
    assert_shown::<Response>(messages().flat_map(|message| &message.responses), "");
    assert_shown::<Numbered>(messages().flat_map(|message| &message.numbered), "");
}

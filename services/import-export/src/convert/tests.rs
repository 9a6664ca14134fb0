mod attachments;
mod completeness;
mod fields;
mod history;
mod names;
mod pack;
mod rich_text;
mod rights;

use std::fs;
use std::io::{self, Read};
use std::path::Path;

use serde_json::{Value, json};

use super::*;
use crate::format::{Group, Member, Message, MessageKind, Person, Role};
use crate::json;
use crate::zip_output::ZipOutput;

const LIMITS: Limits = Limits {
    largest_file: 1_000,
    kept_since_ms: 0,
};

type Files = Vec<(String, Vec<u8>)>;

fn files(contents: &[(&str, Value)]) -> Files {
    let bytes = |content: &Value| match content {
        Value::String(text) => text.clone().into_bytes(),
        json => json.to_string().into_bytes(),
    };
    contents
        .iter()
        .map(|(path, content)| ((*path).to_owned(), bytes(content)))
        .collect()
}

fn zipped(files: &Files) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut zip = ZipOutput::new(&mut bytes);
    for (path, content) in files {
        zip.begin(path, 0).unwrap().write_all(content).unwrap();
    }
    zip.finish().unwrap();
    bytes
}

fn unpack(files: &Files, folder: &Path) {
    for (path, content) in files {
        let path = folder.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }
}

#[derive(Debug, PartialEq)]
struct Pack {
    people: Vec<Person>,
    groups: Vec<(Group, Vec<Member>, Vec<Message>)>,
    files: Vec<String>,
    skipped: Vec<String>,
}

fn convert(origin: Origin, path: &Path) -> anyhow::Result<Pack> {
    let mut draft = read(origin, path, LIMITS)?;
    let mut file = tempfile::tempfile()?;
    draft.write(&mut file)?;
    let pack = Archive::of_zip(file)?;
    let mut groups = Vec::new();
    for (position, group) in pack
        .read(format::GROUPS, json::lines::<Group>)?
        .into_iter()
        .enumerate()
    {
        let members = pack.read(&format::members_path(position), json::lines)?;
        let messages = pack.read(&format::messages_path(position), json::lines)?;
        groups.push((group, members, messages));
    }
    Ok(Pack {
        people: pack.read(format::PEOPLE, json::lines)?,
        groups,
        files: pack.paths("files/"),
        skipped: draft.skipped.lines(),
    })
}

fn convert_bytes(origin: Origin, bytes: &[u8]) -> anyhow::Result<Pack> {
    let file = tempfile::NamedTempFile::new()?;
    fs::write(file.path(), bytes)?;
    convert(origin, file.path())
}

fn draft(origin: Origin, contents: &[(&str, Value)]) -> Draft {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(file.path(), zipped(&files(contents))).unwrap();
    read(origin, file.path(), LIMITS).unwrap()
}

fn slack() -> Files {
    files(&[
        (
            "users.json",
            json!([{ "id": "U1", "name": "ada", "profile": { "real_name": "Ada L" } }]),
        ),
        (
            "channels.json",
            json!([{ "id": "C1", "name": "café", "created": 5, "creator": "U1", "members": ["U1"] }]),
        ),
        (
            "café/1970-01-01.json",
            json!([
                { "ts": "20.000200", "user": "U7", "user_profile": { "real_name": "Guest" }, "text": "*hi* <@U1> &amp; :fire:", "thread_ts": "10.5" },
                { "ts": "10.5", "user": "U1", "text": "", "thread_ts": "10.5", "edited": { "ts": "30.000000" },
                  "files": [{ "id": "F1", "name": "a.txt" }, { "id": "F2", "name": "big.iso", "url_private": "https://files.example.org/F2" }],
                  "reactions": [{ "name": "+1::skin-tone-3", "users": ["U1"] }, { "name": "our_logo", "users": ["U1"] }] },
                { "ts": "11.0", "user": "U1", "subtype": "channel_join", "text": "joined" },
            ]),
        ),
        ("__uploads/F1/a.txt", json!("small")),
        ("__uploads/F2/big.iso", json!("x".repeat(1_001))),
    ])
}

#[test]
fn slack_gives_messages_in_the_order_of_their_times() {
    let pack = convert_bytes(Origin::Slack, &zipped(&slack())).unwrap();
    let (group, members, messages) = &pack.groups[0];
    assert_eq!(
        (group.created_ms, group.open, members[0].role),
        (5_000, true, Role::Owner)
    );
    let [first, reply, edit] = &messages[..] else {
        panic!("{messages:#?}");
    };
    assert_eq!(
        (first.time_ms, &*first.thread, &*reply.thread),
        (10_500, "", "10.5")
    );
    assert_eq!(
        (&*reply.text, &*reply.mentions[0]),
        ("**hi** @Ada L & 🔥", "U1")
    );
    assert_eq!((&*edit.edits, edit.time_ms), ("10.5", 30_000));
    assert_eq!(first.responses[0].emoji, ["👍🏼", ":our_logo:"]);
    assert_eq!(pack.files, [first.files[0].path.clone()]);
    assert!(first.files[1].missing.contains("larger") && first.files[1].url.is_empty());
    assert_eq!(
        (&*pack.people[1].name, pack.people[1].disabled),
        ("Guest", true)
    );
    assert_eq!(
        pack.skipped,
        ["1 × note of Slack about a change (channel_join)"]
    );
}

#[test]
fn an_archive_gives_the_same_pack_however_somebody_saved_it() {
    let expected = convert_bytes(Origin::Slack, &zipped(&slack())).unwrap();
    let mut of_macos = vec![("__MACOSX/channels.json".to_owned(), vec![0, 5])];
    let mut of_windows = Vec::new();
    for (path, content) in slack() {
        of_macos.push((
            format!("My export/{}", path.replace('é', "e\u{301}")),
            content.clone(),
        ));
        let mark: &[u8] = if path.ends_with(".json") {
            b"\xef\xbb\xbf"
        } else {
            b""
        };
        of_windows.push((
            format!("a/b/{path}").replace('/', "\\"),
            [mark, &content].concat(),
        ));
    }
    of_macos.push((
        "My export/cafe\u{301}/._1970-01-01.json".to_owned(),
        vec![0, 5],
    ));
    for files in [&of_macos, &of_windows] {
        assert_eq!(
            convert_bytes(Origin::Slack, &zipped(files)).unwrap(),
            expected
        );
    }
    let folder = tempfile::tempdir().unwrap();
    unpack(&of_macos, folder.path());
    // A link in an unpacked archive must not bring other files of the machine into a chat.
    let secret = tempfile::NamedTempFile::new().unwrap();
    std::os::unix::fs::symlink(
        secret.path(),
        folder.path().join("My export/__uploads/F1/0.txt"),
    )
    .unwrap();
    let mut pack = convert(Origin::Slack, folder.path()).unwrap();
    assert!(pack.skipped.remove(0).contains("F1/0.txt"));
    assert_eq!(pack, expected);
}

#[test]
fn an_archive_that_is_cut_off_or_of_another_kind_gets_an_error_that_says_so() {
    let error = |origin, bytes: &[u8]| format!("{:#}", convert_bytes(origin, bytes).unwrap_err());
    let whole = zipped(&slack());
    let mut cut_day = slack();
    cut_day[2].1.truncate(40);
    for (origin, bytes, expected) in [
        (
            Origin::Slack,
            &whole[..whole.len() / 2],
            "cut off or damaged",
        ),
        (
            Origin::Slack,
            &zipped(&cut_day)[..],
            "café/1970-01-01.json: the file is cut off",
        ),
        (Origin::Slack, &b""[..], "empty"),
        (Origin::Mattermost, &whole[..], "no export of Mattermost"),
        (
            Origin::Mattermost,
            &b"{\"type\":\"version\"}\n{\"type\":\"us"[..],
            "line 2 is cut off",
        ),
        (Origin::Matrix, &whole[..], "no export of Element"),
        (
            Origin::Matrix,
            &br#"{"room_name":"Tea","messages":[]}"#[..],
            "has no messages",
        ),
        (Origin::Folkmoot, &whole[..], "no pack.json"),
    ] {
        let error = error(origin, bytes);
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_record_without_an_end_is_refused_instead_of_filling_the_memory() {
    let endless = || (&b"[{\"text\":\""[..]).chain(io::repeat(b'a'));
    let in_list = json::each_item(&mut endless(), |_| Ok(())).unwrap_err();
    let in_line = json::each_line(&mut endless(), |_: Value| Ok(())).unwrap_err();
    for error in [in_list, in_line] {
        assert!(
            format!("{error:#}").contains("more than 16 MiB"),
            "{error:#}"
        );
    }
}

#[test]
fn mattermost_gives_channels_threads_and_direct_chats() {
    let post =
        |user: &str, time: u64| json!({ "user": user, "create_at": time, "message": "to @bo." });
    let mut first = post("ada", 100);
    (first["team"], first["channel"]) = ("t".into(), "plans".into());
    first["replies"] = json!([post("bo", 300), post("bo", 300)]);
    first["attachments"] = json!([{ "path": "2020/x/plan.txt" }]);
    first["reactions"] = json!([{ "user": "bo", "emoji_name": "tada" }]);
    let mut direct = post("bo", 200);
    (direct["channel_members"], direct["edit_at"]) = (json!(["bo", "ada"]), 250.into());
    let lines = [
        json!({ "type": "version", "version": 1 }),
        json!({ "type": "channel", "channel": { "team": "t", "name": "plans", "display_name": "Plans", "type": "P" } }),
        json!({ "type": "user", "user": { "username": "ada", "first_name": "Ada", "delete_at": 0,
            "teams": [{ "name": "t", "channels": [{ "name": "plans", "roles": "channel_user channel_admin" }] }] } }),
        json!({ "type": "user", "user": { "username": "bo", "delete_at": 7, "teams": null } }),
        json!({ "type": "post", "post": first }),
        json!({ "type": "direct_post", "direct_post": direct }),
    ];
    let lines = lines.map(|line| line.to_string()).join("\r\n");
    let folder = tempfile::tempdir().unwrap();
    unpack(
        &files(&[
            ("import.jsonl", lines.into()),
            ("data/2020/x/plan.txt", json!("plan")),
        ]),
        folder.path(),
    );
    let pack = convert(Origin::Mattermost, &folder.path().join("import.jsonl")).unwrap();
    let [(plans, members, posts), (direct, _, edits)] = &pack.groups[..] else {
        panic!("{pack:#?}");
    };
    assert_eq!(
        (&*plans.name, plans.open, plans.created_ms),
        ("Plans", false, 99)
    );
    assert_eq!(members, &[Member::new("ada", Role::Admin)]);
    let ids: Vec<_> = posts
        .iter()
        .map(|post| (&*post.id, &*post.thread))
        .collect();
    assert_eq!(
        ids,
        [
            ("100 ada", ""),
            ("300 bo", "100 ada"),
            ("300 bo 2", "100 ada")
        ]
    );
    assert_eq!(
        (&*posts[0].mentions[0], &*posts[0].responses[0].emoji[0]),
        ("bo", "🎉")
    );
    assert_eq!(pack.files, [posts[0].files[0].path.clone()]);
    assert_eq!((direct.direct, &*edits[1].edits), (true, "200 bo"));
    assert_eq!(
        (pack.people[0].disabled, pack.people[1].disabled),
        (false, true)
    );
}

#[test]
fn matrix_gives_replies_edits_reactions_and_files() {
    let event = |number: u64, kind: &str, content: Value| {
        json!({ "event_id": format!("${number}"), "origin_server_ts": number, "room_id": "!r:example.org",
            "sender": "@ada:example.org", "type": kind, "content": content })
    };
    let mut join = event(
        1,
        "m.room.member",
        json!({ "membership": "join", "displayname": "Ada" }),
    );
    join["state_key"] = "@ada:example.org".into();
    let message = |number, content| event(number, "m.room.message", content);
    let events = [
        join,
        message(2, json!({ "msgtype": "m.emote", "body": "waves" })),
        message(
            3,
            json!({ "msgtype": "m.text", "body": "> <@ada:example.org> waves\n\nhello", "m.relates_to": { "m.in_reply_to": { "event_id": "$2" } } }),
        ),
        message(
            4,
            json!({ "body": "* hi", "m.new_content": { "msgtype": "m.text", "body": "hi" }, "m.relates_to": { "rel_type": "m.replace", "event_id": "$3" } }),
        ),
        message(
            5,
            json!({ "msgtype": "m.file", "body": "a.txt", "info": { "size": 3 },
            "m.relates_to": { "rel_type": "m.thread", "event_id": "$2", "is_falling_back": true, "m.in_reply_to": { "event_id": "$3" } } }),
        ),
        event(
            6,
            "m.reaction",
            json!({ "m.relates_to": { "rel_type": "m.annotation", "event_id": "$2", "key": "👋" } }),
        ),
        message(7, json!({})),
        event(8, "m.room.encrypted", json!({ "ciphertext": "x" })),
    ];
    let export = files(&[
        (
            "matrix - Tea/export.json",
            json!({ "room_name": "Tea", "topic": "at five", "messages": events }),
        ),
        (
            "matrix - Tea/files/a-1-1-1970 at 1-00-00 AM.txt",
            json!("other"),
        ),
        (
            "matrix - Tea/files/a-1-1-1970 at 1-00-05 AM.txt",
            json!("abc"),
        ),
    ]);
    let pack = convert_bytes(Origin::Matrix, &zipped(&export)).unwrap();
    let (room, _, messages) = &pack.groups[0];
    let [action, reply, edit, file] = &messages[..] else {
        panic!("{messages:#?}");
    };
    assert_eq!(
        (&*room.name, &*room.topic, &*pack.people[0].name),
        ("Tea", "at five", "Ada")
    );
    assert_eq!(
        (action.kind, &*action.responses[0].emoji[0]),
        (MessageKind::Action, "👋")
    );
    assert_eq!((&*reply.text, &*reply.reply_to), ("hello", "$2"));
    assert_eq!((&*edit.text, &*edit.edits), ("hi", "$3"));
    assert_eq!(
        (&*file.text, &*file.thread, &*file.reply_to),
        ("", "$2", "")
    );
    assert!(file.files[0].path.ends_with("05 AM.txt"), "{file:?}");
    assert_eq!(
        pack.skipped,
        [
            "1 × file of the archive that was not read (matrix - Tea/files/a-1-1-1970 at 1-00-00 AM.txt)",
            "1 × message that Element could not decrypt",
            "1 × message that was deleted",
            "1 × note of Matrix about a change (m.room.member)"
        ]
    );
}

#[test]
fn a_map_can_come_from_a_spreadsheet() {
    let expected = map::parse("zoë,account:Zoë Li\nU2,sub:7".as_bytes()).unwrap();
    let utf16 = "\u{feff}Zoë\taccount:Zoë Li\r\nU2\tsub:7\r\n".encode_utf16();
    for bytes in [
        "\u{feff}person;target\r\n\"zoë\"; account:Zoë Li;\r\n;;\r\n# note\r\nu2;sub:7"
            .as_bytes()
            .to_vec(),
        "zoë,account:Zoë Li\rU2,sub:7".as_bytes().to_vec(),
        utf16.flat_map(u16::to_le_bytes).collect(),
    ] {
        assert_eq!(map::parse(&bytes).unwrap(), expected);
    }
    let error = map::parse(b"U2,sub:7\rzo\xeb,account:Zo\xeb Li").unwrap_err();
    assert_eq!(
        error.to_string(),
        "line 2 is not UTF-8: save the file as UTF-8"
    );
    for (text, line) in [
        ("ada@example.org,ada", "line 1"),
        ("a,sub:1\nb,bo", "line 2"),
        ("a,sub:1\nA,sub:2", "line 2"),
    ] {
        let error = map::parse(text.as_bytes()).unwrap_err().to_string();
        assert!(error.starts_with(line), "{error}");
    }
}

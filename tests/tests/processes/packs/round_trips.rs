//! A group goes to another cluster, and people get their data.

use std::fs;

use folkmoot_client::{Carrier, NewGroup, NewPoll, Post, SendOptions};
use folkmoot_wire::proto::{Content, Kind};
use prost::Message;
use reqwest::Method;
use serde_json::{Value, json};

use super::{ALL, audited, download, messages, path, refusal, text, unzip};
use crate::api::{App, PIXEL, answer};
use crate::node::Node;
use crate::people::{connect, runtime, until};

/// What stays of messages in another cluster.
fn content(messages: &[Value]) -> Vec<Value> {
    let position = |seq: &Value| messages.iter().position(|message| message["seq"] == *seq);
    let kept = messages
        .iter()
        .filter(|message| message["recalled"] == false);
    let fields = kept.map(|message| {
        let fields = ["time_ms", "sub", "name", "text", "edited"].map(|field| &message[field]);
        json!([
            fields,
            position(&message["thread"]),
            message["files"][0]["name"]
        ])
    });
    fields.collect()
}

#[test]
fn a_group_moves_to_another_cluster_and_a_person_gets_their_data() {
    let folder = tempfile::tempdir().expect("a folder");
    let [old, new] = ["old", "new"].map(|name| Node::start(&folder.path().join(name), &[], &[]));
    let [pack, copy, export] =
        ["pack.zip", "copy.zip", "bob.zip"].map(|name| folder.path().join(name));
    runtime().block_on(async {
        let app = App::new(&old, "shop", ALL);
        let (ann, bob) = (
            connect(&old, "ann", Carrier::Quic).await,
            connect(&old, "bob", Carrier::Quic).await,
        );
        for (sub, name) in [("ann", "Ann"), ("bob", "Bob"), ("cy", "Cy")] {
            app.user(sub, name).await;
        }
        let wanted = NewGroup {
            name: "Tea".into(),
            nick: "Ann".into(),
            open: true,
            history_from_join: true,
            ..NewGroup::default()
        };
        let anns = ann.create_group(wanted).await.expect("made");
        let (group, bobs) = (anns.id().to_string(), bob.group(anns.id()));
        bobs.join("Bob").await.expect("open");
        let first = anns.send("only Ann's words").await.expect("committed").seq;
        let list = format!("/v1/groups/{group}/messages");
        let upload = app.request(
            Method::POST,
            &format!("/v1/groups/{group}/files?name=dot.gif"),
        );
        let (_, file) = answer(upload.body(PIXEL)).await;
        let as_bob = format!("{list}?as=sub:bob");
        let (_, posted) = app
            .post(
                &as_bob,
                json!({ "text": "<b>draft", "thread": first, "files": [file["id"]] }),
            )
            .await;
        let edit = app
            .patch(
                &format!("{list}/{}?as=sub:bob", posted["seq"]),
                json!({ "text": "<b>final" }),
            )
            .await;
        assert!(edit.0 < 300, "{edit:?}");
        let poll = anns
            .post(Post::poll(NewPoll::new("When?", ["four", "five"])))
            .await
            .expect("committed")
            .seq;
        bobs.vote(poll, &[1]).await.expect("voted");
        bobs.react(first, "👍", true).await.expect("reacted");
        let streamed = format!("/v1/groups/{group}/streamed-messages?as=sub:ann");
        let streamed = answer(app.request(Method::POST, &streamed).body("at four")).await;
        assert_eq!(streamed.0, 201, "{streamed:?}");
        let regret = bobs.send("a regret").await.expect("committed").seq;
        bobs.recall(regret).await.expect("recalled");
        bobs.leave().await.expect("left");
        let cy = connect(&old, "cy", Carrier::Quic).await;
        cy.group(anns.id()).join("Cy").await.expect("open");

        old.json(&["group", "export", "Tea", path(&pack)]);
        let packed = unzip(&fs::read(&pack).expect("a pack"));
        assert!(!String::from_utf8_lossy(&packed["groups/1/messages.jsonl"]).contains("regret"));
        let report = new.json(&["group", "import", path(&pack)]);
        let moved = text(&report["groups"][0]["id"]);
        assert_eq!(
            (&report["groups"][0]["added"], &report["skipped"]),
            (&json!(4), &json!({})),
            "{report}"
        );
        let there = App::new(&new, "shop", ALL);
        let arrived = messages(&there, moved).await;
        assert_eq!(content(&arrived), content(&messages(&app, &group).await));
        // Another export has the same messages with the same ids, reactions and votes.
        new.json(&["group", "export", moved, path(&copy)]);
        let records = |pack: &std::collections::BTreeMap<String, Vec<u8>>| {
            let lines = serde_json::Deserializer::from_slice(&pack["groups/1/messages.jsonl"])
                .into_iter::<Value>();
            let fields = lines.map(|line| {
                let line = line.expect("JSON");
                let response = &line["responses"][0];
                json!([
                    line["id"],
                    line["edits"],
                    line["poll"],
                    line["files"],
                    response["emoji"],
                    response["choices"]
                ])
            });
            fields.collect::<Vec<_>>()
        };
        let copied = unzip(&fs::read(&copy).expect("a pack"));
        assert_eq!(records(&copied), records(&packed));
        assert_eq!(copied["files/1-dot.gif"], packed["files/1-dot.gif"]);
        let id = moved.parse().expect("an id");
        let seq = arrived[0]["seq"].as_u64().expect("a seq");
        for (sub, is_member, sees) in [
            ("ann", true, true),
            ("cy", true, false),
            ("bob", false, false),
        ] {
            let client = connect(&new, sub, Carrier::Quic).await;
            let message = client.group(id).message(seq).await;
            assert_eq!(
                (message.is_ok(), matches!(message, Ok(Some(_)))),
                (is_member, sees),
                "{sub}"
            );
        }

        // Bob has left the group, and his export has it nevertheless, in both clusters.
        for app in [&app, &there] {
            let data = until("the group in Bob's export", || async {
                let files = unzip(&download(app, "/v1/users/sub:bob/export").await);
                let data: Value = serde_json::from_slice(&files["data.json"]).expect("JSON");
                data["groups"][0]["group"]["left_ms"]
                    .is_u64()
                    .then_some((data, files))
            });
            let (data, files) = data.await;
            let left = &data["groups"][0];
            assert_eq!(
                (text(&data["profile"]["name"]), text(&left["group"]["name"])),
                ("Bob", "Tea")
            );
            assert_eq!(left["messages"][1]["text"], "<b>final", "{data}");
            assert_eq!(
                (
                    &left["responses"][0]["emoji"],
                    &left["responses"][1]["choices"]
                ),
                (&json!(["👍"]), &json!([1]))
            );
            assert!(
                files.contains_key(text(&left["messages"][0]["files"][0]["path"])),
                "{data}"
            );
            let page = String::from_utf8_lossy(&files["index.html"]);
            assert!(page.contains("&lt;b&gt;final"), "{page}");
            assert!(
                !["Ann's words", "regret"]
                    .iter()
                    .any(|words| page.contains(words)),
                "{page}"
            );
        }
        let without_direct = App::new(&old, "directory", "users,read");
        assert_eq!(without_direct.get("/v1/users/sub:bob/export").await.0, 403);

        let now_ms = arrived[0]["time_ms"].as_u64().expect("a time");
        let reminder = anns.schedule(Post::text("water the plants"), now_ms + 3_600_000);
        reminder.await.expect("scheduled");
        let mut note = anns.new_note();
        note.set_text("Seeds\n<basil>").expect("edited");
        note.sync().await.expect("saved");
        let own = App::with_key(&old, &old.at.token("ann"));
        let page = unzip(&download(&own, "/v1/media/export").await).remove("index.html");
        let page = String::from_utf8(page.expect("a page")).expect("UTF-8");
        assert!(
            page.contains("Ann's words") && !page.contains("final"),
            "{page}"
        );
        assert!(page.contains("water the plants"), "{page}");
        assert!(page.contains("Seeds\n&lt;basil&gt;"), "{page}");
        let key = own
            .request(Method::POST, "/v1/media/key")
            .send()
            .await
            .expect("an answer");
        let with_key = format!("/v1/media/export?key={}", key.text().await.expect("a key"));
        assert_eq!(answer(own.without_key(Method::GET, &with_key)).await.0, 401);
        let unreadable = own.without_key(Method::GET, &with_key);
        let unreadable = unreadable.header("authorization", "é".as_bytes());
        assert_eq!(answer(unreadable).await.0, 401);

        for (sub, sees_others) in [("sub:ann", true), ("sub:cy", false), ("sub:bob", false)] {
            old.json(&["user", "export", sub, path(&export), "--conversations"]);
            let data = unzip(&fs::read(&export).expect("an export")).remove("data.json");
            let data = String::from_utf8(data.expect("data")).expect("UTF-8");
            assert_eq!(
                data.contains("final") && data.contains("Ann's words"),
                sees_others,
                "{data}"
            );
            fs::remove_file(&export).expect("removed");
        }
        assert!(
            refusal(&old, &["user", "export", "sub:nobody", path(&export)])
                .contains("no such person")
        );
        assert!(!export.exists());
    });
    assert_eq!(
        audited(&old, "person.export"),
        ["app", "application", "machine"]
    );
    assert_eq!(audited(&old, "group.export"), ["machine"]);
}

#[test]
fn a_pack_keeps_guests_and_the_settings_and_marks_of_threads() {
    let folder = tempfile::tempdir().expect("a folder");
    let [old, new] = ["old", "new"].map(|name| Node::start(&folder.path().join(name), &[], &[]));
    let [pack, copy] = ["pack.zip", "copy.zip"].map(|name| folder.path().join(name));
    // No team, which would give each imported group `threads_apart`.
    for node in [&old, &new] {
        crate::node::until("the newest apply version", || {
            let set = node.ask(&["kind", "set", "customer", "--may", "join"]);
            set.status.success().then_some(())
        });
    }
    let until_ms = 4_000_000_000_000_u64;
    runtime().block_on(async {
        let app = App::new(&old, "shop", ALL);
        let ann = connect(&old, "ann", Carrier::Quic).await;
        let wanted = NewGroup {
            name: "Tea".into(),
            nick: "Ann".into(),
            open: true,
            ..NewGroup::default()
        };
        let anns = ann.create_group(wanted).await.expect("made");
        let group = format!("/v1/groups/{}", anns.id());
        let settings = json!({ "threads_apart": true, "members_pin": true, "watchable": true, "members_send_values": true, "callers": "admins", "off": ["polls"] });
        until("the settings", || async {
            (app.patch(&group, settings.clone()).await.0 < 300).then_some(())
        })
        .await;
        let gus = connect(&old, "gus", Carrier::Quic).await;
        gus.group(anns.id()).join("Gus").await.expect("open");
        let guest = json!({ "kind": "guest", "until_ms": until_ms });
        let changed = app.patch("/v1/users/sub:gus", guest).await;
        assert!(changed.0 < 300, "{changed:?}");
        let root = anns.send("tea?").await.expect("committed").seq;
        let reply = anns.post_in_thread_and_group(root, Post::text("green"));
        reply.await.expect("committed");
        let forwarded = Content {
            text: "black".into(),
            forwarded: 1,
            forwarded_from: "Cy".into(),
            ..Content::default()
        };
        let forwarded = SendOptions::of(Kind::Message, forwarded.encode_to_vec());
        anns.send_with(forwarded).await.expect("committed");
    });
    old.json(&["group", "export", "Tea", path(&pack)]);
    let report = new.json(&["group", "import", path(&pack)]);
    let moved = text(&report["groups"][0]["id"]);
    new.json(&["group", "export", moved, path(&copy)]);
    for archive in [pack, copy] {
        let files = unzip(&fs::read(&archive).expect("a pack"));
        let has = |file: &str, wanted: Value| {
            let fields = wanted.as_object().expect("fields");
            let mut lines = serde_json::Deserializer::from_slice(&files[file]).into_iter::<Value>();
            let found = lines.any(|line| {
                let line = line.expect("JSON");
                fields.iter().all(|(name, value)| line[name] == *value)
            });
            assert!(found, "{file} of {archive:?} lacks {wanted}");
        };
        has(
            "groups.jsonl",
            json!({ "threads_apart": true, "members_pin": true, "watchable": true, "members_send_values": true, "callers": 1, "off": [1] }),
        );
        has(
            "people.jsonl",
            json!({ "kind": "guest", "until_ms": until_ms }),
        );
        has("groups/1/messages.jsonl", json!({ "also_in_group": true }));
        has("groups/1/messages.jsonl", json!({ "forwarded_from": "Cy" }));
    }
}

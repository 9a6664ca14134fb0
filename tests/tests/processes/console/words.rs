//! Word lists, the check, and frozen groups.

use std::assert_matches;
use std::fmt::Debug;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use folkmoot_client::{
    Card, Carrier, Code, Event, Group, GroupId, NewGroup, NewPoll, Packet, Post, SendOptions,
    Settings, Upload,
};
use folkmoot_wire::limits::words::SETTING_BYTES;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Cipher, Hello, Kind, Sent};
use serde_json::json;

use super::super::accounts::{self, Browser};
use super::super::api::App;
use super::super::http_server::{respond, serve_with};
use super::super::node::Cluster;
use super::super::people::{connect, make_group, runtime};
use super::super::raw::{Raw, message};
use super::super::tentative::Person;
use super::*;

#[track_caller]
fn refused<T: Debug>(result: folkmoot_client::Result<T>, why: &str) {
    let error = result.expect_err("a refusal");
    assert_eq!(error.code(), Some(Code::Forbidden), "{error}");
    assert!(error.to_string().contains(why), "{error}");
}

async fn said(group: &Group) -> Vec<String> {
    let page = group.messages_before(None, 50).await.expect("a page");
    page.messages
        .into_iter()
        .filter_map(|one| one.text)
        .collect()
}

async fn send(raw: &mut Raw, request: &Request) -> Result<Sent, String> {
    raw.ask(request.clone()).await.expect("written");
    loop {
        match raw.frame().await.expect("a frame") {
            Body::Sent(sent) => return Ok(sent),
            Body::Error(error) => return Err(error.message),
            _ => {}
        }
    }
}

/// A new cluster takes rules a moment after its start.
fn first_rule(node: &Node, command: &[&str]) {
    until("the first rule", || {
        node.ask(command).status.success().then_some(())
    });
}

/// The state of the cluster then needs more than one frame.
fn join_with_full_lists(cluster: &mut Cluster) {
    first_rule(&cluster.nodes[0], &["words", "set", "full"]);
    // In JSON, each word has 100 bytes.
    let words = (2..SETTING_BYTES / 100).map(|number| format!("{number:097}"));
    let list = json!({ "name": "full", "words": words.collect::<Vec<_>>() });
    post(&cluster.nodes[0], "/v1/word-lists", &list);
    first_rule(cluster.join("us", &[]), &["words", "rm", "full"]);
}

#[track_caller]
fn assert_case(node: &Node, group: GroupId, seq: u64) {
    let id = format!("{group}/{seq}");
    page(node, "/v1/cases", |queue| {
        texts(&queue["cases"], "id").contains(&id.as_str())
    });
}

fn change_one_list_together(nodes: [&Node; 2]) {
    std::thread::scope(|scope| {
        for (word, node) in ["a", "b", "c", "d"].into_iter().zip(nodes.repeat(2)) {
            scope.spawn(move || node.json(&["words", "set", "both", "--add", "--words", word]));
        }
    });
    // A change answers with the newest list.
    let read = |node| post(node, "/v1/word-lists", &json!({ "name": "both" }));
    let [before, _] = nodes.map(read);
    assert_eq!(items(&before["words"]).len(), 4, "{before}");
    let save = |node: &Node, word: &str| {
        let list = json!({ "name": "both", "words": [word], "before": before });
        ask(node, "POST /v1/word-lists", &list).0
    };
    let statuses = std::thread::scope(|scope| {
        let other = scope.spawn(|| save(nodes[1], "e"));
        [save(nodes[0], "f"), other.join().expect("a status")]
    });
    assert_matches!(statuses, [200, 409] | [409, 200]);
    nodes[0].json(&["words", "rm", "both"]);
}

/// The first node is the home of the group.
async fn stay_frozen_without_the_home(cluster: &mut Cluster, id: GroupId, name: &str) {
    let us = &cluster.nodes[1];
    let mut bob = Person::new(connect(us, "bob", Carrier::Quic).await, id, "Bob").await;
    let mut ann = Raw::connect(us, Carrier::Quic).await;
    let hello = Hello {
        version_min: 1,
        version_max: 1,
        token: us.at.token("ann"),
        device: 2,
        features: vec!["tentative".into()],
        ..Hello::default()
    };
    ann.ask(Request::Hello(hello)).await.expect("written");
    assert_matches!(ann.frame().await, Some(Body::Welcome(_)));
    us.json(&["group", "freeze", name]);
    // The copy that has this post also knows of the freeze.
    let (desk, path) = (
        App::new(us, "desk", "messages"),
        format!("/v1/groups/{id}/messages"),
    );
    assert_eq!(desk.post(&path, json!({ "text": "closed" })).await.0, 201);
    bob.read("closed").await;
    cluster.nodes[0].kill();
    let leave = SendOptions::of(Kind::Leave, Vec::new());
    let _receipt = bob.group.submit(leave).await.expect("queued");
    bob.see(|event| matches!(event, Event::Accepted { .. }).then_some(()))
        .await;
    let answer = send(&mut ann, &message(id, 4, "hello")).await;
    assert!(answer.is_err(), "{answer:?}");
}

#[test]
fn the_lists_judge_the_name_of_a_new_account() {
    let folder = tempfile::tempdir().expect("a folder");
    let (node, link) = accounts::start(folder.path(), &[]);
    runtime().block_on(async {
        let (_, team) = accounts::found_team(&node, &link).await;
        first_rule(
            &node,
            &["words", "set", "ads", "--words=casino", "--message=no ads"],
        );
        node.json(&["words", "set", "watch", "--words=pills", "--action=report"]);
        let invitation = accounts::text(&team["invitation"]);
        let mut eve = Browser::new(&node);
        let (status, answer) = eve.accept(&invitation, "Best Casino").await;
        assert!(
            status == 400 && answer.to_string().contains("name: no ads"),
            "{answer}"
        );
        accounts::ok(eve.accept(&invitation, "Best Pills").await);
        let user = eve.connect(&node).await.user();
        assert_case(&node, user.self_group(), 0);
        let case = json!({ "decision": "dismiss" });
        accounts::as_owner(
            &node,
            &format!("/cases/{}/0/decide", user.self_group()),
            case,
        )
        .await;
    });
}

#[test]
fn nobody_receives_a_refused_word_and_each_message_keeps_its_answer() {
    let mut cluster = Cluster::start(&["eu"], &[]);
    join_with_full_lists(&mut cluster);
    let (eu, us) = (&cluster.nodes[0], &cluster.nodes[1]);
    change_one_list_together([eu, us]);
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("casino.csv");
    let rows: Vec<String> = (0..10_000)
        .map(|number| format!("advert{number};en"))
        .collect();
    let table = format!(
        "\u{feff}Word;Language\r\nCasino;en\r\n;\r\n{}",
        rows.join("\r\n")
    );
    std::fs::write(
        &file,
        Vec::from_iter(table.encode_utf16().flat_map(u16::to_le_bytes)),
    )
    .expect("written");
    let (id, name) = make_group(eu, "Lounge", "eu");
    first_rule(
        eu,
        &["words", "set", "watch", "--action=report", "--words=pills"],
    );
    runtime().block_on(async {
        let mut raw = Raw::hello(us, "ann", Carrier::Quic).await;
        let (early, late) = (
            message(id, 1, "early casino"),
            message(id, 2, "late casino"),
        );
        let seq = send(&mut raw, &early)
            .await
            .expect("no list has the word")
            .seq;
        // Two moderators save at the same time.
        std::thread::scope(|scope| {
            scope.spawn(|| eu.json(&["words", "set", "trial", "--action=count", "--words=tea"]));
            us.json(&[
                "words",
                "set",
                "ads",
                "--message=no ads",
                &format!("--file={}", file.display()),
            ]);
        });
        page(us, "/v1/moderation", |all| {
            texts(&all["lists"], "name") == ["ads", "trial", "watch"]
        });
        assert_eq!(
            us.json(&["words", "test", "Advert9999!"])["action"],
            "refuse"
        );
        assert_eq!(send(&mut raw, &early).await.map(|sent| sent.seq), Ok(seq));
        assert!(
            send(&mut raw, &late)
                .await
                .is_err_and(|why| why.contains("no ads"))
        );
        let mut hidden = message(id, 3, "casino");
        if let Request::Send(send) = &mut hidden {
            send.set_cipher(Cipher::Mls);
        }
        assert!(
            send(&mut raw, &hidden)
                .await
                .is_err_and(|why| why.contains("encrypted"))
        );

        let ann = connect(us, "ann", Carrier::Quic).await;
        let (group, why) = (ann.group(id), "no ads");
        let upload = group
            .upload(&mut Upload::open(&file).await.expect("a file"))
            .await;
        for post in [
            Post::text("CASINO"),
            Post::text("cas\u{200b}ino"),
            Post::poll(NewPoll::new("Where?", ["park", "casino"])),
            Post::text("look").attach(upload.expect("uploaded")),
            Post::text("card").data(r#"{"lines": ["a\n\u0063asino"]}"#),
        ] {
            refused(group.post(post).await, why);
        }
        refused(group.edit_with(seq, Post::text("casino")).await, why);
        refused(group.schedule(Post::text("casino"), 1).await, why);
        let balance = ann.balance().await.expect("a balance");
        refused(
            group
                .send_packet(Packet::equal(1, 1).greeting("casino"))
                .await,
            why,
        );
        assert_eq!(ann.balance().await.expect("a balance"), balance);
        refused(group.rename("Ann", "Casino").await, why);
        refused(group.set(Settings::new().topic("casino")).await, why);
        refused(ann.people().set_status("casino").await, why);
        refused(ann.people().set_card(Card::named("Casino")).await, why);
        refused(
            ann.create_group(NewGroup {
                name: "casino".into(),
                ..NewGroup::default()
            })
            .await
            .map(drop),
            why,
        );

        let shop = App::new(us, "shop", "groups,messages");
        let path = format!("/v1/groups/{name}");
        let (_, webhook) = shop
            .post(&format!("{path}/webhooks"), json!({ "name": "news" }))
            .await;
        let call = shop.without_key(
            reqwest::Method::POST,
            webhook["path"].as_str().expect("a path"),
        );
        assert_eq!(
            call.json(&json!({ "text": "casino" }))
                .send()
                .await
                .expect("an answer")
                .status(),
            403
        );
        let path = format!("{path}/messages");
        let (status, answer) = shop
            .post(&format!("{path}?as=sub:ann"), json!({ "text": "casino" }))
            .await;
        assert!(
            status == 403 && answer.to_string().contains(why),
            "{answer}"
        );
        assert_eq!(
            shop.post(&path, json!({ "text": "our casino" })).await.0,
            201
        );

        let reported = group.send("tea and pills").await.expect("delivered").seq;
        assert_case(us, id, reported);
        ann.people().set_status("pills").await.expect("set");
        assert_case(us, ann.user().self_group(), 0);
        page(eu, "/v1/moderation", |all| all["lists"][1]["matches"] == 1);
        us.json(&["words", "rm", "ads"]);
        assert!(send(&mut raw, &late).await.is_err());
        // A check may answer only at the repetition of a message.
        us.json(&["words", "set", "watch", "--add", "--words=early"]);
        assert_eq!(send(&mut raw, &early).await.map(|sent| sent.seq), Ok(seq));
        assert_case(us, id, seq);
        us.json(&["group", "freeze", &name]);
        refused(group.send("hello").await, "frozen");
        us.json(&["group", "freeze", &name, "--undo"]);
        group.send("casino again").await.expect("delivered");
        let at_home = connect(eu, "ann", Carrier::Quic).await;
        assert_eq!(
            said(&at_home.group(id)).await,
            [
                "early casino",
                "our casino",
                "tea and pills",
                "casino again"
            ]
        );
    });
    runtime().block_on(stay_frozen_without_the_home(&mut cluster, id, &name));
}

#[test]
fn without_the_check_messages_arrive_or_wait_as_set() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = development_node(&folder, &["--outgoing-networks=127.0.0.0/8"]);
    let is_up = Arc::new(AtomicBool::new(true));
    let answers = Arc::clone(&is_up);
    let server = serve_with(move |request, stream| {
        if !answers.load(Ordering::Relaxed) {
            return Ok(());
        }
        assert!(request.headers.contains_key("webhook-signature"));
        let event: Value = serde_json::from_str(&request.body)?;
        let results =
            texts(&event["data"]["messages"], "text")
                .into_iter()
                .map(|text| match text {
                    "refuse" | "report" => {
                        json!({ "action": text, "text": format!("no, {}", event["data"]["sub"]) })
                    }
                    _ => json!({ "action": "allow" }),
                });
        respond(
            stream,
            200,
            "",
            &json!({ "results": results.collect::<Vec<_>>() }).to_string(),
        )
    });
    let (id, _) = make_group(&node, "Lounge", "");
    first_rule(
        &node,
        &[
            "check",
            "set",
            "--deadline-ms=3000",
            &format!("--url=http://{server}/in?token=hush"),
        ],
    );
    assert_eq!(node.json(&["check", "test"])["ok"], true);
    runtime().block_on(async {
        let ann = connect(&node, "ann", Carrier::Quic).await;
        let group = ann.group(id);
        refused(group.send("refuse").await, r#"no, "ann""#);
        let reported = group.send("report").await.expect("delivered").seq;
        assert_case(&node, id, reported);

        is_up.store(false, Ordering::Relaxed);
        group.send("unchecked").await.expect("delivered");
        page(&node, "/v1/now", |now| texts(&now["problems"], "kind").contains(&"check_failing"));
        assert_eq!(node.json(&["check", "set", "--on-failure=refuse"])["secret"], Value::Null);
        let repair = async {
            let is_kept = || async { (node.json(&["check", "show"])["unanswered"].as_u64() > Some(1)).then_some(()) };
            super::super::people::until("a kept message", is_kept).await;
            assert_eq!(said(&group).await, ["report", "unchecked"]);
            is_up.store(true, Ordering::Relaxed);
        };
        let (first, second, third, ()) = tokio::join!(biased; group.send("first"), group.send("refuse"), group.send("third"), repair);
        refused(second, "no, ");
        first.and(third).expect("delivered");
        assert_eq!(said(&group).await, ["report", "unchecked", "first", "third"]);
    });
    for path in ["/v1/moderation", "/v1/connections", "/v1/audit"] {
        let shown = page(&node, path, |all| all.to_string().contains(&server)).to_string();
        assert!(
            !shown.contains("hush") && !shown.contains("whsec_"),
            "{shown}"
        );
    }
}

#[test]
fn a_route_that_refuses_unknown_fields_takes_a_reason() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = development_node(&folder, &[]);
    first_rule(&node, &["words", "set", "ads"]);
    let change = json!({ "hours": 3, "reason": "a wave of spam" });
    assert_eq!(post(&node, "/v1/new-people", &change)["new_user_hours"], 3);
    page(&node, "/v1/audit", |log| {
        let mut entries = log["entries"].as_array().into_iter().flatten();
        entries.any(|entry| entry["reason"] == "a wave of spam")
    });
    let misspelt = json!({ "hours": 3, "reason": "again", "huors": 4 }).to_string();
    let answer = node.at.http("POST /v1/new-people", &misspelt);
    let (status, text) = answer.expect("an answer");
    assert!(status != 200 && text.contains("huors"), "{status}: {text}");
}

//! The moderators' queue.

use std::sync::mpsc;

use folkmoot_client::{Carrier, Client, Code, GroupId, Post, Report, Upload};
use folkmoot_ports::media::object_name;
use folkmoot_wire::ObjectId;
use folkmoot_wire::proto::ReportReason::Spam;
use futures_util::StreamExt;
use serde_json::json;
use tokio::runtime::Runtime;

use super::super::http_server::serve;
use super::super::media::has;
use super::super::node::Cluster;
use super::super::people::{builder, connect, make_group, runtime};
use super::super::s3::S3;
use super::*;

fn member(runtime: &Runtime, node: &Node, group: GroupId, name: &str) -> Client {
    let client = runtime.block_on(connect(node, name, Carrier::Quic));
    runtime
        .block_on(client.group(group).join(name))
        .expect("joined");
    client
}

/// The shards of a new cluster take a moment to reach the newest apply version.
fn report(runtime: &Runtime, client: &Client, report: &Report) {
    until("a report", || {
        match runtime.block_on(client.report(report.clone())) {
            Err(error) if error.code() == Some(Code::UnknownRequest) => None,
            answer => Some(answer),
        }
    })
    .expect("reported");
}

/// The type and the bytes of a file of a case.
fn download(runtime: &Runtime, node: &Node, file: &Value) -> (String, Vec<u8>) {
    let url = format!(
        "http://{}/v1{}",
        node.at.admin,
        file["path"].as_str().expect("a path")
    );
    let key = std::fs::read_to_string(&node.at.key_file).unwrap_or_default();
    runtime.block_on(async {
        let http = reqwest::Client::builder().no_proxy().tls_certs_only([]);
        let request = http
            .build()
            .expect("a client")
            .get(url)
            .bearer_auth(key.trim());
        let answer = request.send().await.expect("an answer");
        let kind = answer.headers()["content-type"]
            .to_str()
            .expect("a text")
            .to_owned();
        (kind, answer.bytes().await.expect("all").to_vec())
    })
}

/// Whether a node has the bytes of a file that it owns.
fn has_file(node: &Node, id: &[u8]) -> bool {
    let name = object_name(&ObjectId::from_slice(id).expect("an id"));
    node.data.join("media").join(name).exists()
}

#[test]
fn a_reported_photo_outlasts_its_message_and_a_lone_region_takes_reports() {
    let mut cluster = Cluster::start(&["eu", "us"], &["--shards=1", "--purge-every=1"]);
    let (runtime, folder) = (runtime(), tempfile::tempdir().expect("a folder"));
    let (eu, us) = (&cluster.nodes[0], &cluster.nodes[1]);
    let (id, _) = make_group(eu, "Lounge", "eu");
    let [eve, cat, bob] = [(eu, "eve"), (eu, "cat"), (us, "bob")]
        .map(|(node, name)| member(&runtime, node, id, name));
    let (photo, script) = (folder.path().join("a.png"), folder.path().join("a.html"));
    image::RgbImage::new(40, 30)
        .save(&photo)
        .expect("a picture");
    std::fs::write(&script, "<html><script></script>").expect("written");
    let files = [photo, script].map(|path| {
        let mut upload = runtime.block_on(Upload::open(&path)).expect("a file");
        runtime
            .block_on(eve.group(id).upload(&mut upload))
            .expect("uploaded")
    });
    let message = Post::text("look")
        .attach(files[0].clone())
        .attach(files[1].clone());
    let seq = runtime
        .block_on(eve.group(id).post(message))
        .expect("sent")
        .seq;
    let mut upload = runtime
        .block_on(Upload::open(&folder.path().join("a.png")))
        .expect("a file");
    let file = runtime
        .block_on(eve.group(id).upload(&mut upload))
        .expect("uploaded");
    let original = file.object.clone();
    let message = Post::text("and more").attach(file);
    let later = runtime
        .block_on(eve.group(id).post(message))
        .expect("sent")
        .seq;
    let _open = runtime.block_on(bob.group(id).view()).expect("a view");
    for reporter in [&bob, &cat] {
        report(&runtime, reporter, &Report::message(id, seq, Spam));
    }
    // Without waiting: the report is in the queue when its sender has the answer.
    let queue = page(eu, "/v1/cases", |_| true);
    assert_eq!(texts(&queue["cases"], "id"), [format!("{id}/{seq}")]);
    assert_eq!(
        (&queue["open"], &queue["cases"][0]["reports"]),
        (&json!(1), &json!(2))
    );

    runtime
        .block_on(eve.group(id).recall(seq))
        .expect("recalled");
    until("the end of the original", || {
        runtime
            .block_on(cat.group(id).download(&files[0].object))
            .err()
    });
    let path = format!("/v1/cases/{id}/{seq}");
    let case = page(us, &path, |_| true);
    assert_eq!(texts(&case["versions"], "text"), ["look"]);
    let copies = items(&case["versions"][0]["files"]);
    let (kind, bytes) = download(&runtime, us, &copies[0]);
    assert_eq!(kind, "image/png");
    assert_eq!(
        image::load_from_memory(&bytes).expect("a picture").width(),
        40
    );
    assert_eq!(
        download(&runtime, us, &copies[1]).0,
        "application/octet-stream"
    );
    post(
        us,
        &format!("{path}/decide"),
        &json!({ "decision": "remove" }),
    );
    assert_eq!(page(eu, "/v1/cases", |_| true)["open"], 0);

    cluster.nodes[0].kill();
    let us = &cluster.nodes[1];
    report(&runtime, &bob, &Report::message(id, later, Spam));
    let queue = page(us, "/v1/cases", |queue| queue["open"] == 1);
    assert_eq!(queue["unreached"]["regions"], json!(["eu"]));
    let path = format!("/v1/cases/{id}/{later}");
    let refused = ask(
        us,
        &format!("POST {path}/decide"),
        &json!({ "decision": "remove" }),
    );
    assert_eq!(refused.0, 503, "{}", refused.1);
    let case = page(us, &path, |case| case["open"] == true);
    assert_eq!(texts(&case["versions"], "text"), ["and more"]);
    assert_eq!(texts(&case["earlier"], "decision"), ["remove"]);

    let is_copied = |case: &Value| case["versions"][0]["files"][0]["copied"] == true;
    assert!(!is_copied(&case));
    // The author deletes the photo while its owner cannot know of the report.
    cluster.nodes[1].kill();
    cluster.nodes[0].again();
    let eve = runtime.block_on(connect(&cluster.nodes[0], "eve", Carrier::Quic));
    let recall = eve.group(id);
    runtime.block_on(recall.recall(later)).expect("recalled");
    let download_original = || runtime.block_on(eve.group(id).download(&original));
    until("the end of the original", || download_original().err());
    assert!(has_file(&cluster.nodes[0], &original));
    cluster.nodes[1].again();
    let us = &cluster.nodes[1];
    let case = page(us, &path, is_copied);
    assert_eq!(
        download(&runtime, us, &case["versions"][0]["files"][0]).0,
        "image/png"
    );
    assert!(download_original().is_err());
    until("the deletion of the original", || {
        (!has_file(&cluster.nodes[0], &original)).then_some(())
    });
}

#[test]
fn each_decision_takes_effect() {
    let (runtime, folder) = (runtime(), tempfile::tempdir().expect("a folder"));
    let node = development_node(&folder, &["--outgoing-networks=127.0.0.0/8"]);
    let (id, _) = make_group(&node, "Lounge", "");
    let (heard, events) = mpsc::channel();
    let hook = serve(move |_, body| {
        (
            heard.send(body.to_owned()).map_or(500, |()| 200),
            String::new(),
        )
    });
    let queue = |query: &str| page(&node, &format!("/v1/cases{query}"), |_| true);
    let hook =
        json!({ "url": format!("http://{hook}"), "groups": [queue("")["records"][0]["id"]] });
    post(&node, "/v1/hooks", &hook);
    let people = ["eve", "bob", "cat", "dan"].map(|name| member(&runtime, &node, id, name));
    let [eve, bob, ..] = &people;
    let say = |client: &Client| {
        let sent = runtime.block_on(client.group(id).send("buy pills"));
        sent.map(|sent| sent.seq).map_err(|error| error.code())
    };
    let seqs: Vec<u64> = (0..51).map(|_| say(eve).expect("sent")).collect();
    for (seq, reporter) in seqs.iter().zip(people[1..].iter().cycle()) {
        report(&runtime, reporter, &Report::message(id, *seq, Spam));
    }
    let event = until("an event", || events.try_recv().ok());
    assert!(
        event.contains(&format!("{id}/{}", seqs[0])) && !event.contains("pills"),
        "{event}"
    );
    assert_eq!(node.at.metric("folkmoot_open_cases", &[]), Some(51.0));
    let first = queue("");
    let second = queue(&format!(
        "?page={}",
        first["next"].as_str().expect("a page")
    ));
    assert_eq!(
        texts(&second["cases"], "id"),
        [format!("{id}/{}", seqs[50])]
    );

    let path = |seq: u64| format!("/v1/cases/{id}/{seq}/decide");
    let status = |seq, body| ask(&node, &format!("POST {}", path(seq)), &body).0;
    let decide = |seq, decision: &str| post(&node, &path(seq), &json!({ "decision": decision }));
    let log = format!("/v1/groups/{id}/log?limit=500");
    let remain = |count| {
        page(&node, &log, |log| {
            log.to_string().matches("buy pills").count() == count
        })
    };
    assert_eq!(status(999, json!({ "decision": "ban" })), 404);
    assert_eq!(status(seqs[0], json!({ "decision": "dissolve" })), 400);
    assert_eq!(
        status(seqs[0], json!({ "decision": "remove_all", "seconds": 0 })),
        400
    );
    decide(seqs[0], "dismiss");
    let outdated = json!({ "decision": "ban", "version": first["cases"][0]["version"] });
    assert_eq!(status(seqs[0], outdated), 409);
    remain(51);
    for (seq, decision, code) in [
        (seqs[1], "mute", Code::Muted),
        (seqs[2], "ban", Code::Banned),
    ] {
        decide(seq, decision);
        assert_eq!(say(eve), Err(Some(code)));
        if code == Code::Muted {
            runtime.block_on(eve.group(id).leave()).expect("left");
        }
        page(&node, &format!("/v1/cases/{id}/{seq}"), |case| {
            let allowed = case["allowed"].as_array().expect("a list");
            case["versions"][0]["deleted"] == true && !allowed.contains(&json!("mute"))
        });
        decide(seq, "lift");
        runtime.block_on(eve.group(id).join("eve")).expect("no ban");
    }
    say(eve).expect("no mute");
    for (decision, connects) in [("disable", false), ("lift", true)] {
        decide(seqs[3], decision);
        assert_eq!(
            runtime
                .block_on(builder(&node, "eve", Carrier::Quic).connect())
                .is_ok(),
            connects
        );
    }
    remain(49);

    report(&runtime, bob, &Report::group(id, Spam));
    decide(0, "freeze");
    assert_eq!(say(bob), Err(Some(Code::Forbidden)));
    decide(0, "dissolve");
    page(&node, &format!("/v1/groups/{id}/details"), |group| {
        group["dissolved"] == true && group["members"] == 0 && group["name"] == ""
    });
    assert_eq!(status(seqs[4], json!({ "decision": "ban" })), 400);
    decide(seqs[4], "remove");
    remain(48);
    decide(seqs[5], "remove_all");
    remain(0);
    assert_eq!(queue("")["open"], 0);
    let history = queue(&format!("?author={}", eve.user()));
    assert!(history.to_string().contains("remove_all"), "{history}");
    page(&node, &format!("/v1/cases/{id}/0"), |case| {
        case["profile"]["name"] == "Lounge"
    });
    a_person_loses_their_name(&runtime, &node, bob, eve);
    reads_and_decisions_are_audited(&node);
}

#[test]
fn a_sweep_closes_its_cases_and_a_disabled_spammer_loses_the_status() {
    let (runtime, folder) = (runtime(), tempfile::tempdir().expect("a folder"));
    let node = development_node(&folder, &[]);
    let (id, _) = make_group(&node, "Lounge", "");
    let [eve, mal, bob] = ["eve", "mal", "bob"].map(|name| member(&runtime, &node, id, name));
    let [_, seq] = [&eve, &mal].map(|spammer| {
        let sent = runtime.block_on(spammer.group(id).send("buy pills"));
        let seq = sent.expect("sent").seq;
        report(&runtime, &bob, &Report::message(id, seq, Spam));
        seq
    });
    page(&node, "/v1/cases", |queue| queue["open"] == 2);
    let sweep = format!("/v1/people/{}/sweep", eve.user());
    post(&node, &sweep, &json!({ "seconds": null }));
    let queue = page(&node, "/v1/cases", |_| true);
    assert_eq!(texts(&queue["cases"], "id"), [format!("{id}/{seq}")]);

    let status = || {
        let details = runtime.block_on(bob.people().details(&[mal.user()]));
        details.expect("an answer")[&mal.user()].status.clone()
    };
    let set = runtime.block_on(mal.people().set_status("buy pills"));
    set.expect("a status");
    assert_eq!(status(), "buy pills");
    let decision = json!({ "decision": "remove_all", "disable": true });
    post(&node, &format!("/v1/cases/{id}/{seq}/decide"), &decision);
    until("an empty status", || status().is_empty().then_some(()));
}

/// The number of finished files that the only node of a cluster has.
fn count_files(node: &Node) -> usize {
    let entries = |folder| std::fs::read_dir(folder).into_iter().flatten().flatten();
    let files = entries(node.data.join("media/1")).flat_map(|folder| entries(folder.path()));
    files
        .filter(|file| file.path().extension().is_none())
        .count()
}

#[test]
fn not_even_its_owner_reads_a_removed_picture() {
    let (runtime, folder) = (runtime(), tempfile::tempdir().expect("a folder"));
    let node = development_node(&folder, &[]);
    let [eve, bob] =
        ["eve", "bob"].map(|name| runtime.block_on(connect(&node, name, Carrier::Quic)));
    let (user, path) = (eve.user(), folder.path().join("a.png"));
    image::RgbImage::new(700, 500)
        .save(&path)
        .expect("a picture");
    let set_picture = || {
        runtime.block_on(async {
            let mut upload = Upload::open(&path).await.expect("a file");
            eve.people()
                .set_picture(Some(&mut upload))
                .await
                .expect("her picture");
            let mut details = eve.people().details(&[user]).await.expect("an answer");
            details.remove(&user).expect("eve").picture
        })
    };
    let reported = set_picture();
    report(&runtime, &bob, &Report::person(user, Spam));
    let present = set_picture();
    // Each picture has a preview, and the case has a copy.
    until("five files", || (count_files(&node) == 5).then_some(()));

    let decide = format!("/v1/cases/{}/0/decide", user.self_group());
    post(&node, &decide, &json!({ "decision": "remove" }));
    for picture in [reported, present] {
        let read = runtime.block_on(eve.people().download_picture(user, &picture));
        assert_eq!(
            read.err().and_then(|error| error.code()),
            Some(Code::NotFound)
        );
    }
    until("only the copy", || (count_files(&node) == 1).then_some(()));
}

#[test]
fn no_node_serves_a_removed_picture_that_s3_keeps_for_a_copy_of_the_cluster() {
    let (runtime, folder) = (runtime(), tempfile::tempdir().expect("a folder"));
    let s3 = runtime.block_on(S3::start(folder.path()));
    let (bucket, flags) = (s3.objects(), s3.flags(&s3.at));
    let mut flags: Vec<&str> = flags.iter().map(String::as_str).collect();
    flags.extend(["--shards=1", "--voters=1"]);
    let mut cluster = Cluster::start(&["eu", "eu"], &flags);
    let run = until("the object of the first node's run", || {
        let listed = runtime.block_on(bucket.list("runs").collect::<Vec<_>>());
        let mut names = listed.into_iter().flatten().map(|object| object.name);
        names.find(|name| name.contains("/1-"))
    });
    let copy = runtime.block_on(bucket.put(&format!("{run}0"), "1"));
    copy.expect("the run of a copy");
    let restart = |node: &mut Node| {
        assert!(node.stop().success());
        node.again();
        until("the node", || node.at.ready().then_some(()));
    };
    cluster.nodes.iter_mut().for_each(restart);
    let (other, owner) = (&cluster.nodes[0], &cluster.nodes[1]);
    until("the finding", || {
        has(&other.ask(&["status"]).stdout, "copy of this cluster has").then_some(())
    });

    let [eve, bob] = [(owner, "eve"), (other, "bob")]
        .map(|(node, name)| runtime.block_on(connect(node, name, Carrier::Quic)));
    let (user, path) = (eve.user(), folder.path().join("a.png"));
    let face = image::RgbImage::new(40, 30);
    face.save(&path).expect("a picture");
    let picture = runtime.block_on(async {
        let (people, mut upload) = (eve.people(), Upload::open(&path).await.expect("a file"));
        people.set_picture(Some(&mut upload)).await.expect("set");
        let mut details = people.details(&[user]).await.expect("an answer");
        details.remove(&user).expect("eve").picture
    });
    report(&runtime, &bob, &Report::person(user, Spam));
    let decide = format!("/v1/cases/{}/0/decide", user.self_group());
    post(other, &decide, &json!({ "decision": "remove" }));

    for node in &cluster.nodes {
        let eve = runtime.block_on(connect(node, "eve", Carrier::Quic));
        let read = runtime.block_on(eve.people().download_picture(user, &picture));
        let code = read.err().and_then(|error| error.code());
        assert_eq!(code, Some(Code::NotFound));
    }
    let name = object_name(&ObjectId::from_slice(&picture).expect("an id"));
    runtime.block_on(bucket.get(&name)).expect("it is kept");
}

fn a_person_loses_their_name(runtime: &Runtime, node: &Node, reporter: &Client, author: &Client) {
    let user = author.user();
    report(runtime, reporter, &Report::person(user, Spam));
    let path = format!("/v1/cases/{}/0", user.self_group());
    for decision in ["remove", "disable"] {
        post(
            node,
            &format!("{path}/decide"),
            &json!({ "decision": decision }),
        );
    }
    let person = format!("/v1/people/{user}");
    page(node, &person, |shown| {
        shown["name"]
            .as_str()
            .is_some_and(|name| name.starts_with("User "))
    });
    page(node, &path, |case| case["author"]["disabled"] == true);
    post(node, &format!("{person}/erase"), &json!({}));
    let case = page(node, &path, |case| case["author"]["erased"] == true);
    assert_eq!(case["allowed"], json!(["dismiss"]));
}

fn reads_and_decisions_are_audited(node: &Node) {
    let audit = node.json(&["audit"]).to_string();
    assert!(
        audit.contains("case.decide") && audit.contains("case.read"),
        "{audit}"
    );
}

//! Messages that expire leave the devices, the HTTP API, the search and the disks of all nodes.

use std::assert_matches;
use std::fs;
use std::path::Path;
use std::time::Duration;

use folkmoot_client::{Carrier, Change, Client, Post, Search, Settings, SqliteStore, View};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::timeout;

use super::api::{App, answer, refused};
use super::backups::Backup;
use super::node::{Cluster, Node, Running, command, json, until};
use super::people::{self, builder, connect, make_group, runtime};
use super::recalls::is_on_disk;

/// Nothing in them repeats, so compression leaves them as they are. Searches keep them in one word.
const OLD: &str = "q7zt0vxkb3mwc9rfls5hypd1gnj8aue6";
const TIMED: &str = "h4wn8cya2sdk6jrb0mxe9tgv3ulp7fiq";
const HELD: &str = "z1kd5ubs9eqh3oxn7wca4vjy8tmg2rlf";
const FILE: &str = "m6fy2ipc8zrw0bhu4dse1xkt5qoa9nvg";
const FLAGS: [&str; 2] = ["--purge-every", "1"];
const SCOPES: &str = "users,groups,messages,moderation";

fn texts(view: &View) -> Vec<String> {
    view.messages()
        .filter_map(|message| message.text.clone())
        .collect()
}

/// Follows a view until it has these texts.
async fn shows(view: &mut View, wanted: &[&str]) {
    while texts(view) != wanted {
        let change: Result<Option<Change>, _> = timeout(Duration::from_mins(1), view.next()).await;
        assert_matches!(
            change,
            Ok(Some(_)),
            "{:?} instead of {wanted:?}",
            texts(view)
        );
    }
}

async fn listed(app: &App, group: &str) -> Vec<String> {
    let (status, page) = app.get(&format!("/v1/groups/{group}/messages")).await;
    assert_eq!(status, 200, "{page}");
    let entries = page["entries"].as_array().expect("entries").iter();
    let messages = entries.filter(|entry| entry["kind"] == "message");
    messages
        .map(|entry| entry["text"].as_str().expect("a text").to_owned())
        .collect()
}

async fn hits(client: &Client, word: &str) -> Option<usize> {
    let page = client.search_server(Search::new(word)).await.ok()?;
    Some(page.hits.len())
}

fn leaves(folder: &Path, secret: &str) {
    let what = format!("{} without {secret}", folder.display());
    until(&what, || (!is_on_disk(folder, secret)).then_some(()));
}

#[test]
fn expired_texts_leave_devices_api_search_and_disks_unless_a_hold_keeps_them() {
    let mut cluster = Cluster::start(&["eu", "us"], &FLAGS);
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    let (group, id) = make_group(eu, "lounge", "eu");
    let (case, case_id) = make_group(eu, "case", "eu");
    let app = App::new(us, "shop", SCOPES);
    let device = tempfile::tempdir().expect("a folder");
    let path = format!("/v1/groups/{id}");
    until("a shard with timers", || {
        eu.ask(&["hold", "add", "case-7", "--group", "case"])
            .status
            .success()
            .then_some(())
    });
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await;
        let store = SqliteStore::new(device.path().join("bob.db"));
        let bob = builder(us, "bob", Carrier::Quic)
            .store(store)
            .connect()
            .await
            .expect("a session");
        let cat = connect(us, "cat", Carrier::WebSocket).await;
        bob.group(group).join("bob").await.expect("an open group");
        cat.group(group).join("cat").await.expect("an open group");
        let mut view = bob.group(group).view().await.expect("a member");
        let (lounge, case) = (ann.group(group), ann.group(case));
        case.send(HELD).await.expect("said");
        let upload = app
            .request(Method::POST, &format!("{path}/files?name=a.txt"))
            .body(FILE);
        let (_, file) = answer(upload.header("content-type", "text/plain")).await;
        let old = json!({ "text": OLD, "files": [file["id"]] });
        assert_eq!(
            app.post(&format!("{path}/messages"), old).await.0,
            201,
            "{file}"
        );
        let timed = lounge.post_disappearing(Post::text(TIMED), Duration::from_secs(3));
        timed.await.expect("said");
        people::until("the text in the search", || async {
            hits(&cat, OLD).await.filter(|hits| *hits == 1)
        })
        .await;

        // The timer ends for the device that shows the message, and for the others.
        shows(&mut view, &[OLD]).await;
        people::until("a list without the timed text", || async {
            (listed(&app, &id).await == [OLD]).then_some(())
        })
        .await;
        assert!(is_on_disk(device.path(), OLD) && is_on_disk(&us.data, FILE));
        assert_eq!(cat.unread().await.expect("counts").groups.len(), 1);

        let second = || Settings::new().keep_for(Some(Duration::from_secs(1)));
        assert!(
            bob.group(group).set(second()).await.is_err(),
            "only the owner"
        );
        let too_long = app
            .patch(&path, json!({ "keep_seconds": 4_000_000_000_u32 }))
            .await;
        assert_eq!(refused(too_long), (400, "invalid".into()));
        case.set(second()).await.expect("the owner");
        assert_eq!(
            app.patch(&path, json!({ "keep_seconds": 1 })).await.1["keep_seconds"],
            1
        );
        shows(&mut view, &[]).await;
        for id in [&id, &case_id] {
            people::until("an empty list", || async {
                listed(&app, id).await.is_empty().then_some(())
            })
            .await;
        }
        people::until("nothing unread", || async {
            cat.unread().await.ok()?.groups.is_empty().then_some(())
        })
        .await;
        assert_eq!(hits(&cat, OLD).await, Some(0));
        assert_eq!(hits(&ann, HELD).await, Some(0));
        assert_eq!(
            texts(&cat.group(group).view().await.expect("a member")),
            [""; 0]
        );
        let list = cat.conversations().await.expect("a list");
        assert_eq!(list.list()[0].last, None);
        for secret in [OLD, TIMED] {
            leaves(device.path(), secret);
        }
    });
    for node in [eu, us] {
        for secret in [OLD, TIMED, FILE] {
            leaves(&node.data, secret);
        }
    }
    let log = eu.ask(&["log", &case_id]);
    assert!(
        String::from_utf8_lossy(&log.stdout).contains(HELD),
        "{log:?}"
    );
    assert_eq!(eu.json(&["retention"])["expired"]["held_groups"], 1);
    us.json(&["hold", "end", "case-7"]);
    leaves(&eu.data, HELD);
    for node in &mut cluster.nodes {
        assert!(node.stop().success());
        let mut verify = command();
        let verified = verify
            .args(["--json", "node", "verify", "--data"])
            .arg(&node.data)
            .output();
        assert_eq!(json(&verified.expect("it runs"))["opens"], true);
    }
}

fn bytes_in(folder: &Path) -> u64 {
    let size = |item: fs::DirEntry| match item.metadata() {
        Ok(about) if about.is_dir() => bytes_in(&item.path()),
        about => about.map_or(0, |about| about.len()),
    };
    fs::read_dir(folder).map_or(0, |items| items.flatten().map(size).sum())
}

#[test]
fn limits_of_the_operator_first_only_report_and_then_free_the_disk() {
    const MESSAGES: u64 = 100;
    const BYTES: usize = 60_000;
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(
        &folder.path().join("node"),
        &[&FLAGS[..], &["--search", "off"]].concat(),
        &[],
    );
    let (group, id) = make_group(&node, "archive", "");
    let (_, ended) = make_group(&node, "ended", "");
    let app = App::new(&node, "shop", SCOPES);
    let runtime = runtime();
    let ann = runtime.block_on(async {
        let ann = connect(&node, "ann", Carrier::Quic).await;
        let mut noise = blake3::Hasher::new().finalize_xof();
        for _ in 0..MESSAGES {
            let mut text = vec![0; BYTES];
            noise.fill(&mut text);
            let text: String = text
                .iter()
                .map(|byte| char::from(b'0' + byte % 64))
                .collect();
            ann.group(group).send(&text).await.expect("said");
        }
        assert_eq!(app.delete(&format!("/v1/groups/{ended}")).await.0, 204);
        ann
    });
    for wrong in [
        &["--keep", "soon"][..],
        &["--keep", "101y"],
        &["--keep", "1d", "--at-least", "2d"],
        &["--keep", "1d", "--enforce"],
    ] {
        assert!(
            !node.ask(&[&["retention"], wrong].concat()).status.success(),
            "{wrong:?}"
        );
    }
    assert!(!node.ask(&["hold", "end", "none"]).status.success());
    node.json(&["retention", "--keep", "1s", "--dissolved", "1s"]);
    until("a report with all messages", || {
        let expired = &node.json(&["retention"])["expired"];
        (expired["messages"] == MESSAGES && expired["dissolved_groups"] == 1).then_some(())
    });
    assert!(
        !runtime.block_on(listed(&app, &id)).is_empty(),
        "nothing is hidden or deleted yet"
    );
    let before = bytes_in(&node.data);

    let enforced = node.json(&["retention", "--enforce"]);
    assert_eq!(
        (&enforced["enforced"]["keep_seconds"], &enforced["proposed"]),
        (&json!(1), &Value::Null)
    );
    let freed = MESSAGES * BYTES as u64 * 8 / 10;
    until("a smaller data folder", || {
        (bytes_in(&node.data) + freed < before).then_some(())
    });
    runtime.block_on(people::until(
        "a list without the dissolved group",
        || async {
            let groups = ann.list_groups().await.ok()?;
            (groups.iter().filter(|group| group.listed).count() == 1).then_some(())
        },
    ));
    let audit = String::from_utf8(node.ask(&["audit"]).stdout).expect("UTF-8");
    assert!(
        audit.contains("retention.propose") && audit.contains("retention.enforce"),
        "{audit}"
    );
}

#[test]
fn a_restored_cluster_keeps_what_has_expired_until_it_goes_live() {
    let mut cluster = Cluster::start(&["eu"], &["--shards=1"]);
    let node = &mut cluster.nodes[0];
    let (group, id) = make_group(node, "lounge", "eu");
    until("a shard with holds", || {
        let added = node.ask(&["hold", "add", "all"]);
        added.status.success().then_some(())
    });
    runtime().block_on(async {
        let ann = connect(node, "ann", Carrier::Quic).await;
        let lounge = ann.group(group);
        lounge.send(OLD).await.expect("said");
        let second = Settings::new().keep_for(Some(Duration::from_secs(1)));
        lounge.set(second).await.expect("the owner");
    });
    let backup = Backup::begin(node);
    assert!(node.stop().success());

    json(&backup.restore("new", &[]));
    let new = backup.start("new", Running::anywhere(), &FLAGS);
    let has_text = || {
        let log = until("the log", || {
            Some(new.ask(&["log", &id])).filter(|log| log.status.success())
        });
        String::from_utf8_lossy(&log.stdout).contains(OLD)
    };
    new.json(&["hold", "end", "all"]);
    // The leader looks for expired entries once a second.
    std::thread::sleep(Duration::from_secs(3));
    assert!(has_text());
    new.json(&["restore", "--go-live", "--accept-loss"]);
    until("a log without the text", || (!has_text()).then_some(()));
}

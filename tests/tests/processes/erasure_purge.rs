//! An erased person leaves the files of all nodes, and no restore brings them back.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use folkmoot_client::{Carrier, GroupId, Post, Upload, UserId};
use serde_json::Value;

use super::backups::{Backup, moment};
use super::node::{Cluster, Node, Running, until};
use super::people::{self, connect, make_group, runtime};
use super::traces::{found_in, unique};

/// What the person leaves in rows and entries. Each stands for its [`unique`] text.
const STORED: [&str; 8] = [
    "sub", "nick", "new nick", "text", "edit", "draft", "status", "greeting",
];

/// Between two requests for a backup, each of which starts a program and a round on all nodes.
const BACKUP_PAUSE: Duration = Duration::from_millis(500);

fn status(node: &Node, user: &str) -> Value {
    let status = node.at.get(&format!("/v1/people/{user}/erasure"));
    status.unwrap_or_default()
}

/// Waits for the certificate of an erasure.
pub fn certificate(node: &Node, user: &str) -> Value {
    status_when(node, user, |status| status["state"] == "certified")["certificate"].take()
}

fn status_when(node: &Node, user: &str, is_reached: impl Fn(&Value) -> bool) -> Value {
    let mut last = Value::Null;
    until("the erasure", || {
        let now = status(node, user);
        if now != last {
            eprintln!("{now}");
            last = now.clone();
        }
        // A purge waits until the backup has the commands, which would take a minute.
        if now["state"] == "purging" {
            node.ask(&["backup", "now"]);
            std::thread::sleep(BACKUP_PAUSE);
        }
        is_reached(&now).then_some(now)
    })
}

/// The names of the texts that are in a data folder, each with its files.
fn traces(data: &Path) -> BTreeMap<&'static str, String> {
    let names = [&STORED[..], &["file"]].concat();
    let texts: Vec<String> = names.iter().map(|name| unique(name)).collect();
    let found = found_in(data, &texts.iter().map(String::as_str).collect::<Vec<_>>());
    let files = |name: &'static str| Some((name, format!("{:?}", found.get(&unique(name))?)));
    names.into_iter().filter_map(files).collect()
}

/// The person writes at `home`, and Bob reads it at `far`. Afterwards no client has the group open.
async fn live(home: &Node, far: &Node, id: GroupId) -> UserId {
    let person = connect(home, &unique("sub"), Carrier::Quic).await;
    let bob = connect(far, "bob", Carrier::Quic).await;
    let group = person.group(id);
    group.join(unique("nick")).await.expect("an open group");
    bob.group(id).join("Bob").await.expect("an open group");
    let greet = async || {
        person
            .people()
            .ask(bob.user(), unique("greeting"))
            .await
            .ok()
    };
    people::until("the greeting", greet).await;
    let set = person.people().set_status(unique("status")).await;
    set.expect("a status");
    let text = group.send(unique("text")).await.expect("said").seq;
    group.edit(text, &unique("edit")).await.expect("one's own");
    bob.group(id).send("stays").await.expect("said");
    let renamed = group.rename(unique("nick"), unique("new nick")).await;
    renamed.expect("renamed");

    let source = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&source, unique("file")).expect("written");
    let upload = async || {
        let mut upload = Upload::open(source.path()).await.expect("a file");
        group.upload(&mut upload).await.expect("uploaded")
    };
    let (file, _never_sent) = (upload().await, upload().await);
    let post = Post::text("look").attach(file.clone());
    group.post(post).await.expect("said");
    let _view = bob.group(id).view().await.expect("a member");
    let download = async || bob.group(id).download(&file.object).await.ok();
    let download = people::until("the file", download).await;
    download.bytes().await.expect("the file");

    let mistake = group.send("oops").await.expect("said").seq;
    group.set_draft(unique("draft"));
    let has_draft = async || traces(&home.data).remove("draft");
    people::until("the draft", has_draft).await;
    // The purge after this recall moves everything into compressed files.
    group.recall(mistake).await.expect("one's own");
    bob.close().await;
    person.user()
}

/// Bob can verify the whole log, and sees nothing of the person.
async fn check_history(node: &Node, group: GroupId, erased: UserId) {
    let bob = connect(node, "bob", Carrier::Quic).await;
    let view = bob.group(group).view().await.expect("a member");
    let texts: Vec<_> = view.messages().filter_map(|it| it.text.clone()).collect();
    assert_eq!(texts, ["stays"]);
    let theirs = view.messages().filter(|it| it.sender() == Some(erased));
    let nicks: Vec<&str> = theirs.map(|message| message.nick()).collect();
    assert!(nicks.len() >= 5 && nicks.concat().is_empty(), "{nicks:?}");
    // A token from the second of the erasure creates no user.
    let sign_in = async || {
        let client = people::builder(node, &unique("sub"), Carrier::Quic);
        client.connect().await.ok()
    };
    let again = people::until("a new user", sign_in).await;
    assert_ne!(again.user(), erased);
}

/// A restore to a time after the certificate writes the person's rows, and then deletes them.
fn check_replayed_erasure(backup: &Backup, at: &str, user: &str) {
    let restored = backup.restore("later", &[at]);
    assert!(restored.status.success(), "{restored:?}");
    let node = backup.start("later", Running::anywhere(), &[]);
    assert_eq!(status(&node, user)["state"], "certified");
    until("a restored store without the person", || {
        let found = traces(&node.data);
        (!STORED.iter().any(|it| found.contains_key(it))).then_some(())
    });
}

#[test]
fn an_erased_person_leaves_all_files_and_no_restore_brings_them_back() {
    let flags = ["--shards=1", "--voters=1", "--purge-every=1"];
    let mut cluster = Cluster::start(&["eu", "us"], &flags);
    let [eu, us] = &mut cluster.nodes[..] else {
        panic!("two nodes");
    };
    let (runtime, (group, group_id)) = (runtime(), make_group(eu, "lounge", "eu"));
    let user = runtime.block_on(live(eu, us, group));
    let id = user.to_string();
    until("every text in a compressed file", || {
        let found = traces(&eu.data);
        let is_in_table = |name| found.get(name).is_some_and(|files| files.contains(".sst"));
        STORED.iter().all(is_in_table).then_some(())
    });
    until("the copies in the other region", || {
        let found = traces(&us.data);
        let copied = ["text", "nick", "greeting", "file"];
        copied.iter().all(|it| found.contains_key(it)).then_some(())
    });
    let backup = Backup::begin(eu);
    let before = moment();
    // Otherwise the gap that the restart below may leave can include this moment.
    eu.json(&["backup", "now"]);

    eu.json(&["user", "erase", &id, "--yes"]);
    // A node that is away keeps the certificate open. None can purge before `backup now`.
    until("the end of the sweep", || {
        (status(eu, &id)["state"] == "purging").then_some(())
    });
    us.kill();
    let open = eu.json(&["user", "erase", &id, "--status"]);
    assert_eq!(open["state"], "purging");
    assert!(open["nodes"]["2"]["detail"].is_string() && open["nodes"]["2"]["purged_ms"].is_null());
    us.again();

    let certified = certificate(eu, &id);
    let nodes = certified["purged_ms"].as_object().expect("nodes");
    assert_eq!(Vec::from_iter(nodes.keys()), ["1", "2"]);
    assert_eq!(certified["noted_in_backup"], true);
    for node in [&eu, &us] {
        assert_eq!(traces(&node.data), BTreeMap::new());
        assert!(!node.log().contains(&unique("sub")));
    }
    let by_name = eu
        .at
        .get(&format!("/v1/audit?target=sub:{}", unique("sub")));
    assert_eq!(
        by_name.expect("a page")["entries"][0]["action"],
        "person.token"
    );
    // The purge right after the restart may have left a gap, which ends with the next state.
    eu.json(&["backup", "now"]);
    let after = moment();
    eu.json(&["backup", "now"]);
    // The new home verifies the blank entries too.
    eu.json(&["group", "rehome", &group_id, "us"]);
    runtime.block_on(check_history(us, group, user));
    drop(cluster);
    check_replayed_erasure(&backup, &after, &id);

    let restored = backup.restore("new", &[&before]);
    assert!(restored.status.success(), "{restored:?}");
    assert!(traces(&backup.data("new")).contains_key("text"));
    let node = backup.start("new", Running::anywhere(), &[]);
    assert_eq!(status(&node, &id)["state"], "purging");
    node.json(&["restore", "--go-live", "--accept-loss"]);
    certificate(&node, &id);
    assert_eq!(traces(&node.data), BTreeMap::new());
    runtime.block_on(check_history(&node, group, user));
}

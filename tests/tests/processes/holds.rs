//! A legal hold keeps what is recalled or expires, and delays an erasure.

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use folkmoot_client::{Carrier, Post, Settings, Upload};
use serde_json::Value;

use super::api::App;
use super::erasure_purge::certificate;
use super::node::{Cluster, Node, until};
use super::packs::{messages, unzip};
use super::people::{self, connect, make_group, runtime};
use super::traces::found_in;

/// The name and `sub` of the held person, and what they write.
const PERSON: &str = "w3jq8zk1vd6nx0rb";
const FIRST: &str = "c5ty9mfe2ua7hs4g";
const EDITED: &str = "l0ob6xi3pw8qk2dz";
const FILE: &str = "r7gn1va4yc9je5tm";
const TIMED: &str = "u2sh8bl5fo0zw6xp";
const EXPIRED: &str = "e9dk4qr7im3cy1nv";
const REMOVED: &str = "a6pz0wt8gx5lb2fj";
/// Recalled in a group that only the first hold covers.
const UNRELATED: &str = "k8vc3hn6so1yd4ue";

/// The texts in the export of a hold, each with whether it was recalled, and the files.
fn export(node: &Node, hold: &str) -> (BTreeMap<String, bool>, Vec<String>) {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("hold.zip");
    node.json(&["hold", "export", hold, file.to_str().expect("a path")]);
    let (mut texts, mut files) = (BTreeMap::new(), Vec::new());
    for (path, bytes) in unzip(&fs::read(file).expect("a pack")) {
        let content = String::from_utf8(bytes).expect("a text");
        if path.ends_with("messages.jsonl") {
            for line in content.lines() {
                let message: Value = serde_json::from_str(line).expect("JSON");
                let text = message["text"].as_str().expect("a text").to_owned();
                assert_eq!(
                    texts.insert(text, message["recalled"] == true),
                    None,
                    "{line} twice"
                );
            }
        } else if path.starts_with("files/") {
            files.push(content);
        }
    }
    (texts, files)
}

fn leave_all_disks(cluster: &Cluster, texts: &[&str]) {
    for node in &cluster.nodes {
        let what = format!("{} without {texts:?}", node.data.display());
        until(&what, || {
            found_in(&node.data, texts).is_empty().then_some(())
        });
    }
}

#[test]
fn a_hold_keeps_what_a_person_deletes_until_it_ends() {
    let cluster = Cluster::start(&["eu", "us"], &["--purge-every", "1"]);
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    let (lounge, lounge_id) = make_group(eu, "lounge", "eu");
    let (former, former_id) = make_group(eu, "former", "us");
    let (other, _) = make_group(eu, "other", "eu");
    let app = App::new(us, "shop", "users,groups,messages,moderation");
    until("a cluster with today's rules", || {
        let added = eu.json(&[
            "hold", "add", "first", "--group", "lounge", "--group", "other",
        ]);
        (added["keeps_recalled"] == true).then_some(())
    });
    let user = runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await;
        let held = connect(us, PERSON, Carrier::Quic).await;
        let here = held.group(lounge);
        here.join(PERSON).await.expect("an open group");
        let plan = tempfile::NamedTempFile::new().expect("a file");
        fs::write(&plan, FILE).expect("a text");
        let mut upload = Upload::open(&plan).await.expect("a file");
        let file = here.upload(&mut upload).await.expect("uploaded");
        let seq = here
            .post(Post::text(FIRST).attach(file))
            .await
            .expect("said")
            .seq;
        here.edit(seq, EDITED).await.expect("edited");
        here.recall(seq).await.expect("recalled");
        let seq = ann.group(other).send(UNRELATED).await.expect("said").seq;
        ann.group(other).recall(seq).await.expect("recalled");
        let left = held.group(former);
        left.join(PERSON).await.expect("an open group");
        left.send(EXPIRED).await.expect("said");
        left.leave().await.expect("left");

        // The hold of the person replaces the first one, and takes over its copies.
        assert!(
            !eu.ask(&["hold", "add", "case", "--user", "nobody"])
                .status
                .success()
        );
        for node in [eu, us] {
            node.json(&["hold", "add", "case", "--user", &format!("sub:{PERSON}")]);
        }
        eu.json(&["hold", "end", "first"]);
        let second = Duration::from_secs(1);
        ann.group(former)
            .set(Settings::new().keep_for(Some(second)))
            .await
            .expect("the owner");
        let direct = held.open_direct(ann.user()).await.expect("a direct chat");
        direct
            .post_disappearing(Post::text(TIMED), second)
            .await
            .expect("said");
        let seq = ann
            .group(direct.id())
            .send("answer")
            .await
            .expect("said")
            .seq;
        ann.group(direct.id()).recall(seq).await.expect("recalled");
        let seq = here.send(REMOVED).await.expect("said").seq;
        assert_eq!(
            app.delete(&format!("/v1/groups/{lounge_id}/messages/{seq}"))
                .await
                .0,
            204
        );

        let user = held.user().to_string();
        assert_eq!(app.delete(&format!("/v1/users/{user}")).await.0, 200);
        for id in [&lounge_id, &former_id] {
            people::until("a group without texts", || async {
                let shown = Value::from(messages(&app, id).await).to_string();
                [FIRST, EDITED, REMOVED, EXPIRED]
                    .iter()
                    .all(|text| !shown.contains(text))
                    .then_some(())
            })
            .await;
        }
        user
    });
    leave_all_disks(&cluster, &[UNRELATED]);
    let kept = [
        (FIRST, true),
        (EDITED, true),
        (REMOVED, true),
        ("answer", true),
        (TIMED, false),
        (EXPIRED, false),
    ];
    let kept = (
        kept.map(|(text, recalled)| (text.to_owned(), recalled))
            .into(),
        vec![FILE.to_owned()],
    );
    assert_eq!(export(us, "case"), kept);
    eu.json(&["hold", "add", "all"]);
    assert_eq!(export(eu, "all"), kept);
    let sweep = || {
        eu.at
            .get(&format!("/v1/people/{user}/sweep"))
            .map(|answer| answer["sweep"].clone())
    };
    until("an erasure that waits", || {
        sweep().filter(|sweep| sweep["waits_for"] == "hold")
    });

    // A hold that remains neither hastens nor stops the certificate.
    eu.json(&["hold", "add", "unrelated", "--group", "other"]);
    eu.json(&["hold", "end", "all"]);
    eu.json(&["hold", "end", "case"]);
    certificate(eu, &user);
    for node in &cluster.nodes {
        let copied = found_in(&node.data, &[FIRST, EDITED, REMOVED]);
        assert_eq!(copied, BTreeMap::new());
    }
    leave_all_disks(&cluster, &[PERSON, FILE, TIMED, EXPIRED]);
}

#[test]
fn a_hold_covers_a_left_group_before_the_list_of_its_person_knows() {
    let mut cluster = Cluster::start(&["eu", "us"], &[]);
    let [eu, us] = &mut cluster.nodes[..] else {
        panic!("two nodes");
    };
    let (former, _) = make_group(eu, "former", "eu");
    make_group(eu, "other", "eu");
    until("a cluster with today's rules", || {
        let added = eu.json(&["hold", "add", "first", "--group", "other"]);
        (added["keeps_recalled"] == true).then_some(())
    });
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await;
        let held = connect(us, PERSON, Carrier::Quic).await;
        let user = held.user();
        assert_ne!(user.self_group().region(), former.region());
        // Only somebody with a role can be named while their home is down.
        eu.json(&["role", "set", &user.to_string(), "moderator"]);
        let group = held.group(former);
        group.join(PERSON).await.expect("an open group");
        let seq = ann.group(former).send(FIRST).await.expect("said").seq;

        us.kill();
        ann.group(former).remove(user).await.expect("the owner");
        until("a deleted member row", || {
            let rows = eu.at.metric("folkmoot_tombstones_total", &["collected"]);
            rows.filter(|rows| *rows > 0.0)
        });
        let added = eu.ask(&["hold", "add", "case", "--user", &user.to_string()]);
        let error = String::from_utf8_lossy(&added.stderr);
        for gap in ["these shards have not confirmed", "may also lack groups"] {
            assert!(error.contains(gap), "{added:?}");
        }
        ann.group(former).recall(seq).await.expect("recalled");
    });
    us.again();
    until("a complete hold", || {
        let added = eu.ask(&["hold", "add", "case", "--user", &format!("sub:{PERSON}")]);
        added.status.success().then_some(())
    });
    assert_eq!(export(eu, "case").0, [(FIRST.to_owned(), true)].into());
}

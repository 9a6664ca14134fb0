//! Changed bytes on a disk: the node refuses them, sets them aside, and fetches the
//! data again.

use std::fs;
use std::path::{Path, PathBuf};

use bytes::Bytes;
use folkmoot_client::Carrier;
use folkmoot_storage::{Batch, RocksOptions, RocksStore, Store, Table, keys, log, value};
use folkmoot_wire::GroupId;
use serde_json::Value;

use super::super::log::{entries, said_in};
use super::super::node::{Node, json, until};
use super::super::people::{connect, make_group, runtime};
use super::{Talk, beside, copy, failed, offline};

/// The files of tables in a data folder.
fn tables(data: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(data.join("db/data")).expect("the store");
    let mut files: Vec<PathBuf> = files.map(|file| file.expect("a file").path()).collect();
    files.retain(|path| path.extension().is_some_and(|e| e == "sst"));
    files.sort();
    files
}

/// Changes the last byte, which is part of the file's signature.
fn flip(path: &Path) {
    let mut bytes = fs::read(path).expect("a file");
    *bytes.last_mut().expect("not empty") ^= 0x40;
    fs::write(path, bytes).expect("written");
}

/// Each fault hits another node, so that the end verifies both repairs.
#[test]
fn voters_with_changed_bytes_or_an_outdated_journal_are_repaired() {
    let mut talk = Talk::begin();
    changed_bytes_are_refused_set_aside_and_fetched_again(&mut talk);
    a_voter_with_an_outdated_journal_starts_only_after_a_repair(&mut talk);
    talk.end();
}

fn changed_bytes_are_refused_set_aside_and_fetched_again(talk: &mut Talk) {
    talk.say("said before", 20);
    talk.all_hold_the_same();
    // After a start, the data of the store's log is in tables.
    assert!(talk.cluster.nodes[2].stop().success());
    talk.cluster.nodes[2].again();
    until("it is ready", || {
        talk.cluster.nodes[2].at.ready().then_some(())
    });
    assert!(talk.cluster.nodes[2].stop().success());
    let data = talk.cluster.nodes[2].data.clone();
    let path = data.to_string_lossy().into_owned();
    flip(&tables(&data)[0]);

    let said = talk.cluster.nodes[2].refuses();
    assert!(said.contains("the store is damaged"), "{said}");
    assert!(said.contains("folkmoot node repair"), "{said}");
    let said = failed(&offline(&["node", "verify", "--data", &path]));
    assert!(said.contains("node repair --data"), "{said}");
    let repaired = json(&offline(&["node", "repair", "--data", &path]));
    let aside = repaired["aside"].as_str().expect("a path");
    assert!(!tables(&data).iter().any(|table| table.starts_with(aside)));
    assert!(Path::new(aside).join("data").exists());
    talk.say("said meanwhile", 5);
    talk.cluster.nodes[2].again();
    until("it is ready", || {
        talk.cluster.nodes[2].at.ready().then_some(())
    });
    talk.say("said afterwards", 5);
}

fn a_voter_with_an_outdated_journal_starts_only_after_a_repair(talk: &mut Talk) {
    talk.say("said before", 5);
    let data = talk.cluster.nodes[1].data.clone();
    let (journal, old) = (data.join("db/journal"), beside(&data, "journal"));
    copy(&journal, &old);
    talk.say("forgotten by one", 5);
    talk.all_hold_the_same();
    assert!(talk.cluster.nodes[1].stop().success());
    fs::remove_dir_all(&journal).expect("removed");
    fs::rename(&old, &journal).expect("moved");

    let path = data.to_string_lossy().into_owned();
    let verified = failed(&offline(&["node", "verify", "--data", &path]));
    for said in [talk.cluster.nodes[1].refuses(), verified] {
        assert!(said.contains("older than the rest of the store"), "{said}");
        assert!(said.contains("folkmoot node repair"), "{said}");
    }
    // The other voters have everything, so no loss has to be accepted.
    let repaired = json(&offline(&["node", "repair", "--data", &path]));
    assert!(repaired["aside"].is_string(), "{repaired}");
    talk.say("said meanwhile", 5);
    let node = &mut talk.cluster.nodes[1];
    node.again();
    until("it is ready", || node.at.ready().then_some(()));
    until("it has asked the other voters", || {
        node.log().contains("received the promises").then_some(())
    });
    talk.say("said afterwards", 5);
}

#[test]
fn a_single_node_with_a_damaged_journal_keeps_its_state() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = folder.path().join("alone");
    let path = data.to_string_lossy().into_owned();
    let mut node = Node::start(&data, &[], &[]);
    let (id, group) = make_group(&node, "lounge", "local");
    let say = |node: &mut Node, text: &str| {
        until("it is ready", || node.at.ready().then_some(()));
        runtime().block_on(async {
            let ann = connect(node, "ann", Carrier::Quic).await;
            ann.group(id).send(text).await.expect("sent");
            ann.close().await;
        });
        assert!(node.stop().success());
    };
    say(&mut node, "in the first term");
    node.again();
    say(&mut node, "in the second term");
    flip(&data.join(format!("db/journal/{:020}", 0)));

    let said = node.refuses();
    assert!(said.contains("the store is damaged"), "{said}");
    let repair = ["node", "repair", "--data", &path];
    let said = failed(&offline(&repair));
    assert!(said.contains("--accept-loss"), "{said}");
    json(&offline(&[&repair[..], &["--accept-loss"]].concat()));
    node.again();
    say(&mut node, "after the repair");
    assert_eq!(said_in(&entries(&node.offline(&group))).len(), 3);
    let verified = json(&offline(&["node", "verify", "--data", &path]));
    assert!(verified["repair"].is_null(), "{verified}");
}

/// Changes the fourth entry of a group, including all checksums.
fn change_entry(data: &Path, group: &GroupId) {
    let store = RocksStore::open(data.join("db"), &RocksOptions::default()).expect("opened");
    let entry = log::read_entry(&store, group, 4).expect("read");
    let mut entry = entry.expect("it is there");
    entry.body = Bytes::from_static(b"something else");
    let mut batch = Batch::new();
    let key = keys::log::key(group, 4);
    batch.put(Table::Log, key, value::encode_value(&entry));
    store.write(batch).expect("written");
    store.close().expect("closed");
}

#[test]
fn unique_data_is_set_aside_only_if_the_loss_is_accepted() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = folder.path().join("alone");
    let path = data.to_string_lossy().into_owned();
    let mut node = Node::start(&data, &[], &[]);
    until("it is ready", || node.at.ready().then_some(()));
    let (id, group) = make_group(&node, "lounge", "local");
    let runtime = runtime();
    let client = runtime.block_on(connect(&node, "ann", Carrier::Quic));
    let lounge = client.group(id);
    for n in 0..5 {
        let sent = lounge.send(format!("said {n}"));
        runtime.block_on(sent).expect("sent");
    }
    assert!(node.stop().success());
    change_entry(&data, &id);

    let repair = ["node", "repair", "--data", &path];
    let said = failed(&offline(&repair));
    assert!(said.contains("this node is its only voter"), "{said}");
    assert!(said.contains("--accept-loss"), "{said}");
    assert!(!node.offline(&group).is_empty(), "nothing was changed");
    let accepted = json(&offline(&[&repair[..], &["--accept-loss"]].concat()));
    assert!(accepted["aside"].is_string(), "{accepted}");
    let said = json(&offline(&["node", "verify", "--data", &path]));
    assert_eq!(said["opens"], true);
    node.again();
    until("it is ready", || node.at.ready().then_some(()));
    let shown = node.ask(&["group", "show", &group]);
    assert!(!shown.status.success(), "the group was lost");
    assert!(node.stop().success());
}

pub(super) fn a_changed_entry_is_reported_and_its_shard_fetched_again(talk: &mut Talk) {
    talk.say("said before", 10);
    talk.all_hold_the_same();
    assert!(talk.cluster.nodes[2].stop().success());
    let data = talk.cluster.nodes[2].data.clone();
    let path = data.to_string_lossy().into_owned();
    change_entry(&data, &talk.id);
    let verified = offline(&["node", "verify", "--data", &path]);
    let said = failed(&verified);
    assert!(said.contains("node repair --data"), "{said}");
    let found: Value = serde_json::from_slice(&verified.stdout).expect("JSON");
    let shards = found["shards"].as_array().expect("a list");
    let wrong: Vec<_> = shards.iter().filter(|shard| shard["wrong"] != 0).collect();
    assert_eq!(wrong.len(), 1, "{found}");
    let problem = wrong[0]["problems"][0].as_str().expect("a problem");
    assert!(
        problem.contains(&talk.group) && problem.contains('4'),
        "{problem}"
    );

    let repaired = json(&offline(&["node", "repair", "--data", &path]));
    assert_eq!(repaired["shards"][0], wrong[0]["shard"]);
    let again = json(&offline(&["node", "repair", "--data", &path]));
    assert!(again["aside"].is_null(), "{again}");
    talk.say("said meanwhile", 5);
    talk.cluster.nodes[2].again();
    until("it is ready", || {
        talk.cluster.nodes[2].at.ready().then_some(())
    });
    talk.say("said afterwards", 5);
    talk.all_hold_the_same();

    // Only the founder creates a cluster, and only once.
    let founder = &mut talk.cluster.nodes[0];
    assert!(founder.stop().success());
    let kept = beside(&founder.data, "kept");
    copy(&founder.data, &kept);
    fs::remove_dir_all(founder.data.join("db")).expect("removed");
    let said = founder.refuses();
    assert!(said.contains("has already created its cluster"), "{said}");
    fs::remove_dir_all(&founder.data).expect("removed");
    fs::rename(&kept, &founder.data).expect("moved");
    founder.again();
    until("it is ready", || {
        talk.cluster.nodes[0].at.ready().then_some(())
    });
}

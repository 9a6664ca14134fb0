//! Data folders that were restored to an older state, or copied.

mod damage;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use folkmoot_client::{Carrier, Client};
use folkmoot_wire::GroupId;
use serde_json::Value;

use super::log::{check_one_log, said_in};
use super::node::{Cluster, Node, command, json, until};
use super::people::{connect, make_group, runtime};

const FLAGS: [&str; 6] = ["--shards", "2", "--voters", "3", "--follow", "full"];

pub fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("a folder");
    let items = fs::read_dir(from).expect("a folder");
    let mut items: Vec<_> = items.map(|item| item.expect("an item")).collect();
    // `data` before `journal`: the journal of a running node must not be the older copy.
    items.sort_by_key(fs::DirEntry::file_name);
    for item in items {
        let target = to.join(item.file_name());
        if item.file_type().expect("a type").is_dir() {
            copy(&item.path(), &target);
        } else if let Err(error) = fs::copy(item.path(), target) {
            // An open store removes files that it no longer needs.
            assert_eq!(error.kind(), std::io::ErrorKind::NotFound);
        }
    }
}

pub fn beside(data: &Path, what: &str) -> PathBuf {
    data.with_extension(what)
}

/// Three voters, a group, and a user who sends messages.
struct Talk {
    cluster: Cluster,
    runtime: tokio::runtime::Runtime,
    client: Client,
    id: GroupId,
    group: String,
    said: Vec<String>,
}

impl Talk {
    fn begin() -> Self {
        let cluster = Cluster::start(&["eu", "eu", "eu"], &FLAGS);
        for node in &cluster.nodes {
            until("the shards", || {
                let shards = node.at.get("/v1/shards")?;
                (shards["shards"].as_array()?.len() == 2).then_some(())
            });
        }
        let (id, group) = make_group(&cluster.nodes[0], "lounge", "eu");
        let runtime = runtime();
        let client = runtime.block_on(connect(&cluster.nodes[0], "ann", Carrier::Quic));
        Self {
            cluster,
            runtime,
            client,
            id,
            group,
            said: Vec::new(),
        }
    }

    fn say(&mut self, what: &str, times: u32) {
        let group = self.client.group(self.id);
        for n in 0..times {
            let text = format!("{what} {n}");
            let sent = group.send(text.clone());
            self.runtime.block_on(sent).expect("sent");
            self.said.push(text);
        }
    }

    fn head(&self, at: usize) -> Option<Value> {
        let path = format!("/v1/groups/{}?node={}", self.group, at + 1);
        let shown = self.cluster.nodes[at].at.get(&path)?;
        Some(Value::from(vec![
            shown["seq"].clone(),
            shown["chain"].clone(),
            shown["rows_digest"].clone(),
        ]))
    }

    fn all_hold_the_same(&self) {
        until("all three to hold the same", || {
            let heads: Vec<_> = (0..3).map(|at| self.head(at)).collect();
            (heads[0].is_some() && heads.windows(2).all(|pair| pair[0] == pair[1])).then_some(())
        });
    }

    /// Stops all nodes and compares their data with the sent messages.
    fn end(mut self) {
        self.all_hold_the_same();
        self.runtime.block_on(async {
            let closed = self.client.close();
            let _ = tokio::time::timeout(std::time::Duration::from_secs(5), closed).await;
        });
        for node in &mut self.cluster.nodes {
            assert!(node.stop().success(), "{}", node.log());
            let data = node.data.to_string_lossy().into_owned();
            let verified = offline(&["node", "verify", "--data", &data]);
            let found = json(&verified);
            let shards = found["shards"].as_array().expect("a list");
            assert_eq!(shards.len(), 3);
            let entries: u64 = shards.iter().filter_map(|s| s["entries"].as_u64()).sum();
            assert!(entries as usize >= self.said.len(), "{found}");
        }
        let nodes = &self.cluster.nodes;
        let copies: Vec<String> = nodes.iter().map(|n| n.offline(&self.group)).collect();
        let said = said_in(&check_one_log(&copies));
        let said: Vec<String> = said.into_iter().map(|said| said.2).collect();
        assert_eq!(said, self.said);
    }
}

fn offline(args: &[&str]) -> std::process::Output {
    let output = command().arg("--json").args(args).output();
    output.expect("the command runs")
}

fn failed(output: &std::process::Output) -> String {
    assert!(!output.status.success());
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// Shards that a node leads according to itself, because other nodes may have old
/// information.
fn led_by(node: &Node) -> BTreeSet<u64> {
    let me = node
        .at
        .get("/v1/status")
        .map(|status| status["node"].clone());
    let shards = node.at.get("/v1/shards");
    let shards = shards
        .as_ref()
        .and_then(|shards| shards["shards"].as_array());
    let led = shards.into_iter().flatten();
    // Without a replica on this node, the leader is only a rumour, and there is no
    // term.
    led.filter(|shard| Some(&shard["leader"]) == me.as_ref() && shard["term"] != 0)
        .filter_map(|shard| shard["shard"].as_u64())
        .collect()
}

fn troubles(node: &Node) -> String {
    let status = node.at.get("/v1/status");
    status.map_or_else(String::new, |status| status["waits_to_vote"].to_string())
}

/// Restores a copy of node 3's folder after more messages were sent. `live`: the copy
/// was made while the node ran. Then it contains the node's last start, and only the
/// entries that the others remember show that it is old.
fn put_back(live: bool) {
    let mut talk = Talk::begin();
    talk.say("before the copy", 5);
    talk.all_hold_the_same();
    let data = talk.cluster.nodes[2].data.clone();
    let (old, later) = (beside(&data, "old"), beside(&data, "later"));
    if !live {
        assert!(talk.cluster.nodes[2].stop().success());
    }
    copy(&data, &old);
    if !live {
        talk.cluster.nodes[2].again();
    }
    talk.say("after the copy", 20);
    talk.all_hold_the_same();
    talk.cluster.nodes[2].kill();

    fs::rename(&data, &later).expect("moved");
    fs::rename(&old, &data).expect("moved");
    // One of the two nodes whose answer is needed.
    talk.cluster.nodes[1].kill();
    talk.cluster.nodes[2].again();
    until("it says so", || {
        let said = troubles(&talk.cluster.nodes[2]);
        (said.contains("older than what this node had") && said.contains("waiting for node 2"))
            .then_some(())
    });
    assert!(!talk.cluster.nodes[2].at.ready());
    // With this node, and without the one that it waits for, there is no majority.
    for _ in 0..20 {
        assert_eq!(led_by(&talk.cluster.nodes[2]), BTreeSet::new());
        std::thread::sleep(std::time::Duration::from_millis(200));
    }
    talk.cluster.nodes[1].again();
    until("it has caught up", || {
        let led = led_by(&talk.cluster.nodes[2]);
        let said = troubles(&talk.cluster.nodes[2]);
        for shard in led {
            assert!(
                !said.contains(&format!("shard {shard} ")),
                "it leads: {said}"
            );
        }
        (said == "[]" && talk.cluster.nodes[2].at.ready()).then_some(())
    });
    talk.say("after it is back", 5);
    until("it says that it has", || {
        let log = talk.cluster.nodes[2].log();
        let said = ["the data folder is older", "the replica has caught up"];
        said.iter().all(|said| log.contains(said)).then_some(())
    });
    // After one more restart it behaves like any other node.
    assert!(talk.cluster.nodes[2].stop().success());
    talk.cluster.nodes[2].again();
    until("it is ready", || {
        talk.cluster.nodes[2].at.ready().then_some(())
    });
    talk.end();
}

#[test]
fn a_restored_folder_is_detected_and_votes_only_after_catching_up() {
    put_back(false);
}

/// Each fault hits another node, so that the end verifies all repairs.
#[test]
fn voters_with_a_copied_folder_or_a_changed_entry_are_repaired() {
    let mut talk = Talk::begin();
    of_two_processes_on_one_copied_folder_the_earlier_stops(&mut talk);
    damage::a_changed_entry_is_reported_and_its_shard_fetched_again(&mut talk);
    talk.end();
}

fn of_two_processes_on_one_copied_folder_the_earlier_stops(talk: &mut Talk) {
    talk.say("said before", 3);
    talk.all_hold_the_same();
    assert!(talk.cluster.nodes[1].stop().success());
    let data = talk.cluster.nodes[1].data.clone();
    // It also has its own log.
    let copied = data.with_file_name("twin");
    copy(&data, &copied);
    talk.cluster.nodes[1].again();
    until("it is ready", || {
        talk.cluster.nodes[1].at.ready().then_some(())
    });
    let flags = [&["--region", "eu", "--swim", "lan"], &FLAGS[..]].concat();
    let mut twin = Node::start(&copied, &flags, &[]);
    let ended = talk.cluster.nodes[1].ended();
    assert!(!ended.success());
    let log = talk.cluster.nodes[1].log();
    assert!(
        log.contains("another process has started as node 2"),
        "{log}"
    );
    until("the other has caught up", || twin.at.ready().then_some(()));
    assert!(twin.stop().success(), "{}", twin.log());
    // It refuses to start until an operator confirms that the other process is gone;
    // its folder then lacks a start.
    let said = talk.cluster.nodes[1].refuses();
    assert!(said.contains("Join this machine as a new node"), "{said}");
    let path = data.to_string_lossy().into_owned();
    let done = json(&offline(&["node", "repair", "--data", &path]));
    assert!(
        done["done"]
            .as_str()
            .expect("a text")
            .contains("may start again")
    );
    talk.say("said meanwhile", 3);
    talk.cluster.nodes[1] = Node::start(&data, &flags, &[]);
    until("it is ready", || {
        talk.cluster.nodes[1].at.ready().then_some(())
    });
}

mod full_size {
    use super::*;

    #[test]
    fn a_restored_live_copy_is_detected_by_the_entries_that_it_lacks() {
        put_back(true);
    }

    /// Neither node can have lost a promise for a shard that did not exist when it was restored.
    #[test]
    fn a_split_ends_after_two_nodes_were_restored_one_after_the_other() {
        let mut talk = Talk::begin();
        for at in [2, 1] {
            let node = &mut talk.cluster.nodes[at];
            let old = beside(&node.data, "old");
            assert!(node.stop().success());
            copy(&node.data, &old);
            node.again();
            until("it is ready", || node.at.ready().then_some(()));
            assert!(node.stop().success());
            fs::remove_dir_all(&node.data).expect("removed");
            fs::rename(&old, &node.data).expect("moved");
            node.again();
            until("it has caught up", || {
                (node.log().contains("the data folder is older") && node.at.ready()).then_some(())
            });
        }
        let split = talk.cluster.nodes[0].json(&["shard", "split", "1"]);
        for node in &talk.cluster.nodes {
            until("a leader of the new shard", || {
                let shards = node.at.get("/v1/shards")?;
                let mut shards = shards["shards"].as_array()?.iter();
                let new = shards.find(|shard| shard["shard"] == split["new_shard"])?;
                (new["term"] != 0 && new["leader"] != 0 && node.at.ready()).then_some(())
            });
        }
        talk.say("after the split", 3);
    }
}

//! Nodes that die, drain and leave: others vote in their place, and no message is lost.

use std::collections::BTreeSet;

use folkmoot_client::Carrier;
use serde_json::Value;

use super::log::{check_one_log, said_in};
use super::node::{Cluster, Node, Running, until};
use super::people::{connect, make_group, runtime};

const NAMES: [&str; 4] = ["2", "chat", "chat", "spare"];

/// The voters of each shard, when no change is under way.
fn settled(node: &Node) -> Option<Vec<BTreeSet<u64>>> {
    let shards = node.at.get("/v1/shards")?;
    let mut voters = Vec::new();
    for shard in shards["shards"].as_array()? {
        if !shard["next"].as_array()?.is_empty() {
            return None;
        }
        let of_shard = shard["voters"].as_array()?.iter();
        voters.push(of_shard.filter_map(Value::as_u64).collect());
    }
    Some(voters)
}

/// Waits until `judge` accepts the voters.
fn placed(node: &Node, what: &str, judge: impl Fn(&[BTreeSet<u64>]) -> bool) {
    until(what, || {
        settled(node).filter(|voters| judge(voters)).map(|_| ())
    });
}

fn none_of(node: u64) -> impl Fn(&[BTreeSet<u64>]) -> bool {
    move |voters| voters.iter().all(|voters| !voters.contains(&node))
}

fn holds(node: &Node, group: &str, number: u64) -> Option<(Value, Value)> {
    let shown = node.at.get(&format!("/v1/groups/{group}?node={number}"))?;
    Some((shown["seq"].clone(), shown["chain"].clone()))
}

/// Three nodes vote; one dies, and a fourth replaces it. Then another one dies, which
/// only works because of the replacement.
#[test]
fn a_dead_voter_is_replaced_and_the_region_survives_another_loss() {
    let flags = [
        "--shards",
        "2",
        "--voters",
        "3",
        "--follow",
        "full",
        "--replace-after",
        "2",
    ];
    let mut cluster = Cluster::start_at(&["eu"; 4], |place| {
        let flags = flags.into_iter().chain(["--name", NAMES[place]]);
        (Running::anywhere(), flags.map(str::to_owned).collect())
    });
    placed(&cluster.nodes[0], "the shards", |voters| {
        voters.len() == 2 && voters.iter().all(|voters| voters.len() == 3)
    });
    a_number_comes_before_a_name_and_a_name_that_two_have_is_refused(&cluster.nodes[0]);
    let (id, group) = make_group(&cluster.nodes[0], "lounge", "eu");
    let runtime = runtime();
    let client = runtime.block_on(connect(&cluster.nodes[0], "ann", Carrier::Quic));
    let mut wanted: Vec<String> = Vec::new();
    let mut say = |text: String| {
        let sent = runtime.block_on(client.group(id).send(text.clone()));
        sent.expect("a quorum is there");
        wanted.push(text);
    };
    (0..20).for_each(|n| say(format!("all are there: {n}")));
    cluster.nodes[3].kill();
    (0..20).for_each(|n| say(format!("without one: {n}")));
    placed(&cluster.nodes[0], "the dead one replaced", none_of(4));
    (0..20).for_each(|n| say(format!("with another in its place: {n}")));
    cluster.nodes[2].kill();
    (0..20).for_each(|n| say(format!("without two: {n}")));
    cluster.nodes[3].again();
    placed(&cluster.nodes[0], "the other one replaced", none_of(3));
    (0..20).for_each(|n| say(format!("the first is back: {n}")));
    until("all three to hold the same", || {
        let heads = [1, 2, 4].map(|node| holds(&cluster.nodes[0], &group, node));
        (heads[0].is_some() && heads.windows(2).all(|pair| pair[0] == pair[1])).then_some(())
    });
    runtime.block_on(client.close());
    let copies: Vec<String> = [0, 1, 3]
        .into_iter()
        .map(|at| {
            let node = &mut cluster.nodes[at];
            assert!(node.stop().success(), "{}", node.log());
            node.offline(&group)
        })
        .collect();
    let said = said_in(&check_one_log(&copies));
    let said: Vec<String> = said.into_iter().map(|said| said.2).collect();
    assert_eq!(said, wanted);
}

/// A joining node receives its share of shards, loses it when drained, and disappears
/// when decommissioned. Users chat all the time, also through this node.
#[test]
fn a_node_gets_its_share_drains_and_leaves() {
    let flags = ["--shards", "4", "--voters", "1", "--follow", "full"];
    let mut cluster = Cluster::start(&["eu", "eu"], &flags);
    let (id, group) = make_group(&cluster.nodes[0], "lounge", "eu");
    let runtime = runtime();
    let clients = [0, 1].map(|at| {
        let carrier = [Carrier::Quic, Carrier::WebSocket][at];
        runtime.block_on(connect(&cluster.nodes[at], "ann", carrier))
    });
    let mut wanted: Vec<String> = Vec::new();
    let mut say = |what: &str, through: usize| {
        for n in 0..20 {
            let text = format!("{what}: {n}");
            let talk = clients[n % through].group(id);
            let sent = talk.send(text.clone());
            runtime.block_on(sent).expect("sent");
            wanted.push(text);
        }
    };
    say("at first", 2);
    placed(&cluster.nodes[0], "its share", |voters| {
        let count = |node| voters.iter().filter(|v| v.contains(&node)).count();
        (count(1), count(2)) == (2, 2)
    });
    say("each has its share", 2);

    let unknown = cluster.nodes[1].ask(&["node", "drain", "9"]);
    assert!(!unknown.status.success());

    let drained = cluster.nodes[0].json(&["node", "drain", "2"]);
    assert_eq!(drained["replicas"], 0);
    placed(&cluster.nodes[1], "nothing on it", none_of(2));
    say("one is drained", 2);
    cluster.nodes[0].json(&["node", "drain", "2", "--undo"]);
    placed(&cluster.nodes[0], "its share again", |voters| {
        voters.iter().filter(|v| v.contains(&2)).count() == 2
    });
    say("both are in use again", 2);

    // A drain continues without the command that started it, also across restarts.
    let (status, body) = cluster.nodes[0]
        .at
        .http("POST /v1/nodes/2/drain", "{}")
        .expect("it answers");
    assert_eq!(status, 200, "{body}");
    cluster.nodes[1].kill();
    cluster.nodes[0].kill();
    cluster.nodes[0].again();
    cluster.nodes[1].again();
    placed(&cluster.nodes[0], "the drain to go on", none_of(2));
    let left = cluster.nodes[0].json(&["node", "decommission", "2"]);
    assert_eq!(left["left"], true);
    // It ends with the code that systemd does not restart, also after a reboot.
    assert_eq!(cluster.nodes[1].ended().code(), Some(3));
    let said = cluster.nodes[1].refuses();
    assert!(said.contains("an operator removed this node"), "{said}");
    say("one has left", 1);
    let nodes = cluster.nodes[0].json(&["node", "ls"]);
    assert_eq!(nodes.as_array().expect("a list").len(), 1);
    runtime.block_on(async {
        for client in &clients {
            client.close().await;
        }
    });
    let node = &mut cluster.nodes[0];
    assert!(node.stop().success(), "{}", node.log());
    let copies = [node.offline(&group)];
    let said = said_in(&check_one_log(&copies));
    let said: Vec<String> = said.into_iter().map(|said| said.2).collect();
    assert_eq!(said, wanted);
}

#[test]
fn a_decommission_says_why_it_cannot_go_on_and_succeeds_on_the_node_itself() {
    let mut cluster = Cluster::start(&["eu", "eu"], &["--shards=2", "--voters=1"]);
    placed(&cluster.nodes[0], "its share", |voters| {
        voters.iter().any(|voters| voters.contains(&2))
    });
    cluster.nodes[1].kill();
    let first = &cluster.nodes[0];
    until("a shard that cannot leave", || {
        let listed = first.at.get("/v1/nodes")?;
        (listed["nodes"][1]["replicas_without_majority"] == 1).then_some(())
    });
    let refusal = |args: &[&str]| {
        let refused = first.ask(args);
        assert!(!refused.status.success());
        String::from_utf8_lossy(&refused.stderr).into_owned()
    };
    let said = refusal(&["node", "decommission", "2"]);
    assert!(said.contains("any uploaded files"), "{said}");
    if crate::full_size() {
        // The command first gives the node the time for a restart.
        let said = refusal(&["node", "decommission", "2", "--accept-loss"]);
        assert!(said.contains("cannot leave node 2"), "{said}");
    }

    cluster.nodes[1].again();
    let second = &cluster.nodes[1];
    until("a node that knows the other one", || {
        (second.at.get("/v1/status")?["healthy"] == true).then_some(())
    });
    assert_eq!(second.json(&["node", "decommission", "2"])["left"], true);
    assert_eq!(cluster.nodes[1].ended().code(), Some(3));
}

/// The nodes have the [`NAMES`].
fn a_number_comes_before_a_name_and_a_name_that_two_have_is_refused(node: &Node) {
    assert_eq!(node.json(&["node", "drain", "2", "--undo"])["node"], 2);
    let refused = node.ask(&["node", "drain", "chat", "--undo"]);
    assert!(!refused.status.success());
}

//! What operators see when nodes stop, die and return.

use std::process::Output;

use super::node::{Cluster, Node, command, until};
use super::survival::spread;

const EU: usize = 0;
const US: usize = 1;
const AP: usize = 2;

/// Runs a command as a person does, without `--json`.
fn run(node: &Node, args: &[&str]) -> Output {
    let mut command = command();
    let output = command
        .args(["--at-admin", &node.at.admin])
        .args(args)
        .output();
    output.expect("the command runs")
}

/// The exit code and the text of `status`.
fn status(node: &Node) -> (Option<i32>, String) {
    let output = run(node, &["status"]);
    let text = String::from_utf8(output.stdout).expect("UTF-8");
    (output.status.code(), text)
}

fn wait_until_healthy(node: &Node) {
    until("a healthy cluster", || {
        let (code, text) = status(node);
        (code == Some(0) && text.starts_with("healthy\n")).then_some(())
    });
}

fn wait_for_log(node: &Node, line: &str) {
    until(line, || node.log().contains(line).then_some(()));
}

#[test]
fn operators_see_a_lost_majority_and_a_clean_handover() {
    let flags = ["--shards=1", "--survival-goal=topology"];
    let mut cluster = Cluster::start(&["eu", "us", "ap"], &flags);
    for node in &cluster.nodes {
        spread(node);
    }
    every_check_of_the_last_region_says_that_the_majority_is_lost(&mut cluster);
    a_stopping_node_hands_over_every_shard_that_it_leads(&mut cluster);
}

fn every_check_of_the_last_region_says_that_the_majority_is_lost(cluster: &mut Cluster) {
    wait_until_healthy(&cluster.nodes[EU]);

    let refused = run(&cluster.nodes[EU], &["region", "goal", "eu", "node"]);
    let why = String::from_utf8_lossy(&refused.stderr);
    assert!(why.contains("`nothing` instead of `region`"), "{why}");

    cluster.nodes[US].kill();
    let eu = &cluster.nodes[EU];
    wait_for_log(
        eu,
        "node 2 in region us is unreachable; the loss of one more voter stops",
    );
    until("a ready node in a cluster that is not healthy", || {
        let (code, text) = status(eu);
        let says_so = code == Some(1) && text.starts_with("region us is unreachable\n");
        (says_so && run(eu, &["status", "--ready"]).status.success()).then_some(())
    });

    cluster.nodes[AP].kill();
    let eu = &cluster.nodes[EU];
    wait_for_log(eu, "no majority for shards 1, 2, 3");
    until("no leader", || {
        let (code, reasons) = eu.at.http("GET /readyz", "")?;
        (code == 503 && reasons.contains("majority for shards 1, 2, 3")).then_some(())
    });
    let (code, text) = status(eu);
    assert!(code == Some(1) && text.starts_with("not ready"), "{text}");
    for list in ["region", "shard"] {
        let rows = eu.json(&[list, "ls"]);
        for row in rows.as_array().expect("a list") {
            assert_eq!(row["state"], "no majority", "{row}");
            assert_ne!(row["survives"], "region", "{row}");
        }
    }
    let holders = eu.json(&["shard", "show", "1"]);
    assert_eq!(holders[EU]["part"], "votes, without a leader");
    assert!(holders[EU]["behind"].is_null(), "{holders}");
    let metric = |name| eu.at.metric(name, &[]);
    assert_eq!(metric("folkmoot_ready"), Some(0.0));
    assert_eq!(metric("folkmoot_shard_leads"), Some(0.0));
    assert_eq!(metric("folkmoot_unreachable_nodes"), Some(2.0));
    assert_eq!(metric("folkmoot_shards_without_majority"), Some(4.0));
    assert_eq!(metric("folkmoot_copies_diverged_total"), Some(0.0));
    assert!(metric("process_resident_memory_bytes") > Some(0.0));
    assert!(!eu.log().contains("openraft"), "{}", eu.log());

    cluster.nodes[US].again();
    cluster.nodes[AP].again();
    wait_until_healthy(&cluster.nodes[EU]);
    wait_for_log(
        &cluster.nodes[EU],
        "the majority of the meta shard and shards 1, 2, 3 is back",
    );
    wait_for_log(&cluster.nodes[EU], "region ap is back");
}

/// The stopping node sees the new leader itself: after an election it would be gone by then.
fn a_stopping_node_hands_over_every_shard_that_it_leads(cluster: &mut Cluster) {
    for node in &cluster.nodes {
        wait_until_healthy(node);
    }
    let leader = until("a node that leads a shard", || {
        let leads = |node: &Node| node.at.metric("folkmoot_shard_leads", &[]) > Some(0.0);
        cluster.nodes.iter().position(leads)
    });
    let node = &mut cluster.nodes[leader];
    assert!(node.stop().success(), "{}", node.log());

    let log = node.log();
    let (_, while_stopping) = log.split_once(": stopping\n").expect("a clean stop");
    assert!(
        while_stopping.contains("another node is now the leader"),
        "{log}"
    );
    assert!(!while_stopping.contains("no new leader yet"), "{log}");
}

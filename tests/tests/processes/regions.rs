//! Follows the manual where it sets up regions, removes one, and changes all addresses.

mod jurisdictions;
mod three_regions;

use std::fs;
use std::process::Output;

use folkmoot_client::{Carrier, GroupId, Post, Upload};
use folkmoot_demo::ports;

use crate::node::{Cluster, Node, Running, command, until};
use crate::people::{builder, connect, make_group, runtime};

const RUNBOOKS: &str = include_str!("../../../docs/operating/runbooks.md");

/// The blocks of code in one language below a heading.
fn blocks<'a>(page: &'a str, heading: &str, language: &str) -> Vec<&'a str> {
    let below = page.split_once(&format!("\n## {heading}\n"));
    let section = below.expect("the heading").1.split("\n## ").next();
    let code = section.expect("a section").split("```").skip(1).step_by(2);
    code.filter_map(|block| block.strip_prefix(language))
        .map(str::trim)
        .collect()
}

/// The arguments of each `folkmoot` command in a block.
fn commands(block: &str) -> Vec<Vec<&str>> {
    let lines = block.lines().filter_map(|line| {
        let words = line.split_whitespace().take_while(|word| *word != "#");
        let words: Vec<&str> = words.collect();
        match words[..] {
            ["sudo", "-u", _, "folkmoot", ..] => Some(words[4..].to_vec()),
            ["sudo", "folkmoot", ..] => Some(words[2..].to_vec()),
            ["folkmoot", ..] => Some(words[1..].to_vec()),
            _ => None,
        }
    });
    lines.collect()
}

/// A printed configuration with the values of the test's machine. It gains no key.
fn filled(block: &str, values: &[(&str, String)]) -> String {
    let mut text = String::new();
    for line in block.lines() {
        let (key, printed) = line.split_once(" = ").expect("a key and its value");
        let own = values.iter().find(|(name, _)| *name == key);
        // Host names, addresses and paths of the example must not be used.
        assert!(own.is_some() || !printed.contains(['.', '/']), "{line}");
        let value = own.map_or(printed.to_owned(), |(_, value)| format!("{value:?}"));
        text.push_str(&format!("{key} = {value}\n"));
    }
    text
}

fn free_addresses() -> Running {
    let free = || ports::free().expect("a port").to_string();
    Running {
        listen: free(),
        gossip: free(),
        admin: free(),
        ..Running::anywhere()
    }
}

fn address_keys(at: &Running) -> Vec<(&'static str, String)> {
    vec![
        ("listen", at.listen.clone()),
        ("advertise", at.listen.clone()),
        ("gossip", at.gossip.clone()),
        ("advertise_gossip", at.gossip.clone()),
    ]
}

/// The error of a command that has failed, or nothing.
fn refusal(output: &Output) -> String {
    match output.status.success() {
        true => String::new(),
        false => String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}

/// The runbook's commands: to see the cost, to remove a region without loss, and to accept a loss.
fn removals(region: &str) -> [Vec<&str>; 3] {
    let mut printed = commands(blocks(RUNBOOKS, "Remove a region", "sh")[0]);
    for word in printed.iter_mut().flatten() {
        if *word == "REGION" {
            *word = region;
        }
    }
    printed.try_into().expect("three commands")
}

fn say(node: &Node, group: GroupId, text: &str) {
    runtime().block_on(async {
        let ann = connect(node, "ann", Carrier::Quic).await;
        ann.group(group).send(text).await.expect("committed");
    });
}

fn wait_for_text(node: &Node, group: &str, text: &str) {
    until(text, || {
        let log = node.ask(&["log", group]).stdout;
        String::from_utf8_lossy(&log).contains(text).then_some(())
    });
}

fn count_regions(node: &Node) -> usize {
    let regions = node.json(&["region", "ls"]);
    regions.as_array().expect("a list").len()
}

#[test]
fn a_closed_region_hands_its_groups_and_their_files_over() {
    let mut cluster = Cluster::start(&["eu", "us"], &["--shards=1"]);
    let (eu, us) = (&cluster.nodes[0], &cluster.nodes[1]);
    let (lounge, lounge_id) = make_group(eu, "lounge", "us");
    say(eu, lounge, "before the removal");
    let [cost, without_loss, with_loss] = removals("us");
    assert!(refusal(&eu.ask(&cost)).contains("No data is lost"));
    assert!(refusal(&us.ask(&with_loss)).contains("ask a node of another"));

    let path = us.data.with_extension("txt");
    fs::write(&path, "minutes").expect("written");
    let file = runtime().block_on(async {
        let ann = connect(us, "ann", Carrier::Quic).await;
        let group = ann.group(lounge);
        let mut upload = Upload::open(&path).await.expect("a file");
        let file = group.upload(&mut upload).await.expect("uploaded");
        let posted = group.post(Post::text("").attach(file.clone())).await;
        posted.expect("committed");
        file
    });
    assert_eq!(count_regions(eu), 2);

    let removed = eu.json(&without_loss);
    assert_eq!(removed["lost"].as_array().map(Vec::len), Some(0));
    assert_eq!(cluster.nodes[1].ended().code(), Some(3));
    let eu = &cluster.nodes[0];
    // A repetition finds nothing left to do.
    assert_eq!(eu.json(&without_loss)["to"], "eu");
    assert_eq!(count_regions(eu), 1);
    let create = ["group", "create", "late", "--region", "us"];
    assert!(refusal(&eu.ask(&create)).contains("region us was removed"));
    let rehome = ["group", "rehome", &lounge_id, "us"];
    assert!(refusal(&eu.ask(&rehome)).contains("region us was removed"));
    say(eu, lounge, "after the removal");
    wait_for_text(eu, &lounge_id, "before the removal");
    runtime().block_on(async {
        let group = connect(eu, "ann", Carrier::Quic).await.group(lounge);
        let download = group.download(&file.object).await.expect("a member");
        assert_eq!(download.bytes().await.expect("all of it"), "minutes");
    });
}

#[test]
fn a_lost_region_is_given_up_and_its_node_cannot_come_back() {
    let mut cluster = Cluster::start(&["eu", "ue"], &["--shards=1"]);
    let (lounge, lounge_id) = make_group(&cluster.nodes[0], "lounge", "eu");
    make_group(&cluster.nodes[0], "lost", "ue");
    let (moved, moved_id) = make_group(&cluster.nodes[0], "moved", "ue");
    cluster.nodes[0].json(&["group", "rehome", &moved_id, "eu"]);
    let runtime = runtime();
    for subject in ["bob", "cat", "dan"] {
        runtime.block_on(connect(&cluster.nodes[1], subject, Carrier::Quic));
    }
    cluster.nodes[1].kill();
    let eu = &cluster.nodes[0];
    let [_, without_loss, with_loss] = removals("ue");
    until("a refusal that names the lost shard", || {
        let refused = refusal(&eu.ask(&without_loss));
        refused.contains("1 shard without a majority").then_some(())
    });
    eu.json(&with_loss);
    assert_eq!(count_regions(eu), 1);
    until("a hold, which needs all shards", || {
        let added = eu.ask(&["hold", "add", "case-7"]);
        added.status.success().then_some(())
    });

    let enters = |subject: &str| {
        let client = builder(eu, subject, Carrier::Quic);
        runtime.block_on(client.connect()).is_ok()
    };
    let change = |verb: &str, person: &str| {
        until("a change at the new home", || {
            let changed = eu.ask(&["user", verb, person]);
            changed.status.success().then_some(())
        });
    };
    change("enable", "sub:bob");
    until("Bob's return", || enters("bob").then_some(()));
    assert!(!enters("cat"));
    change("disable", "sub:dan");
    eu.json(&["region", "admit", "ue"]);
    until("Cat's return", || enters("cat").then_some(()));
    assert!(!enters("dan"));

    cluster.nodes[1].refuses();
    assert_eq!(cluster.nodes[1].ended().code(), Some(3));
    let eu = &cluster.nodes[0];
    assert_eq!(count_regions(eu), 1);
    say(eu, lounge, "without the region");
    wait_for_text(eu, &lounge_id, "without the region");

    // A restart forgets the move, and only the lost shard had the redirect.
    cluster.nodes[0].kill();
    cluster.nodes[0].again();
    let eu = &cluster.nodes[0];
    until("the group that has left the lost region", || {
        eu.ask(&["log", &moved_id]).status.success().then_some(())
    });
    say(eu, moved, "at the new home");
}

#[test]
fn nodes_find_each_other_after_all_addresses_have_changed() {
    let flags = ["--shards=1", "--survival-goal=node", "--voters=3"];
    let mut cluster = Cluster::start(&["eu"; 3], &flags);
    let (lounge, lounge_id) = make_group(&cluster.nodes[0], "lounge", "eu");
    say(&cluster.nodes[0], lounge, "at the old addresses");
    cluster.nodes.iter_mut().for_each(Node::kill);

    let printed = blocks(RUNBOOKS, "All addresses have changed", "toml")[0];
    let addresses = [(); 3].map(|()| free_addresses());
    let all = addresses.each_ref().map(|at| at.listen.as_str()).join(",");
    for (node, at) in cluster.nodes.iter_mut().zip(addresses) {
        let mut values = address_keys(&at);
        values.push(("join", all.clone()));
        let config = node.data.with_extension("toml");
        fs::write(&config, filled(printed, &values)).expect("written");
        let config = format!("--config={}", config.display());
        let own = [config.as_str(), "--region=eu", "--swim=lan"];
        let flags = [&flags[..], &own[..]].concat();
        *node = Node::spawn_at(at, command(), &node.data, &flags, &[]);
    }
    for node in &cluster.nodes {
        until("a healthy cluster", || {
            (node.at.get("/v1/status")?["healthy"] == true).then_some(())
        });
    }
    say(&cluster.nodes[2], lounge, "at the new addresses");
    wait_for_text(&cluster.nodes[1], &lounge_id, "at the old addresses");
}

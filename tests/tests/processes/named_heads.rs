//! A node receives the heads of a group only while one of its sessions has the group on its list.

use std::collections::BTreeSet;

use folkmoot_client::{Carrier, Event, Events, Group, GroupId};
use futures_util::future::join_all;
use tokio::time::timeout;

use super::far::PATIENCE;
use super::node::{Cluster, Node, json, until};
use super::people::{connect, runtime};
use super::sdk::open_group;

const GROUPS: usize = 60;
const QUIET_ROUNDS: u64 = 5;

/// Within a region, the pushes for followers arrive over TCP.
fn bytes_in(node: &Node) -> f64 {
    let direction = ["direction=\"in\""];
    let bytes = node.at.metric("folkmoot_tcp_bytes_total", &direction);
    bytes.expect("a metric")
}

/// Sends one message to each group.
async fn send_to_all(groups: &[Group]) {
    for sent in join_all(groups.iter().map(|group| group.send("hello"))).await {
        sent.expect("committed");
    }
}

/// Waits for a bump of each group with this many unread messages.
async fn bumps(events: &mut Events, groups: &[Group], count: u64) {
    let mut due: BTreeSet<GroupId> = groups.iter().map(Group::id).collect();
    while !due.is_empty() {
        let event = timeout(PATIENCE, events.next()).await;
        let event = event.unwrap_or_else(|_| panic!("no bump with {count} unread for {due:?}"));
        if let Event::Bump { group, unread, .. } = event.expect("a session")
            && unread == count
        {
            due.remove(&group);
        }
    }
}

#[test]
fn messages_cost_a_node_nothing_until_a_member_signs_in_there() {
    let cluster = Cluster::start(&["eu", "eu", "us"], &["--shards", "1", "--voters", "1"]);
    let (home, follower) = (&cluster.nodes[0], &cluster.nodes[1]);
    let runtime = runtime();
    let ann = runtime.block_on(connect(home, "ann", Carrier::Quic));
    let groups = runtime.block_on(async {
        let bob = connect(home, "bob", Carrier::Quic).await;
        let groups = join_all((0..GROUPS).map(|_| open_group(&ann))).await;
        for group in &groups {
            bob.group(group.id()).join("Bob").await.expect("joined");
        }
        bob.close().await;
        groups
    });
    until("streams over TCP", || {
        (bytes_in(follower) > 0.0).then_some(())
    });

    let before = bytes_in(follower);
    for _ in 0..QUIET_ROUNDS {
        runtime.block_on(send_to_all(&groups));
    }
    let unnamed = (bytes_in(follower) - before) / (GROUPS as f64 * QUIET_ROUNDS as f64);

    let bob = runtime.block_on(connect(follower, "bob", Carrier::Quic));
    let mut events = bob.events();
    let mut unread = QUIET_ROUNDS;
    let mut send_and_see = |groups: &[Group]| {
        unread += 1;
        runtime.block_on(async {
            send_to_all(groups).await;
            bumps(&mut events, groups, unread).await;
        });
    };
    send_and_see(&groups);
    let before = bytes_in(follower);
    send_and_see(&groups);
    let named = (bytes_in(follower) - before) / GROUPS as f64;
    println!("bytes for a message: {unnamed:.1} without a name, {named:.1} with one");
    assert!(unnamed < 10.0 && named > 100.0, "{unnamed} and {named}");

    // The name follows its group, also back to the first home.
    let id = groups[0].id().to_string();
    for region in ["us", "eu"] {
        let moved = json(&home.ask(&["group", "rehome", &id, region]));
        assert_eq!(moved["to"], region);
        send_and_see(&groups[..1]);
    }
}

//! Tests that run against both implementations of `NodeState`: chitchat and the simulator's.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::NodeId;

use super::{
    ChitchatState, GRACE, KEY_MAX, KEYS_MAX, MemoryState, NodeState, StateError, VALUE_MAX,
};
use crate::gossip::StateKind;
use crate::port::StateLink;
use crate::testnet::Net;

type Links = Arc<Net<NodeId, Bytes>>;

async fn start(
    kind: StateKind,
    links: &Links,
    cluster: &str,
    node: u32,
    incarnation: u64,
) -> Arc<dyn NodeState> {
    let (me, link) = (NodeId(node), links.open(NodeId(node)));
    match kind {
        StateKind::Chitchat => Arc::new(
            ChitchatState::start(cluster, me, incarnation, link, tokio::time::Instant::now())
                .await
                .unwrap(),
        ),
        StateKind::Memory => Arc::new(MemoryState::start(cluster, me, incarnation, link)),
    }
}

/// Nodes 1, 2, … that know each other.
async fn cluster(kind: StateKind, links: &Links, count: u32) -> Vec<Arc<dyn NodeState>> {
    let mut nodes = Vec::new();
    for node in 1..=count {
        nodes.push(start(kind, links, "moot", node, 1).await);
    }
    introduce(&nodes);
    nodes
}

fn introduce(nodes: &[Arc<dyn NodeState>]) {
    let ids: Vec<NodeId> = (1..=nodes.len() as u32).map(NodeId).collect();
    for (node, me) in nodes.iter().zip(&ids) {
        let others: Vec<NodeId> = ids.iter().filter(|id| *id != me).copied().collect();
        node.peers(&others);
    }
}

fn published(node: &Arc<dyn NodeState>, of: u32, key: &str) -> Option<String> {
    node.get(NodeId(of)).remove(key)
}

/// Uses virtual time, so the limit does not depend on this machine.
async fn until(what: &str, holds: impl Fn() -> bool) {
    for _ in 0..600 {
        if holds() {
            return;
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    panic!("this did not happen within a minute: {what}");
}

async fn pass(time: Duration) {
    for _ in 0..time.as_secs() {
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

async fn all_nodes_learn_all_values(kind: StateKind) {
    let links = Net::new();
    let nodes = cluster(kind, &links, 5).await;
    for (number, node) in nodes.iter().enumerate() {
        node.set("load", &number.to_string()).unwrap();
        let own = published(node, number as u32 + 1, "load");
        assert_eq!(
            own,
            Some(number.to_string()),
            "a node knows its own value at once"
        );
    }
    let all_know = |of: u32, value: &str| {
        nodes
            .iter()
            .all(|node| published(node, of, "load").as_deref() == Some(value))
    };
    until("all know all", || {
        (0..5).all(|n| all_know(n + 1, &n.to_string()))
    })
    .await;
    assert_eq!(nodes[0].all().len(), 5);

    nodes[0].set("load", "changed").unwrap();
    until("a change arrives", || all_know(1, "changed")).await;

    nodes[0].set("load", "").unwrap();
    until("a deletion arrives", || {
        nodes
            .iter()
            .all(|node| published(node, 1, "load").is_none())
    })
    .await;
    assert!(nodes[0].traffic().sent > 0 && nodes[0].traffic().received > 0);
}

async fn a_restart_replaces_earlier_values(kind: StateKind) {
    let links = Net::new();
    let mut nodes = cluster(kind, &links, 3).await;
    nodes[2].set("old", "1").unwrap();
    nodes[2].set("both", "1").unwrap();
    until("known", || published(&nodes[0], 3, "both").is_some()).await;
    nodes[2].stop().await;
    nodes[2] = start(kind, &links, "moot", 3, 2).await;
    nodes[2].set("both", "2").unwrap();
    introduce(&nodes);
    until("the restart is known", || {
        nodes[..2]
            .iter()
            .all(|node| published(node, 3, "both").as_deref() == Some("2"))
    })
    .await;
    pass(Duration::from_secs(30)).await;
    for node in &nodes {
        assert_eq!(
            published(node, 3, "old"),
            None,
            "the earlier value is forgotten"
        );
        assert_eq!(published(node, 3, "both").as_deref(), Some("2"));
    }
}

async fn a_restart_without_values_clears_earlier_ones(kind: StateKind) {
    let links = Net::new();
    let mut nodes = cluster(kind, &links, 3).await;
    nodes[2].set("old", "1").unwrap();
    until("known", || published(&nodes[0], 3, "old").is_some()).await;
    nodes[2].stop().await;
    nodes[2] = start(kind, &links, "moot", 3, 2).await;
    introduce(&nodes);
    until("cleared", || {
        nodes.iter().all(|node| published(node, 3, "old").is_none())
    })
    .await;
}

/// The earlier starts make more identities than one datagram of chitchat can name.
async fn the_exchange_outlasts_many_restarts(kind: StateKind) {
    let links = Net::new();
    let mut nodes = cluster(kind, &links, 3).await;
    for incarnation in 2..1_400 {
        nodes[2].stop().await;
        nodes[2] = start(kind, &links, "moot", 3, incarnation).await;
        nodes[2].peers(&[NodeId(1)]);
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    nodes.push(start(kind, &links, "moot", 4, 1).await);
    introduce(&nodes);
    for value in ["first", "second"] {
        for node in &nodes {
            node.set("load", value).unwrap();
        }
        let knows_all = |node| (1..=4).all(|of| published(node, of, "load") == Some(value.into()));
        until("all know all", || nodes.iter().all(knows_all)).await;
    }
    assert!(nodes.iter().all(|node| node.traffic().refused == 0));
}

async fn a_partition_heals(kind: StateKind) {
    let links = Net::new();
    let nodes = cluster(kind, &links, 4).await;
    nodes[0].set("a", "before").unwrap();
    until("known", || published(&nodes[3], 1, "a").is_some()).await;
    links.cut([NodeId(1), NodeId(2)]);
    nodes[0].set("a", "during").unwrap();
    until("one side learns the value", || {
        published(&nodes[1], 1, "a").as_deref() == Some("during")
    })
    .await;
    pass(Duration::from_secs(60)).await;
    assert_eq!(published(&nodes[3], 1, "a").as_deref(), Some("before"));
    links.cut([]);
    until("the other side learns the value", || {
        published(&nodes[3], 1, "a").as_deref() == Some("during")
    })
    .await;
}

async fn dead_nodes_are_forgotten_and_do_not_return(kind: StateKind) {
    let links = Net::new();
    let nodes = cluster(kind, &links, 4).await;
    nodes[3].set("a", "1").unwrap();
    until("known", || {
        nodes.iter().all(|node| published(node, 4, "a").is_some())
    })
    .await;
    nodes[3].stop().await;
    links.cut([NodeId(4)]);
    introduce(&nodes[..3]);
    pass(GRACE / 3).await;
    assert!(published(&nodes[0], 4, "a").is_some(), "kept for a while");
    pass(GRACE * 2).await;
    for node in &nodes[..3] {
        assert!(
            !node.all().contains_key(&NodeId(4)),
            "then forgotten everywhere"
        );
    }
    nodes[0].set("a", "late").unwrap();
    until("a living node still sends its own values", || {
        published(&nodes[1], 1, "a").as_deref() == Some("late")
    })
    .await;
}

async fn values_of_another_cluster_are_ignored(kind: StateKind) {
    let links = Net::new();
    let ours = start(kind, &links, "moot", 1, 1).await;
    let theirs = start(kind, &links, "other", 2, 1).await;
    ours.peers(&[NodeId(2)]);
    theirs.peers(&[NodeId(1)]);
    theirs.set("a", "1").unwrap();
    until("refused", || {
        ours.traffic().refused + theirs.traffic().refused > 0
    })
    .await;
    pass(Duration::from_secs(20)).await;
    assert_eq!(published(&ours, 2, "a"), None);
}

async fn garbage_is_rejected(kind: StateKind) {
    let links = Net::new();
    let nodes = cluster(kind, &links, 2).await;
    let stranger = links.open(NodeId(9));
    for length in [0, 1, 7, 100, 70_000] {
        for byte in [0, 1, 0xb0, 0xff] {
            let _ = stranger
                .send(NodeId(1), Bytes::from(vec![byte; length]))
                .await;
        }
    }
    until("all seen", || nodes[0].traffic().received >= 20).await;
    assert!(nodes[0].traffic().refused >= 18);
    nodes[1].set("a", "1").unwrap();
    until("the exchange still works", || {
        published(&nodes[0], 2, "a").is_some()
    })
    .await;
}

async fn limits_are_enforced(kind: StateKind) {
    let links = Net::new();
    let node = start(kind, &links, "moot", 1, 1).await;
    let long = "k".repeat(KEY_MAX + 1);
    for key in ["", "_life", &long] {
        assert!(
            matches!(node.set(key, "1"), Err(StateError::Key(_))),
            "{key:?}"
        );
    }
    let big = "v".repeat(VALUE_MAX + 1);
    assert!(matches!(node.set("a", &big), Err(StateError::Value { .. })));
    for number in 0..KEYS_MAX {
        node.set(&format!("key{number}"), &big[..VALUE_MAX])
            .unwrap();
    }
    assert_eq!(node.set("one", "1"), Err(StateError::TooMany("one".into())));
    node.set("key0", "still possible").unwrap();
    assert_eq!(node.get(NodeId(1)).len(), KEYS_MAX);
}

async fn an_unreachable_node_is_counted_and_delays_no_other(kind: StateKind) {
    let links = Net::new();
    let nodes = cluster(kind, &links, 2).await;
    nodes[0].peers(&[NodeId(2), NodeId(77)]);
    nodes[1].peers(&[NodeId(1), NodeId(77)]);
    nodes[0].set("a", "1").unwrap();
    until("published", || published(&nodes[1], 1, "a").is_some()).await;
    until("counted", || nodes[0].traffic().dropped > 0).await;
}

macro_rules! conformance {
    ($($test:ident),* $(,)?) => {
        mod chitchat_conforms {
            $(#[tokio::test(start_paused = true)]
            async fn $test() { super::$test(super::StateKind::Chitchat).await; })*
        }
        mod memory_conforms {
            $(#[tokio::test(start_paused = true)]
            async fn $test() { super::$test(super::StateKind::Memory).await; })*
        }
    };
}

conformance!(
    all_nodes_learn_all_values,
    a_restart_replaces_earlier_values,
    a_restart_without_values_clears_earlier_ones,
    the_exchange_outlasts_many_restarts,
    a_partition_heals,
    dead_nodes_are_forgotten_and_do_not_return,
    values_of_another_cluster_are_ignored,
    garbage_is_rejected,
    limits_are_enforced,
    an_unreachable_node_is_counted_and_delays_no_other,
);

#[tokio::test(start_paused = true)]
async fn the_in_memory_exchange_is_deterministic() {
    async fn run() -> Vec<impl PartialEq + std::fmt::Debug> {
        let links = Net::new();
        let nodes = cluster(StateKind::Memory, &links, 5).await;
        let mut trace = Vec::new();
        for second in 0..30 {
            nodes[second % 5].set("a", &second.to_string()).unwrap();
            pass(Duration::from_secs(1)).await;
            for node in &nodes {
                trace.push((node.traffic().received, node.all()));
            }
        }
        trace
    }
    assert_eq!(run().await, run().await);
}

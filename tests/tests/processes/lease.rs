//! A node without contact to a home for too long stops serving its groups, until the
//! home is back.

use std::time::Duration;

use folkmoot_client::{Carrier, Code, Range};
use tokio::time::{sleep, timeout};

use super::node::{Cluster, Node, until};
use super::people::{connect, make_group, runtime};
use super::tentative::{PATIENCE, Person};

const NOT_SERVED: &str = "folkmoot_shards_not_served";
const TENTATIVE: &str = "folkmoot_tentative_messages_total";

/// Checks whether this many leases of a node have ended.
fn ended(node: &Node, leases: f64) -> impl Fn() -> Option<()> {
    move || (node.at.metric(NOT_SERVED, &[])? == leases).then_some(())
}

#[test]
fn a_group_with_an_absent_home_is_not_served_until_the_home_returns() {
    // Longer than a round of renewals with an absent home, so that the other leases last.
    let lease = ["--authority-lease", "10"];
    let flags = [&["--shards", "1", "--follow", "full"], &lease[..]].concat();
    let mut cluster = Cluster::start(&["eu", "us", "ap"], &flags);
    let (id, _) = make_group(&cluster.nodes[0], "lounge", "us");
    let runtime = runtime();
    let mut bob = runtime.block_on(async {
        let bob = connect(&cluster.nodes[2], "bob", Carrier::Quic).await;
        let bob = Person::new(bob, id, "Bob").await;
        bob.group.send("before").await.expect("committed");
        bob
    });
    cluster.nodes[1].kill();
    let one = runtime.block_on(bob.say("one"));
    until("the lease to end", ended(&cluster.nodes[2], 1.0));
    let [two] = runtime.block_on(async {
        let refused = bob.group.history(Range::default()).await;
        let refused = refused.expect_err("nobody knows who may see it");
        assert_eq!(refused.code(), Some(Code::Unavailable), "{refused}");
        [bob.group.submit("two").await.expect("queued")]
    });
    let accepted = |node: &Node| node.at.metric(TENTATIVE, &["accepted"]);
    assert_eq!(accepted(&cluster.nodes[2]), Some(1.0));
    // A restart does not extend a lease.
    assert!(cluster.nodes[2].stop().success());
    cluster.nodes[2].again();
    until(
        "the lease to be as old as it was",
        ended(&cluster.nodes[2], 1.0),
    );
    // When the home is reachable again, it also accepts messages that come before the
    // waiting ones.
    assert_eq!(accepted(&cluster.nodes[2]), Some(0.0), "since the restart");
    cluster.nodes[1].again();
    until("the home to be heard from", ended(&cluster.nodes[2], 0.0));
    runtime.block_on(async {
        let mut last = 0;
        for receipt in [one, two] {
            let sent = timeout(PATIENCE, receipt).await.expect("settled");
            let sent = sent.expect("committed");
            assert!(sent.seq > last, "in the order they were said");
            last = sent.seq;
        }
        assert_eq!(bob.read("two").await, ["before", "one", "two"]);
        bob.client.close().await;
    });
    for node in &mut cluster.nodes {
        assert!(node.stop().success(), "{}", node.log());
    }
}

mod full_size {
    use super::*;

    #[test]
    fn deliveries_end_when_no_voter_confirms_the_session_any_more() {
        let mut cluster = Cluster::start(&["eu", "eu", "eu"], &["--shards=1", "--voters=3"]);
        cluster.join("ap", &["--shards=1"]);
        // Only this node's lease ends.
        cluster.join("ap", &["--shards=1", "--authority-lease=10"]);
        let (id, _) = make_group(&cluster.nodes[0], "lounge", "eu");
        let runtime = runtime();
        let [mut cat, mut bob] = [(3, "cat"), (4, "bob")].map(|(place, name)| {
            let node = &cluster.nodes[place];
            until("the new node", || node.at.ready().then_some(()));
            let client = runtime.block_on(connect(node, name, Carrier::Quic));
            runtime.block_on(Person::new(client, id, name))
        });
        runtime.block_on(async {
            cat.group.send("before").await.expect("committed");
            assert_eq!(cat.read("before").await, bob.read("before").await);
        });
        let mut texts = Vec::new();
        let mut reaches_bob = || {
            let text = format!("message {}", texts.len());
            texts.push(text.clone());
            runtime.block_on(async {
                // Thousands of waiting messages would delay the next one.
                sleep(Duration::from_millis(500)).await;
                drop(cat.say(&text).await);
                let heard = timeout(Duration::from_secs(2), bob.hear(&text));
                heard.await.is_ok()
            })
        };
        cluster.nodes[0].kill();
        cluster.nodes[1].kill();
        until("the lease to end", ended(&cluster.nodes[4], 1.0));
        until("the last voter to confirm Bob's session", || {
            reaches_bob().then_some(())
        });
        cluster.nodes[2].kill();
        // A session that is being checked misses single messages too.
        until("the deliveries to end", || {
            (0..3).all(|_| !reaches_bob()).then_some(())
        });
        cluster.nodes[..3].iter_mut().for_each(Node::again);
        let last = texts.last().expect("a message");
        assert_eq!(runtime.block_on(bob.read(last)), texts);
    }
}

//! Groups made face to face: people at several nodes type the same digits, and the leader that has
//! their meeting in memory dies.

use std::assert_matches;

use folkmoot_client::{Carrier, Client, ClientError, Code, Meeting, Place, UserId};
use tokio::time::timeout;

use super::node::Cluster;
use super::people::{connect, runtime};
use super::presence::home;
use super::tentative::PATIENCE;

/// A place this many metres north of the others.
fn place(north: f64) -> Place {
    Place::new(52.52 + north / 111_195.0, 13.405, 10.0)
}

/// Asks until exactly these others are there.
async fn sees(meeting: &mut Meeting, others: &[UserId]) {
    let seeing = async {
        while !meeting.people().iter().map(|one| &one.user).eq(others) {
            match meeting.next().await {
                Ok(_) => {}
                Err(ClientError::Fault(fault)) => assert!(fault.code.temporary(), "{fault}"),
                Err(error) => panic!("{error}"),
            }
        }
    };
    let seen = timeout(PATIENCE, seeing).await;
    assert!(seen.is_ok(), "{:?}", meeting.people());
}

async fn meet(client: &Client, north: f64) -> Meeting {
    let meeting = client.meet("4711", place(north)).await;
    meeting.expect("four digits and a place")
}

#[test]
fn people_at_two_nodes_enter_one_group_although_a_leader_dies() {
    const NODES: [usize; 3] = [0, 1, 2];
    let mut cluster = Cluster::start(&["eu", "eu", "eu"], &["--shards=1", "--voters=3"]);
    let runtime = runtime();
    let eve = runtime.block_on(connect(&cluster.nodes[0], "eve", Carrier::Quic));
    // She is online, which tells who leads the shard.
    let leader = home(&cluster, &NODES);
    let others: Vec<usize> = NODES.into_iter().filter(|node| *node != leader).collect();
    let [one, other] = [others[0], others[1]].map(|node| &cluster.nodes[node]);
    let (ann, bob, carl, mut anns, mut bobs, mut carls) = runtime.block_on(async {
        eve.close().await;
        let ann = connect(one, "ann", Carrier::Quic).await;
        let bob = connect(other, "bob", Carrier::WebSocket).await;
        let carl = connect(other, "carl", Carrier::Quic).await;
        let mut anns = meet(&ann, 0.0).await;
        let bobs = meet(&bob, 30.0).await;
        let carls = meet(&carl, 200.0).await;
        sees(&mut anns, &[bob.user()]).await;
        assert_eq!(anns.count(), 2);
        assert_eq!(bobs.people()[0].user, ann.user());
        assert!(carls.people().is_empty());
        (ann, bob, carl, anns, bobs, carls)
    });
    cluster.nodes[leader].kill();
    runtime.block_on(async {
        // The next leader learns from the people that they are there.
        sees(&mut anns, &[bob.user()]).await;
        sees(&mut bobs, &[ann.user()]).await;
        sees(&mut carls, &[]).await;
        // Both press the button at the same moment.
        let (at_ann, at_bob) = tokio::join!(anns.enter(), bobs.enter());
        let (at_ann, at_bob) = (at_ann.expect("entered"), at_bob.expect("entered"));
        assert_eq!(at_ann.id(), at_bob.id());
        at_ann.send("hello").await.expect("a member");
        at_bob.send("hello").await.expect("a member");
        let at_carl = carls.enter().await.expect("a group of his own");
        assert_ne!(at_carl.id(), at_ann.id());
        let refused = carl.group(at_ann.id()).join("carl").await;
        assert_matches!(refused, Err(ClientError::Fault(fault)) if fault.code == Code::NotFound);
    });
}

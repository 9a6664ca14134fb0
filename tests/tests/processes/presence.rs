//! Presence and typing, across regions, and after the end of the node that manages
//! them.

use std::time::Duration;

use folkmoot_client::{Carrier, Client, Event, Presence};

use super::node::{Cluster, Running, until};
use super::people::{connect, make_group, runtime};
use super::tentative::Person;

/// The presence of the watched user.
async fn told(person: &mut Person) -> Presence {
    let one = |event: Event| match event {
        Event::Presence { people, .. } => people.first().copied(),
        _ => None,
    };
    person.see(one).await
}

/// Waits for this presence.
async fn until_told(person: &mut Person, wanted: impl Fn(&Presence) -> bool) {
    while !wanted(&told(person).await) {}
}

/// Types until `watching` ends. One report lasts six seconds, in which a busy node may not pass it on.
async fn while_typing<T>(person: &Person, watching: impl Future<Output = T>) -> T {
    let typing = async {
        loop {
            person.group.typing().await.expect("a small group");
            tokio::time::sleep(Duration::from_secs(4)).await;
        }
    };
    tokio::select! {
        seen = watching => seen,
        never = typing => never,
    }
}

/// The node, among these, that manages the presence of the user.
pub fn home(cluster: &Cluster, nodes: &[usize]) -> usize {
    let knows = |node: &&usize| {
        let online = cluster.nodes[**node]
            .at
            .metric("folkmoot_online_users", &[]);
        online.is_some_and(|online| online > 0.0)
    };
    until("a home that knows who is there", || {
        nodes.iter().find(knows).copied()
    })
}

#[test]
fn presence_reaches_another_region_and_survives_a_leader() {
    const REGION: [usize; 3] = [1, 2, 3];
    // With three nodes, the region can lose a leader.
    let mut cluster = Cluster::start_at(&["eu", "ap", "ap", "ap"], |place| {
        let voters = if place == 0 { "1" } else { "3" };
        let flags = ["--shards", "1", "--voters", voters].map(str::to_owned);
        (Running::anywhere(), flags.into())
    });
    let (id, _) = make_group(&cluster.nodes[0], "lounge", "eu");
    let runtime = runtime();
    let at = |cluster: &Cluster, node: usize| -> Client {
        runtime.block_on(connect(&cluster.nodes[node], "bob", Carrier::Quic))
    };
    // Bob is in that region, but not connected to the node that manages his presence.
    let mut bob = at(&cluster, REGION[0]);
    let home_of_bob = home(&cluster, &REGION);
    if home_of_bob == REGION[0] {
        runtime.block_on(bob.close());
        bob = at(&cluster, REGION[1]);
    }
    let (mut ann, bob) = runtime.block_on(async {
        let bob = Person::new(bob, id, "Bob").await;
        let ann = connect(&cluster.nodes[0], "ann", Carrier::WebSocket).await;
        let mut ann = Person::of(ann, id).await;
        ann.group
            .watch_presence([bob.client.user()])
            .await
            .expect("few");
        until_told(&mut ann, |bob| bob.online).await;
        while_typing(&bob, until_told(&mut ann, |bob| bob.typing)).await;
        until_told(&mut ann, |bob| bob.online && !bob.typing).await;
        (ann, bob)
    });
    cluster.nodes[home_of_bob].kill();
    let others: Vec<usize> = REGION
        .into_iter()
        .filter(|node| *node != home_of_bob)
        .collect();
    home(&cluster, &others);
    runtime.block_on(async {
        // He was online all the time: the first news is that he is typing.
        let next = while_typing(&bob, told(&mut ann)).await;
        assert!(next.online && next.typing, "{next:?}");
        bob.client.close().await;
        until_told(&mut ann, |bob| !bob.online).await;
        ann.client.close().await;
    });
}

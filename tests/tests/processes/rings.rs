//! The Rust SDK finds the calls that ring, and shows their state in the message.

use folkmoot_client::proto::RingAnswer;
use folkmoot_client::{CallSummary, Carrier, Rings, View};
use tokio::time::timeout;

use super::node::Cluster;
use super::people::{connect, runtime, until};
use super::sdk::open_group;
use super::tentative::PATIENCE;

/// The calls that ring after the next change.
async fn next_seqs(rings: &mut Rings) -> Vec<u64> {
    let changed = timeout(PATIENCE, rings.next()).await;
    changed.expect("a change").expect("a client");
    rings.list().iter().map(|ring| ring.seq).collect()
}

async fn ended_call(view: &mut View, seq: u64) -> CallSummary {
    loop {
        let call = view.get(seq).and_then(|message| message.call);
        if let Some(call) = call.filter(|call| call.ended_ms.is_some()) {
            return call;
        }
        let changed = timeout(PATIENCE, view.next()).await;
        changed.expect("a change").expect("a member");
    }
}

#[test]
fn each_device_rings_until_one_answers() {
    let cluster = Cluster::start(&["eu"], &[]);
    let node = &cluster.nodes[0];
    runtime().block_on(async {
        let ann = connect(node, "ann", Carrier::Quic).await;
        let group = open_group(&ann).await;
        let listing = connect(node, "bob", Carrier::Quic).await;
        let reading = connect(node, "bob", Carrier::WebSocket).await;
        let at_bob = reading.group(group.id());
        at_bob.join("Bob").await.expect("an open group");
        until("his list", async || {
            let groups = listing.list_groups().await.ok()?;
            groups
                .into_iter()
                .find(|one| one.group == group.id().to_bytes())
        })
        .await;
        let mut view = at_bob.view().await.expect("a member");
        let mut devices = vec![listing.rings(), reading.rings()];
        let rung = [reading.user()];
        let call =
            async || until("a call", async || group.start_call(true, &rung).await.ok()).await;

        let seq = call().await;
        let late = connect(node, "bob", Carrier::Quic).await;
        devices.push(late.rings());
        for rings in &mut devices {
            assert_eq!(next_seqs(rings).await, [seq]);
            let ring = &rings.list()[0];
            assert_eq!((ring.caller, ring.camera), (ann.user(), true));
        }
        at_bob.answer_ring(seq, false).await.expect("a ring");
        for rings in &mut devices {
            assert!(next_seqs(rings).await.is_empty());
        }
        group.leave_call(seq, None).await.expect("her call");
        let summary = ended_call(&mut view, seq).await;
        assert_eq!((summary.own, summary.people), (RingAnswer::Declined, 1));

        // The look at the start is over, so this one needs a bump, or the entry of an active group.
        let seq = call().await;
        for rings in &mut devices {
            assert_eq!(next_seqs(rings).await, [seq]);
        }
        group.leave_call(seq, None).await.expect("her call");
        for rings in &mut devices {
            assert!(next_seqs(rings).await.is_empty());
        }
    });
}

//! Hooks to NATS and Kafka, with servers that are stopped and cut off.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use folkmoot_client::Carrier;
use folkmoot_tests::brokers::{Broker, Kind, in_order};

use super::full_size;
use super::node::{Node, until};
use super::people::{connect, make_group, runtime, talk};

#[test]
fn brokers_receive_all_events_in_order() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(
        &folder.path().join("node"),
        &["--outgoing-networks=127.0.0.1"],
        &[],
    );
    let runtime = runtime();
    let ip = IpAddr::V4(Ipv4Addr::LOCALHOST);
    let brokers = [Kind::Nats, Kind::Kafka].map(|kind| {
        let broker = runtime.block_on(Broker::start(kind, ip, folder.path()));
        let broker = broker.expect("a broker");
        let added = node.ask(&["hook", "add", &broker.url()]);
        assert!(added.status.success(), "{added:?}");
        broker
    });
    let missing = brokers[0].url().replace("/events", "/other");
    assert!(node.ask(&["hook", "add", &missing]).status.success());
    let groups: Vec<_> = (0..if full_size() { 4 } else { 2 })
        .map(|n| make_group(&node, &format!("group {n}"), "local"))
        .collect();
    let stop = Arc::new(AtomicBool::new(false));
    let talks: Vec<_> = groups
        .iter()
        .map(|(group, _)| {
            let client = runtime.block_on(connect(&node, "ann", Carrier::Quic));
            runtime.spawn(talk(client, *group, "ann".to_owned(), Arc::clone(&stop)))
        })
        .collect();
    // Both at once: a longer talk could be more than the mock of Kafka keeps.
    for broker in &brokers {
        broker.pause(true).expect("it runs");
    }
    std::thread::sleep(Duration::from_secs(3));
    for broker in &brokers {
        broker.pause(false).expect("it runs");
        broker.gate.set_open(false);
    }
    std::thread::sleep(Duration::from_secs(3));
    for broker in &brokers {
        broker.gate.set_open(true);
    }
    stop.store(true, Ordering::Relaxed);
    let sent: Vec<usize> = talks
        .into_iter()
        .map(|talk| runtime.block_on(talk).expect("no panic").len())
        .collect();
    assert!(sent.iter().all(|sent| *sent > 0), "{sent:?}");
    for broker in &brokers {
        until("all events", || {
            let events = runtime.block_on(broker.events()).ok()?;
            let events = in_order(&events).expect("in order");
            let has_all = |((_, group), sent): (&(_, String), &usize)| {
                let messages = events.get(group.as_str()).into_iter().flatten();
                let messages = messages.filter(|event| event.kind == "folkmoot.message");
                messages.count() == *sent
            };
            groups.iter().zip(&sent).all(has_all).then_some(())
        });
    }
    until("the error", || {
        let hooks = node.at.get("/v1/hooks")?;
        let error = hooks["hooks"][2]["error"].as_str()?.to_owned();
        error
            .contains("no stream takes the subject other")
            .then_some(())
    });
}

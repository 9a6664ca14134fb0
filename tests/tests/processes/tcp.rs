//! Three voters in one region commit over TCP, and over QUIC where TCP does not work.

use std::net::TcpListener;

use folkmoot_client::Carrier;
use folkmoot_demo::ports;
use folkmoot_demo::wan::{Carried, Wan};

use super::node::{Cluster, Node, Running, until};
use super::people::{connect, make_group, runtime};

const FLAGS: [&str; 2] = ["--shards=1", "--voters=3"];
const REPORT: &str = "TCP to a node of this region does not work";

fn tcp_bytes_in(node: &Node) -> f64 {
    let bytes = node
        .at
        .metric("folkmoot_tcp_bytes_total", &["direction=\"in\""]);
    bytes.expect("a metric")
}

/// Commits a message of 3,000 bytes through each of these nodes.
fn commit_through(nodes: &[Node], id: folkmoot_client::GroupId) {
    runtime().block_on(async {
        for node in nodes {
            let client = connect(node, "ann", Carrier::WebSocket).await;
            let sent = client.group(id).send("x".repeat(3_000)).await;
            sent.expect("committed");
            client.close().await;
        }
    });
}

/// Starts three nodes, each behind a proxy of this kind, and runs the test.
fn behind_proxies(carried: Carried, test: impl FnOnce(Cluster)) {
    let (runtime, wan) = (runtime(), Wan::new(1, 0.0));
    let sites = [(); 3].map(|()| {
        let listen = ports::free().expect("a port");
        loop {
            let proxy = runtime.block_on(wan.proxy(carried, 0, listen));
            let proxy = proxy.expect("a proxy");
            if carried == Carried::Quic {
                break (listen, proxy);
            }
            // Another program has the TCP port, and closes each connection.
            if let Ok(other) = TcpListener::bind(proxy.addr()) {
                std::thread::spawn(move || other.incoming().for_each(drop));
                break (listen, proxy);
            }
        }
    });
    test(Cluster::start_at(&["eu"; 3], |place| {
        let (listen, proxy) = &sites[place];
        let at = Running {
            listen: listen.to_string(),
            ..Running::anywhere()
        };
        let mut flags = FLAGS.map(str::to_owned).to_vec();
        flags.push(format!("--advertise={}", proxy.addr()));
        (at, flags)
    }));
}

#[test]
fn voters_commit_over_tcp_also_after_a_restart() {
    behind_proxies(Carried::Quic, |mut cluster| {
        let (id, _) = make_group(&cluster.nodes[0], "lounge", "eu");
        let commit_over_tcp = |nodes: &[Node]| {
            // Heartbeats alone also add bytes, but far fewer than the messages.
            until("all nodes to get messages over TCP", || {
                let before: Vec<f64> = nodes.iter().map(tcp_bytes_in).collect();
                commit_through(nodes, id);
                let grown = nodes.iter().zip(before);
                let grown = grown.filter(|(node, before)| tcp_bytes_in(node) > before + 9_000.0);
                // The leader sends the messages.
                (grown.count() >= 2).then_some(())
            });
        };
        commit_over_tcp(&cluster.nodes);
        cluster.nodes[0].kill();
        commit_through(&cluster.nodes[1..], id);
        cluster.nodes[0].again();
        until("TCP at the restarted node", || {
            let streams = cluster.nodes[0].at.metric("folkmoot_tcp_streams", &[])?;
            (streams > 0.0).then_some(())
        });
        commit_over_tcp(&cluster.nodes);
    });
}

#[test]
fn voters_commit_over_quic_where_another_program_answers_tcp() {
    // A proxy for gossip forwards only UDP.
    behind_proxies(Carried::Gossip, |cluster| {
        let (id, _) = make_group(&cluster.nodes[0], "lounge", "eu");
        commit_through(&cluster.nodes, id);
        until("a line in the log", || {
            let mut nodes = cluster.nodes.iter();
            nodes.any(|node| node.log().contains(REPORT)).then_some(())
        });
        commit_through(&cluster.nodes, id);
        for node in &cluster.nodes {
            assert_eq!(tcp_bytes_in(node), 0.0);
        }
    });
}

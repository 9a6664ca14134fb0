//! Checks that the ports of the nodes are open. Each probe uses a new socket, because a firewall
//! lets the answers of an existing connection through even where the port is closed.

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions;
use folkmoot_node_core::boot::Running;
use folkmoot_wire::proto::NodeRecord;
use folkmoot_wire::{Code, Fault, NodeId};
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use tokio::net::{TcpStream, UdpSocket};
use tokio::time::timeout;

use super::Check;

const NAME: &str = "ports";
/// The topic of the request with which a node asks another one to probe its ports.
const TOPIC: &str = "probe_ports";
const PROBE_WAIT: Duration = Duration::from_secs(3);
const ANSWER_WAIT: Duration = Duration::from_secs(5);
/// Maximum number of UDP probes within [`PROBE_WAIT`]. There are several because packets get lost.
const UDP_TRIES: u32 = 3;
/// Maximum number of other nodes that one check probes.
const NODES_MAX: usize = 100;

/// Whether a node's `listen` port answers over UDP and over TCP.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Open {
    udp: bool,
    tcp: bool,
}

/// Registers the handler that probes the ports of another node at that node's request.
pub(crate) fn answer_probes(cluster: &Arc<Cluster>) {
    let weak = Arc::downgrade(cluster);
    questions::serve(cluster, TOPIC, move |node: u32| {
        let cluster = weak.upgrade();
        async move {
            let cluster = cluster.ok_or_else(|| Fault::from(Code::Unavailable))?;
            Ok(probe_node(&cluster, NodeId(node)).await)
        }
    });
}

pub(super) async fn check(running: &Running) -> Vec<Check> {
    let cluster = &running.node.cluster;
    let placement = cluster.view.placement();
    let others = placement.nodes().map(|(_, record)| record);
    let others: Vec<&NodeRecord> = others
        .filter(|record| record.id != running.identity.node)
        .take(NODES_MAX)
        .collect();
    let mut probes = Vec::new();
    for record in &others {
        probes.push(check_other(cluster, record));
    }
    let (mut checks, of_others) = tokio::join!(check_own(running, &others), join_all(probes));
    let closed: Vec<Check> = of_others.into_iter().flatten().collect();
    if closed.is_empty() && !others.is_empty() {
        checks.push(Check::good(NAME, "the other nodes answer over UDP and TCP"));
    }
    checks.extend(closed);
    checks
}

/// Checks this node's ports by asking another node to probe them, from another region if possible.
async fn check_own(running: &Running, others: &[&NodeRecord]) -> Vec<Check> {
    let (cluster, identity) = (&running.node.cluster, &running.identity);
    let living = others
        .iter()
        .filter(|other| cluster.reaches(NodeId(other.id)));
    let caller = living.min_by_key(|other| other.region == identity.region);
    let at = &running.at.advertise;
    if let Some(caller) = caller {
        let id = NodeId(caller.id);
        let answer = questions::ask(cluster, id, TOPIC, &identity.node, ANSWER_WAIT);
        if let Ok(open) = answer.await {
            let mut checks = closed(open, &identity.name, at.addr.port(), &name_of(caller));
            if checks.is_empty() {
                let finding = format!("{} reaches {at} over UDP and TCP", name_of(caller));
                checks.push(Check::good(NAME, finding));
            }
            return checks;
        }
    }
    let mut checks = closed(
        probe(at.addr).await,
        &identity.name,
        at.addr.port(),
        "its own machine",
    );
    if checks.is_empty() {
        let finding =
            format!("{at} answers on this machine; no other node can try it from outside");
        let next = format!("on another machine: curl https://{at}/livez");
        checks.push(Check::unknown(NAME, finding).next(next));
    }
    checks
}

/// Probes the ports of another node. Returns only the failed checks.
async fn check_other(cluster: &Cluster, record: &NodeRecord) -> Vec<Check> {
    let (id, name) = (NodeId(record.id), &name_of(record));
    let open = probe_node(cluster, id).await;
    let port = port_of(&record.quic_addr);
    match (cluster.reaches(id), open.udp || open.tcp) {
        (true, _) => closed(open, name, port, "this node"),
        (false, true) => {
            let port = port_of(&record.gossip_addr);
            let finding = format!("{name} runs, but no gossip passes over its UDP port {port}");
            let check = Check::bad(NAME, finding).so("the cluster takes it for dead");
            vec![check.next(format!("on {name} and here: sudo ufw allow {port}/udp"))]
        }
        (false, false) => {
            let finding = format!("{name} does not answer on port {port}");
            let next = format!(
                "on {name}: systemctl status folkmoot; if it runs: sudo ufw allow {port} && sudo ufw allow {}/udp",
                port_of(&record.gossip_addr)
            );
            vec![
                Check::bad(NAME, finding)
                    .so("it is stopped or cut off")
                    .next(next),
            ]
        }
    }
}

fn name_of(record: &NodeRecord) -> String {
    crate::words::node_name(NodeId(record.id), record)
}

fn port_of(addr: &str) -> u16 {
    addr.parse().map_or(0, |addr: SocketAddr| addr.port())
}

/// Returns a failed check for each protocol over which `caller`, the probing side, could not reach
/// `port` of `node`.
fn closed(open: Open, node: &str, port: u16, caller: &str) -> Vec<Check> {
    let protocols = [
        (
            open.udp,
            "udp",
            "other nodes cannot connect to it, and clients fall back to WebSocket",
        ),
        (
            open.tcp,
            "tcp",
            "browsers cannot open its app or connect to it",
        ),
    ];
    let closed = protocols.into_iter().filter(|(is_open, ..)| !is_open);
    let check = |(_, protocol, consequence): (bool, &str, &'static str)| {
        let finding = format!("port {port}/{protocol} of {node} is closed for {caller}");
        let next = format!(
            "on {node}: sudo ufw allow {port}/{protocol}, and the same in the firewall of its network"
        );
        Check::bad(NAME, finding).so(consequence).next(next)
    };
    closed.map(check).collect()
}

/// Probes only the addresses that the cluster has recorded for the node. One open address is enough.
async fn probe_node(cluster: &Cluster, node: NodeId) -> Open {
    let probes = cluster.view.addresses(node).into_iter().map(probe);
    let results = join_all(probes).await;
    Open {
        udp: results.iter().any(|open| open.udp),
        tcp: results.iter().any(|open| open.tcp),
    }
}

async fn probe(addr: SocketAddr) -> Open {
    let tcp = timeout(PROBE_WAIT, TcpStream::connect(addr));
    let (udp, tcp) = tokio::join!(answers_quic(addr), tcp);
    Open {
        udp: udp.unwrap_or(false),
        tcp: matches!(tcp, Ok(Ok(_))),
    }
}

/// Whether a QUIC server answers at `addr`. The probe uses an unknown QUIC version, to which a
/// server responds with its supported versions without keeping state (RFC 9000, section 6).
async fn answers_quic(addr: SocketAddr) -> std::io::Result<bool> {
    let socket = match addr {
        SocketAddr::V4(_) => UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).await?,
        SocketAddr::V6(_) => UdpSocket::bind((Ipv6Addr::UNSPECIFIED, 0)).await?,
    };
    socket.connect(addr).await?;
    // A long header with a reserved version, a destination id of 8 bytes and no source id.
    let mut packet = [0; 1_200];
    packet[..6].copy_from_slice(&[0xc0, 0x1a, 0x2a, 0x3a, 0x4a, 8]);
    let mut answer = [0; 256];
    for _ in 0..UDP_TRIES {
        socket.send(&packet).await?;
        if let Ok(received) = timeout(PROBE_WAIT / UDP_TRIES, socket.recv(&mut answer)).await {
            return received.map(|_| true);
        }
    }
    Ok(false)
}

//! A killed process cannot close its connections. Its peers learn from the next process
//! that it has ended.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use folkmoot_transport::{
    Connection, Dial, EdgeCertificate, Listener, NodeIdentity, QuicConfig, QuicEndpoint,
    QuicOptions, TransportError, Trust,
};
use folkmoot_wire::NodeId;
use tokio::runtime::{Builder, Runtime};

use super::quic::{ANY, ca, edge, identity};

type Held = Arc<Mutex<Vec<Arc<dyn Connection>>>>;

/// A node's socket and everything that uses it, in place of a process.
struct Process {
    runtime: Runtime,
    /// Dropping these while the runtime is active would close them properly.
    held: Held,
    addr: SocketAddr,
    edge: EdgeCertificate,
}

impl Process {
    fn start(bind: SocketAddr, identity: &Arc<NodeIdentity>) -> Self {
        let runtime = runtime();
        let identity = identity.clone();
        let edge = edge("localhost");
        let shown = edge.clone();
        let held = Held::default();
        let holder = held.clone();
        let addr = runtime.block_on(async move {
            let endpoint = QuicEndpoint::bind(QuicConfig {
                bind,
                edge: Some(shown),
                identity: Some(identity),
                trust: None,
                options: QuicOptions::default(),
            })
            .unwrap();
            let addr = endpoint.local();
            tokio::spawn(async move {
                while let Some(connection) = endpoint.accept().await {
                    holder.lock().unwrap().push(connection);
                }
            });
            addr
        });
        Self {
            runtime,
            held,
            addr,
            edge,
        }
    }

    /// Stops the runtime first, so that nothing more is sent.
    fn kill(self) {
        drop(self.runtime);
        drop(self.held);
    }
}

fn runtime() -> Runtime {
    Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .unwrap()
}

/// Kills the node, starts it again, and returns the error that ended the connection.
fn outlive(
    here: &Runtime,
    process: Process,
    identity: &Arc<NodeIdentity>,
    link: &dyn Connection,
) -> String {
    let addr = process.addr;
    process.kill();
    let again = Process::start(addr, identity);
    let ended = here.block_on(async {
        // Sent to a process that does not know the connection.
        let mut stream = link.open().await.unwrap();
        stream.tx.send(b"hello"[..].into()).await.unwrap();
        link.closed().await
    });
    again.kill();
    match ended {
        TransportError::Lost { reason } => reason,
        other => panic!("{other}"),
    }
}

#[test]
fn peers_learn_from_a_restarted_node_that_the_old_process_has_ended() {
    let ca = ca(1);
    let (killed, other) = (identity(&ca, 1, "west"), identity(&ca, 2, "east"));
    let process = Process::start(ANY, &killed);
    let here = runtime();
    let (_node, link) = here.block_on(async {
        let node = QuicEndpoint::bind(QuicConfig {
            bind: ANY,
            edge: None,
            identity: Some(other),
            trust: None,
            options: QuicOptions::default(),
        })
        .unwrap();
        let link = node.dial_node(NodeId(1), process.addr).await.unwrap();
        (node, link)
    });
    let reason = outlive(&here, process, &killed, &*link);
    assert!(reason.contains("reset"), "{reason}");
}

#[test]
fn clients_learn_it_too() {
    let killed = identity(&ca(1), 1, "west");
    let process = Process::start(ANY, &killed);
    let trust = Trust::Pinned(process.edge.fingerprint());
    let here = runtime();
    let (_client, link) = here.block_on(async {
        let client = QuicEndpoint::bind(QuicConfig::client(trust, ANY)).unwrap();
        let link = client.dial_client(process.addr, "localhost").await.unwrap();
        (client, link)
    });
    let reason = outlive(&here, process, &killed, &*link);
    assert!(reason.contains("reset"), "{reason}");
}

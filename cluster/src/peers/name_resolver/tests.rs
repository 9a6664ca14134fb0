use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_transport::Listener;
use folkmoot_transport::sim::{SimNet, SimOptions};
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::{MetaState, NodeRecord};
use tokio::time::Instant;

use super::NameResolver;
use crate::environment::Names;
use crate::peers::dialer::Dialer;
use crate::view::ClusterView;

const PORT: u16 = 7400;
const NAME: &str = "us.example.org:7400";

fn ip(node: u8) -> IpAddr {
    Ipv4Addr::new(10, 0, 0, node).into()
}

/// The name has two addresses, and nothing answers at the first one. Until a time, a cache gives
/// only that one.
struct TwoAddresses {
    cached_until: Instant,
}

#[async_trait]
impl Names for TwoAddresses {
    async fn resolve(&self, name: &str) -> anyhow::Result<Vec<SocketAddr>> {
        anyhow::ensure!(name == NAME, "unknown");
        let mut found = vec![SocketAddr::new(ip(9), PORT)];
        if self.cached_until <= Instant::now() {
            found.push(SocketAddr::new(ip(2), PORT));
        }
        Ok(found)
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_is_reached_at_any_address_of_its_name() {
    reach_after(Duration::ZERO, Duration::from_secs(1)).await;
}

#[tokio::test(start_paused = true)]
async fn the_new_address_of_an_unreachable_node_is_found_before_the_next_round() {
    let cached = Duration::from_secs(7);
    reach_after(cached, cached + super::RETRY_EVERY).await;
}

async fn reach_after(cached: Duration, wait: Duration) {
    let net = SimNet::new(|_, _| Duration::from_millis(50));
    let here = net.host(ip(1), Some((NodeId(1), "eu")), SimOptions::default());
    let there = net.host(ip(2), Some((NodeId(2), "us")), SimOptions::default());
    let listener = there.listen(PORT).expect("the port is free");
    tokio::spawn(async move {
        let mut connections = Vec::new();
        while let Some(connection) = listener.accept().await {
            connections.push(connection);
        }
    });
    // Node 2 knows its own name as a loopback address.
    let record = NodeRecord {
        id: 2,
        region: "us".into(),
        quic_addr: "127.0.1.1:7400".into(),
        quic_name: NAME.into(),
        ..NodeRecord::default()
    };
    let view = Arc::new(ClusterView::new(MetaState {
        version: 1,
        nodes: vec![record],
        ..MetaState::default()
    }));
    let dialer = Dialer::new(Arc::new(here), Arc::clone(&view));
    assert!(dialer.get(NodeId(2)).await.is_err());
    let resolver = NameResolver {
        me: NodeId(1),
        names: Arc::new(TwoAddresses {
            cached_until: Instant::now() + cached,
        }),
        view,
        gossip: None,
    };
    tokio::spawn(resolver.run());
    tokio::time::sleep(wait).await;
    dialer
        .get(NodeId(2))
        .await
        .expect("the second address answers");
}

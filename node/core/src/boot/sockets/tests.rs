use std::net::SocketAddr;

use async_trait::async_trait;
use folkmoot_cluster::join::Names;

use super::{Sockets, SystemNames};
use crate::config::{Config, Layers};

fn config(flags: &[(&'static str, &str)]) -> Config {
    let free = ["listen", "gossip", "admin"].map(|key| (key, "127.0.0.1:0".to_owned()));
    let flags = flags.iter().map(|(key, text)| (*key, (*text).to_owned()));
    Config::load(Layers {
        flags: free.into_iter().chain(flags).collect(),
        ..Layers::default()
    })
    .expect("a valid configuration")
}

async fn bind(config: &Config) -> anyhow::Result<Sockets> {
    Sockets::bind(config, &SystemNames, true).await
}

/// A resolver that knows no name.
struct NoNames;

#[async_trait]
impl Names for NoNames {
    async fn resolve(&self, name: &str) -> anyhow::Result<Vec<SocketAddr>> {
        anyhow::bail!("cannot resolve {name}")
    }
}

#[tokio::test]
async fn port_0_finds_one_number_for_tcp_and_udp() {
    let sockets = bind(&config(&[])).await.expect("free ports");
    let listen = sockets.at.listen;
    assert_ne!(listen.port(), 0);
    assert_eq!(sockets.quic.local_addr().expect("bound"), listen);
    assert_eq!(sockets.at.advertise.addr, listen);
    assert_ne!(sockets.at.gossip.addr.port(), 0);
}

#[tokio::test]
async fn the_error_names_a_port_in_use() {
    let taken = std::net::UdpSocket::bind("127.0.0.1:0").expect("a port");
    let addr = taken.local_addr().expect("bound").to_string();
    for key in ["listen", "gossip"] {
        let refused = bind(&config(&[(key, &addr)])).await;
        let error = refused.err().expect("in use").to_string();
        assert!(error.contains(&addr), "{error}");
    }
    let taken = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let addr = taken.local_addr().expect("bound").to_string();
    for key in ["listen", "admin"] {
        let refused = bind(&config(&[(key, &addr)])).await;
        let error = refused.err().expect("in use").to_string();
        assert!(error.contains(&addr), "{error}");
    }
}

#[tokio::test]
async fn a_host_name_can_be_advertised() {
    let sockets = bind(&config(&[("advertise", "localhost:7443")])).await;
    let at = sockets.expect("localhost resolves").at.advertise;
    assert!(at.addr.ip().is_loopback());
    assert_eq!(at.addr.port(), 7443);
    assert_eq!(at.name, "localhost:7443");
    assert_eq!(at.host(), "localhost");
    let sockets = bind(&config(&[("advertise", "[2001:db8::1]:7443")])).await;
    let at = sockets.expect("an address").at.advertise;
    assert_eq!((at.name.as_str(), at.host().as_str()), ("", "2001:db8::1"));
}

#[tokio::test(start_paused = true)]
async fn only_a_new_node_needs_a_name_that_resolves() {
    let config = config(&[("advertise", "chat.example.org:7443")]);
    let refused = Sockets::bind(&config, &NoNames, true).await.err();
    assert!(
        refused
            .expect("no address")
            .to_string()
            .contains("advertise")
    );
    let sockets = Sockets::bind(&config, &NoNames, false).await;
    let mut at = sockets.expect("it starts").at;
    at.advertise.recall(Some("192.0.2.1:7443"));
    assert_eq!(at.advertise.addr.to_string(), "192.0.2.1:7443");
    assert_eq!(at.advertise.name, "chat.example.org:7443");
}

#[test]
fn an_address_that_others_can_reach_is_preferred() {
    let addrs = |all: &[&str]| -> Vec<SocketAddr> {
        all.iter()
            .map(|addr| addr.parse().expect("an address"))
            .collect()
    };
    let found = addrs(&["127.0.1.1:7443", "[2001:db8::1]:7443", "192.0.2.1:7443"]);
    for (bound, expected) in [
        ("0.0.0.0:7443", "192.0.2.1:7443"),
        ("[::]:7443", "[2001:db8::1]:7443"),
        ("127.0.0.1:7443", "127.0.1.1:7443"),
    ] {
        let best = super::most_reachable(&found, bound.parse().expect("an address"));
        assert_eq!(best.to_string(), expected, "{bound}");
    }
}

#[tokio::test]
async fn gossip_has_the_host_of_the_other_socket_unless_it_has_its_own() {
    let gossip = async |flags: &[(&'static str, &str)]| {
        let all = [&[("advertise", "[2001:db8::1]:7443")], flags].concat();
        bind(&config(&all))
            .await
            .expect("free ports")
            .at
            .gossip
            .addr
    };
    let found = gossip(&[("gossip", "0.0.0.0:0")]).await;
    assert_eq!(found.ip().to_string(), "2001:db8::1");
    assert_ne!(found.port(), 0);
    let own = [("gossip", "0.0.0.0:0"), ("advertise_gossip", "192.0.2.1:9")];
    assert_eq!(gossip(&own).await.to_string(), "192.0.2.1:9");
    assert!(gossip(&[]).await.ip().is_loopback());
}

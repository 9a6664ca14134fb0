//! The key of the CA alone does not make anybody a node of the cluster.

use std::assert_matches;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use folkmoot_ops::Folder;
use folkmoot_transport::{
    Dial, NodeIdentity, NodeKey, QuicConfig, QuicEndpoint, QuicOptions, TransportError,
};
use folkmoot_wire::{Code, NodeId};
use rustls::pki_types::UnixTime;
use tokio::time::timeout;

use super::node::Cluster;
use super::people::{make_group, runtime};
use super::tentative::PATIENCE;

#[test]
fn a_certificate_with_another_key_or_an_unknown_number_is_refused() {
    let cluster = Cluster::start(&["eu", "us"], &[]);
    let founder = &cluster.nodes[0];
    let ca = Folder::new(&founder.data)
        .ca()
        .expect("readable")
        .expect("the founder has it");
    runtime().block_on(async {
        for number in [1, 2, 9] {
            let key = NodeKey::generate().expect("a key");
            let request = key.request().expect("a request");
            let now = SystemTime::UNIX_EPOCH.elapsed().expect("after 1970");
            let life = Duration::from_secs(3_600);
            let signed = ca
                .issue(&request, NodeId(number), "us", now, life)
                .expect("signed");
            let identity =
                NodeIdentity::new(&key, signed, ca.certificate().clone(), UnixTime::now());
            let endpoint = QuicEndpoint::bind(QuicConfig {
                bind: "127.0.0.1:0".parse().expect("an address"),
                edge: None,
                identity: Some(Arc::new(identity.expect("valid"))),
                trust: None,
                options: QuicOptions::default(),
            });
            let endpoint = endpoint.expect("a socket");
            let at = founder.at.listen.parse().expect("an address");
            let connection = endpoint
                .dial_node(NodeId(1), at)
                .await
                .expect("a handshake");
            let end = timeout(PATIENCE, connection.closed())
                .await
                .expect("an end");
            let refused = Code::WrongCluster as u32;
            assert_matches!(end, TransportError::Closed { code, .. } if code == refused, "{end}");
        }
    });
    // The real nodes still work together.
    make_group(&cluster.nodes[1], "lounge", "eu");
}

//! Nodes join and leave until the cluster drops their records.

use folkmoot_cluster::join::{JoinToken, Numeric, ask};
use folkmoot_transport::{NodeKey, QuicConfig, QuicEndpoint, QuicOptions};
use folkmoot_wire::proto::{JoinRequest, NodeRecord};
use serde_json::Value;

use super::node::{Cluster, Node, until};
use super::people::runtime;

fn post(node: &Node, path: &str) -> Value {
    let answer = node.at.http(&format!("POST {path}"), "{}");
    let (status, body) = answer.expect("an answer");
    assert_eq!(status, 200, "{path}: {body}");
    serde_json::from_str(&body).expect("JSON")
}

/// Joins as a new machine does before its first start. Returns the number of the new node.
async fn join(dial: &QuicEndpoint, founder: &Node) -> u32 {
    let token = post(founder, "/v1/tokens");
    let token = token["token"].as_str().expect("a token");
    let token: JoinToken = token.parse().expect("a valid token");
    let key = NodeKey::generate().expect("a key");
    let request = JoinRequest {
        token: token.secret().to_owned(),
        node: Some(NodeRecord {
            region: "eu".into(),
            ..NodeRecord::default()
        }),
        csr: key.request().expect("a signing request").into(),
        ..JoinRequest::default()
    };
    let through = [founder.at.listen.clone()];
    let reply = ask(dial, &Numeric, &through, token.ca, &request).await;
    reply.expect("the cluster admits the node").node
}

mod full_size {
    use super::*;

    /// The first records go after 100 removals. `JOINS=1100` also passes the limit of 1,000 nodes.
    #[test]
    fn the_next_node_joins_after_many_have_come_and_gone() {
        let joins: u32 = std::env::var("JOINS").map_or(105, |text| text.parse().expect("a number"));
        let mut cluster = Cluster::start(&["eu", "eu"], &["--shards", "1", "--voters", "1"]);
        cluster.nodes[1].kill();
        post(&cluster.nodes[0], "/v1/nodes/2/remove?accept_loss=true");
        runtime().block_on(async {
            let dial = QuicEndpoint::bind(QuicConfig {
                bind: "127.0.0.1:0".parse().expect("an address"),
                edge: None,
                identity: None,
                trust: None,
                options: QuicOptions::default(),
            });
            let (dial, founder) = (dial.expect("a socket"), &cluster.nodes[0]);
            for _ in 0..joins {
                let node = join(&dial, founder).await;
                post(
                    founder,
                    &format!("/v1/nodes/{node}/remove?accept_loss=true"),
                );
            }
        });

        // The cluster no longer has the record of node 2, and still refuses it.
        let said = cluster.nodes[1].refuses();
        assert!(said.contains("an operator removed this node"), "{said}");
        let newest = cluster.join("eu", &[]);
        until("the new node to be ready", || {
            newest.at.ready().then_some(())
        });
        assert_eq!(newest.json(&["status"])["node"], joins + 3);
    }
}

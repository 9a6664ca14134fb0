//! A node is stolen, and the cluster changes to a new CA by the runbook.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use folkmoot_client::Carrier;
use folkmoot_ops::Folder;
use folkmoot_transport::{Dial, NodeIdentity, QuicConfig, QuicEndpoint, QuicOptions};
use folkmoot_wire::NodeId;

use super::Backup;
use super::lost_founder::{has_three_voters, holders_of_ca};
use crate::node::{Cluster, Node, json, until};
use crate::people::{connect, make_group, runtime};

const MANUAL: &str = include_str!("../../../../docs/operating/runbooks.md");

/// The arguments of each command of the runbook.
fn runbook() -> Vec<Vec<&'static str>> {
    let (_, section) = MANUAL.split_once("## Replace the CA").expect("a runbook");
    let (_, block) = section.split_once("```sh\n").expect("commands");
    let lines = block.lines().take_while(|line| *line != "```");
    let arguments = |line: &'static str| -> Vec<&'static str> {
        let words = line.split_whitespace().take_while(|word| *word != "#");
        let with_node = |word: &'static str| if word == "NODE" { "3" } else { word };
        words.skip(1).map(with_node).collect()
    };
    lines.map(arguments).collect()
}

fn identity_of(node: &Node) -> NodeIdentity {
    Folder::new(&node.data).node_identity().expect("readable")
}

fn ca_in(folder: &Path) -> String {
    fs::read_to_string(folder.join("ca.crt")).expect("readable")
}

/// Whether the founder completes a handshake with this identity, which trusts the founder.
fn is_accepted(founder: &Node, identity: NodeIdentity) -> bool {
    let trusted = vec![identity_of(founder).ca().clone()];
    identity.renew(&identity, trusted).expect("its own key");
    runtime().block_on(async {
        let endpoint = QuicEndpoint::bind(QuicConfig {
            bind: "127.0.0.1:0".parse().expect("an address"),
            edge: None,
            identity: Some(Arc::new(identity)),
            trust: None,
            options: QuicOptions::default(),
        });
        let endpoint = endpoint.expect("a socket");
        let at = founder.at.listen.parse().expect("an address");
        endpoint.dial_node(NodeId(1), at).await.is_ok()
    })
}

#[test]
fn a_running_cluster_changes_its_ca_and_refuses_the_old_one() {
    let flags = ["--shards=1", "--voters=3"];
    let mut cluster = Cluster::start(&["eu"; 3], &flags);
    let (lounge, _) = make_group(&cluster.nodes[0], "lounge", "eu");
    until("three voters that have the key of the CA", || {
        let node = &cluster.nodes[0];
        let shards = node.at.get("/v1/shards")?;
        let is_spread = shards["shards"].as_array()?.iter().all(has_three_voters);
        (is_spread && holders_of_ca(node)? == [1, 2, 3]).then_some(())
    });
    let backup = Backup::begin(&cluster.nodes[0]);
    cluster.join("eu", &flags);
    cluster.nodes[2].kill();
    let (founder, stolen) = (&cluster.nodes[0], &cluster.nodes[2]);
    until("the death of node 3", || {
        (founder.at.get("/v1/nodes")?["nodes"][2]["state"] == "dead").then_some(())
    });
    let refused = founder.ask(&["ca", "rotate"]);
    assert!(String::from_utf8_lossy(&refused.stderr).contains("no answer from node 3"));
    let old_copy = identity_of(&cluster.nodes[1]);

    let mut said = String::new();
    for mut arguments in runbook() {
        // The runbook demands this of a cluster without a bucket.
        if arguments.contains(&"decommission") && !arguments.contains(&"--accept-loss") {
            arguments.push("--accept-loss");
        }
        let done = until(&arguments.join(" "), || {
            let done = founder.ask(&arguments);
            done.status.success().then_some(done)
        });
        said.push_str(&String::from_utf8_lossy(&done.stderr));
    }
    assert!(said.contains("keeps the key of the cluster's CA"), "{said}");
    let state = founder.json(&["ca", "show"]);
    assert!(state["change"] == 1 && state["step"].is_null(), "{state}");
    let new_ca = ca_in(&founder.data);
    assert_ne!(new_ca, ca_in(&stolen.data));
    assert!(is_accepted(founder, identity_of(&cluster.nodes[1])));
    assert!(!is_accepted(founder, identity_of(stolen)));
    assert!(!is_accepted(founder, old_copy));
    until("the new key on all voters", || {
        (holders_of_ca(founder)? == [1, 2, 4]).then_some(())
    });

    cluster.nodes[1].kill();
    cluster.nodes[1].again();
    until("the restarted node", || {
        cluster.nodes[1].at.ready().then_some(())
    });
    let joined = cluster.join("eu", &flags);
    until("the new node", || joined.at.ready().then_some(()));
    runtime().block_on(async {
        let group = connect(joined, "ann", Carrier::Quic).await.group(lounge);
        group.send("under the new CA").await.expect("committed");
    });
    drop(cluster);
    json(&backup.restore("restored", &[]));
    assert_eq!(ca_in(&backup.data("restored")), new_ca);
}

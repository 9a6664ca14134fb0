//! Signals and the number of viewers across three regions, and without the home.

use folkmoot_client::Carrier;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Activate, Hello, Ping, Resume, Signals};
use folkmoot_wire::{GroupId, version};
use serde_json::json;
use tokio::time::{Duration, Instant, sleep, timeout};

use super::api::App;
use super::node::{Cluster, Node};
use super::people::{connect, make_group, runtime, until};
use super::raw::Raw;
use super::tentative::PATIENCE;

/// A session of the group's owner, which has the group active.
async fn viewer(node: &Node, group: GroupId, device: u64) -> Raw {
    // The SDK tries again until a new node can look the user up.
    connect(node, "ann", Carrier::Quic).await.close().await;
    let mut client = Raw::connect(node, Carrier::Quic).await;
    let hello = Hello {
        version_min: 1,
        version_max: 1,
        features: vec![version::SIGNALS.into()],
        token: node.at.token("ann"),
        device,
        ..Hello::default()
    };
    client.ask(Request::Hello(hello)).await.expect("written");
    let groups = vec![Resume {
        group: group.to_bytes(),
        ..Resume::default()
    }];
    let activate = Request::Activate(Activate { groups });
    let end = Instant::now() + PATIENCE;
    client.ask(activate.clone()).await.expect("written");
    loop {
        if let Body::Activated(activated) = client.frame().await.expect("an open session") {
            if activated.error.is_none() {
                return client;
            }
            // A new node may not know the home yet.
            assert!(Instant::now() < end, "{activated:?}");
            sleep(Duration::from_millis(100)).await;
            client.ask(activate.clone()).await.expect("written");
        }
    }
}

/// Reads up to the signals for which `is_last` holds.
async fn read_until(client: &mut Raw, mut is_last: impl FnMut(&Signals) -> bool) {
    let end = Instant::now() + PATIENCE;
    loop {
        assert!(Instant::now() < end, "the signals did not arrive");
        match timeout(Duration::from_secs(5), client.frame()).await {
            Ok(Some(Body::Signals(signals))) if is_last(&signals) => return,
            Ok(frame) => assert!(frame.is_some(), "the session has ended"),
            Err(_) => {
                client.ask(Request::Ping(Ping {})).await.expect("written");
            }
        }
    }
}

async fn wait_for_viewers(client: &mut Raw, viewers: u64) {
    read_until(client, |signals| signals.viewers == Some(viewers)).await;
}

#[test]
fn signals_and_viewers_reach_all_regions_and_outlast_the_home() {
    let regions = ["eu", "us", "us", "ap"];
    let mut cluster = Cluster::start(&regions, &["--shards=1", "--link-previews=off"]);
    let (group, id) = make_group(&cluster.nodes[0], "stage", "eu");
    let runtime = runtime();
    let mut viewers = runtime.block_on(async {
        let mut viewers = Vec::new();
        for (device, node) in (1..).zip(&cluster.nodes) {
            viewers.push(viewer(node, group, device).await);
        }
        let app = &App::new(&cluster.nodes[0], "stage", "groups,messages").at(&cluster.nodes[3]);
        until("a room that shows its viewers", || async {
            let live = json!({ "open": true, "watchable": true });
            (app.patch(&format!("/v1/groups/{id}"), live).await.0 < 300).then_some(())
        })
        .await;
        for client in &mut viewers {
            wait_for_viewers(client, 4).await;
        }
        let count = &format!("/v1/groups/{id}/viewers");
        until("the key and the viewers in another region", || async {
            (app.get(count).await == (200, json!({ "viewers": 4 }))).then_some(())
        })
        .await;

        let by_app = format!("/v1/groups/{id}/signals");
        let by_ann = format!("{by_app}?as=sub:ann");
        for (path, signal, status) in [
            (&by_app, json!({ "name": "heart" }), 400),
            (
                &by_app,
                json!({ "name": "heart", "count": 1, "value": "" }),
                400,
            ),
            (&by_ann, json!({ "name": "heart", "count": 500 }), 413),
            (&by_app, json!({ "name": "heart", "count": 500 }), 204),
            (&by_ann, json!({ "name": "heart", "count": 2 }), 204),
            (&by_app, json!({ "name": "score", "value": "1:0" }), 204),
        ] {
            let (got, answer) = app.post(path, signal).await;
            assert_eq!(got, status, "{answer}");
        }
        for client in &mut viewers {
            let (mut hearts, mut has_score) = (0, false);
            read_until(client, |signals| {
                hearts += signals.counts.iter().map(|one| one.count).sum::<u64>();
                has_score |= signals.values.iter().any(|one| one.value == "1:0");
                has_score && hearts >= 502
            })
            .await;
            assert_eq!(hearts, 502);
        }
        viewers
    });
    cluster.nodes[0].kill();
    runtime.block_on(async {
        for (client, in_region) in viewers[1..].iter_mut().zip([2, 2, 1]) {
            wait_for_viewers(client, in_region).await;
        }
        drop(viewers);
    });
}

//! Sessions over plain HTTP whose requests arrive at different nodes.

use folkmoot_transport::ws::frame;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{ClientFrame, Hello, ServerFrame};
use prost::Message;
use serde_json::Value;

use super::node::{Cluster, Node};
use super::people::runtime;

fn url(node: &Node) -> String {
    let running = std::fs::read(node.data.join("running.json")).expect("a file");
    let running: Value = serde_json::from_slice(&running).expect("JSON");
    let at = running["local_http"].as_str().expect("an address");
    format!("http://{at}/v1/stream")
}

#[test]
fn every_node_passes_requests_on_to_the_node_of_the_session() {
    let cluster = Cluster::start(&["eu", "us"], &["--local-http=127.0.0.1:0"]);
    let (eu, us) = (url(&cluster.nodes[0]), url(&cluster.nodes[1]));
    let hello = ClientFrame {
        id: 1,
        request: Some(Request::Hello(Hello {
            version_min: 1,
            version_max: 1,
            token: cluster.nodes[0].at.token("ann"),
            device: 1,
            ..Hello::default()
        })),
    };
    runtime().block_on(async {
        let http = reqwest::Client::builder()
            .no_proxy()
            .build()
            .expect("a client");
        let ask = async |request: reqwest::RequestBuilder| {
            let answer = request.send().await.expect("an answer");
            (
                answer.status().as_u16(),
                answer.bytes().await.expect("a body"),
            )
        };
        let (_, key) = ask(http.post(format!("{eu}?poll"))).await;
        let key = std::str::from_utf8(&key[4..]).expect("a key");
        let elsewhere = format!("{us}/{key}");
        let sent = http.post(&elsewhere).body(frame(&hello.encode_to_vec()));
        assert_eq!(ask(sent).await.0, 200);
        let (status, frames) = ask(http.get(&elsewhere)).await;
        assert_eq!(status, 200);
        let length = u32::from_be_bytes(frames[..4].try_into().expect("a length")) as usize;
        let first = ServerFrame::decode(&frames[4..4 + length]).expect("a frame");
        let is_welcome = matches!(&first.body, Some(Body::Welcome(welcome)) if welcome.node == 1);
        assert!(is_welcome, "{first:?}");

        for unknown in [
            &format!("{}{}", &key[..8], "0".repeat(24)),
            &"f".repeat(32),
            "é",
        ] {
            assert_eq!(ask(http.post(format!("{us}/{unknown}"))).await.0, 410);
        }
        // The session ends after a frame that makes no sense, and the polls say so.
        ask(http.post(&elsewhere).body(frame(&[0xff; 9]))).await;
        while ask(http.get(&elsewhere)).await.0 != 410 {}
    });
}

//! The key of the admin API, and the address for monitoring.

use std::os::unix::fs::PermissionsExt;

use serde_json::{Value, json};

use super::node::{Cluster, Running};
use super::people::runtime;

#[test]
fn only_those_who_can_read_the_key_operate_the_cluster() {
    let cluster = Cluster::start(&["eu"], &["--shards=1", "--metrics=127.0.0.1:0"]);
    let node = &cluster.nodes[0];
    // Another user of the machine, who cannot read the key.
    let stranger = Running {
        key_file: std::path::PathBuf::new(),
        ..node.at.clone()
    };
    let status = |at: &Running, request| at.http(request, "").expect("an answer").0;
    for open in [
        "GET /metrics",
        "GET /v1/status",
        "GET /v1/nodes",
        "GET /v1/shards/1",
    ] {
        assert_eq!(status(&stranger, open), 200, "{open}");
    }
    for closed in [
        "POST /v1/client-token",
        "POST /v1/nodes/1/drain",
        "GET /v1/groups",
        "GET /v1/hooks",
        "GET /v1/keys",
    ] {
        assert_eq!(status(&stranger, closed), 401, "{closed}");
    }

    // Commands find the key by themselves.
    node.json(&["group", "create", "lounge"]);
    let file = node.data.join("admin.key");
    let mode = file.metadata().expect("a file").permissions().mode();
    assert_eq!(mode & 0o777, 0o600);
    let key = std::fs::read_to_string(file).expect("a key");
    runtime().block_on(async {
        let http = reqwest::Client::builder()
            .no_proxy()
            .build()
            .expect("a client");
        for (key, expected) in [(&key[..], 200), (&key[1..], 401)] {
            let request = http.post(format!("http://{}/v1/client-token", node.at.admin));
            let request = request.bearer_auth(key).json(&json!({ "subject": "ann" }));
            assert_eq!(request.send().await.expect("an answer").status(), expected);
        }
    });

    let running = std::fs::read(node.data.join("running.json")).expect("a file");
    let running: Value = serde_json::from_slice(&running).expect("JSON");
    let monitoring = Running {
        admin: running["metrics"].as_str().expect("an address").to_owned(),
        ..node.at.clone()
    };
    assert_eq!(status(&monitoring, "GET /metrics"), 200);
    assert_eq!(status(&monitoring, "GET /readyz"), 200);
    assert_eq!(status(&monitoring, "GET /v1/status"), 404);
}

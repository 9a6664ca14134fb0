//! A device gets no notification that its user may no longer see.

use serde_json::json;

use super::super::api::App;
use super::super::node::Node;
use super::*;

/// `whsec_` and 32 bytes.
const WEBHOOK: &str = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

#[test]
fn notifications_end_with_the_right_to_them() {
    let got = Arc::<Got>::default();
    let all = Arc::clone(&got);
    let addr = serve_requests(move |request| {
        let event: Value = serde_json::from_str(&request.body).expect("JSON");
        let data = &event["data"];
        let line = format!("{}: {}", data["token"], data["body"]);
        all.lock().push(line.replace('"', ""));
        (200, "", String::new())
    });
    let folder = tempfile::tempdir().expect("a folder");
    let url = format!("--push-url=http://{addr}/");
    let secret = format!("--push-secret={WEBHOOK}");
    let node = Node::start(&folder.path().join("node"), &[&url, &secret], &[]);
    runtime().block_on(async {
        let shop = App::new(&node, "shop", "users");
        let ann = connect(&node, "ann", Carrier::Quic).await;
        let tea = open_group(&ann).await;
        let with_device = async |name: &str, token: &str| {
            let client = connect(&node, name, Carrier::WebSocket).await;
            register(&client, PushDevice::other("app", token)).await;
            client
        };
        for (name, token) in [
            ("disabled", "dismissed"),
            ("robbed", "stolen"),
            ("bob", "tablet"),
            ("bob", "phone"),
        ] {
            let client = with_device(name, token).await;
            if token != "phone" {
                client.group(tea.id()).join(name).await.expect("open");
            }
            client.close().await;
        }
        // Cat is no member, and now uses Bob's tablet.
        with_device("cat", "tablet").await.close().await;
        let disable = shop.patch("/v1/users/sub:disabled", json!({ "disabled": true }));
        assert_eq!(disable.await.0, 200);
        assert_eq!(shop.delete("/v1/users/sub:robbed/sessions").await.0, 204);

        tea.send("first").await.expect("committed");
        assert_eq!(until(&got, 1).await[0], "phone: first");
        // All notifications of the first message are sent before one of the second.
        tea.send("second").await.expect("committed");
        assert_eq!(
            until(&got, 2).await,
            ["phone: first", "phone: 2 new messages"]
        );
    });
}

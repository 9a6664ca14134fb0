//! Users sign in without a commit in the directory, and with a claim also without the directory.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_client::{Carrier, Client, NewGroup};
use ring::hmac;
use serde_json::{Value, json};

use super::api::App;
use super::node::{Cluster, Node};
use super::people::{builder, runtime, until};

pub const SECRET: &str = "a secret of the application, long enough";

/// Signs a token as the server of an application does.
pub fn token(sub: &str, claim: &Value) -> String {
    signed(json!({ "sub": sub, "folkmoot_user": claim }))
}

/// Signs a token with these claims, the issuer `shop` and the audience `chat`.
pub fn signed(mut claims: Value) -> String {
    let part = |value: Value| URL_SAFE_NO_PAD.encode(value.to_string());
    claims["iss"] = "shop".into();
    claims["aud"] = "chat".into();
    claims["exp"] = u32::MAX.into();
    let signed = format!("{}.{}", part(json!({ "alg": "HS256" })), part(claims));
    let key = hmac::Key::new(hmac::HMAC_SHA256, SECRET.as_bytes());
    let signature = hmac::sign(&key, signed.as_bytes());
    format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature))
}

pub async fn sign_in(node: &Node, sub: &str, claim: &Value) -> Client {
    let client = builder(node, "nobody", Carrier::Quic).token(token(sub, claim));
    client.connect().await.expect("a session")
}

#[test]
fn a_user_with_a_claim_signs_in_at_a_new_node_without_the_first_region() {
    let flags = [
        "--shards=1",
        "--issuer=shop",
        "--audience=chat",
        "--jwt-secret",
        SECRET,
    ];
    let mut cluster = Cluster::start(&["eu", "us", "ap"], &flags);
    let runtime = runtime();
    let app = App::new(&cluster.nodes[0], "shop", "users").at(&cluster.nodes[1]);
    let create = |sub: &'static str| {
        runtime.block_on(until("the key to reach the node", || async {
            let (status, user) = app.post("/v1/users", json!({ "sub": sub })).await;
            (status == 200).then_some(user)
        }))
    };
    let [ann, bob, cat] = ["ann", "bob", "cat"].map(create);

    // The directory decides if the claim is that of another user, or nonsense.
    let far = &cluster.nodes[2];
    for (sub, user, claim) in [
        ("bob", &bob, &ann["folkmoot_user"]),
        ("cat", &cat, &ann["id"]),
    ] {
        let client = runtime.block_on(sign_in(far, sub, claim));
        assert_eq!(user["id"], client.user().to_string());
    }

    cluster.nodes[0].kill();
    runtime.block_on(async {
        let client = sign_in(&cluster.nodes[2], "ann", &ann["folkmoot_user"]).await;
        assert_eq!(ann["id"], client.user().to_string());
        let lounge = NewGroup {
            name: "lounge".into(),
            nick: "Ann".into(),
            ..NewGroup::default()
        };
        let lounge = client.create_group(lounge).await.expect("a group");
        lounge.send("still here").await.expect("a commit");
    });
}

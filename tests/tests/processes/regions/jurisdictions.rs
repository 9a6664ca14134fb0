//! Sets a jurisdiction, and chooses the regions of users and groups from abroad.

use folkmoot_client::{Carrier, NewGroup};
use folkmoot_wire::Code;
use serde_json::{Value, json};

use super::refusal;
use crate::api::{App, refused};
use crate::directory::{SECRET, signed};
use crate::node::{Cluster, until};
use crate::people::{self, builder, runtime};

fn home(answer: &Value) -> Value {
    json!([answer["region"], answer["jurisdiction"]])
}

#[test]
fn users_and_groups_of_a_jurisdiction_are_created_at_home_and_stay_there() {
    let flags = [
        "--shards=1",
        "--issuer=shop",
        "--audience=chat",
        "--jwt-secret",
        SECRET,
    ];
    let cluster = Cluster::start(&["eu", "us"], &flags);
    let (eu, us) = (&cluster.nodes[0], &cluster.nodes[1]);
    let set = ["region", "set", "eu", "--jurisdiction", "europe", "--yes"];
    assert!(refusal(&eu.ask(&set[..5])).contains("Add --yes"));
    assert_eq!(eu.json(&set)["unsettled_nodes"], json!([2]));
    until("the jurisdiction to reach the node abroad", || {
        (us.json(&["region", "ls"])[0]["jurisdiction"] == "europe").then_some(())
    });

    let runtime = runtime();
    let app = App::new(eu, "shop", "users,groups").at(us);
    let (at_home, abroad) = (json!(["eu", "europe"]), json!(["us", null]));
    let group = runtime.block_on(async {
        let create = |user: Value| app.post("/v1/users", user);
        let ann = people::until("the key to reach the node", || async {
            let (status, user) = create(json!({ "sub": "ann", "region": "eu" })).await;
            (status == 200).then_some(user)
        });
        assert_eq!(home(&ann.await), at_home);
        assert_eq!(home(&create(json!({ "sub": "ann" })).await.1), at_home);
        assert_eq!(home(&create(json!({ "sub": "bob" })).await.1), abroad);
        let moved = create(json!({ "sub": "bob", "region": "eu" })).await;
        assert_eq!(refused(moved), (409, "already_exists".to_owned()));
        let misspelt = create(json!({ "sub": "cat", "region": "ue" })).await;
        assert_eq!(refused(misspelt), (404, "unknown_region".to_owned()));

        let connect = async |sub: &str, region: &str| {
            let token = signed(json!({ "sub": sub, "folkmoot_region": region }));
            builder(us, "nobody", Carrier::Quic)
                .token(token)
                .connect()
                .await
        };
        let code = connect("cat", "ue")
            .await
            .err()
            .and_then(|error| error.code());
        assert_eq!(code, Some(Code::TokenMalformed));
        connect("bob", "ue")
            .await
            .expect("the claim counts only for a new user");
        let cat = connect("cat", "eu").await.expect("a session");
        assert_eq!(home(&create(json!({ "sub": "cat" })).await.1), at_home);

        let lounge = NewGroup {
            name: "lounge".into(),
            nick: "Cat".into(),
            ..NewGroup::default()
        };
        let group = cat
            .create_group(lounge)
            .await
            .expect("a group")
            .id()
            .to_string();
        assert_eq!(
            home(&app.get(&format!("/v1/groups/{group}")).await.1),
            at_home
        );
        assert_eq!(home(&app.get("/v1/groups").await.1["groups"][0]), at_home);
        group
    });

    let rehome = refusal(&us.ask(&["group", "rehome", &group, "us"]));
    assert!(
        rehome.contains("cannot leave or enter a jurisdiction"),
        "{rehome}"
    );
    let removal = refusal(&us.ask(&["region", "remove", "eu", "--yes"]));
    assert!(
        removal.contains("must stay in jurisdiction europe"),
        "{removal}"
    );
}

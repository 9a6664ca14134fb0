//! Sets a jurisdiction, and chooses the regions of users and groups from abroad.

use std::fs;

use folkmoot_client::{Carrier, NewGroup};
use folkmoot_wire::Code;
use serde_json::{Value, json};

use super::refusal;
use crate::api::{App, refused};
use crate::directory::{SECRET, signed};
use crate::node::{Cluster, Node, until};
use crate::people::{self, builder, runtime};

fn home(answer: &Value) -> Value {
    json!([answer["region"], answer["jurisdiction"]])
}

/// The home of a group that a command has created or imported.
fn home_of(node: &Node, id: &Value) -> Value {
    node.json(&["group", "show", id.as_str().expect("an id")])["home"].take()
}

/// `cat` is a user in `eu`, and `bob` in `us`.
fn commands_abroad_keep_groups_and_people_at_home(us: &Node) {
    let create = |flags: &[&str]| {
        let args = [&["group", "create", "club", "--nick=Owner"][..], flags].concat();
        us.json(&args)["group"].take()
    };
    assert_eq!(home_of(us, &create(&["--owner=sub:cat"])), "eu");
    assert_eq!(home_of(us, &create(&["--owner=sub:bob"])), "us");
    let chosen = create(&["--owner=sub:cat", "--region=us"]);
    assert_eq!(home_of(us, &chosen), "us");

    let folder = tempfile::tempdir().expect("a folder");
    let path = |name: &str| folder.path().join(name).display().to_string();
    let import = |pack: &str| us.json(&["group", "import", pack])["groups"][0]["id"].take();
    // The owner is abroad, so only the pack can keep this group at home.
    let group = create(&["--owner=sub:bob", "--region=eu"]);
    let exported = path("club.zip");
    us.json(&["group", "export", group.as_str().expect("an id"), &exported]);
    assert_eq!(home_of(us, &import(&exported)), "eu");

    fs::create_dir_all(path("pack/groups/1")).expect("a folder");
    let write = |name: &str, line: Value| {
        fs::write(path(&format!("pack/{name}")), format!("{line}\n")).expect("a file");
    };
    write(
        "pack.json",
        json!({ "format": "folkmoot-pack", "version": 1, "source": "shop" }),
    );
    write(
        "groups.jsonl",
        json!({ "id": "tea", "name": "Tea", "owner": "eva" }),
    );
    let message = json!({ "id": "1", "time_ms": 1_700_000_000_000_u64, "text": "Hello" });
    write("groups/1/messages.jsonl", message);
    write(
        "people.jsonl",
        json!({ "sub": "eva", "name": "Eva", "region": "ue" }),
    );
    let misspelt = refusal(&us.ask(&["group", "import", &path("pack")]));
    assert!(misspelt.contains("there is no region ue"), "{misspelt}");
    write(
        "people.jsonl",
        json!({ "sub": "eva", "name": "Eva", "region": "eu" }),
    );
    // The group has no region, so it is at home only if its new owner is.
    assert_eq!(home_of(us, &import(&path("pack"))), "eu");

    // In the cluster that has exported this pack, `us` has a jurisdiction.
    write(
        "pack.json",
        json!({ "format": "folkmoot-pack", "version": 1, "source": "folkmoot:other" }),
    );
    write(
        "people.jsonl",
        json!({ "sub": "eva", "name": "Eva", "region": "us" }),
    );
    let unconfined = refusal(&us.ask(&["group", "import", &path("pack")]));
    assert!(unconfined.contains("region us has none"), "{unconfined}");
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

    commands_abroad_keep_groups_and_people_at_home(us);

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

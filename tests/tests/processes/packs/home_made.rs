//! An application migrates its conversations with a pack of its own.

use folkmoot_client::Carrier;
use reqwest::Method;
use serde_json::{Value, json};

use super::slack::write;
use super::{messages, path, refusal, text};
use crate::api::App;
use crate::node::Node;
use crate::people::{connect, runtime};

const EXAMPLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/examples/pack");
const SCOPES: &str = "users,groups,messages,moderation";

fn assert_has(answer: &Value, wanted: &Value) {
    for (name, value) in wanted.as_object().expect("fields") {
        assert_eq!(answer[name], *value, "{name} in {answer}");
    }
}

#[test]
fn the_example_pack_arrives_as_the_api_would_have_made_it() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(folder.path(), &["--link-previews=off"], &[]);
    crate::node::until("the newest apply version", || {
        let set = node.ask(&["kind", "set", "customer", "--may", "join"]);
        set.status.success().then_some(())
    });
    let import = ["group", "import", EXAMPLE, "--guests=promote"];
    let report = node.json(&import);
    let notes = [
        "group repairs (Repairs): its owner is a guess: Mo",
        "1 × group without an owner, because the pack names none",
    ];
    let skipped = json!({ "file that the shop has lost": { "count": 1, "examples": ["map.pdf"] } });
    assert_has(&report, &json!({ "notes": notes, "skipped": skipped }));
    let again = node.json(&import);
    for (position, count) in [3, 5, 1, 1].into_iter().enumerate() {
        assert_eq!(report["groups"][position]["added"], count);
        let unchanged = json!({ "added": 0, "existing": count });
        assert_has(&again["groups"][position], &unchanged);
    }
    let [listing, club] = [0, 1].map(|position| text(&report["groups"][position]["id"]));
    runtime().block_on(async {
        let app = App::new(&node, "shop", SCOPES);
        let new = json!({ "name": "Red bike", "members": ["sub:seller", "sub:buyer"] });
        let (status, found) = app.ask(Method::PUT, "/v1/group-keys/listing-7", new).await;
        assert_eq!(status, 200, "{found}");
        let data = json!({ "listing": 7, "state": "open" });
        let wanted = json!({ "id": listing, "owner": null, "member_count": 2, "data": data });
        assert_has(&found, &wanted);
        let said = messages(&app, listing).await;
        let offer = json!({ "sub": "seller", "time_ms": 1_700_000_002_000_u64, "reply_to": said[0]["seq"],
            "content_kind": "shop.offer", "data": { "price": 90 } });
        assert_has(&said[1], &offer);

        // Without an owner, members are equal and can leave, and the application moderates.
        let group = format!("/v1/groups/{listing}");
        let question = format!("{group}/messages/{}", said[0]["seq"]);
        let as_seller = format!("{question}?as=sub:seller");
        assert_eq!(app.delete(&as_seller).await.0, 403);
        assert_eq!(app.delete(&question).await.0, 204);
        let seller = connect(&node, "seller", Carrier::Quic).await;
        let sellers = seller.group(listing.parse().expect("an id"));
        sellers.leave().await.expect("a member may leave");
        let buyer = format!("{group}/members/sub:buyer");
        let named = app.patch(&buyer, json!({ "role": "owner" })).await;
        assert!(named.0 < 300, "{named:?}");
        assert_eq!(app.get(&group).await.1["owner_sub"], "buyer");

        let group = format!("/v1/groups/{club}");
        let said = messages(&app, club).await;
        let settings = json!({ "name": "Bike club", "owner_sub": "seller", "member_count": 4, "open": true,
            "watchable": true, "member_cap": 50, "history_from_join": true, "topic": "Rides",
            "announcement": "Wear a **helmet**", "admins_post": true, "members_add": true, "members_pin": true,
            "members_send_values": true, "threads_apart": true, "callers": "admins", "off": ["packets", "stickers"],
            "edit_within_seconds": 600, "recall_within_seconds": 60, "slow_mode_seconds": 5,
            "keep_seconds": 3_153_600_000_u64, "keep_messages": 100_000, "pins": [said[0]["seq"]] });
        assert_has(&app.get(&group).await.1, &settings);
        let first = json!({ "name": "Captain", "text": "Ride on Sunday, @Sam?", "mention_subs": ["seller"] });
        assert_has(&said[0], &first);
        let reply = json!({ "thread": said[0]["seq"], "also_in_group": true });
        assert_has(&said[1], &reply);
        assert_eq!(said[3]["files"][0]["name"], "route.txt");
        let votes = format!("{group}/messages/{}/reactions", said[2]["seq"]);
        let poll = json!({ "votes": [1, 2], "closed": true, "anonymous": true });
        assert_has(&app.get(&votes).await.1["poll"], &poll);
        let (_, bans) = app.get(&format!("{group}/bans")).await;
        let ban = json!({ "sub": "gus", "until_ms": 4_102_444_800_000_u64 });
        assert_has(&bans["bans"][0], &ban);
    });

    // A copy in the same cluster leaves the key to its original.
    let (pack, other) = (folder.path().join("own.zip"), folder.path().join("other"));
    node.json(&["group", "export", listing, path(&pack)]);
    let copy = node.json(&["group", "import", path(&pack)]);
    assert_eq!(copy["groups"][0]["added"], 2, "{copy}");

    let save = |group: Value| {
        let manifest = json!({ "format": "folkmoot-pack", "version": 1, "source": "other" });
        write(&other, "pack.json", &manifest);
        write(&other, "people.jsonl", &json!({ "sub": "buyer" }));
        write(&other, "groups.jsonl", &group);
        write(
            &other,
            "groups/1/members.jsonl",
            &json!({ "person": "buyer" }),
        );
        let said = json!({ "id": 1, "time_ms": 1_700_000_000_000_u64, "text": "Sold" });
        write(&other, "groups/1/messages.jsonl", &said);
    };
    let import = ["group", "import", path(&other), "--dry-run"];
    save(json!({ "id": "a", "region": "atlantis" }));
    assert!(refusal(&node, &import[..3]).contains("there is no region atlantis"));
    save(json!({ "id": "a", "key": "listing-7" }));
    for command in [&import[..], &import[..3]] {
        let report = node.json(command);
        assert_has(&report, &json!({ "groups": [], "left_out": [0] }));
        let taken = &report["skipped"]["group whose key another group has"];
        assert_eq!(taken["count"], 1, "{report}");
    }
    // A later import adds the key to a group that has arrived without one.
    save(json!({ "id": "a" }));
    let id = node.json(&import[..3])["groups"][0]["id"].take();
    save(json!({ "id": "a", "key": "listing-8" }));
    node.json(&import[..3]);
    runtime().block_on(async {
        let app = App::new(&node, "reader", SCOPES);
        assert_eq!(app.get("/v1/group-keys/listing-8").await.1["id"], id);
        assert_eq!(app.get("/v1/group-keys/listing-7").await.1["id"], listing);
    });
}

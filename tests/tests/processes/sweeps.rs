//! Sweeps and erasures on real nodes, while leaders and regions fail. `SWEEP_GROUPS` and
//! `SWEEP_MESSAGES` (in each group) set the size of the first test.

use std::time::{Duration, Instant};

use folkmoot_client::{Carrier, Group, Packet, SendOptions};
use folkmoot_wire::{Code, Slot, UserId};
use futures_util::stream::{self, StreamExt};
use serde_json::{Value, json};

use super::accounts::{self, Browser, PASSWORD, assert_refused, ok, text};
use super::api::App;
use super::directory::{SECRET, sign_in, token};
use super::log::entries;
use super::node::{Cluster, Node, until};
use super::people::{self, connect, runtime};
use super::sdk::open_group;
use super::tentative::Person;
use super::voters::leader;

const FLAGS: [&str; 2] = ["--shards=1", "--link-previews=off"];

fn size(name: &str, default: usize) -> usize {
    std::env::var(name).map_or(default, |text| text.parse().expect("a number"))
}

/// Waits until a field of a person's sweep has this value.
fn sweep_with(node: &Node, user: &str, field: &str, value: &str) -> Value {
    until(&format!("a sweep with {field} {value}"), || {
        let sweep = node.at.get(&format!("/v1/people/{user}/sweep"))?["sweep"].take();
        (sweep[field] == value).then_some(sweep)
    })
}

/// The copy of a log that a node has, as text.
fn log_at(node: &Node, group: &Group) -> Option<String> {
    let log = node
        .at
        .get(&format!("/v1/groups/{}/log?limit=500", group.id()))?;
    Some(log.to_string())
}

#[test]
fn a_sweep_and_an_erasure_outlast_their_leader() {
    let (count, each) = (size("SWEEP_GROUPS", 3), size("SWEEP_MESSAGES", 260));
    let limits = ["--groups-daily=100000", "--sends-burst=1000000"];
    let mut cluster = Cluster::start(&["eu"; 3], &[FLAGS, limits].concat());
    let runtime = runtime();
    let (user, groups) = runtime.block_on(async {
        let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        let fill = |_| async {
            let (group, mut receipts) = (open_group(&ann).await, Vec::new());
            for _ in 0..each {
                receipts.push(
                    group
                        .submit(SendOptions::text("buy gold"))
                        .await
                        .expect("queued"),
                );
            }
            for receipt in receipts {
                receipt.await.expect("sent");
            }
            group
        };
        let groups: Vec<Group> = stream::iter(0..count).map(fill).buffered(4).collect().await;
        let bob = connect(&cluster.nodes[0], "bob", Carrier::Quic).await;
        bob.group(groups[0].id()).join("Bob").await.expect("joined");
        bob.group(groups[0].id())
            .send("no, thanks")
            .await
            .expect("sent");
        groups[1].dissolve().await.expect("dissolved");
        let user = ann.user().to_string();
        ann.close().await;
        (user, groups)
    });
    let node = &cluster.nodes[0];
    until("three voters", || {
        let shards = node.at.get("/v1/shards")?;
        let mut all = shards["shards"].as_array()?.iter();
        all.all(|shard| shard["voters"][2].is_number())
            .then_some(())
    });
    let misspelt = node
        .at
        .http(&format!("POST /v1/people/{user}/sweep"), r#"{"second":1}"#);
    assert!((400..500).contains(&misspelt.expect("an answer").0));
    let none = node.json(&["user", "sweep", &user, "--last=0s", "--wait"]);
    assert_eq!(none["sweep"]["recalled"], 0, "{none}");

    let first = groups[0].id().to_string();
    let killed = leader(&cluster.nodes.iter().collect::<Vec<_>>(), &first) - 1;
    let began = Instant::now();
    node.json(&["user", "sweep", &user, "--last=1h"]);
    until("the first recalls", || {
        (!log_at(node, groups.iter().max_by_key(|group| group.id())?)?.contains("gold"))
            .then_some(())
    });
    cluster.nodes[killed].kill();
    let sweep = sweep_with(&cluster.nodes[(killed + 1) % 3], &user, "state", "done");
    println!("sweep: {:?}, {sweep}", began.elapsed());
    assert_eq!(sweep["groups_done"], count);
    cluster.nodes[killed].again();
    let wait_for_end_of = |word: &str| {
        for node in &cluster.nodes {
            for group in groups.iter().take(20) {
                until(word, || {
                    (!log_at(node, group)?.contains(word)).then_some(())
                });
            }
        }
    };
    wait_for_end_of("gold");

    let (node, began) = (&cluster.nodes[0], Instant::now());
    assert!(!node.ask(&["user", "erase", &user]).status.success());
    assert_eq!(node.json(&["user", "show", &user])["erased"], false);
    let erased = node.json(&["user", "erase", &user, "--yes", "--wait"]);
    println!("erasure: {:?}, {erased}", began.elapsed());
    assert_eq!(erased["sweep"]["groups_done"], count);
    wait_for_end_of("Ann");
    assert!(
        log_at(node, &groups[0])
            .expect("a log")
            .contains("no, thanks")
    );
    assert!(!node.ask(&["user", "enable", &user]).status.success());
}

#[test]
fn an_erasure_waits_for_a_region_and_refuses_what_it_has_accepted() {
    let tokens = ["--issuer=shop", "--audience=chat", "--jwt-secret", SECRET];
    let mut cluster = Cluster::start(&["eu", "us", "ap"], &[&FLAGS[..], &tokens].concat());
    let runtime = runtime();
    let shop = App::new(&cluster.nodes[0], "shop", "users");
    let create = || ok(runtime.block_on(shop.post("/v1/users", json!({ "sub": "zoe" }))));
    let (old, dated) = (create(), cluster.nodes[0].at.token("zoe"));
    let (user, claim) = (text(&old["id"]), &old["folkmoot_user"]);
    let (near, far, cat, mut zoe) = runtime.block_on(async {
        let (eu, us) = (&cluster.nodes[0], &cluster.nodes[1]);
        let zoe = sign_in(eu, "zoe", claim).await;
        let near = open_group(&zoe).await;
        near.send("secret at home").await.expect("sent");
        // The oldest member does not exist and the next is disabled, so the third inherits.
        let nobody = UserId::new(zoe.user().region(), Slot(1), [1; 11]);
        near.add(nobody, "").await.expect("added");
        let bob = connect(eu, "bob", Carrier::Quic).await;
        bob.group(near.id()).join("Bob").await.expect("joined");
        let cat = connect(eu, "cat", Carrier::Quic).await;
        cat.group(near.id()).join("Cat").await.expect("joined");
        eu.json(&["user", "disable", "sub:bob"]);
        let far = open_group(&connect(us, "dan", Carrier::Quic).await).await;
        let visited = zoe.group(far.id());
        visited.join("secret nick").await.expect("joined");
        visited.send("secret abroad").await.expect("sent");
        visited.leave().await.expect("left");
        zoe.close().await;
        let zoe = Person::of(sign_in(us, "zoe", claim).await, near.id()).await;
        (near, far, cat.user().to_string(), zoe)
    });
    cluster.nodes[0].kill();
    drop(runtime.block_on(zoe.say("secret and late")));
    cluster.nodes[1].kill();
    runtime.block_on(zoe.client.close());
    cluster.nodes[0].again();
    let path = format!("/v1/users/{user}");
    runtime.block_on(people::until("the erasure", || async {
        (shop.delete(&path).await.0 == 200).then_some(())
    }));
    let waiting = sweep_with(&cluster.nodes[0], &user, "waits_for", "region");
    assert_eq!(
        (&waiting["groups_done"], &waiting["groups"]),
        (&json!(1), &json!(2))
    );

    cluster.nodes[1].again();
    sweep_with(&cluster.nodes[0], &user, "state", "done");
    assert_eq!(
        ok(runtime.block_on(shop.get(&format!("{path}/erasure"))))["state"],
        "done"
    );
    let us = &cluster.nodes[1].at;
    until("the handover", || {
        (us.metric("folkmoot_tentative_messages", &[])? < 1.0).then_some(())
    });
    for (node, earlier) in cluster.nodes.iter().zip([dated, token("zoe", claim)]) {
        let opened = runtime.block_on(accounts::open(node, &earlier));
        assert_eq!(opened.err(), Some(Code::TokenExpired));
    }
    // `iat` has whole seconds.
    let eu = &cluster.nodes[0];
    until("a later token", || {
        runtime
            .block_on(accounts::open(eu, &eu.at.token("zoe")))
            .ok()
            .map(drop)
    });
    // The old claim names the erased user.
    for node in &cluster.nodes[..2] {
        let new = runtime
            .block_on(sign_in(node, "zoe", claim))
            .user()
            .to_string();
        assert_ne!(new, user);
        assert_eq!(create()["id"], new);
    }
    let new = create();
    let again = ok(runtime.block_on(shop.delete("/v1/users/sub:zoe")));
    assert_eq!(again["user"], new["id"]);
    let [near, far] = [(0, near), (1, far)].map(|(home, group)| {
        cluster.nodes[home].stop();
        cluster.nodes[home].offline(&group.id().to_string())
    });
    assert!(
        !near.contains("secret") && !far.contains("secret"),
        "{near}{far}"
    );
    assert!(
        entries(&near)
            .iter()
            .any(|entry| entry["kind"] == "role" && entry["subject"] == cat)
    );
}

mod full_size {
    use super::*;

    #[test]
    fn a_sweep_waits_for_a_join_of_which_the_home_of_its_person_has_not_heard() {
        let mut cluster = Cluster::start(&["eu", "us", "ap"], &FLAGS);
        let runtime = runtime();
        let (far, zoe) = runtime.block_on(async {
            let (eu, us) = (&cluster.nodes[0], &cluster.nodes[1]);
            // The first connection chooses the home.
            connect(eu, "zoe", Carrier::Quic).await.close().await;
            let far = open_group(&connect(us, "dan", Carrier::Quic).await).await;
            let zoe = connect(us, "zoe", Carrier::Quic).await;
            (far.id(), zoe)
        });
        let user = zoe.user().to_string();
        cluster.nodes[0].kill();
        runtime.block_on(async {
            let visited = zoe.group(far);
            visited.join("Zoe").await.expect("joined");
            visited.send("buy gold").await.expect("sent");
            zoe.close().await;
        });
        cluster.nodes[1].kill();
        cluster.nodes[0].again();
        until("the start of the sweep", || {
            let begun = cluster.nodes[0].ask(&["user", "sweep", &user, "--all"]);
            begun.status.success().then_some(())
        });
        sweep_with(&cluster.nodes[0], &user, "waits_for", "region");
        cluster.nodes[1].again();
        let sweep = sweep_with(&cluster.nodes[0], &user, "state", "done");
        assert_eq!(sweep["recalled"], 1, "{sweep}");
    }
}

#[test]
fn people_delete_their_accounts_except_the_last_owner() {
    const DELETE: &str = "/v1/sign-in/delete-account";
    let folder = tempfile::tempdir().expect("a folder");
    let (node, link) = accounts::start(folder.path(), &FLAGS);
    runtime().block_on(async {
        let (mut ada, team) = accounts::found_team(&node, &link).await;
        let (right, invitation) = (json!({ "password": PASSWORD }), text(&team["invitation"]));
        assert_refused(ada.post(DELETE, right.clone()).await, (400, "last_owner"));
        assert!(
            !node
                .ask(&["user", "erase", "Ada L", "--yes"])
                .status
                .success()
        );
        let owner = ada.connect(&node).await.user().to_string();
        let shop = App::new(&node, "shop", "users");
        assert_refused(
            shop.delete(&format!("/v1/users/{owner}")).await,
            (403, "forbidden"),
        );

        let mut bob = Browser::new(&node);
        ok(bob.accept(&invitation, "Bob").await);
        assert_refused(bob.post(DELETE, json!({})).await, (401, "wrong_password"));
        let (client, token) = (bob.connect(&node).await, bob.token().await);
        let (user, group) = (client.user().to_string(), open_group(&client).await);
        let packet = Packet::equal(100, 2)
            .greeting("farewell")
            .ends_after(Duration::from_secs(2));
        group.send_packet(packet).await.expect("sent");
        let open = accounts::open(&node, &token).await.expect("a connection");
        let mut other_device = Browser::new(&node);
        ok(other_device.sign_in("Bob", PASSWORD).await);
        ok(bob.post(DELETE, right.clone()).await);
        let (status, answer) = other_device.post("/v1/sign-in/token", json!({})).await;
        assert_eq!(
            (status, &answer["error"]["deleted_user"]),
            (401, &json!(user))
        );
        assert_eq!(accounts::end_of(open).await, Code::UserDisabled);
        assert_eq!(sweep_with(&node, &user, "state", "done")["recalled"], 1);
        assert_refused(bob.sign_in("Bob", PASSWORD).await, (401, "wrong_password"));

        ok(bob.accept(&invitation, "Bob").await);
        ok(bob.sign_in("Bob", PASSWORD).await);
        assert_ne!(bob.connect(&node).await.user().to_string(), user);
        assert_eq!(
            accounts::open(&node, &token).await.err(),
            Some(Code::UserDisabled)
        );

        node.json(&["role", "set", "Bob", "owner"]);
        ok(ada.post(DELETE, right).await);
        sweep_with(&node, &owner, "state", "done");
        let shown = node.json(&["user", "show", &owner]);
        assert!(
            shown["role"].is_null() && !shown.to_string().contains("Ada"),
            "{shown}"
        );
    });
}

//! Friends, remarks and blocked users with the Rust SDK on real nodes.

use std::time::Duration;

use folkmoot_client::{
    Carrier, Client, ClientError, Code, Contact, Contacts, Event, Relation, SqliteStore, UserId,
};
use tokio::time::{sleep, timeout};

use super::node::Cluster;
use super::offline::without_a_connection;
use super::people::{connect, runtime};
use super::sdk::builder;
use super::tentative::PATIENCE;

/// Reads changes until the contact with a user is as wanted. Without any relation, there is none.
async fn until(contacts: &mut Contacts, user: UserId, wanted: impl Fn(Option<&Contact>) -> bool) {
    let reading = async {
        while !wanted(contacts.get(&user)) {
            contacts.next().await.expect("the client is open");
        }
    };
    let read = timeout(PATIENCE, reading).await;
    assert!(read.is_ok(), "{:?}", contacts.get(&user));
}

/// Asks until the shards know friends: they learn a moment later that all nodes do.
async fn ask(client: &Client, user: UserId, greeting: &str) {
    let asking = async {
        while client.people().ask(user, greeting).await.is_err() {
            sleep(Duration::from_millis(50)).await;
        }
    };
    timeout(PATIENCE, asking).await.expect("asked");
}

/// Waits until the client shows that a friend is online.
async fn sees_online(client: &Client, friend: UserId) {
    let mut events = client.events();
    client.people().watch(&[friend]).await.expect("watched");
    let seeing = async {
        loop {
            if let Event::Presence { group, people } = events.next().await.expect("open")
                && group == client.user().self_group()
                && people.iter().any(|one| one.user == friend && one.online)
            {
                return;
            }
        }
    };
    timeout(PATIENCE, seeing)
        .await
        .expect("the friend is online");
}

#[test]
fn all_nodes_share_the_daily_look_ups_of_a_user() {
    let cluster = Cluster::start(&["eu", "us"], &["--lookups-daily=4"]);
    runtime().block_on(async {
        let near = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        for _ in 0..4 {
            near.people().find("bob").await.expect("an answer");
        }
        let far = connect(&cluster.nodes[1], "ann", Carrier::Quic).await;
        let refusal = far.people().find("bob").await.expect_err("a fifth one");
        assert!(format!("{refusal:?}").contains("daily number"), "{refusal}");
    });
}

#[test]
fn two_regions_agree_about_friends_and_blocked_users() {
    let cluster = Cluster::start(&["eu", "us"], &[]);
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    let folder = tempfile::tempdir().expect("a folder");
    let store = folder.path().join("store");
    runtime().block_on(async {
        let ann = builder(eu).store(SqliteStore::new(&store)).connect();
        let ann = ann.await.expect("a session");
        let bob = connect(us, "bob", Carrier::WebSocket).await;
        let mut anns = ann.people().contacts().await.expect("an answer");
        let mut bobs = bob.people().contacts().await.expect("an answer");

        // Both ask at the same moment.
        tokio::join!(ask(&ann, bob.user(), "hi"), ask(&bob, ann.user(), "hello"));
        let is_friend =
            |one: Option<&Contact>| one.is_some_and(|one| one.relation == Relation::Friend);
        until(&mut anns, bob.user(), is_friend).await;
        until(&mut bobs, ann.user(), is_friend).await;
        sees_online(&ann, bob.user()).await;

        let direct = bob.open_direct(ann.user()).await.expect("opened");
        direct.send("hi").await.expect("said");
        let remark = ann.people().remark(bob.user(), "Bo").await;
        assert_eq!(remark.expect("set").remark, "Bo");
        ann.people().block(bob.user(), true).await.expect("blocked");
        until(&mut bobs, ann.user(), |one| !is_friend(one)).await;
        let muted = async {
            loop {
                match direct.send("are you there?").await {
                    Err(ClientError::Fault(fault)) => return fault.code,
                    _ => sleep(Duration::from_millis(50)).await,
                }
            }
        };
        assert_eq!(timeout(PATIENCE, muted).await, Ok(Code::Muted));

        until(&mut anns, bob.user(), |one| {
            one.is_some_and(|one| one.blocked)
        })
        .await;
        ann.close().await;
        let ann = without_a_connection(&store).await;
        let anns = ann.people().contacts().await.expect("from the store");
        let kept = anns.get(&bob.user()).expect("a contact");
        assert_eq!((kept.remark.as_str(), kept.blocked), ("Bo", true));
    });
}

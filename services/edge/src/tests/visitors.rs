//! Tokens that name groups to watch, and the application's keys of groups.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::{ClockPort, DirectoryPort};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    ClaimGroupKey, ClientFrame, Deactivate, FindGroup, GetGroup, GetMessages, GetProfile,
    GetResponses, GetSettings, GetStreamText, Hello,
};
use folkmoot_wire::{Code, GroupId, RegionId, Slot};
use prost::Message;
use prost::encoding::{WireType, encode_key};
use tokio::time::sleep;

use super::client::{Client, error, hello};
use super::fixtures::{EPOCH_MS, SECRET};
use super::settings::set;
use super::watching::{end_of, history, refusal, room, watch, watch_request, watchable};
use super::world::World;
use crate::{EdgeOptions, Grant, SigningKey, issue_with_creator};

fn hello_until(groups: &[&str], expires_ms: u64) -> Hello {
    let grant = Grant {
        issuer: "app",
        audience: "folkmoot",
        expires_ms,
        ..Grant::default()
    };
    let groups: Vec<String> = groups.iter().map(|&group| group.to_owned()).collect();
    let key = SigningKey::Hs256(SECRET.to_vec());
    Hello {
        token: issue_with_creator(&key, "k", &grant, Some(&groups), None).unwrap(),
        ..hello("nobody")
    }
}

async fn visitor(world: &Arc<World>, groups: &[&str]) -> Client {
    let (client, welcome) = Client::hello(world, hello_until(groups, EPOCH_MS + 3_600_000)).await;
    assert!(welcome.visitor);
    client
}

async fn give_key(world: &World, key: &str, group: GroupId, is_ready: bool) {
    let claim = ClaimGroupKey {
        key: key.to_owned(),
        group: group.to_bytes(),
        is_ready,
        ..ClaimGroupKey::default()
    };
    world.claim_group_key(claim).await.unwrap();
}

async fn find(client: &mut Client, key: &str) -> Result<GroupId, Code> {
    let key = key.to_owned();
    match client.call(Request::FindGroup(FindGroup { key })).await {
        Body::FoundGroup(found) => Ok(GroupId::from_slice(&found.group).unwrap()),
        other => Err(error(other).0),
    }
}

#[tokio::test(start_paused = true)]
async fn a_crowd_with_one_token_costs_no_commit_and_one_read_at_the_home() {
    let (world, mut ann, group) = room(|_| {}).await;
    give_key(&world, "stream", group, true).await;
    let mut crowd = vec![Client::connect(&world, "eve").await];
    sleep(Duration::from_secs(5)).await;
    world.calls.lock().clear();
    world.home_reads.lock().clear();
    let users = world.users.lock().len();
    // More than one user may have sessions.
    for _ in 0..100 {
        crowd.push(visitor(&world, &["key:stream"]).await);
    }
    *world.row_latency.lock() = Duration::from_millis(1);
    let mut ids = Vec::new();
    for client in &mut crowd {
        ids.push(client.ask(watch_request(group)).await);
    }
    for (client, id) in crowd.iter_mut().zip(ids) {
        assert!(client.activated(id).await.watching);
        assert_eq!(history(client, group).await.unwrap(), ["early"]);
    }
    assert!(world.calls.lock().is_empty());
    assert_eq!(world.users.lock().len(), users);
    assert_eq!(world.home_reads.lock()[&group], 1);
    let seq = ann.say(group, "live").await;
    world.home_reads.lock().clear();
    for client in &mut crowd {
        assert_eq!(client.delivered(seq, seq).await.len(), 1);
        let groups = vec![group.to_bytes()];
        client
            .call(Request::Deactivate(Deactivate { groups }))
            .await;
    }
    assert!(!world.home_reads.lock().contains_key(&group));
    assert_eq!(world.wanted.lock()[&group], 0);
}

#[tokio::test(start_paused = true)]
async fn a_visitor_can_send_only_the_requests_for_watching() {
    let world = World::new();
    let mut admitted = Vec::new();
    // Each request of the schema, without content.
    for number in 2..1_000 {
        let mut frame = Vec::new();
        encode_key(number, WireType::LengthDelimited, &mut frame);
        frame.push(0);
        let frame = ClientFrame::decode(Bytes::from(frame)).unwrap_or_default();
        let Some(request) = frame
            .request
            .filter(|it| !matches!(it, Request::Goodbye(_)))
        else {
            continue;
        };
        let name = format!("{request:?}");
        let answer = visitor(&world, &["key:stream"]).await.call(request).await;
        if !matches!(answer, Body::Error(it) if it.code == Code::Forbidden as u32) {
            admitted.push(name.split('(').next().unwrap().to_owned());
        }
    }
    admitted.sort();
    assert_eq!(
        admitted.join(" "),
        "Activate Deactivate FindEdges FindGroup GetGroup GetMessages GetPeople GetProfile \
         GetResponses GetSettings GetStreamText History Ping SendSignal SetAway"
    );
    assert!(world.calls.lock().is_empty() && world.users.lock().is_empty());
}

/// The reads of a group other than `History`.
fn reads(id: GroupId) -> [Request; 6] {
    let group = || id.to_bytes();
    [
        Request::GetGroup(GetGroup { group: group() }),
        Request::GetSettings(GetSettings { group: group() }),
        Request::GetProfile(GetProfile { group: group() }),
        Request::GetMessages(GetMessages {
            group: group(),
            seqs: vec![2],
            ..GetMessages::default()
        }),
        Request::GetResponses(GetResponses {
            group: group(),
            from: 1,
            to: 2,
        }),
        Request::GetStreamText(GetStreamText {
            group: group(),
            seq: 2,
        }),
    ]
}

#[tokio::test(start_paused = true)]
async fn the_token_of_a_visitor_opens_only_the_watchable_groups_that_it_names() {
    let (world, mut ann, group) = room(|_| {}).await;
    let other = ann.create("other", |_| {}).await;
    let closed = ann.create("closed", |create| create.open = false).await;
    for one in [other, closed] {
        set(&mut ann, one, watchable(true)).await;
    }
    let missing = GroupId::new(RegionId(1), Slot(9), [9; 11]);
    let named = [group.to_string(), closed.to_string()];
    let mut guest = visitor(
        &world,
        &[named[0].as_str(), named[1].as_str(), "key:unused"],
    )
    .await;
    assert!(watch(&mut guest, group).await.watching);
    for read in reads(group) {
        // The message is not streamed, which makes one of them invalid.
        if let Body::Error(refused) = guest.call(read).await {
            assert_eq!(refused.code, Code::Invalid as u32, "{refused:?}");
        }
    }
    for (one, code) in [
        (other, Code::Forbidden),
        (missing, Code::Forbidden),
        (closed, Code::NotFound),
    ] {
        assert_eq!(refusal(&mut guest, one).await, code);
        assert_eq!(history(&mut guest, one).await, Err(code));
        for read in reads(one) {
            assert_eq!(error(guest.call(read).await).0, code);
        }
    }
    set(&mut ann, group, watchable(false)).await;
    ann.say(group, "after").await;
    assert_eq!(end_of(&mut guest).await, (Vec::new(), Some(Code::NotFound)));
    assert_eq!(history(&mut guest, group).await, Err(Code::NotFound));
}

#[tokio::test(start_paused = true)]
async fn the_session_of_a_visitor_ends_with_its_token() {
    let (world, _ann, group) = room(|_| {}).await;
    let ends_ms = world.wall_ms() + 5_000;
    let expires_ms = ends_ms - crate::auth::LEEWAY.as_millis() as u64;
    let greeting = hello_until(&[group.to_string().as_str()], expires_ms);
    let (mut guest, _) = Client::hello(&world, greeting.clone()).await;
    assert!(watch(&mut guest, group).await.watching);
    assert_eq!(guest.closing().await, Code::TokenExpired);
    let refused = Client::try_hello(&world, greeting).await.err();
    assert_eq!(refused.unwrap().code, Code::TokenExpired as u32);
}

#[tokio::test(start_paused = true)]
async fn visitors_leave_sessions_for_users() {
    let world = World::with(EdgeOptions {
        sessions: 10,
        ..EdgeOptions::default()
    });
    let mut crowd = Vec::new();
    for _ in 0..9 {
        crowd.push(visitor(&world, &["key:stream"]).await);
    }
    let one_more = hello_until(&["key:stream"], EPOCH_MS + 3_600_000);
    let refused = Client::try_hello(&world, one_more).await.err();
    assert_eq!(refused.unwrap().code, Code::Busy as u32);
    sleep(Duration::from_secs(6)).await;
    crowd.push(Client::connect(&world, "ann").await);
    assert_eq!(world.edge().session_count(), crowd.len());
}

#[tokio::test(start_paused = true)]
async fn a_key_reveals_no_closed_or_unfinished_group() {
    let (world, mut ann, stage) = room(|_| {}).await;
    let closed = ann.create("closed", |create| create.open = false).await;
    give_key(&world, "stage", stage, true).await;
    give_key(&world, "closed", closed, true).await;
    give_key(&world, "unfinished", stage, false).await;
    assert_eq!(find(&mut ann, "closed").await, Ok(closed));
    let mut eve = Client::connect(&world, "eve").await;
    let mut guest = visitor(
        &world,
        &["key:stage", "key:closed", "key:unfinished", "key:none"],
    )
    .await;
    for outsider in [&mut eve, &mut guest] {
        assert_eq!(find(outsider, "stage").await, Ok(stage));
        for key in ["closed", "unfinished", "none"] {
            assert_eq!(find(outsider, key).await, Err(Code::NotFound), "{key}");
        }
        assert_eq!(find(outsider, "").await, Err(Code::Invalid));
        assert_eq!(find(outsider, &"k".repeat(257)).await, Err(Code::TooLarge));
    }
    let mut stranger = visitor(&world, &["key:another"]).await;
    for key in ["stage", "closed", "none"] {
        assert_eq!(
            find(&mut stranger, key).await,
            Err(Code::Forbidden),
            "{key}"
        );
    }
}

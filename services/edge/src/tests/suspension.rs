//! After missed entries, the edge checks the access of its sessions before it sends anything
//! else.

use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::EdgePort;
use folkmoot_wire::Code;
use folkmoot_wire::proto::server_frame::Body;

use super::client::Client;
use super::world::World;

/// Drops the unpublished entries, as if the node had missed them.
fn drop_pushes(world: &World) {
    world.held_pushes.lock().clear();
    world.release_pushes();
}

/// Waits until the client loses access. Checks that it receives no entry before that.
async fn loses(client: &mut Client) -> u32 {
    let lost = client.push_of(|push| match push {
        Body::AccessLost(lost) => Some(lost.code),
        Body::Gap(_) | Body::Deliver(_) | Body::RowsChanged(_) => {
            panic!("the user has no access to this entry")
        }
        _ => None,
    });
    lost.await
}

/// The missed entries may include a ban.
#[tokio::test(start_paused = true)]
async fn a_user_banned_in_a_missed_entry_gets_no_later_entry() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    ann.activate(group, 0, Bytes::new()).await;
    bob.activate(group, 0, Bytes::new()).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.ban(group, bob.user()).await;
    drop_pushes(&world);
    ann.say(group, "not for bob").await;
    ann.say(group, "nor this").await;
    assert_eq!(loses(&mut bob).await, Code::Banned as u32);
    // The other member continues.
    assert_eq!(ann.gap().await.seq, 4);
    assert_eq!(ann.delivered(5, 5).await.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_user_banned_during_the_activation_does_not_go_live() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    // The rows that bob's activation reads are 100 ms old when they arrive.
    *world.latency.lock() = Duration::from_millis(100);
    let id = bob.ask_to_activate(group, 0, Bytes::new()).await;
    tokio::time::sleep(Duration::from_millis(50)).await;
    *world.latency.lock() = Duration::ZERO;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.ban(group, bob.user()).await;
    drop_pushes(&world);
    ann.say(group, "not for bob").await;
    let activated = bob.activated(id).await;
    match activated.error {
        Some(error) => assert_eq!(error.code, Code::Banned as u32),
        None => assert_eq!(loses(&mut bob).await, Code::Banned as u32),
    }
}

#[tokio::test(start_paused = true)]
async fn replacing_the_local_copy_causes_a_check_of_all_sessions() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let mut cat = Client::connect(&world, "cat").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    ann.activate(group, 0, Bytes::new()).await;
    bob.activate(group, 0, Bytes::new()).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.say(group, "ann fetches this").await;
    ann.ban(group, bob.user()).await;
    cat.create("milk", |_| {}).await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    drop_pushes(&world);
    let [anns, cats] = [&ann, &cat].map(|client| client.user.unwrap().self_group());
    // Ann's list of groups has not changed, so her session continues.
    world
        .edge()
        .replaced(&|of| [group, anns, cats].contains(of));
    // No new entry is necessary for that.
    assert_eq!(loses(&mut bob).await, Code::Banned as u32);
    assert_eq!(ann.gap().await.seq, 4);
    ann.say(group, "and on").await;
    assert_eq!(ann.delivered(5, 5).await.len(), 1);
    // Cat has missed a change of her list of groups, and has to reconnect.
    let closed = cat.end.closed.wait_for(Option::is_some).await.unwrap();
    assert_eq!(closed.as_ref().unwrap().0, Code::Unavailable as u32);
}

#[tokio::test(start_paused = true)]
async fn reauthorization_checks_live_sessions_and_closes_no_connection() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    ann.activate(group, 0, Bytes::new()).await;
    bob.activate(group, 0, Bytes::new()).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.ban(group, bob.user()).await;
    ann.create("milk", |_| {}).await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    drop_pushes(&world);
    world.edge().reauthorize(&|_| true);
    assert_eq!(loses(&mut bob).await, Code::Banned as u32);
    assert_eq!(ann.gap().await.seq, 3);
    ann.say(group, "and on").await;
    assert_eq!(ann.delivered(4, 4).await.len(), 1);
}

/// A bug that the simulator found: entries that were published during the check were neither
/// covered by the gap nor pushed.
#[tokio::test(start_paused = true)]
async fn the_gap_covers_entries_published_during_the_check() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    bob.activate(group, 0, Bytes::new()).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.say(group, "did not come by").await;
    drop_pushes(&world);
    // The rows that the check reads are 100 ms old when they arrive.
    *world.latency.lock() = Duration::from_millis(100);
    ann.say(group, "puts bob in doubt").await;
    tokio::time::sleep(Duration::from_millis(10)).await;
    *world.latency.lock() = Duration::ZERO;
    ann.say(group, "comes meanwhile").await;
    assert_eq!(bob.gap().await.seq, 5);
    ann.say(group, "comes behind it").await;
    assert_eq!(bob.delivered(6, 6).await.len(), 1);
}

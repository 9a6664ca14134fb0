//! Read marks of a large group wait at the edge, and their user does not notice it.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::{EdgePort, ReadPort};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Deactivate, GetUnread, GroupPush, Hello, MarkRead, Marked, Row, SetAway, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, UserId, limits, version};
use prost::Message;
use tokio::time::sleep;

use super::client::{Client, hello};
use super::world::World;

/// Longer than a round of the edge.
const MOMENT: Duration = Duration::from_millis(1_500);

/// A group in which Ann writes and Bob reads.
struct Room {
    world: Arc<World>,
    ann: Client,
    group: GroupId,
    reader: UserId,
}

impl Room {
    /// Returns Bob too, who has the group active. The edge takes it for one of `members`.
    async fn open(members: u32) -> (Self, Client) {
        Self::open_with(members, hello("bob")).await
    }

    async fn open_with(members: u32, bob: Hello) -> (Self, Client) {
        let world = World::new();
        let mut ann = Client::connect(&world, "ann").await;
        let group = ann.create("square", |create| create.open = true).await;
        let (mut bob, _) = Client::hello(&world, bob).await;
        bob.join(group, "bob").await;
        bob.activate(group, 0, Bytes::new()).await;
        let mut grown = world.row(group, RowKey::Group).await.unwrap().unwrap();
        if let Some(row::Value::Group(value)) = &mut grown.value {
            value.member_count = members;
        }
        let push = GroupPush {
            group: group.to_bytes(),
            head: ReadPort::head(&*world, group).await.unwrap(),
            rows: vec![grown],
            ..GroupPush::default()
        };
        world.edge().publish(&[push]);
        let reader = bob.user.unwrap();
        (
            Self {
                world,
                ann,
                group,
                reader,
            },
            bob,
        )
    }

    /// Opens a large room in which the edge holds back Bob's read mark, and returns that mark's
    /// seq.
    async fn with_held_mark() -> (Self, Client, u64) {
        let (mut room, mut bob) = Self::open(100_000).await;
        let first = room.read_news(&mut bob).await;
        let second = room.read_news(&mut bob).await;
        sleep(MOMENT).await;
        assert_eq!(room.stored_seq().await, first);
        (room, bob, second)
    }

    async fn read_news(&mut self, bob: &mut Client) -> u64 {
        let seq = self.ann.say(self.group, "news").await;
        let group = self.group.to_bytes();
        done(
            bob,
            Request::MarkRead(MarkRead {
                group,
                seq,
                mentions_to: None,
            }),
        )
        .await;
        seq
    }

    async fn stored(&self) -> Row {
        let found = self.world.row(self.group, RowKey::Cursor(self.reader));
        found.await.unwrap().unwrap()
    }

    async fn stored_seq(&self) -> u64 {
        match self.stored().await.value {
            Some(row::Value::Cursor(cursor)) => cursor.seq,
            other => panic!("no cursor: {other:?}"),
        }
    }

    fn is_in_use(&self) -> Option<bool> {
        let now = self.world.start.elapsed();
        self.world.home.lock().is_in_use(&self.reader, now)
    }
}

async fn done(client: &mut Client, request: Request) {
    assert_matches!(client.call(request).await, Body::Ok(_));
}

async fn has_unread(client: &mut Client) -> bool {
    match client.call(Request::GetUnread(GetUnread::default())).await {
        Body::Unread(unread) => !unread.groups.is_empty(),
        other => panic!("no counts: {other:?}"),
    }
}

/// The bytes of the rows that the home writes, and so sends to each follower, for a reader who marks
/// a message each second.
async fn bytes_of_marks(members: u32) -> usize {
    let (mut room, mut bob) = Room::open(members).await;
    let (mut rows, mut last) = (Vec::new(), 0);
    for _ in 0..120 {
        last = room.read_news(&mut bob).await;
        rows.push(room.stored().await);
        sleep(Duration::from_secs(1)).await;
    }
    sleep(limits::READ_MARK_PAUSE_MAX + MOMENT).await;
    assert_eq!(room.stored_seq().await, last);
    rows.push(room.stored().await);
    rows.dedup();
    rows.iter().map(Message::encoded_len).sum()
}

#[tokio::test(start_paused = true)]
async fn marks_of_a_group_of_100_000_take_a_twentieth_of_the_bytes() {
    let unpaced = bytes_of_marks(limits::LARGE_GROUP).await;
    let paced = bytes_of_marks(100_000).await;
    assert!(paced * 20 <= unpaced, "{paced} of {unpaced}");
}

#[tokio::test(start_paused = true)]
async fn the_reader_sees_a_mark_that_waits() {
    let (room, mut bob, seq) = Room::with_held_mark().await;
    assert!(!has_unread(&mut bob).await);
    let again = bob.activate(room.group, 0, Bytes::new()).await;
    assert_eq!(again.cursor.unwrap().seq, seq);
}

#[tokio::test(start_paused = true)]
async fn closing_the_group_sends_the_mark() {
    let (room, mut bob, seq) = Room::with_held_mark().await;
    let groups = vec![room.group.to_bytes()];
    done(&mut bob, Request::Deactivate(Deactivate { groups })).await;
    assert!(!has_unread(&mut bob).await);
    sleep(MOMENT).await;
    assert_eq!(room.stored_seq().await, seq);
}

#[tokio::test(start_paused = true)]
async fn a_mark_outlives_its_session_and_a_cluster_without_room() {
    let (room, bob, seq) = Room::with_held_mark().await;
    *room.world.fail.lock() = Some(Code::Busy.into());
    drop(bob);
    sleep(3 * MOMENT).await;
    assert_eq!(room.stored_seq().await, seq);
}

#[tokio::test(start_paused = true)]
async fn a_clean_stop_sends_the_mark() {
    let (room, _bob, seq) = Room::with_held_mark().await;
    room.world.edge().drain().await;
    assert_eq!(room.stored_seq().await, seq);
}

#[tokio::test(start_paused = true)]
async fn no_mark_waits_while_a_second_device_is_connected() {
    let (mut room, mut bob, seq) = Room::with_held_mark().await;
    let mut phone = Client::connect(&room.world, "bob").await;
    assert!(!has_unread(&mut phone).await);
    sleep(MOMENT).await;
    assert_eq!(room.stored_seq().await, seq);
    let next = room.read_news(&mut bob).await;
    assert_eq!(room.stored_seq().await, next);
}

#[tokio::test(start_paused = true)]
async fn a_mark_of_the_http_api_does_not_wait() {
    let (room, _bob, seq) = Room::with_held_mark().await;
    let edge = room.world.edge();
    edge.mark_read(room.group, room.reader, seq, false)
        .await
        .unwrap();
    assert_eq!(room.stored_seq().await, seq);
}

#[tokio::test(start_paused = true)]
async fn the_home_has_the_mark_before_notifications_may_leave() {
    let (room, mut bob, seq) = Room::with_held_mark().await;
    done(&mut bob, Request::SetAway(SetAway { away: true })).await;
    assert_eq!(room.stored_seq().await, seq);
    sleep(MOMENT).await;
    assert_eq!(room.is_in_use(), Some(true));
    sleep(4 * MOMENT).await;
    assert_eq!(room.is_in_use(), Some(false));
}

#[tokio::test(start_paused = true)]
async fn a_reader_who_returns_at_once_stays_in_use() {
    let (room, mut bob, _) = Room::with_held_mark().await;
    for away in [true, false] {
        done(&mut bob, Request::SetAway(SetAway { away })).await;
    }
    sleep(5 * MOMENT).await;
    assert_eq!(room.is_in_use(), Some(true));
}

#[tokio::test(start_paused = true)]
async fn a_client_with_the_feature_learns_the_pause() {
    for (members, pause_ms) in [(limits::LARGE_GROUP, 0), (10_000, 5_000)] {
        let mut asking = hello("bob");
        asking.features.push(version::MARK_PAUSES.into());
        let (mut room, mut bob) = Room::open_with(members, asking).await;
        let seq = room.ann.say(room.group, "news").await;
        let group = room.group.to_bytes();
        let answer = bob
            .call(Request::MarkRead(MarkRead {
                group,
                seq,
                mentions_to: None,
            }))
            .await;
        assert_eq!(answer, Body::Marked(Marked { pause_ms }));
    }
}

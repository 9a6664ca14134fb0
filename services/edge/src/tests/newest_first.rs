//! The list of groups that is sorted by the newest message, and the unread total.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    GetUnread, GroupFilter, Groups, ListGroups, MemberSelf, UnreadTotal, UpdateSelf,
};
use folkmoot_wire::{Code, GroupId};
use tokio::time::{Instant, sleep};

use super::client::{Client, error};
use super::world::World;

/// Ann and Bob, and their groups with one message by Ann each, the newest one first.
async fn inbox(count: usize) -> (Arc<World>, Client, Client, Vec<GroupId>) {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let mut groups = Vec::new();
    for _ in 0..count {
        let group = ann.create("tea", |_| {}).await;
        bob.join(group, "bob").await;
        groups.push(group);
    }
    for group in groups.iter().rev() {
        sleep(Duration::from_secs(2)).await;
        ann.say(*group, "news").await;
    }
    (world, ann, bob, groups)
}

fn sorted(limit: u32, page: Bytes, filter: GroupFilter) -> Request {
    Request::ListGroups(ListGroups {
        newest_first: true,
        limit,
        page,
        filter: Some(filter),
        ..ListGroups::default()
    })
}

async fn list(client: &mut Client, request: Request) -> (Vec<GroupId>, Groups) {
    let Body::Groups(page) = client.call(request).await else {
        panic!("no groups");
    };
    let ids = (page.groups.iter()).map(|row| GroupId::from_slice(&row.group).unwrap());
    let ids = ids.collect();
    (ids, page)
}

async fn total(client: &mut Client, filter: GroupFilter) -> UnreadTotal {
    let request = GetUnread {
        total: true,
        filter: Some(filter),
        ..GetUnread::default()
    };
    match client.call(Request::GetUnread(request)).await {
        Body::Unread(unread) => unread.total.expect("a total"),
        other => panic!("no counts: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn pages_have_each_group_once_while_messages_arrive_and_read_only_their_own_logs() {
    let (world, mut ann, mut bob, groups) = inbox(10).await;
    let (mut seen, mut next) = (Vec::new(), Bytes::new());
    for size in [3, 3, 3, 1] {
        let before = world.log_reads.load(Ordering::SeqCst);
        let (ids, page) = list(&mut bob, sorted(3, next, GroupFilter::default())).await;
        assert_eq!(world.log_reads.load(Ordering::SeqCst) - before, size);
        assert!(page.newest_first && page.missing.is_none());
        let row = &page.groups[0];
        assert!(row.unread > 0 && row.last.is_some() && row.active_ms > 0);
        assert!(row.others.len() == 1 && row.others[0].user == ann.user());
        seen.extend(ids);
        next = page.next;
        for group in [groups[1], groups[8]] {
            sleep(Duration::from_secs(1)).await;
            ann.say(group, "more").await;
        }
    }
    assert_eq!((seen, next), (groups.clone(), Bytes::new()));
    let (ids, _) = list(&mut bob, sorted(3, Bytes::new(), GroupFilter::default())).await;
    assert_eq!(ids, [groups[8], groups[1], groups[0]]);
}

#[tokio::test(start_paused = true)]
async fn the_list_and_the_total_have_the_same_filters() {
    let (_world, _ann, mut bob, groups) = inbox(3).await;
    bob.say(groups[0], "I have read this").await;
    let mute = UpdateSelf {
        group: groups[1].to_bytes(),
        self_: Some(MemberSelf {
            muted: true,
            ..MemberSelf::default()
        }),
    };
    assert!(matches!(
        bob.call(Request::UpdateSelf(mute)).await,
        Body::Ok(_)
    ));
    let filter = |unread, muted, data: &str| GroupFilter {
        unread,
        muted,
        hidden: Some(false),
        pinned: Some(false),
        data: data.into(),
    };
    for (filter, due, unread) in [
        (filter(None, None, r#"{"state":null}"#), &groups[..], 2),
        (filter(None, None, r#"{"state":"open"}"#), &groups[..0], 0),
        (filter(Some(false), None, ""), &groups[..1], 0),
        (filter(Some(true), Some(false), ""), &groups[2..], 1),
        (filter(None, Some(true), ""), &groups[1..2], 1),
    ] {
        let (ids, _) = list(&mut bob, sorted(0, Bytes::new(), filter.clone())).await;
        assert_eq!(ids, due, "{filter:?}");
        assert_eq!(total(&mut bob, filter).await.unread, unread);
    }
    for bad in [
        sorted(0, Bytes::new(), filter(None, None, "state=open")),
        sorted(0, "?".into(), GroupFilter::default()),
    ] {
        assert_eq!(error(bob.call(bad).await).0, Code::Invalid);
    }
}

#[tokio::test(start_paused = true)]
async fn the_list_and_the_total_say_what_is_missing_and_do_not_wait_for_it() {
    let (world, _ann, mut bob, groups) = inbox(3).await;
    world.silent_groups.lock().insert(groups[1]);
    let (ids, page) = list(&mut bob, sorted(0, Bytes::new(), GroupFilter::default())).await;
    assert_eq!(ids, [groups[0], groups[2]]);
    let missing = page.missing.expect("one is missing");
    assert_eq!((missing.count, missing.regions.len()), (1, 1));

    world.silent_groups.lock().clear();
    let (start, latency) = (Instant::now(), Duration::from_secs(20));
    *world.latency.lock() = latency;
    let sums = total(&mut bob, GroupFilter::default()).await;
    assert_eq!((sums.unread, sums.missing.expect("all are").count), (0, 3));
    assert!(start.elapsed() < latency);
}

#[tokio::test(start_paused = true)]
async fn during_an_upgrade_the_own_list_has_the_groups_whose_home_cannot_sort() {
    let (world, _ann, mut bob, mut groups) = inbox(3).await;
    world.silent_groups.lock().insert(groups[1]);
    let own_list = Request::ListGroups(ListGroups {
        newest_first: true,
        ..ListGroups::default()
    });
    let (ids, page) = list(&mut bob, own_list).await;
    groups.sort();
    assert_eq!((ids, page.newest_first), (groups, false));
}

#[tokio::test(start_paused = true)]
async fn a_user_with_more_conversations_than_the_setting_allows_gets_no_sorted_list() {
    let (world, _ann, mut bob, groups) = inbox(3).await;
    let request = || sorted(3, Bytes::new(), GroupFilter::default());
    world.edge().set_listed_conversations(2);
    assert_eq!(error(bob.call(request()).await).0, Code::TooLarge);
    world.edge().set_listed_conversations(3);
    assert_eq!(list(&mut bob, request()).await.0, groups);
}

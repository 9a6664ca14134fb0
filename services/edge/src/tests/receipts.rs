//! How many members have read an entry, and which.

use std::assert_matches;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    CreateGroup, Cursors, GetCursors, GetReaders, GetReceipts, ListGroups, MarkRead, Receipts,
    SetApplyVersion, UpdateDetails, command, row,
};
use folkmoot_wire::{Code, GroupId, limits, version};

use super::client::{Client, error};
use super::world::World;
use folkmoot_ports::WritePort;

async fn ask(client: &mut Client, group: GroupId, seqs: &[u64]) -> Body {
    let (group, seqs) = (group.to_bytes(), seqs.to_vec());
    let request = Request::GetReceipts(GetReceipts { group, seqs });
    client.call(request).await
}

async fn receipts(client: &mut Client, group: GroupId, seqs: &[u64]) -> Receipts {
    match ask(client, group, seqs).await {
        Body::Receipts(receipts) => receipts,
        other => panic!("no receipts: {other:?}"),
    }
}

async fn read_by(client: &mut Client, group: GroupId, seqs: &[u64]) -> Vec<u64> {
    receipts(client, group, seqs).await.readers
}

async fn ask_who(client: &mut Client, group: GroupId, seq: u64, unread: bool) -> Body {
    let request = Request::GetReaders(GetReaders {
        group: group.to_bytes(),
        seq,
        unread,
        ..GetReaders::default()
    });
    client.call(request).await
}

/// The sorted nicks on all pages. The edge reads two members for each page.
async fn who(client: &mut Client, group: GroupId, seq: u64, unread: bool) -> Vec<String> {
    let (mut nicks, mut page) = (Vec::new(), Bytes::new());
    loop {
        let request = Request::GetReaders(GetReaders {
            group: group.to_bytes(),
            seq,
            unread,
            page,
            limit: 2,
        });
        let Body::Readers(readers) = client.call(request).await else {
            panic!("no readers")
        };
        for member in readers.members {
            nicks.push(member.value.unwrap().self_.unwrap().nick);
        }
        page = readers.next;
        if page.is_empty() {
            nicks.sort();
            return nicks;
        }
    }
}

async fn mark(client: &mut Client, group: GroupId, seq: u64) {
    let group = group.to_bytes();
    let marked = client.call(Request::MarkRead(MarkRead {
        group,
        seq,
        mentions_to: None,
    }));
    assert_matches!(marked.await, Body::Ok(_));
}

fn large(create: &mut CreateGroup) {
    create.open = true;
    create.member_cap = limits::MEMBER_CAP_MAX;
}

pub(super) async fn raise_apply_version(world: &Arc<World>, client: &Client) {
    set_apply_version(world, client, version::APPLY).await;
}

pub(super) async fn set_apply_version(world: &Arc<World>, client: &Client, version: u32) {
    let raise = command::Op::SetApplyVersion(SetApplyVersion { version });
    let own = client.user.unwrap().self_group();
    world.propose(own, raise).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_small_group_has_names_and_numbers_of_readers() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |create| create.open = true).await;
    let mut guests = Vec::new();
    for nick in ["bob", "cid", "dot"] {
        let mut guest = Client::connect(&world, nick).await;
        guest.join(group, nick).await;
        guests.push(guest);
    }
    let first = ann.say(group, "hello").await;
    let second = ann.say(group, "is anybody here?").await;
    assert_eq!(read_by(&mut ann, group, &[first, second]).await, [1, 1]);
    mark(&mut guests[0], group, first).await;
    mark(&mut guests[1], group, second).await;
    // In the order of the requested seqs.
    let asked = receipts(&mut ann, group, &[second, first]).await;
    assert_eq!((&asked.readers[..], asked.members), (&[2, 3][..], 4));
    assert_eq!(
        who(&mut ann, group, first, false).await,
        ["bob", "cid", "owner"]
    );
    assert_eq!(who(&mut ann, group, first, true).await, ["dot"]);
    assert_eq!(who(&mut ann, group, second, true).await, ["bob", "dot"]);
    // Sending a message moves the sender's cursor.
    guests[2].say(group, "yes").await;
    assert_eq!(read_by(&mut ann, group, &[first, second]).await, [4, 3]);
}

#[tokio::test(start_paused = true)]
async fn a_later_member_does_not_count_as_a_reader() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let group = ann.create("square", large).await;
    let old = ann.say(group, "welcome").await;
    let mut bob = Client::connect(&world, "bob").await;
    bob.join(group, "bob").await;
    // Bob has not read it, although it does not count as unread for him.
    assert_eq!(read_by(&mut ann, group, &[old]).await, [1]);
    assert_eq!(who(&mut ann, group, old, true).await, ["bob"]);
    let new = ann.say(group, "hello, bob").await;
    mark(&mut bob, group, new).await;
    assert_eq!(read_by(&mut ann, group, &[old, new]).await, [1, 2]);
    assert_eq!(who(&mut ann, group, new, false).await, ["bob", "owner"]);
}

#[tokio::test(start_paused = true)]
async fn a_large_group_has_only_numbers_of_readers() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let group = ann.create("square", large).await;
    let mut guests = Vec::new();
    for n in 0..limits::SMALL_GROUP + 10 {
        let mut guest = Client::connect(&world, &format!("guest {n}")).await;
        guest.join(group, &format!("guest {n}")).await;
        guests.push(guest);
    }
    let seq = ann.say(group, "how many are you?").await;
    for guest in &mut guests[..100] {
        mark(guest, group, seq).await;
    }
    let asked = receipts(&mut ann, group, &[1, seq]).await;
    let members = u64::from(limits::SMALL_GROUP) + 11;
    assert_eq!(
        (&asked.readers[..], asked.members),
        (&[1, 101][..], members)
    );
    let (code, refused) = error(ask_who(&mut ann, group, seq, false).await);
    assert_eq!(code, Code::Invalid);
    assert!(
        refused.message.contains("up to 200 members"),
        "{}",
        refused.message
    );
    let unread = who(&mut ann, group, seq, true).await;
    assert_eq!(unread.len(), guests.len() - 100);
}

#[tokio::test(start_paused = true)]
async fn receipts_of_hidden_entries_are_refused() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann
        .create("tea", |create| create.history_from_join = true)
        .await;
    let before = ann.say(group, "a secret").await;
    let mut eve = Client::connect(&world, "eve").await;
    for asked in [
        ask(&mut eve, group, &[1]).await,
        ask_who(&mut eve, group, 1, true).await,
    ] {
        assert_eq!(error(asked).0, Code::NotFound, "not a member");
    }
    eve.join(group, "eve").await;
    for asked in [
        ask(&mut eve, group, &[before]).await,
        ask(&mut eve, group, &[0]).await,
        ask(&mut eve, group, &[u64::MAX; limits::RECEIPTS + 1]).await,
        ask_who(&mut eve, group, before, false).await,
        ask_who(&mut eve, group, 0, true).await,
    ] {
        assert_eq!(error(asked).0, Code::Invalid);
    }
    // Later members do not count.
    assert_eq!(who(&mut ann, group, before, true).await, [""; 0]);
    assert_eq!(read_by(&mut ann, group, &[u64::MAX]).await, [0]);
}

async fn cursors(client: &mut Client, group: GroupId) -> Cursors {
    let (group, users) = (group.to_bytes(), Vec::new());
    match client
        .call(Request::GetCursors(GetCursors { group, users }))
        .await
    {
        Body::Cursors(cursors) => cursors,
        other => panic!("no cursors: {other:?}"),
    }
}

async fn list(client: &mut Client) {
    let request = Request::ListGroups(ListGroups {
        last_messages: true,
        ..ListGroups::default()
    });
    assert_matches!(client.call(request).await, Body::Groups(_));
}

/// The receipts that were pushed since the last call.
async fn pushed_receipts(client: &mut Client, group: GroupId) -> Vec<(&'static str, u64)> {
    tokio::time::sleep(limits::CURSOR_FLUSH).await;
    cursors(client, group).await;
    let rows = client.pushes.drain(..).flat_map(|push| match push {
        Body::RowsChanged(changed) => changed.rows,
        _ => Vec::new(),
    });
    rows.filter_map(|changed| match changed.value? {
        row::Value::Cursor(cursor) => Some(("read", cursor.seq)),
        row::Value::Delivered(delivered) => Some(("delivered", delivered.seq)),
        _ => None,
    })
    .collect()
}

#[tokio::test(start_paused = true)]
async fn who_hides_their_receipts_sees_none() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let group = ann.create("tea", |create| create.open = true).await;
    let mut bob = Client::connect(&world, "bob").await;
    bob.join(group, "bob").await;
    ann.activate(group, 0, Bytes::new()).await;
    let first = ann.say(group, "hello").await;
    pushed_receipts(&mut ann, group).await;
    list(&mut bob).await;
    assert_eq!(
        pushed_receipts(&mut ann, group).await,
        [("delivered", first)]
    );
    assert_eq!(cursors(&mut ann, group).await.delivered.len(), 1);
    mark(&mut bob, group, first).await;
    assert_eq!(pushed_receipts(&mut ann, group).await, [("read", first)]);

    let hide = Request::UpdateDetails(UpdateDetails {
        hides_receipts: Some(true),
        ..UpdateDetails::default()
    });
    assert_matches!(bob.call(hide).await, Body::Ok(_));
    // The setting holds for other sessions from their first request on.
    let mut phone = Client::connect(&world, "bob").await;
    let second = ann.say(group, "are you there?").await;
    pushed_receipts(&mut ann, group).await;
    list(&mut phone).await;
    mark(&mut phone, group, second).await;
    assert_eq!(pushed_receipts(&mut ann, group).await, []);
    let bobs = |all: Cursors| {
        let found = all.cursors.into_iter().find(|of| of.user == phone.user());
        found.and_then(|of| of.cursor).map(|cursor| cursor.seq)
    };
    assert_eq!(bobs(cursors(&mut ann, group).await), Some(first));
    assert_eq!(read_by(&mut ann, group, &[first, second]).await, [2, 1]);
    assert_eq!(who(&mut ann, group, second, true).await, ["bob"]);

    let own = cursors(&mut bob, group).await;
    assert_eq!((own.cursors.len(), own.delivered.len()), (1, 0));
    assert_eq!(bobs(own), Some(second), "his unread count needs it");
    assert_eq!(
        error(ask(&mut bob, group, &[first]).await).0,
        Code::Forbidden
    );
    assert_eq!(
        error(ask_who(&mut bob, group, first, false).await).0,
        Code::Forbidden
    );
    bob.activate(group, 0, Bytes::new()).await;
    let answer = bob.say(group, "yes").await;
    pushed_receipts(&mut bob, group).await;
    list(&mut ann).await;
    mark(&mut ann, group, answer).await;
    assert_eq!(pushed_receipts(&mut bob, group).await, []);
}

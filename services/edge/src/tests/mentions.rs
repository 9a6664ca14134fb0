//! A mention is unread until a mark ends it, wherever the read positions are.

use std::assert_matches;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    GroupSummary, ListGroups, MarkMentions, MarkRead, MarkThread, Send, UpdateOwn,
};
use folkmoot_wire::{Code, GroupId, limits, version};

use super::client::{Client, error};
use super::receipts::{raise_apply_version, set_apply_version};
use super::threads::{connect, edit, pair, recall, reply, send, summary};
use super::world::World;

async fn listed(client: &mut Client) -> GroupSummary {
    let request = Request::ListGroups(ListGroups {
        unread_mentions: true,
        ..ListGroups::default()
    });
    match client.call(request).await {
        Body::Groups(mut list) => list.groups.remove(0),
        other => panic!("no list: {other:?}"),
    }
}

/// The messages with an unread mention, and the counts: by name, of all, and in threads.
async fn unread(client: &mut Client) -> (Vec<u64>, (u64, u64, u32)) {
    let row = listed(client).await;
    let seqs = row.unread_mentions.iter().map(|one| one.seq).collect();
    (seqs, (row.mentions, row.at_all, row.thread_mentions))
}

async fn done(client: &mut Client, request: Request) {
    assert_matches!(client.call(request).await, Body::Ok(_));
}

fn see(group: GroupId, seqs: &[u64]) -> Request {
    Request::MarkMentions(MarkMentions {
        group: group.to_bytes(),
        seqs: seqs.to_vec(),
    })
}

fn read(group: GroupId, seq: u64, mentions_to: Option<u64>) -> Request {
    Request::MarkRead(MarkRead {
        group: group.to_bytes(),
        seq,
        mentions_to,
    })
}

#[tokio::test(start_paused = true)]
async fn a_message_leaves_its_senders_mentions_unread_on_all_devices() {
    let (world, mut ann, mut bob, group) = pair().await;
    let id = bob.user();
    let named = send(&mut ann, group, |send| send.mentions = vec![id]).await;
    let of_all = send(&mut ann, group, |send| send.mentions_all = true).await;
    let own = bob.say(group, "hello").await;
    let mut phone = connect(&world, "bob").await;
    assert_eq!(listed(&mut phone).await.unread, 0);
    assert_eq!(unread(&mut phone).await, (vec![named, of_all], (1, 1, 0)));
    assert_eq!(unread(&mut ann).await, (vec![], (0, 0, 0)), "her own");
    let by_cursor = summary(&mut phone).await;
    assert_eq!((by_cursor.mentions, by_cursor.at_all), (0, 0));

    done(&mut bob, see(group, &[of_all, own])).await;
    assert_eq!(unread(&mut phone).await, (vec![named], (1, 0, 0)));
    done(&mut bob, read(group, own, Some(0))).await;
    assert_eq!(unread(&mut phone).await, (vec![named], (1, 0, 0)));
    done(&mut bob, read(group, named, None)).await;
    assert_eq!(unread(&mut phone).await, (vec![], (0, 0, 0)));
}

#[tokio::test(start_paused = true)]
async fn a_mention_after_the_cursor_can_be_read_alone() {
    let (_world, mut ann, mut bob, group) = pair().await;
    let id = bob.user();
    let both = |send: &mut Send| (send.mentions, send.mentions_all) = (vec![id.clone()], true);
    let first = send(&mut ann, group, both).await;
    let second = send(&mut ann, group, both).await;
    done(&mut bob, see(group, &[second])).await;
    assert_eq!(listed(&mut bob).await.unread, 2);
    assert_eq!(unread(&mut bob).await, (vec![first, first], (1, 1, 0)));
    let too_many = see(group, &[first; limits::MENTIONS_KEPT + 1]);
    assert_eq!(error(bob.call(too_many).await).0, Code::TooLarge);
}

#[tokio::test(start_paused = true)]
async fn the_mention_of_an_edit_ends_with_its_message_or_a_mark_past_the_edit() {
    let (_world, mut ann, mut bob, group) = pair().await;
    let id = bob.user();
    let add = |send: &mut Send| send.mentions = vec![id.clone()];
    let (one, two) = (ann.say(group, "one").await, ann.say(group, "two").await);
    edit(&mut ann, group, one, add).await;
    let last = edit(&mut ann, group, two, add).await;
    done(&mut bob, read(group, two, None)).await;
    done(&mut bob, read(group, last, Some(0))).await;
    assert_eq!(unread(&mut bob).await, (vec![one, two], (2, 0, 0)));
    done(&mut bob, see(group, &[two])).await;
    assert_eq!(unread(&mut bob).await, (vec![one], (1, 0, 0)));
    done(&mut bob, read(group, last, None)).await;
    assert_eq!(unread(&mut bob).await, (vec![], (0, 0, 0)));
}

#[tokio::test(start_paused = true)]
async fn a_reply_leaves_the_mentions_of_its_thread_unread() {
    let (_world, mut ann, mut bob, group) = pair().await;
    let (id, root) = (bob.user(), ann.say(group, "tea?").await);
    let name = |send: &mut Send| (send.thread, send.mentions) = (root, vec![id.clone()]);
    let first = send(&mut ann, group, name).await;
    let second = send(&mut ann, group, name).await;
    let own = reply(&mut bob, group, root).await;
    let mark = |keeps_mentions| {
        Request::MarkThread(MarkThread {
            group: group.to_bytes(),
            root,
            read: own,
            follow: None,
            keeps_mentions,
        })
    };
    done(&mut bob, mark(true)).await;
    done(&mut bob, read(group, own, None)).await;
    assert_eq!(unread(&mut bob).await, (vec![first, second], (0, 0, 1)));
    done(&mut bob, see(group, &[second])).await;
    assert_eq!(unread(&mut bob).await, (vec![first], (0, 0, 1)));
    done(&mut bob, mark(false)).await;
    assert_eq!(unread(&mut bob).await, (vec![], (0, 0, 0)));
}

#[tokio::test(start_paused = true)]
async fn a_mention_ends_with_its_message_and_does_not_reach_a_newcomer() {
    let (world, mut ann, mut bob, group) = pair().await;
    let id = bob.user();
    let both = |send: &mut Send| (send.mentions, send.mentions_all) = (vec![id.clone()], true);
    let recalled = send(&mut ann, group, both).await;
    let edited = send(&mut ann, group, both).await;
    let deleted = send(&mut ann, group, both).await;
    bob.say(group, "hello").await;
    assert_eq!(unread(&mut bob).await.1, (3, 3, 0));
    recall(&mut ann, group, recalled).await;
    edit(&mut ann, group, edited, |send| {
        (send.removed_mentions, send.removes_mention_of_all) = (vec![id.clone()], true);
    })
    .await;
    assert_eq!(unread(&mut bob).await, (vec![deleted, deleted], (1, 1, 0)));
    let clear = Request::UpdateOwn(UpdateOwn {
        group: group.to_bytes(),
        clear_to: deleted,
        ..UpdateOwn::default()
    });
    assert_matches!(bob.call(clear).await, Body::Own(_));
    assert_eq!(unread(&mut bob).await, (vec![], (0, 0, 0)));

    let mut eve = connect(&world, "eve").await;
    eve.join(group, "eve").await;
    assert_eq!(unread(&mut eve).await, (vec![], (0, 0, 0)));
}

#[tokio::test(start_paused = true)]
async fn mentions_from_before_an_upgrade_are_read_with_their_messages() {
    let world = World::new();
    let (mut ann, mut bob) = (connect(&world, "ann").await, connect(&world, "bob").await);
    set_apply_version(&world, &ann, version::APPLY_17).await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let id = bob.user();
    let both = |send: &mut Send| (send.mentions, send.mentions_all) = (vec![id.clone()], true);
    let old = send(&mut ann, group, both).await;
    raise_apply_version(&world, &ann).await;
    let new = send(&mut ann, group, both).await;
    assert_eq!(unread(&mut bob).await, (vec![old, new, new], (2, 2, 0)));
    bob.say(group, "hello").await;
    assert_eq!(unread(&mut bob).await, (vec![new, new], (1, 1, 0)));
}

//! Followed threads, the inbox, and what a list shows of them.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_ports::ClockPort;
use folkmoot_wire::limits::threads::{INBOX_GROUPS, UNREAD_REPLIES};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    BanBody, GetBan, GetInbox, GetMessages, GetResponses, GroupInbox, GroupSummary, Kind,
    ListGroups, MarkRead, MarkThread, Send, UpdateOwn,
};
use folkmoot_wire::{Code, GroupId, version};
use prost::Message;
use tokio::time::sleep;

use super::client::{Client, error, hello, text};
use super::receipts::raise_apply_version;
use super::world::World;

pub(super) async fn connect(world: &Arc<World>, name: &str) -> Client {
    let mut hello = hello(name);
    hello.features.push(version::THREADS.into());
    Client::hello(world, hello).await.0
}

/// Ann owns a group with Bob.
pub(super) async fn pair() -> (Arc<World>, Client, Client, GroupId) {
    let world = World::new();
    let (mut ann, mut bob) = (connect(&world, "ann").await, connect(&world, "bob").await);
    raise_apply_version(&world, &ann).await;
    let group = ann.create("tea", |new| new.threads_apart = true).await;
    bob.join(group, "bob").await;
    (world, ann, bob, group)
}

/// Waits first, because of the rate limit.
pub(super) async fn send(
    client: &mut Client,
    group: GroupId,
    change: impl FnOnce(&mut Send),
) -> u64 {
    sleep(Duration::from_secs(1)).await;
    let mut send = client.entry(group, Kind::Message, text("hello"));
    change(&mut send);
    client.send(send).await.seq
}

pub(super) async fn reply(client: &mut Client, group: GroupId, root: u64) -> u64 {
    send(client, group, |send| send.thread = root).await
}

pub(super) async fn recall(client: &mut Client, group: GroupId, target: u64) {
    let recall = client.entry(group, Kind::Recall, Default::default());
    client.send(Send { target, ..recall }).await;
}

async fn mark(client: &mut Client, group: GroupId, root: u64, read: u64) {
    let request = Request::MarkThread(MarkThread {
        group: group.to_bytes(),
        root,
        read,
        follow: None,
        keeps_mentions: false,
    });
    assert_matches!(client.call(request).await, Body::Ok(_));
}

async fn inbox(client: &mut Client, group: GroupId) -> GroupInbox {
    let groups = vec![group.to_bytes()];
    match client.call(Request::GetInbox(GetInbox { groups })).await {
        Body::Inbox(mut inbox) => inbox.groups.pop().unwrap_or_default(),
        other => panic!("no inbox: {other:?}"),
    }
}

/// The roots with unread replies, each with their number.
async fn unread(client: &mut Client, group: GroupId) -> Vec<(u64, u32)> {
    let threads = inbox(client, group).await.threads.into_iter();
    let threads = threads.map(|thread| (thread.root, thread.unread));
    threads.filter(|(_, unread)| *unread > 0).collect()
}

pub(super) async fn summary(client: &mut Client) -> GroupSummary {
    let request = Request::ListGroups(ListGroups {
        last_messages: true,
        threads: true,
        ..ListGroups::default()
    });
    match client.call(request).await {
        Body::Groups(mut list) => list.groups.remove(0),
        other => panic!("no list: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn the_phone_shows_exactly_the_thread_that_was_not_read_on_the_laptop() {
    let (world, mut ann, mut bob, group) = pair().await;
    let roots = [bob.say(group, "one").await, bob.say(group, "two").await];
    let first = reply(&mut ann, group, roots[0]).await;
    let bobs = vec![bob.user.unwrap().to_bytes()];
    let second = send(&mut ann, group, |send| {
        (send.thread, send.mentions) = (roots[1], bobs);
    })
    .await;
    let is_mention = |push| matches!(push, Body::Bump(bump) if bump.mentioned && bump.unread == 0);
    bob.push_of(|push| is_mention(push).then_some(())).await;

    let mut phone = connect(&world, "bob").await;
    let listed = summary(&mut phone).await;
    assert_eq!((listed.unread, listed.threads), (0, 2));
    assert_eq!(listed.last.unwrap().seq, roots[1]);
    mark(&mut bob, group, roots[0], first).await;
    let is_change = |push| matches!(push, Body::ThreadsChanged(_));
    phone.push_of(|push| is_change(push).then_some(())).await;
    bob.say(group, "in the group").await;
    assert_eq!(unread(&mut phone, group).await, [(roots[1], 1)]);
    assert_eq!(summary(&mut phone).await.thread_mentions, 1);

    recall(&mut ann, group, second).await;
    let listed = summary(&mut phone).await;
    assert_eq!((listed.threads, listed.thread_mentions), (0, 0));
}

#[tokio::test(start_paused = true)]
async fn the_inbox_has_answers_and_mentions_of_edits_and_only_for_members() {
    let (world, mut ann, mut bob, group) = pair().await;
    let question = bob.say(group, "tea?").await;
    let answer = send(&mut ann, group, |send| send.reply_to = question).await;
    let plain = ann.say(group, "for whom?").await;
    let bobs = vec![bob.user.unwrap().to_bytes()];
    send(&mut ann, group, |send| {
        (send.kind, send.target, send.mentions) = (Kind::Edit as i32, plain, bobs);
    })
    .await;
    let found = inbox(&mut bob, group).await;
    assert_eq!(
        (found.mentions, found.unread_mentions),
        (vec![answer, plain], 2)
    );
    assert_eq!(summary(&mut bob).await.mentions, 2);
    recall(&mut ann, group, plain).await;
    bob.say(group, "read").await;
    let found = inbox(&mut bob, group).await;
    assert_eq!((found.mentions, found.unread_mentions), (vec![answer], 0));

    let mut eve = connect(&world, "eve").await;
    let eves = vec![eve.user.unwrap().to_bytes()];
    send(&mut ann, group, |send| send.mentions = eves).await;
    assert_eq!(inbox(&mut eve, group).await, GroupInbox::default());
    let groups = vec![group.to_bytes(); INBOX_GROUPS + 1];
    let refused = bob.call(Request::GetInbox(GetInbox { groups })).await;
    assert_eq!(error(refused).0, Code::TooLarge);
}

#[tokio::test(start_paused = true)]
async fn many_replies_hide_no_message_and_one_mark_reads_them_all() {
    let (_world, mut ann, mut bob, group) = pair().await;
    let root = bob.say(group, "the last message").await;
    let mut last = 0;
    for _ in 0..3 * UNREAD_REPLIES {
        last = reply(&mut ann, group, root).await;
        bob.call(Request::Ping(Default::default())).await;
    }
    assert_eq!(summary(&mut bob).await.last.unwrap().seq, root);
    // Its replies remain.
    recall(&mut bob, group, root).await;
    assert_eq!(
        unread(&mut bob, group).await,
        [(root, UNREAD_REPLIES as u32)]
    );
    mark(&mut bob, group, 0, last).await;
    assert_eq!(unread(&mut bob, group).await, []);
}

#[tokio::test(start_paused = true)]
async fn a_member_who_returns_has_no_unread_replies_that_they_cannot_see() {
    let (_world, mut ann, mut bob, _) = pair().await;
    let group = ann.create("new", |new| {
        (new.threads_apart, new.history_from_join) = (true, true)
    });
    let group = group.await;
    bob.join(group, "bob").await;
    let root = bob.say(group, "tea?").await;
    reply(&mut ann, group, root).await;
    let leave = bob.entry(group, Kind::Leave, Default::default());
    bob.send(leave).await;
    reply(&mut ann, group, root).await;
    assert_eq!(inbox(&mut bob, group).await, GroupInbox::default());
    bob.join(group, "bob").await;
    assert_eq!(unread(&mut bob, group).await, []);
    reply(&mut ann, group, root).await;
    assert_eq!(unread(&mut bob, group).await, [(root, 1)]);
}

#[tokio::test(start_paused = true)]
async fn a_thread_names_its_last_repliers_and_a_time_finds_its_entry() {
    let (world, mut ann, mut bob, group) = pair().await;
    let root = bob.say(group, "tea?").await;
    reply(&mut ann, group, root).await;
    let between_ms = world.wall_ms() + 500;
    let second = reply(&mut bob, group, root).await;
    let last = reply(&mut bob, group, root).await;
    let request = Request::GetResponses(GetResponses {
        group: group.to_bytes(),
        from: root,
        to: root,
    });
    let Body::Responses(responses) = ann.call(request).await else {
        panic!("no responses");
    };
    let users = [&bob, &ann].map(|client| client.user.unwrap().to_bytes());
    assert_eq!(responses.messages[0].repliers, users);
    for (at_ms, seq) in [(1, 1), (between_ms, second), (u64::MAX, last)] {
        let request = Request::GetMessages(GetMessages {
            group: group.to_bytes(),
            at_ms,
            ..GetMessages::default()
        });
        let found = ann.call(request).await;
        let is_right = matches!(&found, Body::Messages(found) if found.seq_at_time == seq);
        assert!(is_right, "{at_ms}: {found:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_banned_user_learns_why_and_until_when() {
    let (world, mut ann, mut bob, group) = pair().await;
    let body = BanBody {
        reason: "spam".into(),
        until_ms: world.wall_ms() + 60_000,
    };
    let mut ban = ann.entry(group, Kind::Ban, body.encode_to_vec().into());
    ban.subject = bob.user.unwrap().to_bytes();
    ann.send(ban).await;
    let request = Request::GetBan(GetBan {
        group: group.to_bytes(),
    });
    let Body::Ban(told) = bob.call(request.clone()).await else {
        panic!("no ban");
    };
    let wanted = ("tea".to_owned(), body.reason, body.until_ms);
    assert_eq!((told.name, told.reason, told.until_ms), wanted);
    assert_eq!(error(ann.call(request.clone()).await).0, Code::NotFound);
    sleep(Duration::from_secs(61)).await;
    assert_eq!(error(bob.call(request).await).0, Code::NotFound);
}

#[tokio::test(start_paused = true)]
async fn a_cleared_chat_has_no_unread_threads_and_no_mentions() {
    let (_world, mut ann, mut bob, group) = pair().await;
    let root = bob.say(group, "tea?").await;
    send(&mut ann, group, |send| send.reply_to = root).await;
    let clear_to = reply(&mut ann, group, root).await;
    assert_eq!(summary(&mut bob).await.threads, 1);
    let clear = Request::UpdateOwn(UpdateOwn {
        group: group.to_bytes(),
        clear_to,
        ..UpdateOwn::default()
    });
    assert_matches!(bob.call(clear).await, Body::Own(_));
    assert_eq!(summary(&mut bob).await.threads, 0);

    let answer = send(&mut ann, group, |send| send.reply_to = root).await;
    reply(&mut ann, group, root).await;
    let found = inbox(&mut bob, group).await;
    assert_eq!((found.mentions, found.unread_mentions), (vec![answer], 1));
    assert_eq!(unread(&mut bob, group).await, [(root, 1)]);
}

async fn read_to(client: &mut Client, group: GroupId, seq: u64) {
    let group = group.to_bytes();
    client
        .call(Request::MarkRead(MarkRead {
            group,
            seq,
            mentions_to: None,
        }))
        .await;
    sleep(Duration::from_secs(2)).await;
}

pub(super) async fn edit(
    by: &mut Client,
    group: GroupId,
    target: u64,
    change: impl FnOnce(&mut Send),
) -> u64 {
    let edit = |send: &mut Send| {
        (send.kind, send.target) = (Kind::Edit as i32, target);
        change(send);
    };
    send(by, group, edit).await
}

/// The unread messages, the mentions of all, and those by name.
async fn counts(client: &mut Client) -> (u64, u64, u64) {
    let listed = summary(client).await;
    (listed.unread, listed.at_all, listed.mentions)
}

#[tokio::test(start_paused = true)]
async fn a_recalled_message_is_not_unread_and_is_subtracted_once() {
    let (_world, mut ann, mut bob, group) = pair().await;
    let read = ann.say(group, "read").await;
    let hidden = ann.say(group, "hidden").await;
    let kept = ann.say(group, "kept").await;
    let loud = send(&mut ann, group, |send| send.mentions_all = true).await;
    let in_thread = reply(&mut ann, group, kept).await;
    read_to(&mut bob, group, read).await;
    let hide = Request::UpdateOwn(UpdateOwn {
        group: group.to_bytes(),
        hide: vec![hidden],
        ..UpdateOwn::default()
    });
    bob.call(hide).await;
    assert_eq!(counts(&mut bob).await, (2, 1, 0));
    for seq in [read, hidden, loud, loud, in_thread] {
        recall(&mut ann, group, seq).await;
    }
    assert_eq!(counts(&mut bob).await, (1, 0, 0));
    recall(&mut ann, group, kept).await;
    let all = bob.call(Request::GetUnread(Default::default())).await;
    assert_eq!(all, Body::Unread(Default::default()));
}

#[tokio::test(start_paused = true)]
async fn a_mention_ends_with_the_edit_that_removes_it_and_can_return() {
    let (_world, mut ann, mut bob, group) = pair().await;
    let id = bob.user();
    let add = |send: &mut Send| send.mentions = vec![id.clone()];
    let remove = |send: &mut Send| send.removed_mentions = vec![id.clone()];
    let seq = send(&mut ann, group, add).await;
    edit(&mut ann, group, seq, |_| {}).await;
    for _ in 0..2 {
        assert_eq!(counts(&mut bob).await, (1, 0, 1));
        edit(&mut ann, group, seq, remove).await;
        assert_eq!(counts(&mut bob).await, (1, 0, 0));
        edit(&mut ann, group, seq, add).await;
    }

    let question = bob.say(group, "tea?").await;
    let answer = send(&mut ann, group, |send| {
        (send.reply_to, send.mentions_all) = (question, true);
    })
    .await;
    edit(&mut ann, group, answer, remove).await;
    assert_eq!(counts(&mut bob).await, (1, 1, 1), "it remains an answer");
    edit(&mut ann, group, answer, |send| {
        send.removes_mention_of_all = true
    })
    .await;
    assert_eq!(counts(&mut bob).await, (1, 0, 1));
}

#[tokio::test(start_paused = true)]
async fn a_mention_that_an_edit_adds_to_a_read_message_is_unread() {
    let (_world, mut ann, mut bob, group) = pair().await;
    let id = bob.user();
    let add = |send: &mut Send| send.mentions = vec![id.clone()];
    let seq = ann.say(group, "tea?").await;
    read_to(&mut bob, group, seq).await;
    let edited = edit(&mut ann, group, seq, add).await;
    assert_eq!(counts(&mut bob).await, (0, 0, 1));
    assert_eq!(inbox(&mut bob, group).await.unread_edits, [seq]);
    read_to(&mut bob, group, edited).await;
    assert_eq!(counts(&mut bob).await, (0, 0, 0));
    assert_eq!(inbox(&mut bob, group).await.mentions, [seq]);

    reply(&mut bob, group, seq).await;
    let in_thread = reply(&mut ann, group, seq).await;
    mark(&mut bob, group, seq, in_thread).await;
    edit(&mut ann, group, in_thread, add).await;
    assert_eq!(summary(&mut bob).await.thread_mentions, 1);
    edit(&mut ann, group, in_thread, |send| {
        send.removed_mentions = vec![id]
    })
    .await;
    assert_eq!(summary(&mut bob).await.thread_mentions, 0);
}

#[tokio::test(start_paused = true)]
async fn the_mentions_of_a_cleared_chat_do_not_return_and_give_no_receipt() {
    let (_world, mut ann, mut bob, group) = pair().await;
    let mention = |send: &mut Send| (send.mentions, send.mentions_all) = (vec![bob.user()], true);
    let clear_to = send(&mut ann, group, mention).await;
    let clear = Request::UpdateOwn(UpdateOwn {
        group: group.to_bytes(),
        clear_to,
        ..UpdateOwn::default()
    });
    bob.call(clear).await;
    sleep(Duration::from_secs(2)).await;
    ann.say(group, "plain").await;
    assert_eq!(counts(&mut bob).await, (1, 0, 0));
    assert!(summary(&mut bob).await.cursor.unwrap().shown_seq() < clear_to);
}

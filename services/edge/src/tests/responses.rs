//! Reactions to messages, threads, and single messages.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    GetMessages, GetReactors, GetResponses, Kind, MessageResponses, Messages, ReactTo, Responses,
};
use folkmoot_wire::{Code, GroupId};

use super::client::{Client, error, hello, said, text};
use super::receipts::raise_apply_version;
use super::world::World;

/// Ann and Bob in a group, with a message of Ann.
pub(super) async fn chatting() -> (Arc<World>, Client, Client, GroupId, u64) {
    let world = World::new();
    let mut with_reactions = hello("ann");
    with_reactions.features.push("chat".into());
    let (mut ann, _) = Client::hello(&world, with_reactions).await;
    raise_apply_version(&world, &ann).await;
    let group = ann.create("tea", |_| {}).await;
    let mut bob = Client::connect(&world, "bob").await;
    bob.join(group, "bob").await;
    let seq = ann.say(group, "hello").await;
    (world, ann, bob, group, seq)
}

pub(super) async fn react(
    client: &mut Client,
    group: GroupId,
    seq: u64,
    emoji: &str,
    remove: bool,
) -> Body {
    let react = ReactTo {
        group: group.to_bytes(),
        seq,
        emoji: emoji.into(),
        remove,
    };
    client.call(Request::ReactTo(react)).await
}

pub(super) async fn responses(
    client: &mut Client,
    group: GroupId,
    from: u64,
    to: u64,
) -> Responses {
    let group = group.to_bytes();
    let request = Request::GetResponses(GetResponses { group, from, to });
    match client.call(request).await {
        Body::Responses(responses) => responses,
        other => panic!("no responses: {other:?}"),
    }
}

/// The emoji with their counts, and those of the user.
fn shown(message: &MessageResponses) -> (Vec<(&str, u64)>, Vec<&str>) {
    let all = message.reactions.iter().flat_map(|all| &all.counts);
    let own = message.own.iter().flat_map(|own| &own.emoji);
    (
        all.map(|count| (&count.emoji[..], count.count)).collect(),
        own.map(String::as_str).collect(),
    )
}

#[tokio::test(start_paused = true)]
async fn members_see_the_reactions_to_a_message() {
    let (_world, mut ann, mut bob, group, seq) = chatting().await;
    for (emoji, remove) in [("👍", false), ("🎉", false), ("🎉", true)] {
        let reacted = react(&mut bob, group, seq, emoji, remove).await;
        assert_matches!(reacted, Body::Ok(_));
    }
    react(&mut ann, group, seq, "👍", false).await;
    react(&mut ann, group, seq, "☕", false).await;
    let found = responses(&mut ann, group, 1, 100).await;
    assert_eq!(found.messages.len(), 1);
    let all = vec![("👍", 2), ("☕", 1)];
    assert_eq!(shown(&found.messages[0]), (all, vec!["👍", "☕"]));

    let who = GetReactors {
        group: group.to_bytes(),
        seq,
        emoji: "👍".into(),
        page: Bytes::new(),
    };
    match bob.call(Request::GetReactors(who)).await {
        Body::Reactors(found) => {
            let mut users: Vec<Bytes> = found.reactors.into_iter().map(|one| one.user).collect();
            let mut both = [ann.user(), bob.user()];
            users.sort();
            both.sort();
            assert_eq!(users, both);
        }
        other => panic!("no reactors: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn an_active_session_gets_changed_reactions_if_it_asked_for_them() {
    let (_world, mut ann, mut bob, group, seq) = chatting().await;
    ann.activate(group, 0, Bytes::new()).await;
    bob.activate(group, 0, Bytes::new()).await;
    react(&mut bob, group, seq, "👍", false).await;
    let changed = |push| match push {
        Body::ResponsesChanged(changed) => Some(changed),
        _ => None,
    };
    let push = ann.push_of(changed).await;
    assert_eq!(shown(&push.messages[0]), (vec![("👍", 1)], vec![]));

    react(&mut ann, group, seq, "👍", false).await;
    let push = ann.push_of(changed).await;
    let own = push.messages.iter().find(|message| message.own.is_some());
    assert_eq!(shown(own.unwrap()).1, ["👍"]);

    ann.say(group, "bye").await;
    loop {
        match bob.push().await {
            Body::ResponsesChanged(_) => panic!("an old client does not know this push"),
            Body::RowsChanged(changed) => {
                let old = changed.rows.iter().all(|row| row.key[0] <= 5);
                assert!(old, "an old client does not know these rows");
            }
            Body::Deliver(deliver) if deliver.entries.iter().any(|e| said(e) == "bye") => break,
            _ => {}
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_recalled_message_does_not_tell_who_has_reacted() {
    // At this version, the rows of the members stay.
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    let version = folkmoot_wire::version::APPLY_14;
    super::receipts::set_apply_version(&world, &ann, version).await;
    let seq = ann.say(group, "hello").await;
    react(&mut ann, group, seq, "👍", false).await;
    let ask = Request::GetReactors(GetReactors {
        group: group.to_bytes(),
        seq,
        ..GetReactors::default()
    });
    let count = |body| match body {
        Body::Reactors(found) => found.reactors.len(),
        other => panic!("no reactors: {other:?}"),
    };
    assert_eq!(count(ann.call(ask.clone()).await), 1);
    let mut recall = ann.entry(group, Kind::Recall, Bytes::new());
    recall.target = seq;
    ann.send(recall).await;
    assert_eq!(count(ann.call(ask).await), 0);
}

#[tokio::test(start_paused = true)]
async fn invalid_reactions_are_refused() {
    let (world, mut ann, _, group, seq) = chatting().await;
    for emoji in ["", "two words", "\u{7}", "nonsense", "👍👍"] {
        let refused = react(&mut ann, group, seq, emoji, false).await;
        assert_eq!(error(refused).0, Code::Invalid, "{emoji:?}");
    }
    let refused = react(&mut ann, group, 1, "👍", false).await;
    assert_eq!(error(refused).0, Code::TargetNotFound);
    let mut eve = Client::connect(&world, "eve").await;
    let refused = react(&mut eve, group, seq, "👍", false).await;
    assert_eq!(error(refused).0, Code::NotFound);
    let ask = GetResponses {
        group: group.to_bytes(),
        from: 1,
        to: 2_000,
    };
    let refused = ann.call(Request::GetResponses(ask)).await;
    assert_eq!(error(refused).0, Code::Invalid);
}

async fn messages(client: &mut Client, group: GroupId, wanted: GetMessages) -> Messages {
    let request = Request::GetMessages(GetMessages {
        group: group.to_bytes(),
        ..wanted
    });
    match client.call(request).await {
        Body::Messages(messages) => messages,
        other => panic!("no messages: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn a_thread_has_its_replies_with_their_changes() {
    let (_world, mut ann, mut bob, group, root) = chatting().await;
    let mut seqs = Vec::new();
    for n in 1..=4 {
        let mut reply = bob.entry(group, Kind::Message, text(&n.to_string()));
        reply.thread = root;
        seqs.push(bob.send(reply).await.seq);
        ann.say(group, "something else").await;
    }
    let mut edit = bob.entry(group, Kind::Edit, text("two"));
    edit.target = seqs[1];
    let edit = bob.send(edit).await.seq;
    let mut recall = bob.entry(group, Kind::Recall, Bytes::new());
    recall.target = seqs[2];
    bob.send(recall).await;

    let found = responses(&mut ann, group, 1, root).await;
    let thread = found.messages.iter().find(|message| message.seq == root);
    let thread = thread.expect("it has replies");
    assert_eq!((thread.replies, thread.last_reply), (3, seqs[3]));

    let thread = GetMessages {
        thread: root,
        limit: 2,
        ..GetMessages::default()
    };
    let page = messages(&mut ann, group, thread.clone()).await;
    let told: Vec<String> = page.entries.iter().map(said).collect();
    assert_eq!((told, page.more), (vec!["2".into(), "4".into()], true));
    let change = page.changes[0].decode_header().unwrap();
    assert_eq!((change.seq, change.target), (edit, seqs[1]));
    let before = seqs[1];
    let page = messages(&mut ann, group, GetMessages { before, ..thread }).await;
    assert_eq!((page.entries.len(), page.more), (1, false));

    let seqs = vec![root, seqs[2], 999];
    let single = messages(
        &mut ann,
        group,
        GetMessages {
            seqs,
            ..GetMessages::default()
        },
    )
    .await;
    assert_eq!((single.entries.len(), single.changes.len()), (2, 1));
}

#[tokio::test(start_paused = true)]
async fn a_new_member_gets_no_earlier_messages() {
    let (world, mut ann, ..) = chatting().await;
    let group = ann
        .create("later", |create| create.history_from_join = true)
        .await;
    let seq = ann.say(group, "before").await;
    react(&mut ann, group, seq, "👍", false).await;
    let mut eve = Client::connect(&world, "eve").await;
    eve.join(group, "eve").await;
    let seqs = vec![seq];
    let single = messages(
        &mut eve,
        group,
        GetMessages {
            seqs,
            ..GetMessages::default()
        },
    )
    .await;
    assert!(single.entries.is_empty());
    assert!(responses(&mut eve, group, 1, 100).await.messages.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_user_who_is_banned_during_a_read_gets_no_later_message() {
    let (world, mut ann, mut bob, group, seq) = chatting().await;
    let user = bob.user();
    // The read begins with the row of a member.
    *world.row_latency.lock() = Duration::from_secs(2);
    let request = Request::GetMessages(GetMessages {
        group: group.to_bytes(),
        seqs: vec![seq + 2],
        ..GetMessages::default()
    });
    let meanwhile = async {
        tokio::time::sleep(Duration::from_millis(100)).await;
        *world.row_latency.lock() = Duration::ZERO;
        ann.ban(group, user).await;
        ann.say(group, "after the ban").await
    };
    let (answer, later) = tokio::join!(bob.call(request), meanwhile);
    assert_eq!((error(answer).0, later), (Code::Banned, seq + 2));
}

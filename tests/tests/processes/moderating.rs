//! Moderation with the Rust SDK on a real node.

use std::time::Duration;

use folkmoot_client::proto::Role;
use folkmoot_client::{
    Carrier, Change, Client, ClientError, Code, Group, NewGroup, Result, SendOptions, Sent, View,
};
use tokio::time::sleep;

use super::node::Node;
use super::people::{connect, runtime};

fn refused(answer: Result<Sent>) -> Option<Code> {
    match answer {
        Err(ClientError::Fault(fault)) => Some(fault.code),
        _ => None,
    }
}

/// A closed group, with Bob as an added member.
async fn closed_group(ann: &Client, bob: &Client) -> (Group, Group) {
    let wanted = NewGroup {
        name: "lounge".into(),
        nick: "Ann".into(),
        ..NewGroup::default()
    };
    let anns = ann.create_group(wanted).await.expect("made");
    let bobs = bob.group(anns.id());
    assert_eq!(refused(bobs.join("Bob").await), Some(Code::NotFound));
    anns.add(bob.user(), "Bob").await.expect("added");
    (anns, bobs)
}

#[test]
fn moderators_act_and_views_show_it() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[], &[]);
    moderators_add_mute_slow_down_and_remove_members(&node);
    a_view_shows_edits_and_recalls_in_place(&node);
}

fn moderators_add_mute_slow_down_and_remove_members(node: &Node) {
    runtime().block_on(async {
        let ann = connect(node, "ann", Carrier::Quic).await;
        let bob = connect(node, "bob", Carrier::WebSocket).await;
        let (anns, bobs) = closed_group(&ann, &bob).await;
        let said = bobs.send("helo").await.expect("a member speaks");
        bobs.edit(said.seq, "hello").await.expect("one's own");
        assert_eq!(
            refused(anns.edit(said.seq, "no").await),
            Some(Code::Forbidden)
        );
        anns.recall(said.seq).await.expect("an owner may");

        let tomorrow = said.hlc.millis() + 86_400_000;
        anns.mute(bob.user(), tomorrow).await.expect("muted");
        assert_eq!(refused(bobs.send("?").await), Some(Code::Muted));
        assert_eq!(
            refused(bobs.mute(ann.user(), 0).await),
            Some(Code::Forbidden)
        );
        anns.mute(bob.user(), 0).await.expect("heard again");

        // The leader of a new shard learns a moment later that all nodes know slow
        // mode.
        while anns
            .set_slow_mode(Duration::from_secs(3_600))
            .await
            .is_err()
        {
            sleep(Duration::from_millis(50)).await;
        }
        bobs.send("once").await.expect("the first one");
        assert_eq!(refused(bobs.send("twice").await), Some(Code::SlowMode));
        let admin = anns.set_role(bob.user(), Role::Admin).await;
        admin.expect("an owner gives roles");
        bobs.send("admins never wait").await.expect("said");

        anns.ban(bob.user()).await.expect("put out");
        assert!(refused(bobs.send("?").await).is_some());
        anns.unban(bob.user()).await.expect("forgiven");
        anns.add(bob.user(), "Bob").await.expect("back");
        // A member who leaves and returns still has to wait.
        assert_eq!(refused(bobs.send("thanks").await), Some(Code::SlowMode));
        let ended = anns.set_slow_mode(Duration::ZERO).await;
        ended.expect("nobody waits any more");
        bobs.send("thanks").await.expect("said");
    });
}

/// The next change that is not about unsent messages.
async fn next(view: &mut View) -> Option<Change> {
    loop {
        match view.next().await {
            Some(Change::Unsent) => {}
            change => return change,
        }
    }
}

fn a_view_shows_edits_and_recalls_in_place(node: &Node) {
    runtime().block_on(async {
        let ann = connect(node, "ann", Carrier::Quic).await;
        let bob = connect(node, "bob", Carrier::WebSocket).await;
        let (anns, bobs) = closed_group(&ann, &bob).await;
        let first = anns.send("helo").await.expect("said").seq;
        for n in 0..60 {
            anns.send(n.to_string()).await.expect("said");
        }
        let mut view = bobs.view().await.expect("a member");
        assert!(view.get(first).is_none(), "it begins with the newest");
        anns.edit(first, "hello").await.expect("one's own");
        let answer = SendOptions {
            reply_to: first,
            ..SendOptions::text("hi")
        };
        let answer = bobs.send_with(answer).await.expect("said").seq;
        assert_eq!(next(&mut view).await, Some(Change::Added(answer)));
        while view.load_older(25).await.expect("a page") {}
        assert_eq!(view.messages().next().expect("the creation").seq(), 1);
        let asked = view.get(answer).and_then(|answer| answer.reply_to());
        let asked = view.get(asked.expect("an answer")).expect("loaded");
        assert_eq!(asked.text.as_deref(), Some("hello"));

        anns.recall(first).await.expect("one's own");
        assert_eq!(next(&mut view).await, Some(Change::Recalled(first)));
        assert_eq!(view.get(first).expect("it stays").text, None);
        let mut entries = bobs.entries().await.expect("another reader");
        assert_eq!(next(&mut view).await, None, "a group has one reader");
        anns.send("bye").await.expect("said");
        while entries.next().await.expect("it goes on").text() != Some("bye".into()) {}
    });
}

//! A bot with the stream of incoming messages.

use std::assert_matches;
use std::path::Path;

use folkmoot_client::proto::Role;
use folkmoot_client::{
    Arrival, Carrier, Client, Code, Event, Group, Incoming, IncomingMessage, IncomingOptions,
    IncomingStart, NewGroup, PositionFiles, Post,
};
use tokio::time::timeout;

use super::node::Cluster;
use super::people::{connect, make_group, runtime, until};
use super::tentative::PATIENCE;

fn options(folder: &Path) -> IncomingOptions {
    IncomingOptions::new(PositionFiles::new(folder))
}

/// A group with one message from before the bot was added.
async fn ticket(customer: &Client, bot: &Client) -> Group {
    let new = NewGroup {
        name: "ticket".into(),
        ..NewGroup::default()
    };
    let create = || async { customer.create_group(new.clone()).await.ok() };
    let group = until("a home for the group", create).await;
    group.send("before").await.expect("said");
    group.add(bot.user(), "bot").await.expect("added");
    group
}

async fn expect(incoming: &mut Incoming, text: &str) -> IncomingMessage {
    match timeout(PATIENCE, incoming.next()).await.expect(text) {
        Ok(Arrival::Message(next)) if next.message.text.as_deref() == Some(text) => *next,
        other => panic!("expected {text}, got {other:?}"),
    }
}

async fn texts(group: &Group, before: Option<u64>, limit: u32) -> Vec<String> {
    let page = group.messages_before(before, limit).await.expect("a page");
    page.messages
        .into_iter()
        .filter_map(|one| one.text)
        .collect()
}

#[test]
fn a_bot_in_another_region_gets_the_first_question_and_answers_it_once() {
    let cluster = Cluster::start(&["eu", "us"], &[]);
    let folder = tempfile::tempdir().expect("a folder");
    runtime().block_on(async {
        let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        let bot = connect(&cluster.nodes[1], "bot", Carrier::Quic).await;
        let open = async |bot: &Client| {
            bot.incoming(options(folder.path()))
                .await
                .expect("a stream")
        };
        let group = ticket(&ann, &bot).await;
        group.send("where is it?").await.expect("said");
        group.set_role(bot.user(), Role::Admin).await.expect("set");
        bot.group(group.id()).send("hello").await.expect("said");

        // No stream asks for a second message, as if its process were killed.
        let first = expect(&mut open(&bot).await, "where is it?").await;
        let second = expect(&mut open(&bot).await, "where is it?").await;
        // The home refuses other words, and names the entry of the earlier ones.
        for (text, again) in [("wait", "wait"), ("in Oslo", "in Bergen")] {
            let made = first.answer(text).await.expect("said");
            let found = second.answer(again).await.expect("found");
            assert!(made.seq > 0 && !made.repeated);
            assert_eq!((found.seq, found.repeated), (made.seq, true));
        }
        let other_device = connect(&cluster.nodes[0], "bot", Carrier::Quic).await;
        let third = expect(&mut open(&other_device).await, "where is it?").await;
        assert!(third.answer("wait").await.expect("found").repeated);
        assert_eq!(texts(&group, None, 3).await, ["hello", "wait", "in Oslo"]);

        let mut incoming = open(&bot).await;
        expect(&mut incoming, "where is it?").await;
        // An active group gets no bumps.
        first.group.activate().await.expect("a member");
        group
            .post(Post::text("thanks").thread(2))
            .await
            .expect("said");
        let reply = expect(&mut incoming, "thanks").await;
        reply.answer("welcome").await.expect("said");
        assert_eq!(
            group
                .thread(2, None)
                .await
                .expect("a thread")
                .messages
                .len(),
            2
        );

        group.remove(bot.user()).await.expect("removed");
        ticket(&ann, &bot)
            .await
            .send("another")
            .await
            .expect("said");
        expect(&mut incoming, "another").await;
        bot.close().await;
        assert!(incoming.next().await.is_err());
        expect(&mut open(&other_device).await, "another").await;
    });
}

#[test]
fn a_stream_starts_where_it_is_told_and_a_stop_loses_no_new_group() {
    let cluster = Cluster::start(&["eu"], &[]);
    let folder = tempfile::tempdir().expect("a folder");
    runtime().block_on(async {
        let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        let bot = connect(&cluster.nodes[0], "bot", Carrier::WebSocket).await;
        let from = |start| options(&folder.path().join(format!("{start:?}"))).start(start);
        let group = ticket(&ann, &bot).await;
        group.send("old").await.expect("said");
        let of_bot = bot.group(group.id());
        let mut history = of_bot
            .incoming(from(IncomingStart::History))
            .await
            .expect("a stream");
        expect(&mut history, "before").await;
        expect(&mut history, "old").await;

        drop(
            bot.incoming(from(IncomingStart::Now))
                .await
                .expect("a stream"),
        );
        ticket(&ann, &bot)
            .await
            .send("while stopped")
            .await
            .expect("said");
        let mut now = bot
            .incoming(from(IncomingStart::Now))
            .await
            .expect("a stream");
        expect(&mut now, "while stopped").await;
        group.send("new").await.expect("said");
        expect(&mut now, "new").await;
        expect(&mut history, "new").await;

        std::fs::write(folder.path().join(format!("{}.position", group.id())), "?")
            .expect("written");
        let mut damaged = of_bot
            .incoming(options(folder.path()))
            .await
            .expect("a stream");
        let error = damaged.next().await.expect_err("no position");
        assert!(error.to_string().contains("damaged"), "{error}");

        group.ban(bot.user()).await.expect("banned");
        let end = timeout(PATIENCE, history.next()).await.expect("an end");
        let code = end.expect_err("no access").code();
        assert_matches!(code, Some(Code::Banned | Code::NotFound));
        let mut events = bot.events();
        drop(of_bot.submit("nobody waits for this").await);
        let refusal = async {
            while !matches!(
                events.next().await.expect("an event"),
                Event::Settled { result: Err(_), .. }
            ) {}
        };
        timeout(PATIENCE, refusal).await.expect("a report");
        let bans = group.bans(Vec::new().into()).await.expect("a page");
        let banned: Vec<_> = bans.members.into_iter().map(|one| one.user).collect();
        assert_eq!(banned, [bot.user().to_bytes()]);

        let order = Post::text("ordr").kind("shop.order").data(r#"{"order":7}"#);
        let seq = group.post(order).await.expect("said").seq;
        for text in ["orde", "order"] {
            group.edit_text(seq, text).await.expect("edited");
        }
        let edited = group.message(seq).await.expect("read").expect("there");
        assert_eq!(edited.content_kind.as_deref(), Some("shop.order"));
        assert_eq!(edited.data.expect("data")["order"], 7);
        assert_eq!(texts(&group, None, 2).await, ["new", "order"]);
        assert_eq!(texts(&group, Some(seq + 1), 1).await, ["order"]);
        assert_eq!(texts(&group, Some(seq), 50).await, ["before", "old", "new"]);
        assert!(texts(&group, Some(2), 50).await.is_empty());

        let paid = Post::text("order").kind("shop.paid");
        tokio::try_join!(group.edit_text(seq, "paid"), group.edit_with(seq, paid)).expect("edited");
        let edited = group.message(seq).await.expect("read").expect("there");
        assert_eq!(edited.content_kind.as_deref(), Some("shop.paid"));
    });
}

#[test]
fn a_lost_home_holds_up_neither_the_answer_nor_the_other_groups() {
    let mut cluster = Cluster::start(&["eu", "us", "ap"], &["--shards", "2"]);
    let [far, near] = ["us", "eu"].map(|region| make_group(&cluster.nodes[0], region, region).0);
    let folder = tempfile::tempdir().expect("a folder");
    let runtime = runtime();
    let (ann, mut incoming, question) = runtime.block_on(async {
        let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        let bot = connect(&cluster.nodes[0], "bot", Carrier::Quic).await;
        for id in [far, near] {
            bot.group(id).join("bot").await.expect("an open group");
        }
        // A region accepts messages only for the groups that it has a copy of.
        ann.group(far).activate().await.expect("a member");
        ann.group(far).send("far").await.expect("said");
        let mut incoming = bot
            .incoming(options(folder.path()))
            .await
            .expect("a stream");
        let question = expect(&mut incoming, "far").await;
        (ann, incoming, question)
    });
    cluster.nodes[1].kill();
    runtime.block_on(async {
        let answer = timeout(PATIENCE, question.answer("later")).await;
        assert_eq!(answer.expect("no wait").expect("kept").seq, 0);
        ann.group(near).send("near").await.expect("said");
        expect(&mut incoming, "near").await;
    });
}

//! People come and go.

use std::time::Instant;

use folkmoot_client::proto::{ReportReason, Role};
use folkmoot_client::{Code, NewPoll, Post, Report, SignedWith};
use reqwest::Method;
use serde_json::Value;

use super::phone::{Phone, is_refused, lines, reaches, shows};
use crate::api::App;
use crate::node::Node;
use crate::people::until;

pub async fn a_ban_while_nobody_is_online(node: &Node) {
    let [kim, lea, max] = Phone::several(node, ["kim", "lea", "max"]).await;
    let id = kim.group_with(&[&lea, &max]).await.id();
    let before = kim.says(id, "before").await;
    max.sees(id, &["before"]).await;
    for phone in [&kim, &lea, &max] {
        phone.client.close().await;
    }
    let (app, path) = (
        App::new(node, "bans", "groups,read,post,moderation"),
        format!("/v1/groups/{id}/bans/{}", max.user()),
    );
    let ban = || async {
        Some(app.ask(Method::PUT, &path, Value::Null).await).filter(|answer| answer.0 != 401)
    };
    let (status, answer) = until("the key of the API", ban).await;
    assert_eq!(status, 204, "{answer}");

    let kim = kim.again(node).await;
    let after = kim.says(id, "after").await;
    lea.again(node).await.sees(id, &["before", "after"]).await;
    assert!(max.storage.opens(&kim.group(id), before).await);
    assert!(!max.storage.opens(&kim.group(id), after).await);
}

pub async fn two_are_added_at_once_and_one_waits(node: &Node) {
    let [ned, oda, pia, quin, rex] =
        Phone::several(node, ["ned", "oda", "pia", "quin", "rex"]).await;
    let group = ned.group_with(&[&oda]).await;
    let (id, there) = (group.id(), oda.group(group.id()));
    group
        .set_role(oda.user(), Role::Admin)
        .await
        .expect("an admin");
    oda.says(id, "two of us").await;
    let (one, other) = tokio::join!(group.add(pia.user(), "Pia"), there.add(quin.user(), "Quin"));
    one.and(other).expect("both are added");
    let keyless = Phone::new(node, "keyless").await;
    is_refused(
        group.add(keyless.user(), "").await,
        Code::Forbidden,
        "no device with keys",
    );

    rex.group(id).join("Rex").await.expect("joined");
    let mut view = rex.group(id).view().await.expect("a view");
    is_refused(
        rex.group(id).send("hello?").await,
        Code::Forbidden,
        "ask a member",
    );
    pia.says(id, "four of us").await;
    assert_eq!(
        quin.keys.status(id).await.expect("a status").waiting,
        [rex.user()]
    );
    quin.keys.let_in(id, &[rex.user()]).await.expect("let in");
    rex.says(id, "five of us").await;
    shows(&mut view, &["five of us"]).await;
    quin.sees(id, &["four of us", "five of us"]).await;
    ned.sees(id, &["two of us", "four of us", "five of us"])
        .await;
}

pub async fn only_what_was_shown_is_passed_on(node: &Node) {
    let (una, key) = Phone::with_keys(node, "una").await;
    let [val, wim] = Phone::several(node, ["val", "wim"]).await;
    let group = una.group_with(&[&val, &wim]).await;
    let (id, normal) = (
        group.id(),
        una.client.open_direct(val.user()).await.expect("a chat"),
    );
    let seq = val.says(id, "first").await;
    is_refused(
        group.forward(seq, &normal).await,
        Code::TargetNotFound,
        "read it first",
    );
    let report = Report::message(id, seq, ReportReason::Spam);
    is_refused(
        una.client.report(report).await,
        Code::TargetNotFound,
        "read it first",
    );
    val.group(id).edit(seq, "shown").await.expect("edited");
    let mut view = group.view().await.expect("a view");
    shows(&mut view, &["shown"]).await;
    val.group(id)
        .edit(seq, "never shown")
        .await
        .expect("edited");
    group.message(seq).await.expect("a quote");
    let copy = group.forward(seq, &normal).await.expect("forwarded").seq;
    let copy = normal.message(copy).await.expect("read").expect("there");
    assert_eq!(copy.text.as_deref(), Some("shown"));

    // To a later device, a former member is like an account of the node.
    let poll = Post::poll(NewPoll::new("who?", ["a", "b"]));
    let poll = wim.group(id).post(poll).await.expect("sent").seq;
    group.remove(wim.user()).await.expect("removed");
    una.says(id, "gone").await;
    group
        .react(poll, "👍", true)
        .await
        .expect("this device has seen Wim");
    let later = Phone::new(node, "una").await;
    later.keys.recover(&key).await.expect("recovered");
    let there = later.group(id);
    for (seq, mark) in [(seq, SignedWith::Current), (poll, SignedWith::NonReader)] {
        let message = there.message(seq).await.expect("read").expect("there");
        assert_eq!(message.signed_with, Some(mark));
    }
    is_refused(
        there.react(poll, "👍", true).await,
        Code::Forbidden,
        "a reader",
    );
    is_refused(there.vote(poll, &[0]).await, Code::Forbidden, "a reader");
}

pub async fn a_laptop_returns(node: &Node) {
    // More than a device follows one by one.
    let changes =
        std::env::var("ENCRYPTION_CHANGES").map_or(52, |number| number.parse().expect("a number"));
    let [sam, laptop, guest] = Phone::several(node, ["sam", "tia", "uli"]).await;
    let group = sam.group_with(&[&laptop]).await;
    let mut said = vec!["bye".to_owned()];
    laptop.says(group.id(), "bye").await;
    laptop.client.close().await;
    guest.client.close().await;
    for round in 0..changes / 2_usize {
        group.add(guest.user(), "Uli").await.expect("added");
        group.remove(guest.user()).await.expect("removed");
        said.push(format!("round {round}"));
        sam.says(group.id(), &said[round + 1]).await;
    }
    let start = Instant::now();
    let laptop = laptop.again(node).await;
    let mut view = laptop.group(group.id()).view().await.expect("a view");
    reaches(&mut view, |view| lines(view).pop(), said.last().cloned()).await;
    eprintln!(
        "the newest message after {changes} changes: {:?}",
        start.elapsed()
    );
    laptop.says(group.id(), "back").await;
    let all: Vec<&str> = said.iter().map(String::as_str).chain(["back"]).collect();
    laptop.sees(group.id(), &all).await;
    sam.sees(group.id(), &all).await;
}

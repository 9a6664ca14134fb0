//! What members do all day, and what nodes learn of it.

use std::fs;
use std::path::Path;
use std::time::Duration;

use folkmoot_client::proto::ReportReason;
use folkmoot_client::{
    Arrival, Carrier, Code, IncomingOptions, NewPoll, PositionFiles, Post, Report, Search,
    Settings, SqliteStore, Upload, View,
};
use serde_json::json;

use super::phone::{Phone, is_refused, reaches, shows};
use crate::api::{App, PIXEL};
use crate::node::Node;
use crate::people::{builder, connect, until};

const SECRET: &str = "quokkaburrow";
const PUBLIC: &str = "axolotlpond";

pub fn has_word(path: &Path, word: &str) -> bool {
    match fs::read_dir(path) {
        Ok(folder) => folder.flatten().any(|entry| has_word(&entry.path(), word)),
        Err(_) => fs::read(path)
            .is_ok_and(|bytes| memchr::memmem::find(&bytes, word.as_bytes()).is_some()),
    }
}

pub async fn file(folder: &Path, name: &str, content: &[u8]) -> Upload {
    fs::write(folder.join(name), content).expect("a file");
    Upload::open(folder.join(name)).await.expect("a file")
}

pub async fn nodes_and_old_programs_see_no_text(node: &Node) {
    let folder = tempfile::tempdir().expect("a folder");
    let (ann, recovery_key) = Phone::with_keys(node, "ann").await;
    let [bo] = Phone::several(node, ["bo"]).await;
    let group = ann.group_with(&[&bo]).await;
    let chat = ann.keys.open_direct(bo.user()).await.expect("a chat");
    let seq = ann.says(chat.id(), SECRET).await;
    chat.edit_text(seq, format!("{SECRET}!"))
        .await
        .expect("edited");
    bo.sees(chat.id(), &[&format!("{SECRET}!")]).await;
    let scan = group
        .upload(&mut file(folder.path(), SECRET, SECRET.as_bytes()).await)
        .await;
    group
        .post(Post::text(SECRET).attach(scan.expect("uploaded")))
        .await
        .expect("sent");
    group
        .post(Post::poll(NewPoll::new(SECRET, [SECRET, "no"])))
        .await
        .expect("sent");
    chat.set_draft(SECRET);
    let stays = "nothing was sent";
    is_refused(
        group.set(Settings::new().topic(SECRET)).await,
        Code::Forbidden,
        stays,
    );
    is_refused(
        group.schedule(Post::text(SECRET), 1).await,
        Code::Forbidden,
        stays,
    );
    is_refused(group.tell(bo.user(), SECRET).await, Code::Forbidden, stays);
    let old = connect(node, "ann", Carrier::WebSocket).await;
    is_refused(
        old.group(chat.id()).send(SECRET).await,
        Code::Forbidden,
        "turn `encryption` on",
    );

    // A laptop has the draft and the last line, finds the word, and keeps it encrypted.
    let disk = tempfile::tempdir().expect("a folder");
    let open = || {
        builder(node, "ann", Carrier::Quic)
            .encryption("Laptop")
            .store(SqliteStore::new(disk.path().join("chat.db")).key([7; 32]))
            .connect()
    };
    let laptop = open().await.expect("a session");
    laptop
        .encryption()
        .expect("on")
        .recover(&recovery_key)
        .await
        .expect("recovered");
    let there = laptop.group(chat.id());
    until("the draft", || async {
        (there.draft().await == SECRET).then_some(())
    })
    .await;
    let list = laptop.conversations().await.expect("a list");
    let last = list
        .list()
        .iter()
        .find(|one| one.group == chat.id())
        .and_then(|one| one.last.clone());
    assert_eq!(last.expect("a last line").text, format!("{SECRET}!"));
    shows(
        &mut there.view().await.expect("a view"),
        &[&format!("{SECRET}!")],
    )
    .await;
    laptop.close().await;
    let laptop = open().await.expect("a session");
    assert_eq!(
        laptop.group(chat.id()).search_all(SECRET, 10).await.len(),
        1
    );
    laptop
        .group(chat.id())
        .send(SECRET)
        .await
        .expect("it has kept its keys");
    laptop.close().await;
    assert!(!has_word(disk.path(), SECRET));

    let normal = old.open_direct(bo.user()).await.expect("a chat");
    normal.send(PUBLIC).await.expect("sent");
    let hits = async |word: &str| {
        ann.client
            .search_server(Search::new(word))
            .await
            .map(|page| page.hits.len())
    };
    until("the index", || async {
        tokio::time::sleep(Duration::from_millis(500)).await;
        (hits(PUBLIC).await == Ok(1)).then_some(())
    })
    .await;
    assert_eq!(hits(SECRET).await, Ok(0));

    let app = App::new(node, "reader", "groups,read,post,moderation");
    let path = format!("/v1/groups/{}/messages", group.id());
    let page = until("the key of the API", || async {
        Some(app.get(&path).await).filter(|answer| answer.0 != 401)
    })
    .await
    .1
    .to_string();
    assert!(
        page.contains(r#""encrypted":true"#) && !page.contains(SECRET),
        "{page}"
    );
    let settings = format!("/v1/groups/{}", group.id());
    for (status, answer) in [
        app.post(&path, json!({ "text": SECRET })).await,
        app.patch(&settings, json!({ "topic": SECRET })).await,
    ] {
        assert!(
            status == 403 && answer.to_string().contains("encrypted"),
            "{status} {answer}"
        );
    }
    assert!(has_word(&node.data, PUBLIC));
    assert!(!has_word(&node.data, SECRET) && !node.log().contains(SECRET));

    assert_eq!(old.list_groups().await.expect("a list").len(), 1);
}

pub async fn what_people_know_works(node: &Node) {
    let folder = tempfile::tempdir().expect("a folder");
    let [cat, dov] = Phone::several(node, ["cat", "dov"]).await;
    let group = cat.group_with(&[&dov]).await;
    let there = dov.group(group.id());
    let mut view = there.view().await.expect("a view");
    let root = group
        .post(Post::text("lunch?").mention(dov.user()))
        .await
        .expect("sent")
        .seq;
    there
        .post(Post::text("yes").thread(root).reply_to(root))
        .await
        .expect("sent");
    let replies = group.thread(root, None).await.expect("a thread").messages;
    assert_eq!(replies[0].text.as_deref(), Some("yes"));
    let mistake = cat.says(group.id(), "a mistake").await;
    group.recall(mistake).await.expect("recalled");
    group
        .post_disappearing(Post::text("soon gone"), Duration::from_hours(1))
        .await
        .expect("sent");
    shows(&mut view, &["lunch?", "yes", "", "soon gone"]).await;
    is_refused(
        group.send("x".repeat(65_000)).await,
        Code::TooLarge,
        "too long",
    );

    let options = IncomingOptions::new(PositionFiles::new(folder.path().join("positions")));
    let mut incoming = there.incoming(options).await.expect("a stream");
    let Ok(Arrival::Message(question)) = incoming.next().await else {
        panic!("no message")
    };
    assert_eq!(question.message.text.as_deref(), Some("lunch?"));
    for is_repeated in [false, true] {
        let answered = question.answer_with_key("once", "at noon").await;
        assert_eq!(answered.expect("sent").repeated, is_repeated);
    }

    for member in [&group, &there] {
        member.react(root, "👍", true).await.expect("reacted");
    }
    let reactions = |view: &View| {
        Some(Vec::from_iter(
            view.get(root)?
                .reactions
                .iter()
                .map(|it| (it.emoji.clone(), it.count, it.own)),
        ))
    };
    reaches(&mut view, reactions, Some(vec![("👍".to_owned(), 2, true)])).await;
    let poll = NewPoll::new("where?", ["a", "b", "c", "d", "e"]).several();
    let poll = group.post(Post::poll(poll)).await.expect("sent").seq;
    group.vote(poll, &[1, 4]).await.expect("voted");
    let reactors = there
        .reactors(poll, bytes::Bytes::new())
        .await
        .expect("a page")
        .reactors;
    assert_eq!(reactors[0].choices, [1, 4]);
    there.vote(poll, &[1]).await.expect("voted");
    is_refused(
        there.vote(poll, &[5]).await,
        Code::Invalid,
        "no such option",
    );
    let votes = |view: &View| {
        Some(Vec::from_iter(
            view.get(poll)?
                .poll
                .as_ref()?
                .options
                .iter()
                .map(|it| (it.votes, it.own)),
        ))
    };
    reaches(
        &mut view,
        votes,
        Some(vec![
            (0, false),
            (2, true),
            (0, false),
            (0, false),
            (1, false),
        ]),
    )
    .await;

    let normal = dov.client.open_direct(cat.user()).await.expect("a chat");
    for size in [0, 65_536, 150_000] {
        let content: Vec<u8> = (0..=250).cycle().take(size).collect();
        let sent = group
            .upload(&mut file(folder.path(), "scan.pdf", &content).await)
            .await;
        let seq = group
            .post(Post::text("").attach(sent.expect("uploaded")))
            .await
            .expect("sent")
            .seq;
        let mut got = there
            .message(seq)
            .await
            .expect("read")
            .expect("there")
            .attachments
            .remove(0);
        assert_eq!(
            (&*got.name, &*got.r#type, got.size),
            ("scan.pdf", "application/pdf", size as u64)
        );
        assert!(
            there
                .download_file(&got)
                .await
                .expect("found")
                .bytes()
                .await
                .expect("whole")
                == content
        );
        is_refused(
            there.download(&got.object).await,
            Code::Invalid,
            "download_file",
        );
        is_refused(
            normal.post(Post::text("").attach(got.clone())).await,
            Code::Forbidden,
            "nothing was sent",
        );
        got.hash = got.key.clone();
        is_refused(
            there
                .download_file(&got)
                .await
                .expect("found")
                .bytes()
                .await,
            Code::Invalid,
            "not the one",
        );
        if size > 0 {
            let seq = there.forward(seq, &normal).await.expect("forwarded").seq;
            let copy = normal
                .message(seq)
                .await
                .expect("read")
                .expect("there")
                .attachments
                .remove(0);
            assert!(copy.key.is_empty());
            assert!(
                normal
                    .download(&copy.object)
                    .await
                    .expect("found")
                    .bytes()
                    .await
                    .expect("whole")
                    == content
            );
        }
    }
    let picture = group
        .upload(&mut file(folder.path(), "dot.gif", PIXEL).await.group_picture())
        .await
        .expect("uploaded");
    group
        .set(Settings::new().picture(Some(picture.clone())))
        .await
        .expect("set");
    there.download(&picture.object).await.expect("a picture");
    dov.client
        .report(Report::message(group.id(), root, ReportReason::Spam))
        .await
        .expect("reported");
}

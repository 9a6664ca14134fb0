//! The daily search for files that nobody needs, in a node within this process: the test gives the
//! node another time.

use bytes::Bytes;
use folkmoot_client::proto::{Append, Content, Kind, command, outcome};
use folkmoot_client::{Client, ClientMsgId, MessageId, NewGroup, NodeId, Post, Upload};
use folkmoot_edge::{Grant, SigningKey, issue};
use folkmoot_node_admin::admin::Admin;
use folkmoot_node_admin::app::Pages;
use folkmoot_node_admin::http;
use folkmoot_node_core::boot;
use folkmoot_node_core::config::{Config, Layers};
use folkmoot_ports::{ClockPort, MediaService, WritePort};
use folkmoot_wire::ObjectId;
use prost::Message;

use super::people::runtime;

const DAY_MS: u64 = 24 * 3_600_000;

#[test]
fn files_that_no_message_names_disappear_after_a_day() {
    let folder = tempfile::tempdir().expect("a folder");
    let flag = |name, value: &str| (name, value.to_owned());
    let flags = vec![
        flag("data", folder.path().join("node").to_str().expect("UTF-8")),
        flag("listen", "127.0.0.1:0"),
        flag("gossip", "127.0.0.1:0"),
        flag("admin", "127.0.0.1:0"),
    ];
    let layers = Layers {
        file: None,
        environment: Vec::new(),
        flags,
    };
    let config = Config::load(layers).expect("a configuration");
    runtime().block_on(async {
        let (running, sockets) = boot::start(&config).await.expect("a node");
        let running = std::sync::Arc::new(running);
        let admin = Admin::of(&config, &running).expect("a key");
        let http = http::serve(
            sockets.https,
            None,
            &running,
            None,
            &admin,
            Pages::default(),
        )
        .expect("a server");
        let cluster_port = &running.node.cluster.cluster_port;
        let now = cluster_port.wall_ms();
        let grant = Grant {
            subject: "ann",
            issuer: &running.issuer,
            audience: &running.audience,
            expires_ms: now + DAY_MS,
            ..Grant::default()
        };
        let secret = running.jwt_secret().expect("a secret");
        let token = issue(
            &SigningKey::Hs256(secret.into_bytes()),
            boot::CLUSTER_KEY,
            &grant,
        );
        let ann = Client::builder()
            .edge(running.at.listen.to_string())
            .trust_fingerprint(&running.certificate.fingerprint().to_string())
            .token(token.expect("a token"))
            .connect()
            .await
            .expect("a session");
        let group = NewGroup {
            name: "lounge".into(),
            nick: "ann".into(),
            ..NewGroup::default()
        };
        let group = ann.create_group(group).await.expect("made");
        let path = folder.path().join("notes.txt");
        std::fs::write(&path, "to do").expect("a file");
        let upload = async || {
            let mut upload = Upload::open(&path).await.expect("a file");
            group.upload(&mut upload).await.expect("uploaded")
        };
        let (sent, unsent, missed) = (upload().await, upload().await, upload().await);
        let post = group
            .post(Post::text("my notes").attach(sent.clone()))
            .await;
        let seq = post.expect("committed").seq;
        // The owner of the files does not learn of these entries.
        let commit_unnoticed = async |kind: Kind, target, attachments| {
            let stamp = cluster_port.stamp().expect("a clock");
            let content = Content {
                attachments,
                ..Content::default()
            };
            let append = Append {
                id: MessageId {
                    hlc: stamp,
                    node: NodeId(1),
                }
                .to_bytes(),
                sender: ann.user().to_bytes(),
                client_msg_id: ClientMsgId::new(stamp, 1).to_bytes(),
                kind: kind as i32,
                target,
                salt: Bytes::from_static(&[1; 16]),
                body: content.encode_to_vec().into(),
                ..Append::default()
            };
            let outcome = cluster_port.propose(group.id(), command::Op::Append(append));
            match outcome.await.expect("an answer").result {
                Some(outcome::Result::Committed(committed)) => committed.seq,
                other => panic!("{other:?}"),
            }
        };
        commit_unnoticed(Kind::Message, 0, vec![missed.clone(), sent.clone()]).await;

        let face = folder.path().join("face.gif");
        std::fs::write(&face, super::api::PIXEL).expect("a file");
        let set_picture = async || {
            let mut upload = Upload::open(&face).await.expect("a file");
            ann.people().set_picture(Some(&mut upload)).await.ok()?;
            let mut details = ann.people().details(&[ann.user()]).await.ok()?;
            Some(details.remove(&ann.user())?.picture)
        };
        let earlier_picture = super::people::until("a picture", &set_picture).await;
        let picture = set_picture().await.expect("a picture");
        let has_picture = async |file: &Bytes| {
            ann.people()
                .download_picture(ann.user(), file)
                .await
                .is_ok()
        };

        let upload_face = async || {
            let mut upload = Upload::open(&face).await.expect("a file");
            group.upload(&mut upload).await.expect("uploaded")
        };
        let (sticker, removed) = (upload_face().await, upload_face().await);
        let mut huge = sticker.clone();
        huge.size = 20_000_000;
        for (name, file, why) in [
            ("face", &huge, "a sticker can have 1048576: shrink it"),
            ("face", &unsent, "not a picture"),
            ("My face", &sticker, "lowercase letters"),
        ] {
            let refusal = group.add_sticker(name, file).await.expect_err(why);
            assert!(refusal.to_string().contains(why), "{refusal}");
        }
        group.add_sticker("face", &sticker).await.expect("added");
        group.add_emoji("old", &removed).await.expect("added");
        group.remove_sticker("old").await.expect("removed");
        let stickers = group.stickers().await.expect("a list");
        let post = group.post(Post::sticker(&stickers[0])).await;
        let recalled = group.recall(post.expect("committed").seq).await;
        recalled.expect("her own");
        let scheduled = upload().await;
        let post = Post::text("next week").attach(scheduled.clone());
        let waits = group.schedule(post, now + 7 * DAY_MS).await;
        waits.expect("scheduled");

        let (media, _) = running.node.media.as_ref().expect("a media service");
        let has = async |file: &Bytes| group.download(file).await.is_ok();
        let ended = upload().await;
        let unnoticed = commit_unnoticed(Kind::Message, 0, vec![ended.clone()]).await;
        commit_unnoticed(Kind::Recall, unnoticed, Vec::new()).await;
        assert!(!has(&ended.object).await, "not even for its uploader");
        let again = group.post(Post::text("again").attach(ended)).await;
        assert!(again.is_err());
        let draft = ObjectId::from_slice(&unsent.object).expect("an id");
        let by_application = media.download(group.id(), draft).await;
        assert!(by_application.is_ok(), "it has never been sent");

        media.delete_unused(now).await;
        assert!(has(&unsent.object).await, "the user may still send it");
        for _ in 0..2 {
            media.delete_unused(now + 2 * DAY_MS).await;
            assert!(has(&sent.object).await && has(&missed.object).await);
            assert!(!has(&unsent.object).await);
            assert!(has(&sticker.object).await && has(&scheduled.object).await);
            assert!(!has(&removed.object).await);
            assert!(has_picture(&picture).await && !has_picture(&earlier_picture).await);
        }

        // A file stays while its record cannot be read, and while a missed message names it.
        let stored_file = |unique| {
            let id = ObjectId::new(NodeId(1), [unique; 16]).to_string();
            let shelf = folder.path().join("node/media/1").join(&id[id.len() - 2..]);
            std::fs::create_dir_all(&shelf).expect("a folder");
            std::fs::write(shelf.join(&id), "the only copy").expect("a file");
            shelf.join(id)
        };
        let (damaged, orphan) = (stored_file(1), stored_file(2));
        std::fs::write(damaged.with_extension("about"), [0xff]).expect("a record");
        group.recall(seq).await.expect("her own");
        media.delete_unused(now + 2 * DAY_MS).await;
        assert!(damaged.exists() && !orphan.exists());
        assert!(has(&sent.object).await);
        ann.close().await;
        http.stop().await;
        running.node.shutdown(true).await.expect("closed");
    });
}

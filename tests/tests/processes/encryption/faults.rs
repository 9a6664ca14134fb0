//! Devices and clusters that stop, go back in time, or send nonsense.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_client::proto::client_frame::Request;
use folkmoot_client::proto::server_frame::Body;
use folkmoot_client::proto::{Cipher, GetGroupKeys, KeyCopy, Kind, Rekey, RekeyBody, Send};
use folkmoot_client::{ClientMsgId, Code, KeyAccess, KeyStore, Range};
use folkmoot_crdt::hlc::Hlc;

use super::FLAGS;
use super::everyday::has_word;
use super::phone::{Phone, answer, is_refused, line};
use crate::backups::{Backup, moment};
use crate::node::{Node, Running, json};
use crate::people::until;

pub async fn a_device_stops_at_each_write(node: &Node) {
    let [mut vic, wes, xia] = Phone::several(node, ["vic", "wes", "xia"]).await;
    let id = vic.group_with(&[&wes]).await.id();
    let mut said = Vec::new();
    for moment in 0.. {
        vic.client.close().await;
        let stopping = Phone::on(node, "vic", &vic.storage.stopping_at(moment)).await;
        let (group, text) = (stopping.group(id), format!("before stop {moment}"));
        let work = async {
            group.add(xia.user(), "Xia").await.expect("added");
            group.remove(xia.user()).await.expect("removed");
            let receipt = group.submit(text.as_str()).await.expect("queued");
            said.push(text);
            receipt.await.expect("committed");
        };
        let has_stopped = tokio::select! {
            () = work => false,
            () = stopping.storage.stopped.notified() => true,
        };
        stopping.client.close().await;

        vic = vic.again(node).await;
        let text = format!("after stop {moment}");
        vic.group(id).add(xia.user(), "Xia").await.expect(&text);
        let seq = vic.says(id, &text).await;
        let read = xia.group(id).message(seq).await.expect(&text);
        assert_eq!(read.as_ref().map(line).as_ref(), Some(&text));
        vic.group(id).remove(xia.user()).await.expect(&text);
        vic.keys.status(id).await.expect(&text);
        said.push(text);
        if !has_stopped {
            assert!(
                moment >= 8,
                "two rekeys have four writes, not {moment} moments"
            );
            break;
        }
    }
    wes.says(id, "still here").await;
    let all: Vec<&str> = said
        .iter()
        .map(String::as_str)
        .chain(["still here"])
        .collect();
    wes.sees(id, &all).await;
    vic.sees(id, &all).await;
}

pub async fn a_device_gets_its_old_storage(node: &Node) {
    let [yan, zoe, abe] = Phone::several(node, ["yan", "zoe", "abe"]).await;
    let group = yan.group_with(&[&zoe, &abe]).await;
    let id = group.id();
    yan.says(id, "one").await;
    let old = yan.storage.copy().await;
    group.remove(abe.user()).await.expect("removed");
    let key = yan.keys.draw_recovery_key().expect("a key");
    yan.keys.new_recovery_key(&key).await.expect("replaced");
    is_refused(yan.keys.new_keys(&key).await, Code::Invalid, "used before");
    yan.says(id, "two").await;
    yan.client.close().await;

    let yan = Phone::on(node, "yan", &old).await;
    yan.says(id, "three").await;
    yan.client.close().await;
    let noise = |part: &str| (format!("{id}/{part}"), Some(Bytes::from_static(&[9; 32])));
    old.write(vec![noise("state"), noise("key/3")])
        .await
        .expect("written");
    let yan = yan.again(node).await;
    yan.says(id, "four").await;
    zoe.says(id, "five").await;
    for phone in [&yan, &zoe] {
        phone
            .sees(id, &["one", "two", "three", "four", "five"])
            .await;
    }
}

pub async fn a_broken_client_sends_noise(node: &Node) {
    let [bea, cyd] = Phone::several(node, ["bea", "cyd"]).await;
    let group = bea.group_with(&[&cyd]).await;
    let id = group.id();
    bea.says(id, "one").await;
    cyd.client.close().await;
    let entry = group
        .history(Range::default())
        .await
        .expect("the log")
        .entries
        .pop();
    let body = entry.expect("the message").body;

    let (mut raw, welcome) = cyd.raw(node).await;
    let wanted = GetGroupKeys {
        group: id.to_bytes(),
        with_tree: false,
    };
    let Body::GroupKeys(keys) = answer(&mut raw, Request::GetGroupKeys(wanted)).await else {
        panic!("no keys")
    };
    let keys = keys.value.expect("a value");
    let message_id = |unique| ClientMsgId::new(Hlc::from_u64(welcome.stamp), unique).to_bytes();
    // Bea's body under another header.
    let message = |key, key_check| {
        Request::Send(Send {
            group: id.to_bytes(),
            client_msg_id: message_id(key),
            kind: Kind::Message.into(),
            cipher: Cipher::Mls.into(),
            body: body.clone(),
            key,
            key_check,
            ..Send::default()
        })
    };
    answer(&mut raw, message(keys.number, keys.check)).await;
    let noise = || Bytes::from_static(&[9; 80]);
    let copies = keys.holders.iter().map(|holder| KeyCopy {
        user: holder.user.clone(),
        history: holder.history,
        copy: noise(),
    });
    let rekey = Rekey {
        group: id.to_bytes(),
        client_msg_id: message_id(0),
        body: Some(RekeyBody {
            number: keys.number + 1,
            commit: noise(),
            check: 9,
            previous_check: keys.check,
            ..RekeyBody::default()
        }),
        info: noise(),
        tree: noise(),
        copies: copies.collect(),
    };
    answer(&mut raw, Request::Rekey(rekey)).await;
    answer(&mut raw, message(keys.number + 1, 9)).await;

    assert_eq!(
        bea.keys.status(id).await.expect("a status").access,
        KeyAccess::Stuck
    );
    is_refused(
        group.send("anybody?").await,
        Code::Forbidden,
        "an admin must restart",
    );
    bea.keys.restart(id).await.expect("restarted");
    // Had Cyd been removed, she could open such a message.
    let Request::Send(first) = message(keys.number, keys.check) else {
        panic!("no message")
    };
    let again = answer(&mut raw, Request::Send(first.clone())).await;
    assert_matches!(again, Body::Sent(sent) if sent.duplicate);
    let late = Send {
        client_msg_id: message_id(99),
        body: "under an old key".into(),
        ..first
    };
    raw.ask(Request::Send(late)).await.expect("written");
    while !matches!(raw.frame().await.expect("an answer"),
        Body::Error(error) if error.code == Code::OldKey as u32)
    {}
    assert!(!has_word(&node.data, "under an old key"));
    cyd.again(node).await.says(id, "two").await;
    bea.sees(id, &["one", "Damaged", "BadKey", "two"]).await;
    until("the metric", || async {
        node.at
            .metric("folkmoot_unreadable_messages_total", &[])
            .filter(|count| *count >= 2.0)
    })
    .await;
}

pub async fn the_cluster_is_restored(node: &mut Node) {
    let (dag, key) = Phone::with_keys(node, "dag").await;
    let [eli, flo] = Phone::several(node, ["eli", "flo"]).await;
    let group = dag.group_with(&[&eli]).await;
    let id = group.id();
    let tablet = Phone::new(node, "dag").await;
    tablet.keys.recover(&key).await.expect("recovered");
    let kept = tablet.says(id, "kept").await;
    tablet.client.close().await;
    let backup = Backup::begin(node);
    let yesterday = moment();

    dag.keys
        .end_device(tablet.client.device())
        .await
        .expect("ended");
    group.add(flo.user(), "Flo").await.expect("added");
    eli.says(id, "lost").await;
    dag.sees(id, &["kept", "lost"]).await;
    node.json(&["backup", "now"]);
    for phone in [&dag, &eli, &flo] {
        phone.client.close().await;
    }
    node.kill();
    json(&backup.restore("restored", &[&yesterday]));
    let node = &backup.start("restored", Running::anywhere(), &FLAGS[1..]);

    // The numbers of the lost keys are given out again, and the tablet stays ended.
    let dag = dag.again(node).await;
    let seq = dag.says(id, "again").await;
    assert_eq!(dag.keys.devices().await.expect("a list").len(), 1);
    assert!(tablet.storage.opens(&dag.group(id), kept).await);
    assert!(!tablet.storage.opens(&dag.group(id), seq).await);
    assert!(!tablet.opens_copy(node, &dag.group(id), seq).await);
    let eli = eli.again(node).await;
    eli.says(id, "me too").await;
    for phone in [&dag, &eli] {
        phone.sees(id, &["kept", "again", "me too"]).await;
    }
}

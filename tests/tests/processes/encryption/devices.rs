//! New, ended and lost devices.

use folkmoot_client::proto::Kind;
use folkmoot_client::{Code, DeviceId, KeyAccess, KeyChangeKind, KeyState, KeyStore, Start};

use super::phone::{Phone, is_refused, shows};
use crate::node::Node;
use crate::people::until;

pub async fn the_recovery_key_brings_all_back(node: &Node) {
    let (eva, foreign_key) = Phone::with_keys(node, "eva").await;
    let (fay, key) = Phone::with_keys(node, "fay").await;
    is_refused(
        fay.keys.end_device(fay.client.device()).await,
        Code::Forbidden,
        "last device",
    );
    assert!(fay.keys.is_recovery_key_unsaved());
    fay.keys.mark_recovery_key_saved().await.expect("noted");
    assert!(!fay.keys.is_recovery_key_unsaved());
    let group = eva.group_with(&[]).await;
    let id = group.id();
    eva.says(id, "before Fay").await;
    group.add(fay.user(), "Fay").await.expect("added");
    fay.says(id, "one").await;
    fay.client.close().await;
    eva.keys.restart(id).await.expect("restarted");
    eva.says(id, "two").await;
    eva.client.close().await;

    let new = Phone::new(node, "fay").await;
    assert_eq!(new.keys.state().await, Ok(KeyState::Locked));
    let mut view = new.group(id).view().await.expect("a view");
    shows(&mut view, &["NoKeys", "NoKeys"]).await;
    is_refused(
        new.group(id).send("early").await,
        Code::Forbidden,
        "recovery key",
    );
    is_refused(
        new.keys.set_up().await,
        Code::AlreadyExists,
        "already has keys",
    );
    is_refused(
        new.keys.recover(&key[1..]).await,
        Code::Invalid,
        "28 letters",
    );
    is_refused(
        new.keys.recover(&foreign_key).await,
        Code::Forbidden,
        "does not open",
    );
    let typed = key.replace('0', "O").replace('-', "  ").to_lowercase();
    new.keys
        .recover(&format!(" {typed}\n"))
        .await
        .expect("recovered");
    new.says(id, "three").await;
    shows(&mut view, &["one", "two", "three"]).await;

    // A stream gives each message once, so it waits for the keys.
    let bot = Phone::new(node, "fay").await;
    let mut entries = bot
        .group(id)
        .entries_from(Start::Beginning)
        .await
        .expect("a stream");
    let first = async {
        loop {
            let entry = entries.next().await.expect("an entry");
            if entry.kind() == Kind::Message {
                return entry.text();
            }
        }
    };
    let recovering = async {
        // Once this has come through the same session, so has the beginning of the log.
        let seq = new.says(id, "four").await;
        bot.group(id).message(seq).await.expect("read");
        bot.keys.recover(&key).await.expect("recovered");
    };
    assert_eq!(tokio::join!(first, recovering).0.as_deref(), Some("one"));
}

pub async fn a_device_is_linked_and_ended(node: &Node) {
    let [gus, hal] = Phone::several(node, ["gus", "hal"]).await;
    let group = hal.group_with(&[&gus]).await;
    let chat = hal.keys.open_direct(gus.user()).await.expect("a chat");
    let first = hal.says(chat.id(), "one").await;
    let tablet = Phone::new(node, "gus").await;
    let link = tablet.keys.request_link().await.expect("a link");
    is_refused(
        hal.keys.approve_link(&link).await,
        Code::Forbidden,
        "another account",
    );
    is_refused(
        gus.keys.approve_link(&link[..40]).await,
        Code::Invalid,
        "incomplete",
    );
    gus.keys.approve_link(&link).await.expect("approved");
    tablet.keys.wait_until_ready().await.expect("linked");
    tablet.says(chat.id(), "two").await;
    tablet.sees(chat.id(), &["one", "two"]).await;
    let changes = hal.keys.status(chat.id()).await.expect("a status").changes;
    assert!(
        changes
            .iter()
            .any(|it| (it.kind, it.user) == (KeyChangeKind::NewDevice, gus.user())),
        "{changes:?}"
    );
    let devices = gus.keys.devices().await.expect("a list");
    assert_eq!(
        Vec::from_iter(devices.iter().filter(|it| it.is_new).map(|it| it.id)),
        [tablet.client.device()]
    );
    tablet.says(group.id(), "here too").await;
    tablet.client.close().await;

    is_refused(
        gus.keys.end_device(DeviceId(1)).await,
        Code::TargetNotFound,
        "no such device",
    );
    until("the list", || async {
        gus.client
            .list_groups()
            .await
            .ok()
            .filter(|list| list.len() == 2)
    })
    .await;
    for _ in 0..2 {
        gus.keys
            .end_device(tablet.client.device())
            .await
            .expect("ended");
    }
    assert!(tablet.storage.opens(&chat, first).await);
    assert!(tablet.opens_copy(node, &chat, first).await);
    for conversation in [&chat, &group] {
        let seq = hal.says(conversation.id(), "three").await;
        assert!(!tablet.storage.opens(conversation, seq).await);
        assert!(!tablet.opens_copy(node, conversation, seq).await);
    }
    gus.sees(chat.id(), &["one", "two", "three"]).await;
    let tablet = tablet.again(node).await;
    assert_eq!(tablet.keys.state().await, Ok(KeyState::Ended));
    tablet.sees(chat.id(), &["NoKeys"; 3]).await;
}

pub async fn somebody_loses_everything(node: &Node) {
    let [ida, jon] = Phone::several(node, ["ida", "jon"]).await;
    let (alone, shared) = (
        ida.group_with(&[]).await.id(),
        jon.group_with(&[&ida]).await.id(),
    );
    let chat = ida.keys.open_direct(jon.user()).await.expect("a chat").id();
    for group in [alone, shared, chat] {
        ida.says(group, "old").await;
    }
    jon.group(alone).join("Jon").await.expect("joined");
    let number = ida
        .keys
        .safety_number(jon.user())
        .await
        .expect("a number")
        .digits;
    assert_eq!(
        jon.keys
            .safety_number(ida.user())
            .await
            .expect("a number")
            .digits,
        number
    );
    jon.keys
        .set_compared(ida.user(), &number, true)
        .await
        .expect("noted");
    ida.client.close().await;

    let ida = Phone::new(node, "ida").await;
    let key = ida.keys.draw_recovery_key().expect("a key");
    ida.keys.new_keys(&key).await.expect("new keys");
    ida.keys.finish_rekeys().await.expect("finished");
    // She was the only one with keys there.
    ida.keys.let_in(alone, &[jon.user()]).await.expect("let in");
    ida.says(alone, "new").await;
    assert_eq!(
        ida.keys.status(shared).await.expect("a status").access,
        KeyAccess::Waiting
    );
    ida.keys.status(chat).await.expect("a status");
    is_refused(
        jon.group(chat).send("for whom?").await,
        Code::Forbidden,
        "confirm",
    );
    is_refused(
        jon.keys.set_compared(ida.user(), &number, true).await,
        Code::Conflict,
        "compare it again",
    );
    let number = jon.keys.safety_number(ida.user()).await.expect("a number");
    assert!(number.changed);
    jon.keys
        .set_compared(ida.user(), &number.digits, false)
        .await
        .expect("noted");
    assert_eq!(
        jon.keys.status(shared).await.expect("a status").waiting,
        [ida.user()]
    );
    jon.keys
        .let_in(shared, &[ida.user()])
        .await
        .expect("let in");
    for group in [shared, chat] {
        jon.says(group, "new").await;
        jon.sees(group, &["old", "new"]).await;
    }
    jon.sees(alone, &["new"]).await;
    for group in [alone, shared, chat] {
        ida.sees(group, &["BeforeKeys", "new"]).await;
    }
}

pub async fn a_device_is_lost_while_it_replaces_keys(node: &Node) {
    let (mut phone, mut key) = Phone::with_keys(node, "gil").await;
    let id = phone.group_with(&[]).await.id();
    phone.says(id, "kept").await;
    for replaces_all in [false, true] {
        // It stops before one write after the other, until the node has the change.
        for moment in (0..).step_by(2) {
            for _ in 0..2 {
                phone.keys.finish_rekeys().await.expect("finished");
            }
            phone.client.close().await;
            let lost = Phone::on(node, "gil", &phone.storage.stopping_at(moment)).await;
            let drawn = lost.keys.draw_recovery_key().expect("a key");
            let replacing = async {
                match replaces_all {
                    true => lost.keys.new_keys(&drawn).await,
                    false => lost.keys.new_recovery_key(&drawn).await,
                }
            };
            tokio::select! {
                result = replacing => result.expect("replaced"),
                () = lost.storage.stopped.notified() => {}
            }
            lost.client.close().await;
            phone = Phone::new(node, "gil").await;
            let is_replaced = phone.keys.recover(&key).await.is_err();
            if is_replaced {
                phone
                    .keys
                    .recover(&drawn)
                    .await
                    .expect("one of the two keys works");
                key = drawn;
            }
            phone.sees(id, &["kept"]).await;
            if is_replaced {
                break;
            }
        }
    }
}

/// Whoever adds a user may have read their devices just before one of them ended.
pub async fn an_idle_device_checks_a_new_conversation(node: &Node) {
    let [host, idle] = Phone::several(node, ["hob", "ivy"]).await;
    let name = format!("{}/checked", host.group_with(&[&idle]).await.id());
    until("the check of its leaves", || async {
        let mut stored = KeyStore::load(&idle.storage).await.expect("read");
        stored.remove(&name).filter(|mark| !mark.is_empty())
    })
    .await;
}

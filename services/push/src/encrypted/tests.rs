use folkmoot_wire::proto::{KeyDevice, NewMessage, WebPush};
use folkmoot_wire::{RegionId, Slot};

use super::*;
use crate::notification::describe;
use crate::templates::tests::built_in;

/// An encrypted conversation with one message of this size.
fn unseen(bytes: usize) -> BTreeMap<GroupId, Conversation> {
    let message = NewMessage {
        seq: 4,
        nick: "Ann".into(),
        header: vec![1].into(),
        body: vec![2; bytes].into(),
        ..NewMessage::default()
    };
    let conversation = Conversation {
        messages: BTreeMap::from([(4, message)]),
        ..Conversation::default()
    };
    let group = GroupId::new_encrypted(RegionId(1), Slot(1), [1; 11]);
    BTreeMap::from([(group, conversation)])
}

#[test]
fn a_device_without_the_own_keys_neither_sees_nor_counts_encrypted_conversations() {
    let readers = Readers(DevicesValue {
        devices: vec![KeyDevice {
            device: 1,
            ..KeyDevice::default()
        }],
        ..DevicesValue::default()
    });
    let [reader, other] = [1, 2].map(|device| PushDevice {
        device,
        ..PushDevice::default()
    });
    let (mut all, normal) = (unseen(1), GroupId::new(RegionId(1), Slot(1), [1; 11]));
    all.insert(normal, Conversation::default());
    assert_eq!(*readers.conversations(&reader, &all), all);
    assert!(readers.conversations(&other, &all).keys().eq([&normal]));
    let rung_in = |device| {
        all.keys()
            .filter(|group| readers.may_know(device, **group))
            .count()
    };
    assert_eq!((rung_in(&reader), rung_in(&other)), (2, 1));
    let unread = Unread {
        badge: 5,
        encrypted: 3,
        ..Unread::default()
    };
    assert_eq!(readers.badge(&reader, &unread), 5);
    assert_eq!(readers.badge(&other, &unread), 2);
}

#[test]
fn only_a_browser_that_shows_texts_gets_the_message_and_only_if_it_fits() {
    let sent = |service, hide_text, bytes| {
        let target = PushTarget {
            service: Some(service),
            hide_text,
            ..PushTarget::default()
        };
        let all = unseen(bytes);
        let notification = describe(&all, &target, &built_in("en")).unwrap();
        with_message(&notification, &target, &all).map(|complete| complete.to_json())
    };
    let browser = || Service::Web(WebPush::default());
    let json = sent(browser(), false, 1).unwrap();
    assert_eq!(
        json["encrypted"],
        json!({ "header": "AQ==", "body": "Ag==" })
    );
    assert_eq!(json["body"], "New message");
    assert_eq!(json["seq"], 4);
    assert!(sent(browser(), false, 2_048).is_some());
    assert_eq!(sent(browser(), false, 3_000), None);
    assert_eq!(sent(browser(), true, 1), None);
    assert_eq!(sent(Service::Fcm("token".into()), false, 1), None);
}

#[test]
fn the_copy_of_the_key_goes_with_the_message_only_if_both_fit() {
    let target = PushTarget {
        service: Some(Service::Web(WebPush::default())),
        ..PushTarget::default()
    };
    let copy = OwnKeyCopy {
        number: 3,
        copy: vec![7; 160].into(),
        ..OwnKeyCopy::default()
    };
    let sent = |bytes| {
        let all = unseen(bytes);
        let notification = describe(&all, &target, &built_in("en")).unwrap();
        let complete = with_message(&notification, &target, &all).unwrap();
        with_copy(complete, Some(&copy)).encrypted.unwrap()
    };
    let expected = BASE64_STANDARD.encode(copy.encode_to_vec());
    assert_eq!(sent(2_048)["copy"], expected);
    let long = sent(2_800);
    assert!(long["body"].is_string() && long["copy"].is_null());
}

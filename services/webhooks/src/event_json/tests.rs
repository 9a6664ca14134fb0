use folkmoot_wire::proto::GroupDataBody;
use folkmoot_wire::{RegionId, Slot};

use super::*;

fn event(kind: Kind, body: &impl Message) -> Event {
    Event {
        group: GroupId::new(RegionId(1), Slot(7), [1; 11]),
        header: EntryHeader {
            seq: 9,
            hlc: 1_700_000_000_000 << 16,
            kind: kind as i32,
            sender: UserId::new(RegionId(1), Slot(8), [2; 11]).to_bytes(),
            nick: "Ann".into(),
            ..EntryHeader::default()
        },
        body: body.encode_to_vec().into(),
    }
}

#[test]
fn a_message_is_a_cloud_event() {
    let content = Content {
        text: "hello".into(),
        ..Content::default()
    };
    let mut message = event(Kind::Message, &content);
    let json = cloud_event(&message);
    assert_eq!(json["specversion"], "1.0");
    assert_eq!(json["type"], "folkmoot.message");
    assert_eq!(json["id"], message.id());
    let sender = UserId::new(RegionId(1), Slot(8), [2; 11]).to_string();
    let data = json!({
        "group": message.group.to_string(),
        "seq": 9,
        "kind": "message",
        "time_ms": 1_700_000_000_000_u64,
        "sender": sender,
        "name": "Ann",
        "nick": "Ann",
        "text": "hello",
    });
    assert_eq!(json["data"], data);

    message.header.cipher = Cipher::Mls as i32;
    let json = cloud_event(&message);
    assert_eq!(json["data"]["encrypted"], true);
    assert_eq!(json["data"].get("text"), None);
}

#[test]
fn only_an_application_announces_the_deletion_of_a_group() {
    let mut dissolved = event(Kind::Dissolve, &DissolveBody { deletes: true });
    assert_eq!(cloud_event(&dissolved)["data"].get("deleted"), None);
    dissolved.header.sender.clear();
    assert_eq!(cloud_event(&dissolved)["data"]["deleted"], true);
}

#[test]
fn an_event_has_the_kind_and_the_data_of_the_application() {
    let mut content = Content {
        text: "Order 7".into(),
        kind: "shop.order".into(),
        data: r#"{"order":7,"paid":false}"#.into(),
        ..Content::default()
    };
    for kind in [Kind::Message, Kind::Edit] {
        let data = &cloud_event(&event(kind, &content))["data"];
        assert_eq!(data["kind"], event_name(kind));
        assert_eq!(data["content_kind"], "shop.order");
        assert_eq!(data["data"], json!({ "order": 7, "paid": false }));
    }
    // An edge of an older version checks nothing.
    content.data = "[".into();
    let data = &cloud_event(&event(Kind::Message, &content))["data"];
    assert_eq!((&data["text"], data.get("data")), (&json!("Order 7"), None));
}

#[test]
fn an_event_has_the_new_data_of_a_group() {
    for (text, expected) in [(r#"{"shop":3}"#, json!({ "shop": 3 })), ("", Value::Null)] {
        let body = GroupDataBody {
            data: Some(text.into()),
        };
        let json = cloud_event(&event(Kind::Profile, &body));
        assert_eq!(json["data"].get("data"), Some(&expected));
    }
    let json = cloud_event(&event(Kind::Profile, &ProfileBody::default()));
    assert_eq!(json["data"].get("data"), None);
}

#[test]
fn other_entries_say_what_changed() {
    let body = RoleBody {
        role: Role::Admin as u32,
    };
    let json = cloud_event(&event(Kind::Role, &body));
    assert_eq!(
        (&json["type"], &json["data"]["role"]),
        (&json!("folkmoot.role"), &json!("admin"))
    );
    let rename = RenameBody {
        from: "Ann".into(),
        to: "Anna".into(),
    };
    let json = cloud_event(&event(Kind::Rename, &rename));
    assert_eq!(json["data"]["user_name"], "Anna");
    let create = CreateBody {
        name: "Orders".into(),
        ..CreateBody::default()
    };
    let data = &cloud_event(&event(Kind::Create, &create))["data"];
    assert_eq!(data["group_name"], "Orders");
    assert_eq!(data.get("user_name"), None);
    // A damaged body loses the content, and not the event.
    let mut damaged = event(Kind::Join, &rename);
    damaged.body = Bytes::from_static(&[0xff; 9]);
    assert_eq!(cloud_event(&damaged)["type"], "folkmoot.joined");
}

#[test]
fn another_entry_with_the_same_seq_has_another_id_and_old_entries_keep_theirs() {
    let mut lost = event(Kind::Message, &Content::default());
    assert_eq!(lost.id(), format!("{}-9", lost.group));
    lost.header.hlc_in_event_id = true;
    let mut after_restore = lost.clone();
    after_restore.header.hlc += 1;
    assert_ne!(lost.id(), after_restore.id());
}

#[test]
fn a_streamed_message_has_its_own_seq_and_its_state() {
    let mut ended = event(Kind::Message, &Content::default());
    ended.header.target = 6;
    ended.header.streaming = folkmoot_wire::proto::Streaming::Stopped as i32;
    let data = &cloud_event(&ended)["data"];
    assert_eq!((&data["seq"], data.get("target")), (&json!(6), None));
    assert_eq!(data["streaming"], "stopped");
}

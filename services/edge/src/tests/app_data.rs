//! The application's own data.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Content, GetDetails, GroupDataBody, Kind, ListGroups, Send, SetGroupData, UpdateDetails,
};
use folkmoot_wire::{Code, GroupId, limits};
use prost::Message;

use super::client::{Client, error, text};
use super::contacts::ann_and_bob;
use super::responses::chatting;

#[tokio::test(start_paused = true)]
async fn the_edge_checks_the_data_of_messages_and_edits() {
    let (_world, mut ann, _bob, group, _) = chatting().await;
    let seq = ann.say(group, "Order 7").await;
    let large = format!(r#"{{"a":"{}"}}"#, "x".repeat(limits::MESSAGE_DATA_MAX));
    let deep = format!(r#"{{"a":{}{}}}"#, "[".repeat(4_000), "]".repeat(4_000));
    for (kind, target) in [(Kind::Message, 0), (Kind::Edit, seq)] {
        for (text, data, refusal) in [
            ("Order 7", r#"{"order":7}"#, None),
            ("", r#"{"order":7}"#, Some(Code::Invalid)),
            ("Order 7", "[7]", Some(Code::Invalid)),
            ("Order 7", "{} {}", Some(Code::Invalid)),
            ("Order 7", &deep, Some(Code::Invalid)),
            ("Order 7", &large, Some(Code::TooLarge)),
        ] {
            let content = Content {
                text: text.into(),
                kind: "shop.order".into(),
                data: data.into(),
                ..Content::default()
            };
            let send = Send {
                target,
                ..ann.entry(group, kind, content.encode_to_vec().into())
            };
            let answer = match ann.call(Request::Send(send)).await {
                Body::Sent(_) => None,
                other => Some(error(other).0),
            };
            assert_eq!(answer, refusal, "{kind:?} {text:?}");
        }
    }
}

async fn set_data(client: &mut Client, group: GroupId, data: &str) -> Body {
    let set = SetGroupData {
        group: group.to_bytes(),
        client_msg_id: client.new_id(),
        data: data.into(),
    };
    client.call(Request::SetGroupData(set)).await
}

#[tokio::test(start_paused = true)]
async fn the_data_of_a_group_is_a_json_object_on_every_way() {
    let (_world, mut ann, _bob) = ann_and_bob().await;
    let group = ann.create("tea", |_| {}).await;
    assert_eq!(
        error(set_data(&mut ann, group, "[]").await).0,
        Code::Invalid
    );
    let body = GroupDataBody {
        data: Some("[]".into()),
    };
    let send = ann.entry(group, Kind::Profile, body.encode_to_vec().into());
    assert_eq!(error(ann.call(Request::Send(send)).await).0, Code::Invalid);
}

#[tokio::test(start_paused = true)]
async fn a_list_of_groups_with_long_names_and_much_data_fits_into_frames() {
    let (_world, mut ann, _bob) = ann_and_bob().await;
    let data = format!(r#"{{"a":"{}"}}"#, "x".repeat(limits::ROW_DATA_MAX - 8));
    let name = "🍵".repeat(limits::NAME_MAX);
    for _ in 0..100 {
        let group = ann
            .create(&name, |create| create.nick = "🍵".repeat(limits::NICK_MAX))
            .await;
        assert_matches!(set_data(&mut ann, group, &data).await, Body::Sent(_));
        let send = ann.entry(group, Kind::Message, text(&name));
        ann.send(send).await;
        // The limit of the user's requests recovers.
        tokio::time::sleep(std::time::Duration::from_secs(5)).await;
    }
    let (mut page, mut sizes) = (Bytes::new(), Vec::new());
    loop {
        let list = ListGroups {
            page,
            last_messages: true,
            ..ListGroups::default()
        };
        let Body::Groups(found) = ann.call(Request::ListGroups(list)).await else {
            panic!("no groups");
        };
        assert!(found.encoded_len() < limits::CLIENT_FRAME_MAX);
        assert!(found.groups.iter().all(|summary| summary.data == data));
        sizes.push(found.groups.len());
        page = found.next;
        if page.is_empty() {
            break;
        }
    }
    assert!(
        sizes[0] < 100 && sizes.iter().sum::<usize>() == 100,
        "{sizes:?}"
    );
}

#[tokio::test(start_paused = true)]
async fn others_see_the_status_of_a_user() {
    let (_world, mut ann, mut bob) = ann_and_bob().await;
    let update = |status: String| {
        Request::UpdateDetails(UpdateDetails {
            quiet_time: None,
            picture: None,
            status: Some(status),
            hides_receipts: None,
        })
    };
    let long = "x".repeat(limits::STATUS_MAX + 1);
    assert_eq!(error(bob.call(update(long)).await).0, Code::TooLarge);
    assert_matches!(bob.call(update("at\nlunch".into())).await, Body::Ok(_));
    let users = vec![bob.user()];
    let Body::People(found) = ann.call(Request::GetDetails(GetDetails { users })).await else {
        panic!("no people");
    };
    assert_eq!(found.people[0].status, "at lunch");
}

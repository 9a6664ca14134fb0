//! The picture of a user, as other users read it.

use std::sync::Arc;

use axum::body::to_bytes;
use axum::extract::{Extension, Path, Query, State};
use axum::http::{HeaderMap, Method};
use axum::response::Response;
use folkmoot_actions::watching::TokenHolder;
use folkmoot_ports::media::object_name;
use folkmoot_wire::proto::{Attachment, PersonValue, Row, StoredObject, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{NodeId, ObjectId, RegionId, Slot, UserId, version};

use super::node::{Node, uploader};
use crate::downloads::download;

async fn upload(node: &Node, number: u8) -> ObjectId {
    let file = ObjectId::new(NodeId(1), [number; 16]);
    let made_ms = node.state().now_ms;
    let record = StoredObject {
        group: uploader().self_group().to_bytes(),
        user: uploader().to_bytes(),
        made_ms,
        apply_version: version::APPLY,
        attachment: Some(Attachment {
            size: 4,
            ..Attachment::default()
        }),
        ..StoredObject::default()
    };
    let name = object_name(&file);
    node.media.objects().put(&name, "face").await.unwrap();
    node.media.records.write(&file, record).await.unwrap();
    file
}

async fn get(node: &Node, viewer: u8, file: ObjectId) -> Option<Response> {
    let answer = download(
        State(Arc::clone(&node.media)),
        Extension(TokenHolder::User(UserId::new(
            RegionId(1),
            Slot(9),
            [viewer; 11],
        ))),
        Path((uploader().self_group().to_string(), file.to_string())),
        Query(serde_json::from_str("{}").unwrap()),
        Method::GET,
        HeaderMap::new(),
    );
    answer.await.ok()
}

#[tokio::test]
async fn viewers_share_one_read_of_a_picture_until_it_is_withdrawn() {
    let node = Node::start();
    let (picture, private) = (upload(&node, 1).await, upload(&node, 2).await);
    let person = Row {
        key: RowKey::Person.to_bytes(),
        value: Some(row::Value::Person(PersonValue {
            picture: picture.to_bytes(),
            ..PersonValue::default()
        })),
    };
    let key = (uploader().self_group(), person.key.clone());
    node.state().rows.insert(key, person);

    let first = get(&node, 1, picture).await.unwrap();
    assert_eq!(first.headers()["no-vary-search"], r#"params=("key")"#);
    std::fs::remove_file(node.path(picture)).unwrap();
    let second = get(&node, 2, picture).await.unwrap();
    assert_eq!(to_bytes(second.into_body(), 100).await.unwrap(), "face");
    assert!(get(&node, 2, private).await.is_none());

    let withdraw = |record: &mut StoredObject| {
        record.withdrawn_ms = 1;
        true
    };
    node.media.records.change(&picture, withdraw).await.unwrap();
    assert!(get(&node, 3, picture).await.is_none());
}

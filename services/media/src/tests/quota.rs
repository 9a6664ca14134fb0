//! What counts towards the daily limit of a user.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, Path, State};
use axum::http::{HeaderMap, HeaderValue};
use folkmoot_wire::proto::{MemberAuthority, MemberStatus, MemberValue, Role, Row, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, ObjectId};
use serde_json::json;

use super::node::{Node, group, uploader};
use super::replicas::{cluster, upload};
use crate::routes;

fn add_uploader(node: &Node) {
    let authority = MemberAuthority {
        status: MemberStatus::Member as i32,
        role: Role::Member as i32,
        ..MemberAuthority::default()
    };
    let member = Row {
        key: RowKey::Member(uploader()).to_bytes(),
        value: Some(row::Value::Member(MemberValue {
            authority: Some(authority),
            self_: None,
        })),
    };
    let key = (group(), member.key.clone());
    node.state().rows.insert(key, member);
}

async fn begin(node: &Node) -> Result<(), Code> {
    let mut headers = HeaderMap::new();
    headers.insert("upload-length", HeaderValue::from_static("5"));
    let answer = routes::create(
        State(Arc::clone(&node.media)),
        Extension(uploader()),
        Path(group().to_string()),
        headers,
    );
    answer.await.map(drop).map_err(|refusal| refusal.0.code)
}

async fn forward(node: &Node, file: ObjectId) -> Result<(), Code> {
    let wanted = json!({ "from": group().to_string(), "objects": [file.to_string()] });
    let answer = routes::copy(
        State(Arc::clone(&node.media)),
        Extension(uploader()),
        Path(group().to_string()),
        Json(serde_json::from_value(wanted).unwrap()),
    );
    answer.await.map(drop).map_err(|refusal| refusal.0.code)
}

#[tokio::test]
async fn refused_uploads_and_copies_do_not_use_up_the_daily_limit() {
    let [home] = cluster(&[1]);
    let far = home.add_node(10);
    add_uploader(&home);
    let file = upload(&far, b"ab").await;
    home.state().has_jurisdiction = true;
    home.state().down.insert(1);
    for _ in 0..2 {
        assert_eq!(begin(&far).await, Err(Code::Unavailable));
        assert_eq!(forward(&far, file).await, Err(Code::Unavailable));
    }
    home.state().down.clear();
    assert_eq!(forward(&far, file).await, Ok(()));
    assert_eq!(begin(&far).await, Err(Code::TooManyRequests));
}

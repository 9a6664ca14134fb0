//! The files of a group, as those read them who are no members, or have joined late.

use std::sync::Arc;

use axum::extract::{Extension, Path, Query, State};
use axum::http::{HeaderMap, Method};
use folkmoot_actions::watching::{TokenHolder, Visitor};
use folkmoot_ports::MediaService;
use folkmoot_wire::keys::WAITING;
use folkmoot_wire::proto::{
    EntryHeader, GroupValue, Kind, MemberAuthority, MemberStatus, MemberValue, Row, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, ObjectId, RegionId, Slot, UserId};
use prost::Message;

use super::node::{Node, group};
use crate::downloads::download;

fn put(node: &Node, key: RowKey, value: row::Value) {
    let row = Row {
        key: key.to_bytes(),
        value: Some(value),
    };
    node.state().rows.insert((group(), key.to_bytes()), row);
}

fn set(node: &Node, open: bool, watchable: bool) {
    let value = GroupValue {
        open,
        watchable,
        ..GroupValue::default()
    };
    put(node, RowKey::Group, row::Value::Group(value));
}

async fn get(node: &Node, holder: &TokenHolder, file: ObjectId) -> Result<(), Code> {
    let answer = download(
        State(Arc::clone(&node.media)),
        Extension(holder.clone()),
        Path((group().to_string(), file.to_string())),
        Query(serde_json::from_str("{}").unwrap()),
        Method::HEAD,
        HeaderMap::new(),
    );
    answer.await.map(drop).map_err(|refusal| refusal.0.code)
}

fn visitor_of(group: GroupId, id: u8) -> TokenHolder {
    TokenHolder::Visitor(Visitor {
        id: [id; 16],
        groups: vec![group],
        keys: Vec::new(),
        ends_ms: u64::MAX,
    })
}

#[tokio::test]
async fn watchers_and_visitors_read_files_only_while_they_may_watch() {
    let node = Node::start();
    let file = node.upload(1).await;
    let user = UserId::new(RegionId(1), Slot(9), [9; 11]);
    let (watcher, visitor) = (TokenHolder::User(user), visitor_of(group(), 1));
    for (open, watchable, answer) in [
        (true, false, Err(Code::NotFound)),
        (false, true, Err(Code::NotFound)),
        (true, true, Ok(())),
    ] {
        set(&node, open, watchable);
        assert_eq!(get(&node, &watcher, file).await, answer);
        assert_eq!(get(&node, &visitor, file).await, answer);
    }
    let stranger = visitor_of(GroupId::new(RegionId(1), Slot(1), [7; 11]), 2);
    assert_eq!(get(&node, &stranger, file).await, Err(Code::Forbidden));

    let banned = MemberValue {
        authority: Some(MemberAuthority {
            status: MemberStatus::Banned as i32,
            ..MemberAuthority::default()
        }),
        self_: None,
    };
    put(&node, RowKey::Member(user), row::Value::Member(banned));
    assert_eq!(get(&node, &watcher, file).await, Err(Code::Banned));
}

#[tokio::test]
async fn a_watcher_reads_only_the_files_since_their_arrival_at_any_node() {
    let node = Node::start();
    let other = node.add_node(2);
    let picture = node.upload(1).await;
    node.post(picture).await;
    let value = GroupValue {
        open: true,
        watchable: true,
        history_from_join: true,
        picture: picture.to_bytes(),
        ..GroupValue::default()
    };
    put(&node, RowKey::Group, row::Value::Group(value));
    let earlier = node.upload(2).await;
    let from = node.post(earlier).await + 1;
    let later = node.upload(3).await;
    node.post(later).await;
    let readable = async |holder: &TokenHolder| {
        let mut readable = Vec::new();
        for file in [picture, earlier, later] {
            match get(&node, holder, file).await {
                Ok(()) => readable.push(file),
                Err(code) => assert_eq!(code, Code::NotFound),
            }
        }
        readable
    };
    let user = |n| TokenHolder::User(UserId::new(RegionId(1), Slot(9), [n; 11]));
    let visitor = |n| visitor_of(group(), n);
    for (holder, edge) in [
        (user(8), &node),
        (visitor(1), &node),
        (user(9), &other),
        (visitor(2), &other),
    ] {
        let watcher = holder.watcher_id();
        // A second session, which has arrived later, takes nothing away.
        let _second = node.media.arrive(group(), watcher, from + 1);
        let _first = edge.media.arrive(group(), watcher, from);
        assert_eq!(readable(&holder).await, [picture, later]);
        assert_eq!(readable(&visitor(3)).await, [picture]);
    }
    drop(node.media.arrive(group(), user(7).watcher_id(), from));
    assert_eq!(readable(&user(7)).await, [picture], "the session has ended");
}

/// A member whose history begins with the next entry.
fn join(node: &Node) -> UserId {
    let user = UserId::new(RegionId(1), Slot(9), [9; 11]);
    let member = MemberValue {
        authority: Some(MemberAuthority {
            status: MemberStatus::Member as i32,
            visible_from: node.post_texts(1) + 1,
            ..MemberAuthority::default()
        }),
        self_: None,
    };
    put(node, RowKey::Member(user), row::Value::Member(member));
    user
}

#[tokio::test]
async fn a_member_neither_reads_nor_names_a_file_from_before_their_history() {
    let node = Node::start();
    let file = node.upload(1).await;
    let target = node.post(file).await;
    let user = join(&node);
    let member = TokenHolder::User(user);
    assert_eq!(get(&node, &member, file).await, Err(Code::NotFound));
    let named = node.media.check_sender(group(), user, &[file]).await;
    assert_eq!(named.unwrap_err().code, Code::Invalid);

    let seq = node.post(file).await;
    let edit = EntryHeader {
        seq,
        kind: Kind::Edit as i32,
        target,
        ..EntryHeader::default()
    };
    node.state().log.last_mut().unwrap().header = edit.encode_to_vec().into();
    assert_eq!(get(&node, &member, file).await, Err(Code::NotFound));

    node.post_unnoticed(file);
    assert_eq!(get(&node, &member, file).await, Ok(()));
    let named = node.media.check_sender(group(), user, &[file]).await;
    assert_eq!(named, Ok(()));
}

#[tokio::test]
async fn the_home_decides_whether_a_member_still_waits_for_keys() {
    let node = Node::start();
    let user = join(&node);
    let file = node.upload(1).await;
    node.post(file).await;
    let admitted = node.state().rows.clone();
    let waiting = MemberValue {
        authority: Some(MemberAuthority {
            status: MemberStatus::Member as i32,
            visible_from: WAITING,
            ..MemberAuthority::default()
        }),
        self_: None,
    };
    put(&node, RowKey::Member(user), row::Value::Member(waiting));
    let member = TokenHolder::User(user);
    assert_eq!(get(&node, &member, file).await, Err(Code::NotFound));

    // The home has admitted the member, and the nearest replica is behind.
    let old_rows = std::mem::replace(&mut node.state().rows, admitted);
    node.state().old_rows = old_rows;
    assert_eq!(get(&node, &member, file).await, Ok(()));
}

#[tokio::test]
async fn a_late_member_reads_the_picture_and_new_files_without_a_search() {
    let node = Node::start();
    let picture = node.upload(1).await;
    node.post(picture).await;
    let value = GroupValue {
        picture: picture.to_bytes(),
        ..GroupValue::default()
    };
    put(&node, RowKey::Group, row::Value::Group(value));
    let member = TokenHolder::User(join(&node));
    let (sent, unsent) = (node.upload(2).await, node.upload(3).await);
    node.post(sent).await;
    node.state().silent.insert(group());
    assert_eq!(node.read(sent).await, Ok(()));
    assert_eq!(get(&node, &member, picture).await, Ok(()));
    // The check for a recall has read all that the check of the history needs.
    node.state().fails_entries = true;
    assert_eq!(get(&node, &member, sent).await, Ok(()));
    assert_eq!(get(&node, &member, unsent).await, Ok(()));
}

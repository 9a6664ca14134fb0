use folkmoot_wire::proto::PartValue;
use folkmoot_wire::{RegionId, Slot};

use super::*;
use crate::calendar::DAY_MS;
use crate::tests::backup_in;

/// The part with the entries 101 to 300, whose object has these bytes.
fn part(bytes: &'static str) -> NamedPart {
    let value = PartValue {
        object: bytes.into(),
        hash: Bytes::copy_from_slice(blake3::hash(bytes.as_bytes()).as_bytes()),
        steps: vec![0; 200],
        ..PartValue::default()
    };
    let row = Row {
        key: Bytes::new(),
        value: Some(row::Value::Part(value)),
    };
    let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
    NamedPart::of(group, &RowKey::Part(300), row).unwrap()
}

#[tokio::test]
async fn absent_and_wrong_copies_are_counted() {
    let folder = tempfile::tempdir().unwrap();
    let reader = backup_in(folder.path()).await;
    let named = ["right", "wrong", "absent"].map(part);
    for part in &named[..2] {
        let saved = save(&reader.repository, &part.name, "right".into(), 1);
        saved.await.unwrap();
    }
    let mut missing = Missing::default();
    for part in lacking(&reader, named.to_vec()).await.unwrap() {
        missing.add(&part);
    }
    assert_eq!((missing.objects, missing.entries), (2, 400));
    assert!(missing.to_string().contains("101 to 300"));
}

#[tokio::test]
async fn an_unused_copy_goes_with_its_week_unless_it_is_used_again() {
    let folder = tempfile::tempdir().unwrap();
    let repository = backup_in(folder.path()).await.repository;
    let (name, monday_ms) = (part("tea").name, monday_of(1_772_333_970_000));
    let listed = async || Copies::list(&repository).await.unwrap();
    save(&repository, &name, "tea".into(), 1).await.unwrap();
    save_marker(&repository, 7).await.unwrap();
    assert!(!listed().await.parts[&name].is_due(u64::MAX));

    let marked = mark_unused(&repository, &name, monday_ms + 3 * DAY_MS);
    marked.await.unwrap();
    let copies = listed().await;
    let (copy, due_ms) = (&copies.parts[&name], monday_ms + KEPT_MS);
    assert!(!copy.is_due(due_ms - 1) && copy.is_due(due_ms));
    copy.keep(&repository).await.unwrap();
    assert!(!listed().await.parts[&name].is_due(u64::MAX));

    copy.erase(&repository).await.unwrap();
    let copies = listed().await;
    assert_eq!((copies.parts.len(), copies.markers), (0, vec![7]));
}

use folkmoot_wire::{GroupId, RegionId, Slot};

use super::*;

#[tokio::test]
async fn only_the_bucket_with_the_marker_takes_parts() {
    let folder = tempfile::tempdir().unwrap();
    let objects = Objects::in_folder(folder.path()).unwrap();
    let [bucket, copy, other] = ["aa", "aa", "bb"].map(|id| Bucket::new(objects.clone(), id));
    let part = PartName {
        group: GroupId::new(RegionId(1), Slot(1), [1; 11]),
        last: 200,
        object: vec![9; 16].into(),
    };
    bucket.allow_writes(|| Some(7));
    // These are of a failed attempt, and of another cluster.
    bucket.put_marker(6).await.unwrap();
    other.put_marker(7).await.unwrap();
    let refusal = bucket.put(&part, "tea".into()).await.unwrap_err();
    assert_eq!(refusal.code, Code::Conflict);
    assert!(bucket.get(&part, 3).await.is_err());

    bucket.put_marker(7).await.unwrap();
    bucket.put(&part, "tea".into()).await.unwrap();
    assert!(copy.put(&part, "gin".into()).await.is_err());
    assert_eq!(copy.get(&part, 3).await.unwrap(), "tea");
    assert!(other.get(&part, 3).await.is_err());
}

#[tokio::test]
async fn a_bucket_without_the_marker_gives_nothing_up_before_a_warning() {
    let folder = tempfile::tempdir().unwrap();
    let objects = Objects::in_folder(folder.path()).unwrap();
    let [bucket, restarted] = ["aa", "aa"].map(|id| Bucket::new(objects.clone(), id));
    assert!(!bucket.may_give_up(7).await.unwrap());
    bucket.note_warning();
    assert!(bucket.may_give_up(7).await.unwrap());
    assert!(!restarted.may_give_up(7).await.unwrap());
    restarted.put_marker(7).await.unwrap();
    assert!(restarted.may_give_up(7).await.unwrap());
}

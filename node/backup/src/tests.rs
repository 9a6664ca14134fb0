//! A backup in a folder over several weeks. The tests with processes restore real clusters.

use std::path::Path;

use folkmoot_object_store::Objects;
use folkmoot_wire::ShardId;

use crate::calendar::{DAY_MS, WEEK_MS, monday_of};
use crate::catalog::{CLOCKS_DIFFER_MS, Catalog};
use crate::cleanup::{KEPT_MS, delete_old};
use crate::files;
use crate::keys::RecoveryKey;
use crate::location::Location;
use crate::names::{Series, Week};
use crate::repository::{Damaged, Reader, Repository};

async fn backup_in(folder: &Path) -> Reader {
    let location = Location {
        url: folder.join("backup").display().to_string(),
        ..Location::default()
    };
    let key = RecoveryKey::generate();
    Repository::create(&location, key.public(), "00")
        .await
        .unwrap();
    Reader::open(&location, key).await.unwrap()
}

#[tokio::test]
async fn an_old_week_goes_only_when_a_newer_one_can_be_restored() {
    let folder = tempfile::tempdir().unwrap();
    let repository = backup_in(folder.path()).await.repository;
    let began_ms = monday_of(1_772_333_970_000);
    let series = Series {
        began_ms,
        first_new_shard: 2,
    };
    let periods = async || Catalog::read(&repository.storage).await.unwrap().periods();
    // A state at the beginning of a week, and a day of the log.
    let save = async |shard: u32, number: u64| {
        let (shard, ms, index) = (ShardId(shard), began_ms + number * WEEK_MS, number * 10);
        let week = Week::of(series, ms);
        for label in [
            week.point(shard, index, ms),
            week.log_piece(shard, index, index + 5),
            week.mark(shard, index + 5, ms + DAY_MS),
        ] {
            repository.put(&label, Vec::new()).await.unwrap();
        }
    };
    let first_day = |ms: u64| (ms + CLOCKS_DIFFER_MS, ms + DAY_MS);
    save(0, 0).await;
    assert_eq!(periods().await, []);
    save(1, 0).await;
    save(0, 1).await;
    assert_eq!(periods().await, [first_day(began_ms)]);
    assert_eq!(
        delete_old(&repository, began_ms + KEPT_MS).await.unwrap(),
        0
    );
    save(1, 1).await;
    assert_eq!(
        delete_old(&repository, began_ms + KEPT_MS - 1)
            .await
            .unwrap(),
        0
    );
    assert_eq!(periods().await.len(), 2);
    assert_eq!(
        delete_old(&repository, began_ms + KEPT_MS).await.unwrap(),
        6
    );
    assert_eq!(periods().await, [first_day(began_ms + WEEK_MS)]);
}

#[tokio::test]
async fn an_object_under_the_name_of_another_one_is_damaged() {
    let folder = tempfile::tempdir().unwrap();
    let reader = backup_in(folder.path()).await;
    let repository = &reader.repository;
    let first = repository.put_sealed("first", "a".into()).await.unwrap();
    let second = repository.put_sealed("second", "b".into()).await.unwrap();
    assert_eq!(reader.get(&first).await.unwrap(), "a");
    let bytes = repository.get(&second).await.unwrap();
    repository
        .storage
        .put(&first, bytes.to_vec())
        .await
        .unwrap();
    assert!(reader.get(&first).await.unwrap_err().is::<Damaged>());
}

#[tokio::test]
async fn a_deleted_file_can_be_restored_as_long_as_its_week() {
    let folder = tempfile::tempdir().unwrap();
    let reader = backup_in(folder.path()).await;
    let media = Objects::in_folder(&folder.path().join("media")).unwrap();
    let save = async |ms| {
        files::save(&reader.repository, &media, "1", ms)
            .await
            .unwrap()
    };
    let restored_at = async |ms: u64| {
        let target = tempfile::tempdir().unwrap();
        let objects = Objects::in_folder(target.path()).unwrap();
        files::restore(&reader, (&objects, target.path()), 2, ms)
            .await
            .unwrap();
        objects.get("1/ab/photo").await.ok()
    };
    media.put("1/ab/photo", "pixels").await.unwrap();
    save(10).await;
    media.delete("1/ab/photo").await.unwrap();
    save(20).await;
    save(19 + KEPT_MS).await;
    assert_eq!(restored_at(19).await, Some("pixels".into()));
    assert_eq!(restored_at(20).await, None);
    save(20 + KEPT_MS).await;
    assert_eq!(reader.repository.storage.list("files").await.unwrap(), []);
}

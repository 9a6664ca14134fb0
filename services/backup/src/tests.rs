//! A backup in a folder over several weeks. The tests with processes restore real clusters.

use std::path::Path;

use folkmoot_wire::ShardId;

use crate::calendar::{DAY_MS, WEEK_MS, monday_of};
use crate::catalog::{CLOCKS_DIFFER_MS, Catalog};
use crate::cleanup::{KEPT_MS, delete_old, note_lost_shard};
use crate::contents::Point;
use crate::keys::RecoveryKey;
use crate::kit::{Kit, open_backup};
use crate::location::Location;
use crate::names::{Series, Week};
use crate::repository::{Damaged, Reader, Repository, open_storage};
use crate::restore::{Plan, Wanted};

pub(crate) async fn backup_in(folder: &Path) -> Reader {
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
async fn no_backup_begins_inside_another_one() {
    let folder = tempfile::tempdir().unwrap();
    backup_in(folder.path()).await;
    std::fs::create_dir(folder.path().join("backup/weeks")).unwrap();
    let inner = folder.path().join("backup/new/inner");
    let location = Location {
        url: inner.display().to_string(),
        ..Location::default()
    };
    let created = Repository::create(&location, RecoveryKey::generate().public(), "00").await;
    assert!(created.err().unwrap().to_string().contains("is inside"));
    assert!(!inner.exists());
}

#[tokio::test]
async fn a_backup_without_its_label_opens_with_the_right_key() {
    let folder = tempfile::tempdir().unwrap();
    let location = Location {
        url: folder.path().display().to_string(),
        ..Location::default()
    };
    let key = RecoveryKey::generate();
    let repository = Repository::create(&location, key.public(), "c1").await;
    let kit = Kit {
        identity: r#"{"cluster":"c1"}"#.to_owned(),
        ca_certificate: String::new(),
        ca_key: String::new(),
        node_key: String::new(),
        configuration: [].into(),
    };
    let (repository, series) = (
        repository.unwrap(),
        Series {
            began_ms: 1_772_333_970_000,
            first_new_shard: 1,
        },
    );
    kit.save(&repository, 1).await.unwrap();
    let mark = Week::of(series, series.began_ms).mark(ShardId::META, 1, series.began_ms);
    repository.put(&mark, Vec::new()).await.unwrap();
    std::fs::remove_file(folder.path().join("repository.json")).unwrap();
    // Another cluster may still use it, so it must not look like an empty place.
    let error = open_storage(&location).await.err().unwrap();
    assert!(error.to_string().contains("has lost"), "{error}");
    let wrong = open_backup(&location, RecoveryKey::generate()).await;
    assert!(wrong.is_err());
    let reader = open_backup(&location, key).await.unwrap();
    assert_eq!(reader.repository.cluster, "c1");
}

fn point(pages: &[&str]) -> Vec<u8> {
    let point = Point {
        pages: pages.iter().map(|page| (*page).to_owned()).collect(),
        last_slot: u16::MAX,
        groups: String::new(),
    };
    serde_json::to_vec(&point).unwrap()
}

#[tokio::test]
async fn a_state_that_lacks_a_page_gives_no_time_and_replaces_no_old_week() {
    let folder = tempfile::tempdir().unwrap();
    let reader = backup_in(folder.path()).await;
    let (repository, began_ms) = (&reader.repository, monday_of(1_772_333_970_000));
    let series = Series {
        began_ms,
        first_new_shard: 1,
    };
    let save = async |ms: u64, index: u64, pages: &[&str]| {
        let week = Week::of(series, ms);
        let mark = week.mark(ShardId::META, index, ms + DAY_MS);
        for label in [week.point(ShardId::META, index, ms), mark] {
            repository.put(&label, point(pages)).await.unwrap();
        }
    };
    save(began_ms + WEEK_MS, 10, &["lost"]).await;
    let mut catalog = Catalog::read(&repository.storage).await.unwrap();
    let problems = catalog.drop_incomplete(&repository.storage).await.unwrap();
    assert_eq!((problems.len(), catalog.periods().len()), (1, 0));
    let wanted = Wanted {
        accepts_loss: true,
        ..Wanted::default()
    };
    let error = Plan::make(&reader, wanted).await.err().unwrap().to_string();
    assert!(
        error.contains("No time can be restored") && error.ends_with("lacks lost"),
        "{error}"
    );
    save(began_ms, 0, &[]).await;
    assert_eq!(delete_old(repository, began_ms + KEPT_MS).await.unwrap(), 0);
}

#[tokio::test]
async fn a_period_within_one_second_is_found_by_that_second() {
    let folder = tempfile::tempdir().unwrap();
    let repository = backup_in(folder.path()).await.repository;
    let began_ms = monday_of(1_772_333_970_000);
    let series = Series {
        began_ms,
        first_new_shard: 1,
    };
    let (week, second_ms) = (Week::of(series, began_ms), began_ms + CLOCKS_DIFFER_MS);
    let mark = week.mark(ShardId::META, 1, second_ms + 400);
    for label in [week.point(ShardId::META, 1, began_ms + 200), mark] {
        repository.put(&label, point(&[])).await.unwrap();
    }
    let catalog = Catalog::read(&repository.storage).await.unwrap();
    assert_eq!(catalog.start_in_second(second_ms), Some(second_ms + 200));
    assert_eq!(catalog.start_in_second(began_ms), None);
}

#[tokio::test]
async fn a_series_that_a_later_one_hides_is_replaced() {
    let folder = tempfile::tempdir().unwrap();
    let repository = backup_in(folder.path()).await.repository;
    let series = |ms: u64| Series {
        began_ms: 1_772_333_970_000 + ms,
        first_new_shard: 1,
    };
    for written in [series(10), series(20)] {
        let mark = Week::of(written, written.began_ms).mark(ShardId::META, 1, written.began_ms);
        repository.put(&mark, Vec::new()).await.unwrap();
    }
    let catalog = Catalog::read(&repository.storage).await.unwrap();
    for (own, now, expected) in [
        (10, 30, Some(30)),
        (10, 15, Some(21)),
        (20, 30, None),
        (25, 30, None),
    ] {
        let instead = catalog.series_instead_of(series(own), series(now));
        assert_eq!(instead, expected.map(series), "{own} at {now}");
    }
}

#[tokio::test]
async fn a_link_leads_to_the_same_place_and_a_copy_does_not() {
    let folder = tempfile::tempdir().unwrap();
    let repository = backup_in(folder.path()).await.repository;
    let path = |name: &str| folder.path().join(name);
    std::os::unix::fs::symlink(path("backup"), path("link")).unwrap();
    std::fs::create_dir(path("copy")).unwrap();
    std::fs::copy(path("backup/repository.json"), path("copy/repository.json")).unwrap();
    for (name, is_same) in [("link", true), ("copy", false), ("gone", false)] {
        let other = Location {
            url: path(name).display().to_string(),
            ..Location::default()
        };
        assert_eq!(repository.is_also_at(&other).await.unwrap(), is_same);
    }
}

#[tokio::test]
async fn an_empty_folder_is_no_backup() {
    let folder = tempfile::tempdir().unwrap();
    let location = Location {
        url: folder.path().display().to_string(),
        ..Location::default()
    };
    let error = open_storage(&location).await.err().unwrap();
    assert!(error.to_string().contains("has no backup"));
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
            repository.put(&label, point(&[])).await.unwrap();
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
async fn a_shard_that_was_given_up_holds_back_no_period_and_no_old_week() {
    let folder = tempfile::tempdir().unwrap();
    let repository = backup_in(folder.path()).await.repository;
    let began_ms = monday_of(1_772_333_970_000);
    let series = Series {
        began_ms,
        first_new_shard: 2,
    };
    let (lost, next_ms) = (ShardId(1), began_ms + WEEK_MS);
    for (shard, ms) in [(lost, began_ms), (ShardId::META, next_ms)] {
        let week = Week::of(series, ms);
        for label in [week.point(shard, 1, ms), week.mark(shard, 1, ms + DAY_MS)] {
            repository.put(&label, point(&[])).await.unwrap();
        }
    }
    let periods = async || Catalog::read(&repository.storage).await.unwrap().periods();
    assert_eq!(periods().await, []);
    let noted = note_lost_shard(&repository, series, lost, next_ms);
    noted.await.unwrap();
    let expected = [(next_ms + CLOCKS_DIFFER_MS, next_ms + DAY_MS)];
    assert_eq!(periods().await, expected);
    let deleted = delete_old(&repository, began_ms + KEPT_MS).await.unwrap();
    assert_eq!(deleted, 2);
    assert_eq!(periods().await, expected);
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

#[test]
fn a_key_file_is_never_replaced_and_survives_editors() {
    let folder = tempfile::tempdir().unwrap();
    let (key, file) = (RecoveryKey::generate(), folder.path().join("key"));
    let other = RecoveryKey::generate();
    key.write(&file, "/backup").unwrap();
    assert!(other.write(&file, "/backup").is_err());
    let (text, secret) = (std::fs::read_to_string(&file).unwrap(), key.reveal());
    let forms: [Vec<u8>; 5] = [
        text.replace('\n', " ").into(),
        format!("\u{feff}{secret}").into(),
        format!("{}\r\n{} notes", &secret[..40], &secret[40..]).into(),
        format!("# formerly {}\n{text}", other.reveal()).into(),
        text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
    ];
    for form in forms {
        std::fs::write(&file, form).unwrap();
        assert_eq!(RecoveryKey::read(&file).unwrap().reveal(), secret);
    }
}

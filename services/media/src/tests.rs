mod archived;
mod bucket;
mod cluster;
mod ending;
mod many_files;
mod node;
mod paused;
mod quota;
mod replicas;
mod residency;
mod user_pictures;
mod watchers;

use std::collections::BTreeSet;

use folkmoot_object_store::Objects;
use folkmoot_ports::media::{DELETION_NOTES, object_name};
use folkmoot_wire::proto::{
    Attachment, EntryHeader, Kind, NodeRecord, SealedEntry, StoredObject, StoredUpload,
};
use folkmoot_wire::{Code, GroupId, NodeId, ObjectId, RegionId, Slot, UserId};
use prost::Message;
use tokio::time::{Duration, Instant};

use crate::daily_quota::DailyQuota;
use crate::downloads::{Part, part};
use crate::finish::{clean_name, prepare};
use crate::naming_entries::NamingEntries;
use crate::objects::Records;
use crate::search::adopted_nodes;
use crate::uploads::Uploads;

#[test]
fn ranges_follow_http() {
    let cases = [
        (None, Part::All),
        (Some("bytes=0-0"), Part::Some(0, 0)),
        (Some("bytes=5-"), Part::Some(5, 9)),
        (Some("bytes=5-500"), Part::Some(5, 9)),
        (Some("bytes=-3"), Part::Some(7, 9)),
        (Some("bytes=-30"), Part::Some(0, 9)),
        (Some("bytes=10-"), Part::None),
        (Some("bytes=-0"), Part::None),
        (Some("bytes=3-2"), Part::All),
        (Some("bytes=0-1,4-5"), Part::All),
        (Some("lines=1-2"), Part::All),
    ];
    for (range, wanted) in cases {
        assert_eq!(part(range, 10), wanted, "{range:?}");
    }
    assert_eq!(part(Some("bytes=0-"), 0), Part::None);
    assert_eq!(part(Some("bytes=-5"), 0), Part::All);
}

#[test]
fn names_are_safe_and_short() {
    assert_eq!(clean_name("C:\\x\\photo.jpg"), "photo.jpg");
    assert_eq!(clean_name("a/.."), "file");
    let long = "\u{e9}".repeat(200);
    assert_eq!(clean_name(&long), "\u{e9}".repeat(127));
}

#[test]
fn long_names_keep_their_extension() {
    let name = |letters, end: &str| "\u{5e74}".repeat(letters) + end;
    assert_eq!(clean_name(&name(90, ".pdf ")), name(83, ".pdf"));
    assert_eq!(clean_name(&name(90, ".tar.gz")), name(82, ".tar.gz"));
    assert_eq!(clean_name(&name(83, ".xlsx")), name(83, ".xlsx"));
    let numbered = |letters| format!("1. {}", name(letters, ""));
    assert_eq!(clean_name(&numbered(90)), numbered(84));
}

#[test]
fn the_files_of_a_removed_node_are_searched_although_the_first_node_is_down() {
    let nodes = [1, 2, 3, 4].map(|id| NodeRecord {
        id,
        left: id == 2,
        ..NodeRecord::default()
    });
    let searches = |me| {
        let adopted = |hour: &u64| adopted_nodes(&nodes, 6, NodeId(me), hour * 3_600_000);
        (0..3)
            .filter(|hour| adopted(hour) == [NodeId(2), NodeId(5)])
            .count()
    };
    assert_eq!([1, 2, 3, 4].map(searches), [3, 0, 1, 1]);
}

#[test]
fn an_unreadable_entry_does_not_count_as_one_without_files() {
    let file = ObjectId::new(NodeId(1), [7; 16]);
    let (wanted, mut found) = (BTreeSet::from([file]), NamingEntries::default());
    let entry = |seq| {
        let header = EntryHeader {
            seq,
            kind: Kind::Message as i32,
            ..EntryHeader::default()
        };
        SealedEntry {
            header: header.encode_to_vec().into(),
            body: [&[0xff; 11][..], &file.to_bytes()].concat().into(),
            ..SealedEntry::default()
        }
    };
    let damaged = SealedEntry {
        header: vec![0xff].into(),
        ..entry(1)
    };
    assert!(found.add(&damaged, &wanted).is_err());
    assert!(found.add(&entry(2), &wanted).is_err(), "entry 1 is missing");
    assert!(found.add(&entry(1), &wanted).is_ok());
    assert_eq!(found.seqs[&file], [1]);
}

#[test]
fn a_user_can_upload_again_after_a_while() {
    let (quota, now) = (DailyQuota::new(10_000_000), Instant::now());
    let user = |n| UserId::new(RegionId(1), Slot(1), [n; 11]);
    assert!(quota.take(user(1), 8_000_000, now).is_ok());
    let refused = quota.take(user(1), 3_000_000, now).expect_err("too much");
    assert_eq!(refused.code, Code::TooManyRequests);
    assert!(quota.take(user(2), 3_000_000, now).is_ok());
    let later = now + Duration::from_millis(refused.retry_after_ms);
    assert!(quota.take(user(1), 3_000_000, later).is_ok());
    assert!(quota.take(user(3), 11_000_000, now).is_err());
}

#[tokio::test]
async fn only_a_file_that_is_known_to_be_unused_leaves_a_note_for_the_backup() {
    let folder = tempfile::tempdir().unwrap();
    let store = |name| Objects::in_folder(&folder.path().join(name)).unwrap();
    let records = Records::new(store(""), store("withdrawn"));
    let [unused, without_record] = [1, 2].map(|n| ObjectId::new(NodeId(1), [n; 16]));
    let record = StoredObject {
        attachment: Some(Attachment::default()),
        ..StoredObject::default()
    };
    records.write(&unused, record).await.unwrap();
    records.change(&unused, |_| false).await.unwrap();
    records.delete(&without_record).await.unwrap();
    let notes = folder.path().join(DELETION_NOTES);
    assert!(notes.join(object_name(&unused)).exists());
    assert!(!notes.join(object_name(&without_record)).exists());
}

#[tokio::test]
async fn an_encrypted_file_that_begins_like_a_picture_stays_as_it_is() {
    let folder = tempfile::tempdir().unwrap();
    let uploads = Uploads::open(folder.path()).unwrap();
    let user = UserId::new(RegionId(1), Slot(1), [1; 11]);
    let encrypted = GroupId::new_encrypted(RegionId(1), Slot(1), [2; 11]);
    let normal = GroupId::new(RegionId(1), Slot(1), [2; 11]);
    let bytes = [&[0xff, 0xd8, 0xff, 0xe1, 0, 9][..], &[7; 100]].concat();
    let unknown = "application/octet-stream";
    let cases = [
        (1, encrypted, unknown, true),
        (2, encrypted, "image/jpeg", false),
        (3, normal, unknown, false),
    ];
    for (number, group, claimed, stays) in cases {
        let file = ObjectId::new(NodeId(1), [number; 16]);
        let record = StoredUpload {
            group: group.to_bytes(),
            user: user.to_bytes(),
            r#type: claimed.into(),
            ..StoredUpload::default()
        };
        uploads.create(&file, &record).unwrap();
        let open = uploads.take(&file, user).await.unwrap();
        std::fs::write(&open.path, &bytes).unwrap();
        let prepared = prepare(&open).await;
        let has_stayed = prepared
            .is_ok_and(|(kind, path)| kind == unknown && std::fs::read(path).unwrap() == bytes);
        assert_eq!(has_stayed, stays, "{group} {claimed}");
    }
}

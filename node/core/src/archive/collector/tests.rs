use async_trait::async_trait;
use folkmoot_object_store::Objects;
use folkmoot_ports::archive::PartName;
use folkmoot_wire::{GroupId, RegionId, Slot};

use super::*;

const SLICE: u8 = 9;

#[derive(Clone, Copy)]
enum Home {
    Uses,
    Lacks,
    Silent,
}

#[async_trait]
impl Usage for Home {
    async fn is_used(&self, _: &PartName) -> Option<bool> {
        match self {
            Self::Uses => Some(true),
            Self::Lacks => Some(false),
            Self::Silent => None,
        }
    }
}

/// A bucket with one object, which was written on day 0.
struct Stored {
    _folder: tempfile::TempDir,
    bucket: Bucket,
    part: PartName,
    written_ms: u64,
    restorable_ms: u64,
    live_since_ms: u64,
}

impl Stored {
    async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let bucket = Bucket::new(Objects::in_folder(folder.path()).unwrap(), "aa");
        let part = PartName {
            group: GroupId::new(RegionId(1), Slot(1), [1; 11]),
            last: 200,
            object: vec![SLICE; 16].into(),
        };
        let name = bucket.name(PARTS, &part);
        bucket.objects.put(&name, "tea").await.unwrap();
        let listed = bucket.objects.list("archive").try_next().await.unwrap();
        Self {
            _folder: folder,
            bucket,
            part,
            written_ms: listed.unwrap().changed_ms,
            restorable_ms: u64::MAX,
            live_since_ms: 0,
        }
    }

    fn day(&self, day: u64) -> u64 {
        self.written_ms + day * DAY_MS
    }

    /// Collects on this day. Returns whether the object and its mark exist afterwards.
    async fn after(&self, day: u64, home: Home) -> (bool, bool) {
        let times = Times {
            now_ms: self.day(day),
            restorable_ms: self.restorable_ms,
            live_since_ms: self.live_since_ms,
        };
        let collector = Collector {
            bucket: &self.bucket,
            usage: &home,
            times,
        };
        collector.collect(SLICE).await.unwrap();
        (self.has(PARTS).await, self.has(UNUSED).await)
    }

    async fn has(&self, kind: &str) -> bool {
        let name = self.bucket.name(kind, &self.part);
        self.bucket.objects.get(&name).await.is_ok()
    }
}

const PLAIN: (bool, bool) = (true, false);
const MARKED: (bool, bool) = (true, true);
const GONE: (bool, bool) = (false, false);

#[tokio::test]
async fn an_unused_object_goes_35_days_after_its_mark() {
    let stored = Stored::new().await;
    for (day, expected) in [(0, PLAIN), (10, MARKED), (44, MARKED), (45, GONE)] {
        assert_eq!(stored.after(day, Home::Lacks).await, expected, "{day}");
    }
}

#[tokio::test]
async fn no_answer_changes_nothing_and_a_use_removes_the_mark() {
    let stored = Stored::new().await;
    assert_eq!(stored.after(5, Home::Silent).await, PLAIN);
    assert_eq!(stored.after(10, Home::Lacks).await, MARKED);
    assert_eq!(stored.after(50, Home::Silent).await, MARKED);
    assert_eq!(stored.after(60, Home::Uses).await, PLAIN);
    assert_eq!(stored.after(70, Home::Lacks).await, MARKED);
}

#[tokio::test]
async fn an_older_backup_and_a_restore_keep_the_object_longer() {
    let mut stored = Stored::new().await;
    stored.restorable_ms = stored.day(9);
    assert_eq!(stored.after(10, Home::Lacks).await, MARKED);
    assert_eq!(stored.after(90, Home::Lacks).await, MARKED);
    (stored.restorable_ms, stored.live_since_ms) = (u64::MAX, stored.day(95));
    for (day, expected) in [(100, MARKED), (134, MARKED), (135, GONE)] {
        assert_eq!(stored.after(day, Home::Lacks).await, expected, "{day}");
    }
}

#[tokio::test]
async fn a_damaged_mark_begins_again_and_foreign_objects_stay() {
    let stored = Stored::new().await;
    let (objects, part) = (&stored.bucket.objects, &stored.part);
    let foreign = [
        Bucket::new(objects.clone(), "bb").name(PARTS, part),
        format!("{}_copy", stored.bucket.name(PARTS, part)),
    ];
    let mark = stored.bucket.name(UNUSED, part);
    for name in foreign.iter().chain([&mark]) {
        objects.put(name, "gin").await.unwrap();
    }
    assert_eq!(stored.after(50, Home::Lacks).await, MARKED);
    assert_eq!(stored.after(85, Home::Lacks).await, GONE);
    for name in &foreign {
        objects.get(name).await.unwrap();
    }
}

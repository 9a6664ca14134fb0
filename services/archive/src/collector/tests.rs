use async_trait::async_trait;
use folkmoot_object_store::Objects;
use folkmoot_wire::proto::{LogSlice, SealedEntry};
use folkmoot_wire::{GroupId, RegionId, Slot};
use prost::Message;

use super::*;

const SLICE: u8 = 9;
const CHAIN: &str = "tea";

#[derive(Clone, Copy)]
enum Home {
    Uses,
    Lacks,
    Silent,
    Lost,
    /// Elsewhere, with this chain.
    HasEntry(&'static str),
    CannotReadEntry,
}

#[async_trait]
impl Usage for Home {
    async fn is_used(&self, _: &PartName) -> Option<bool> {
        match self {
            Self::Uses => Some(true),
            Self::Silent => None,
            _ => Some(false),
        }
    }

    async fn last_entry(&self, _: &PartName) -> Option<LastEntry> {
        match *self {
            Self::Lacks => Some(LastEntry::Deleted),
            Self::Lost => Some(LastEntry::Lost),
            Self::HasEntry(chain) => Some(LastEntry::Present(chain.into())),
            _ => None,
        }
    }
}

/// A part that ends with [`CHAIN`], as a frame of zstd with one uncompressed block.
fn object() -> Vec<u8> {
    let entry = SealedEntry {
        chain: CHAIN.into(),
        ..SealedEntry::default()
    };
    let slice = LogSlice {
        entries: vec![SealedEntry::default(), entry],
        ..LogSlice::default()
    };
    let size = slice.encoded_len() as u8;
    let mut frame = vec![0x28, 0xb5, 0x2f, 0xfd, 0x20, size, (size << 3) | 1, 0, 0];
    frame.extend(slice.encode_to_vec());
    frame
}

/// A bucket with one object, which was written on day 0.
struct Stored {
    folder: tempfile::TempDir,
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
        bucket.objects.put(&name, object()).await.unwrap();
        let listed = bucket.objects.list("archive").try_next().await.unwrap();
        Self {
            folder,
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
        self.collect(day, home).await;
        (self.has(PARTS).await, self.has(UNUSED).await)
    }

    async fn collect(&self, day: u64, home: Home) -> Collected {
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
        collector.collect(SLICE).await.unwrap()
    }

    async fn renew(&self, claim: Claim, day: u64) {
        claim.renew(&self.bucket).await.unwrap();
        let file = std::fs::File::open(self.folder.path().join(claim.name(&self.bucket)));
        let time = std::time::UNIX_EPOCH + Duration::from_millis(self.day(day));
        file.unwrap().set_modified(time).unwrap();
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
async fn an_unused_object_stays_while_a_copy_of_the_cluster_may_need_it() {
    let stored = Stored::new().await;
    stored.bucket.objects.fence().keep_all(true);
    for day in [10, 45] {
        assert_eq!(stored.after(day, Home::Lacks).await, MARKED);
    }
    stored.bucket.objects.fence().keep_all(false);
    assert_eq!(stored.after(46, Home::Lacks).await, GONE);
}

#[tokio::test]
async fn a_purge_takes_only_old_objects_that_are_surely_unused() {
    let stored = Stored::new().await;
    for (day, home, expected) in [
        (0, Home::Lacks, (0, 1, 0)),
        (2, Home::Uses, (0, 0, 0)),
        (2, Home::Silent, (0, 0, 1)),
        (2, Home::Lacks, (1, 0, 0)),
    ] {
        let times = Times {
            now_ms: stored.day(day),
            restorable_ms: u64::MAX,
            live_since_ms: 0,
        };
        let collector = Collector {
            bucket: &stored.bucket,
            usage: &home,
            times,
        };
        let mut collected = Collected::default();
        let (unused, young) = collector.unused_objects(&mut collected).await.unwrap();
        assert_eq!((unused.len(), young, collected.unanswered), expected);
        for part in &unused {
            let deleted = collector.delete_unless_needed(part, times.now_ms, &mut collected);
            deleted.await.unwrap();
        }
        assert_eq!(stored.has(PARTS).await, unused.is_empty());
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

#[tokio::test]
async fn lost_messages_stay_until_their_group_has_them_or_deletes_them() {
    for end in [Home::HasEntry(CHAIN), Home::Lacks] {
        let stored = Stored::new().await;
        assert_eq!(stored.after(10, Home::Lost).await, MARKED);
        for home in [Home::Lost, Home::HasEntry("gin"), Home::CannotReadEntry] {
            assert_eq!(stored.after(400, home).await, MARKED);
        }
        assert_eq!(stored.after(400, end).await, GONE);
    }
}

#[tokio::test]
async fn the_mark_goes_when_an_operator_gives_up_lost_messages() {
    let stored = Stored::new().await;
    assert_eq!(stored.after(10, Home::Lost).await, MARKED);
    let name = stored.bucket.name(PARTS, &stored.part);
    stored.bucket.objects.delete(&name).await.unwrap();
    assert_eq!(stored.after(45, Home::Lost).await, GONE);
}

#[tokio::test]
async fn a_trial_keeps_only_what_was_used_at_its_time_until_its_claim_is_deleted() {
    for (restored_day, expected) in [(9, MARKED), (12, GONE)] {
        let (stored, claim) = (Stored::new().await, Claim::Paused(1));
        let bucket = &stored.bucket;
        assert_eq!(stored.after(10, Home::Lacks).await, MARKED);
        claim.write(bucket, stored.day(restored_day)).await.unwrap();
        stored.renew(claim, 43).await;
        assert_eq!(stored.after(45, Home::Lacks).await, expected);
        bucket.objects.delete(&claim.name(bucket)).await.unwrap();
        assert_eq!(stored.after(46, Home::Lacks).await, GONE);
    }
}

#[tokio::test]
async fn two_live_clusters_delete_nothing_until_35_days_after_one_has_stopped() {
    for (own, other) in [(0, 7), (7, 0)] {
        let mut stored = Stored::new().await;
        stored.live_since_ms = own;
        stored.renew(Claim::Live(own), 130).await;
        stored.renew(Claim::Live(other), 100).await;
        for (day, expected) in [(10, MARKED), (134, MARKED), (136, GONE)] {
            assert_eq!(stored.after(day, Home::Lacks).await, expected, "{day}");
        }
    }
}

#[tokio::test]
async fn the_old_cluster_does_not_trust_a_mark_of_the_restored_one() {
    let mut stored = Stored::new().await;
    stored.live_since_ms = stored.day(5);
    assert_eq!(stored.after(10, Home::Lacks).await, MARKED);
    stored.live_since_ms = 0;
    assert_eq!(stored.after(50, Home::Lacks).await, MARKED);
    assert_eq!(stored.after(85, Home::Lacks).await, GONE);
}

#[tokio::test]
async fn two_live_clusters_that_both_collect_report_each_other() {
    let mut stored = Stored::new().await;
    assert_eq!(stored.after(10, Home::Lacks).await, MARKED);
    for (day, own) in (11..).step_by(7).zip([7, 0].repeat(4)) {
        stored.renew(Claim::Live(7 - own), day).await;
        stored.live_since_ms = own;
        let collected = stored.collect(day, Home::Lacks).await;
        assert_eq!((collected.claimed, collected.deleted), (1, 0), "{day}");
    }
}

#[tokio::test]
async fn a_cluster_reports_another_that_still_uses_its_object() {
    let mut stored = Stored::new().await;
    for day in [10, 17] {
        stored.renew(Claim::Live(7), day).await;
        stored.live_since_ms = 0;
        assert_eq!(stored.collect(day, Home::Lacks).await.claimed, 1, "{day}");
        stored.live_since_ms = 7;
        assert_eq!(stored.after(day, Home::Uses).await, PLAIN);
    }
}

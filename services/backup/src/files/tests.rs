use folkmoot_ports::media::object_name;
use folkmoot_storage::value::encode_value;
use folkmoot_storage::{Batch, MemStore, Store, Table, keys};
use folkmoot_wire::archive::Part;
use folkmoot_wire::proto::{
    AddPart, Attachment, Content, EntryHeader, Kind, PersonValue, Row, SealedEntry, StalePartValue,
    row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{NodeId, ObjectId, RegionId, Slot, UserId};

use super::*;
use crate::tests::backup_in;

/// A node with one photo, which the backup has.
struct Saved {
    folder: tempfile::TempDir,
    reader: Reader,
    media: Objects,
    photo: String,
    record: String,
}

fn file(number: u8) -> ObjectId {
    ObjectId::new(NodeId(1), [number; 16])
}

impl Saved {
    async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let saved = Self {
            reader: backup_in(folder.path()).await,
            media: Objects::in_folder(&folder.path().join("media")).unwrap(),
            photo: object_name(&file(1)),
            record: object_name(&file(1)) + RECORD,
            folder,
        };
        saved.media.put(&saved.photo, "pixels").await.unwrap();
        saved.media.put(&saved.record, "about").await.unwrap();
        assert_eq!(saved.save_on(1).await, 0);
        saved
    }

    async fn save_on(&self, day: u64) -> usize {
        save(
            &self.reader.repository,
            &self.media,
            &NoOtherNodes,
            "1",
            day * DAY_MS,
        )
        .await
        .unwrap()
    }

    async fn restore_to(&self, day: u64, named: &NamedFiles) -> RestoredFiles {
        let scratch = self.folder.path().join("media");
        let media = (&self.media, scratch.as_path());
        restore(&self.reader, media, [1], named, day * DAY_MS)
            .await
            .unwrap()
    }

    async fn delete_photo(&self) {
        let note = format!("{DELETION_NOTES}/{}", self.photo);
        self.media.put(&note, "").await.unwrap();
        self.media.delete(&self.record).await.unwrap();
        self.media.delete(&self.photo).await.unwrap();
    }
}

/// Other nodes that have all files.
struct Voters;

impl OtherNodes for Voters {
    fn will_save(&self, _: &ObjectId) -> bool {
        true
    }

    async fn keep(&self, files: Vec<ObjectId>) -> BTreeSet<ObjectId> {
        BTreeSet::from_iter(files)
    }
}

#[tokio::test]
async fn a_file_that_other_nodes_keep_is_neither_saved_twice_nor_lost_nor_marked_as_deleted() {
    let saved = Saved::new().await;
    let (repository, media) = (&saved.reader.repository, &saved.media);
    let states = async || {
        let copies = copies(repository.storage.list(FILES).await.unwrap());
        Vec::from_iter(copies.values().map(FileCopy::is_unmarked))
    };
    media
        .put(&object_name(&file(2)), "a replica")
        .await
        .unwrap();
    for name in [&saved.photo, &saved.record] {
        media.delete(name).await.unwrap();
    }
    assert_eq!(
        save(repository, media, &Voters, "1", DAY_MS).await.unwrap(),
        0
    );
    let accepted = losses::accept_lost_originals(repository, media, &Voters, "1", DAY_MS).await;
    assert_eq!((accepted.unwrap(), states().await), (0, vec![true; 2]));

    // This node's own deletion counts, although another replica still waits for its own.
    saved.delete_photo().await;
    save(repository, media, &Voters, "1", DAY_MS).await.unwrap();
    assert_eq!(states().await, [false; 2]);
}

/// A message with these files, or an edit of the message `target`.
fn entry(seq: u64, target: u64, files: &[ObjectId]) -> SealedEntry {
    let kind = if target > 0 {
        Kind::Edit
    } else {
        Kind::Message
    };
    let header = EntryHeader {
        seq,
        target,
        kind: kind as i32,
        ..EntryHeader::default()
    };
    let attachment = |file: &ObjectId| Attachment {
        object: file.to_bytes(),
        ..Attachment::default()
    };
    let content = Content {
        attachments: files.iter().map(attachment).collect(),
        ..Content::default()
    };
    SealedEntry {
        header: header.encode_to_vec().into(),
        body: content.encode_to_vec().into(),
        ..SealedEntry::default()
    }
}

/// The files of a group that has moved to another region, and stores its entry 7 and these rows.
fn named_in(entry: &SealedEntry, rows: Vec<(RowKey, row::Value)>) -> NamedFiles {
    let group = UserId::new(RegionId(1), Slot(1), [1; 11]).self_group();
    let moved = |key: Bytes| Bytes::from(keys::migrated::stored_key(RegionId(2), &key).to_vec());
    let (store, mut batch) = (MemStore::new(), Batch::new());
    let key = moved(keys::log::key(&group, 7));
    batch.put(Table::Log, key, encode_value(entry));
    for (key, value) in rows {
        let row = Row {
            value: Some(value),
            ..Row::default()
        };
        let key = moved(keys::rows::key(&group, &key));
        batch.put(Table::Rows, key, encode_value(&row));
    }
    store.write(batch).unwrap();
    NamedFiles::of(&store).unwrap()
}

/// A group with one file in a message and one in a row.
fn naming(in_message: ObjectId, in_row: ObjectId) -> NamedFiles {
    let person = PersonValue {
        picture: in_row.to_bytes(),
        ..PersonValue::default()
    };
    let rows = vec![(RowKey::Person, row::Value::Person(person))];
    named_in(&entry(7, 0, &[in_message]), rows)
}

/// A group whose archive has the photo in message 4 and in its edit, and file 3 in message 5.
fn archived(floor: u64, recalled: &[u64], forgotten: &[u64]) -> NamedFiles {
    let entries = [
        entry(4, 0, &[file(2), file(1)]),
        entry(5, 0, &[file(3)]),
        entry(6, 4, &[file(2), file(1)]),
    ];
    let value = AddPart::of(&entries).unwrap().part.unwrap();
    let mut part = Part { last: 6, value };
    part.begin_after(floor);
    let stale = StalePartValue {
        changed: 1,
        recalled: recalled.to_vec(),
        forgotten: forgotten.to_vec(),
        ..StalePartValue::default()
    };
    let rows = vec![
        (RowKey::Part(6), row::Value::Part(part.value)),
        (RowKey::StalePart(6), row::Value::StalePart(stale)),
    ];
    named_in(&entry(7, 0, &[]), rows)
}

#[tokio::test]
async fn a_deleted_file_can_be_restored_as_long_as_its_week() {
    let (saved, none) = (Saved::new().await, NamedFiles::default());
    saved.delete_photo().await;
    assert_eq!(saved.save_on(2).await, 0);
    saved.save_on(36).await;
    assert_eq!(saved.restore_to(3, &none).await.count, 0);
    assert_eq!(saved.restore_to(1, &none).await.count, 0, "it has a note");
    let named = naming(file(1), file(1));
    assert_eq!(saved.restore_to(1, &named).await.count, 2);
    saved.delete_photo().await;
    saved.save_on(38).await;
    assert_eq!(
        saved.reader.repository.storage.list(FILES).await.unwrap(),
        []
    );
    // Notes have the time of the real clock.
    saved.save_on(1_000_000).await;
    assert_eq!(list(&saved.media, DELETION_NOTES).await.unwrap(), []);
}

#[tokio::test]
async fn a_lost_file_keeps_its_copy_and_is_reported_until_it_is_back() {
    let saved = Saved::new().await;
    let (photo, record) = (&saved.photo, &saved.record);
    for lost in [vec![photo, record], vec![photo], vec![record]] {
        for name in &lost {
            saved.media.delete(name).await.unwrap();
        }
        assert_eq!([saved.save_on(2).await, saved.save_on(99).await], [1, 1]);
        let restored = saved.restore_to(100, &NamedFiles::default()).await;
        assert_eq!(restored.count, lost.len());
        assert_eq!(saved.media.get(photo).await.unwrap(), "pixels");
        assert_eq!(saved.save_on(100).await, 0);
    }
}

#[tokio::test]
async fn an_upload_that_was_never_finished_is_no_loss() {
    let (saved, unfinished) = (Saved::new().await, object_name(&file(2)));
    saved.media.put(&unfinished, "pixels").await.unwrap();
    saved.save_on(2).await;
    saved.media.delete(&unfinished).await.unwrap();
    assert_eq!(saved.save_on(3).await, 0);
    assert_eq!(saved.restore_to(4, &NamedFiles::default()).await.count, 0);
}

#[tokio::test]
async fn a_check_and_a_restore_name_the_files_that_the_backup_lacks() {
    let saved = Saved::new().await;
    for (in_message, in_row, expected) in [(2, 1, "of entry 7"), (1, 2, "of a picture")] {
        let named = naming(file(in_message), file(in_row));
        let problems = compare(&saved.reader.repository, &named, DAY_MS)
            .await
            .unwrap();
        assert!(
            problems.len() == 1 && problems[0].contains(expected),
            "{problems:?}"
        );
        assert_eq!(saved.restore_to(1, &named).await.problems, problems);
    }
}

/// Earlier releases marked lost files as deleted.
#[tokio::test]
async fn a_named_file_is_restored_although_it_is_marked_as_deleted() {
    let (saved, named) = (Saved::new().await, naming(file(1), file(1)));
    saved.delete_photo().await;
    saved.save_on(2).await;
    let problems = compare(&saved.reader.repository, &named, 3 * DAY_MS).await;
    assert!(problems.unwrap()[0].contains("will erase it"));
    assert_eq!(saved.restore_to(3, &named).await.count, 2);
}

#[tokio::test]
async fn a_file_that_the_original_has_recalled_is_put_aside() {
    let (saved, named) = (Saved::new().await, naming(file(1), file(1)));
    let folder = saved.folder.path().join("aside");
    let aside = Objects::in_folder(&folder).unwrap();
    let restore = async |at_ms| {
        let target = (&aside, folder.as_path());
        let restored = restore_aside(&saved.reader, &saved.media, target, [1], &named, at_ms);
        restored.await.unwrap().count
    };
    for (withdrawn_ms, objects) in [(0, 0), (2 * DAY_MS, 2)] {
        let record = StoredObject {
            withdrawn_ms,
            ..StoredObject::default()
        };
        let record = record.encode_to_vec();
        saved.media.put(&saved.record, record).await.unwrap();
        assert_eq!(restore(DAY_MS).await, objects);
    }
    assert_eq!(aside.get(&saved.photo).await.unwrap(), "pixels");
}

#[tokio::test]
async fn an_accepted_loss_is_no_problem_until_the_file_returns() {
    let (saved, named) = (Saved::new().await, naming(file(1), file(1)));
    let repository = &saved.reader.repository;
    let problems = async |day: u64| compare(repository, &named, day * DAY_MS).await.unwrap();
    saved.media.delete(&saved.photo).await.unwrap();
    assert_eq!(saved.save_on(2).await, 1);
    let accepted =
        losses::accept_lost_originals(repository, &saved.media, &NoOtherNodes, "1", 2 * DAY_MS)
            .await;
    assert_eq!((accepted.unwrap(), saved.save_on(3).await), (1, 0));
    assert!(problems(4).await.is_empty());

    // The bytes go, and only the record and the mark stay.
    for day in [40, 41] {
        assert_eq!(saved.save_on(day).await, 0);
        assert_eq!(repository.storage.list(FILES).await.unwrap().len(), 2);
    }
    let restored = saved.restore_to(42, &named).await;
    assert!(restored.count == 0 && restored.problems.is_empty());
    assert!(problems(42).await.is_empty());

    saved.media.put(&saved.photo, "pixels").await.unwrap();
    saved.save_on(43).await;
    let copies = copies(repository.storage.list(FILES).await.unwrap());
    assert!(copies[&saved.photo].is_complete() && copies[&saved.photo].given_up.is_none());
}

#[tokio::test]
async fn accepting_one_lacking_copy_hides_no_later_one() {
    let saved = Saved::new().await;
    let (repository, named) = (&saved.reader.repository, naming(file(1), file(2)));
    let accepted = losses::accept_lacking_copies(repository, &named, DAY_MS).await;
    accepted.unwrap();
    assert!(
        compare(repository, &named, DAY_MS)
            .await
            .unwrap()
            .is_empty()
    );
    let later = naming(file(3), file(2));
    assert_eq!(compare(repository, &later, DAY_MS).await.unwrap().len(), 1);
}

#[tokio::test]
async fn the_copy_of_a_removed_node_goes_when_nothing_names_it() {
    let saved = Saved::new().await;
    let repository = &saved.reader.repository;
    let objects = async || repository.storage.list(FILES).await.unwrap();
    // Objects have the time of the real clock.
    let copied_ms = objects().await[0].changed_ms;
    let later_ms = copied_ms + 2 * DAY_MS;
    let (named, others) = (naming(file(1), file(1)), naming(file(2), file(2)));
    for (named, ms, expected) in [
        (&others, copied_ms, 0),
        (&named, later_ms, 0),
        (&others, later_ms, 1),
    ] {
        let pruned = losses::prune(repository, named, ms, ms).await;
        assert_eq!(pruned.unwrap(), expected);
    }
    for (ms, left) in [(later_ms + KEPT_MS - 1, 4), (later_ms + KEPT_MS, 0)] {
        losses::erase_deleted(repository, 1, ms).await.unwrap();
        assert_eq!(objects().await.len(), left);
    }
}

#[tokio::test]
async fn an_archived_message_keeps_its_files_until_it_is_recalled_erased_or_cut() {
    for (named, is_kept) in [
        (archived(3, &[], &[]), true),
        (archived(3, &[4], &[]), false),
        (archived(3, &[], &[4]), false),
        (archived(4, &[], &[]), false),
    ] {
        assert!(named.needs(&object_name(&file(3))));
        let saved = Saved::new().await;
        let repository = &saved.reader.repository;
        // Objects have the time of the real clock.
        let ms = repository.storage.list(FILES).await.unwrap()[0].changed_ms + 2 * DAY_MS;
        let pruned = losses::prune(repository, &named, ms, ms).await;
        assert_eq!(pruned.unwrap(), usize::from(!is_kept));
        // On day 1 the copy has no mark, so only the note keeps it out.
        saved.delete_photo().await;
        let objects = if is_kept { 2 } else { 0 };
        assert_eq!(saved.restore_to(1, &named).await.count, objects);
        let erased = losses::erase_deleted(repository, 1, ms + KEPT_MS).await;
        erased.unwrap();
        assert_eq!(repository.storage.list(FILES).await.unwrap().len(), objects);
    }
}

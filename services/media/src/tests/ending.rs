//! When a file can no longer be read, and when its bytes are deleted.

use std::collections::BTreeSet;

use folkmoot_ports::MediaService;
use folkmoot_ports::media::{RECORD, object_name};
use folkmoot_ports::restored::RESTORED_AT;
use folkmoot_wire::limits::reports::SILENT_REGION_MS;
use folkmoot_wire::proto::{
    Attachment, Row, Setting, Sticker, StickersValue, StoredObject, StoredUpload, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, version};
use prost::Message;

use super::node::{DAY_MS, Node, group, reports, uploader};

#[tokio::test]
async fn a_recall_that_the_record_has_missed_ends_the_file() {
    let node = Node::start();
    let file = node.upload(1).await;
    let (first, second) = (node.post(file).await, node.post(file).await);
    node.recall(second);
    assert_eq!(node.read(file).await, Ok(()));
    node.recall(first);
    assert_eq!(node.read(file).await, Err(Code::NotFound));
    node.wait_for_news().await;
    assert!(!node.path(file).exists());

    let cut = node.upload(2).await;
    let seq = node.post(cut).await;
    node.state().floor = seq;
    assert_eq!(node.read(cut).await, Err(Code::NotFound));
}

#[tokio::test]
async fn a_recalled_file_stays_unreadable_while_a_copy_may_need_it() {
    let node = Node::start();
    let file = node.upload(1).await;
    let (first, second) = (node.post(file).await, node.post(file).await);
    let record = || std::fs::read(node.path(file).with_extension("about")).unwrap();
    let shared = record();
    node.media.objects().fence().keep_all(true);
    for seq in [first, second] {
        node.recall(seq);
        let files = vec![(file, node.media.records.read(&file).await.unwrap())];
        node.media.search_group(group(), files, 0).await.unwrap();
    }
    assert_eq!(node.read(file).await, Err(Code::NotFound));
    node.wait_for_news().await;
    node.search().await;
    assert!(node.path(file).exists() && record() == shared);

    node.media.objects().fence().keep_all(false);
    node.media.store_withdrawals().await;
    assert!(record() == shared);
    node.search().await;
    assert!(!node.path(file).exists());
}

#[tokio::test]
async fn the_store_learns_of_a_removed_picture_when_the_copy_is_gone() {
    let node = Node::start();
    let picture = node.upload(1).await;
    let stored_withdrawn_ms = || {
        let bytes = std::fs::read(node.path(picture).with_extension("about")).unwrap();
        StoredObject::decode(&bytes[..]).unwrap().withdrawn_ms
    };
    node.media.objects().fence().keep_all(true);
    node.media.end_picture(picture).await.unwrap();
    assert_eq!(node.read(picture).await, Err(Code::NotFound));
    assert_eq!(stored_withdrawn_ms(), 0);

    node.media.objects().fence().keep_all(false);
    node.media.store_withdrawals().await;
    assert_eq!(stored_withdrawn_ms(), node.state().now_ms);
}

#[tokio::test]
async fn the_readers_of_a_file_share_an_answer_of_the_log() {
    let node = Node::start();
    let file = node.upload(1).await;
    node.post(file).await;
    assert_eq!(node.read(file).await, Ok(()));
    node.state().fails_entries = true;
    assert!(node.media.describe(group(), file).await.is_ok());
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn a_withdrawal_that_the_store_refuses_outlasts_a_restart() {
    let node = Node::start();
    let file = node.upload(1).await;
    let seq = node.post_unnoticed(file);
    let node = node.restart_with_unwritable_store(file);
    node.state().silent.insert(reports(2));
    node.recall(seq);
    node.media.recalled(vec![seq], vec![file]);
    node.wait_for_news().await;
    let withdrawals = node.folder.path().join("withdrawn");
    assert_eq!(withdrawals.read_dir().unwrap().count(), 1);

    let node = node.restart();
    assert!(node.is_withdrawn(file).await);
    node.state().now_ms += SILENT_REGION_MS - 1;
    node.search().await;
    assert!(node.path(file).exists());
    node.state().now_ms += 1;
    node.search().await;
    assert!(!node.path(file).exists());
    assert_eq!(withdrawals.read_dir().unwrap().count(), 0);
}

/// As when a temporary node goes, and another one finds the unchanged record in the bucket.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn a_recalled_file_stays_unreadable_when_its_refused_withdrawal_is_lost() {
    for (is_noticed, age_ms) in [(true, 0), (false, 0), (false, 2 * DAY_MS)] {
        let node = Node::start();
        let file = node.upload(1).await;
        let seq = match is_noticed {
            true => node.post(file).await,
            false => node.post_unnoticed(file),
        };
        let node = node.restart_with_unwritable_store(file);
        node.set_awaited(group(), file, true);
        node.recall(seq);
        node.media.recalled(vec![seq], vec![file]);
        node.wait_for_news().await;
        std::fs::remove_file(node.folder.path().join(format!("withdrawn/{file}"))).unwrap();

        let node = node.restart();
        node.state().now_ms += age_ms;
        node.state().silent.insert(group());
        assert_eq!(node.read(file).await, Err(Code::Unavailable));
        assert!(node.media.download(group(), file).await.is_err());
        node.state().silent.clear();
        assert!(!node.is_withdrawn(file).await);
        assert_eq!(node.read(file).await, Err(Code::NotFound));
        node.wait_for_news().await;
    }
}

#[tokio::test]
async fn an_empty_withdrawal_holds_and_counts_from_the_next_search() {
    let node = Node::start();
    let file = node.upload(1).await;
    std::fs::write(node.folder.path().join(format!("withdrawn/{file}")), "").unwrap();
    let node = node.restart();
    assert_eq!(node.read(file).await, Err(Code::NotFound));
    node.state().silent.insert(reports(2));
    node.search().await;
    assert!(node.path(file).exists());
    node.state().now_ms += SILENT_REGION_MS;
    node.search().await;
    assert!(!node.path(file).exists());
}

#[tokio::test]
async fn a_file_stays_readable_for_a_missed_message_and_for_a_row() {
    let node = Node::start();
    let (sent_again, sticker) = (node.upload(1).await, node.upload(2).await);
    node.recall(node.post(sent_again).await);
    let missed = node.post_unnoticed(sent_again);
    assert_eq!(node.read(sent_again).await, Ok(()));
    node.wait_for_news().await;
    let record = node.media.records.read(&sent_again).await.unwrap();
    assert_eq!(record.seqs.last(), Some(&missed));

    node.recall(node.post(sticker).await);
    let stickers = StickersValue {
        stickers: vec![Sticker {
            object: sticker.to_bytes(),
            ..Sticker::default()
        }],
        ..StickersValue::default()
    };
    let row = Row {
        value: Some(row::Value::Stickers(stickers)),
        ..Row::default()
    };
    let key = (group(), RowKey::Stickers.to_bytes());
    node.state().rows.insert(key, row);
    node.state().lacks_rows = true;
    assert_eq!(node.read(sticker).await, Ok(()));
    node.state().lacks_rows = false;
    node.state().silent.insert(group());
    assert_eq!(node.read(sticker).await, Ok(()));
    node.state().fails_entries = true;
    assert_eq!(node.read(sticker).await, Ok(()));
}

#[tokio::test]
async fn without_the_home_the_nearest_copy_decides_and_no_answer_allows_nothing() {
    let node = Node::start();
    let (sent, recalled) = (node.upload(1).await, node.upload(2).await);
    node.post(sent).await;
    node.recall(node.post(recalled).await);
    node.state().silent.insert(group());
    assert_eq!(node.read(sent).await, Ok(()));
    assert_eq!(node.read(recalled).await, Err(Code::Unavailable));
    node.state().fails_entries = true;
    assert_eq!(node.read(sent).await, Err(Code::Unavailable));
}

#[tokio::test]
async fn a_file_without_a_message_is_readable_for_a_day() {
    let node = Node::start();
    let (unsent, missed) = (node.upload(1).await, node.upload(2).await);
    node.post_unnoticed(missed);
    node.state().now_ms += DAY_MS;
    assert_eq!(node.read(unsent).await, Ok(()));
    node.state().now_ms += 1;
    assert_eq!(node.read(unsent).await, Err(Code::NotFound));
    assert_eq!(node.read(missed).await, Ok(()));
}

#[tokio::test]
async fn a_record_that_has_missed_both_a_message_and_its_end_keeps_no_file_readable() {
    let node = Node::start();
    node.state().now_ms += DAY_MS / 2;
    let (recalled, sent) = (node.upload(1).await, node.upload(2).await);
    node.recall(node.post_unnoticed(recalled));
    let seq = node.post_unnoticed(sent);
    node.state().now_ms += DAY_MS;

    node.state().silent.insert(group());
    assert_eq!(node.read(recalled).await, Err(Code::Unavailable));
    assert_eq!(node.read(sent).await, Ok(()));
    node.wait_for_news().await;
    assert_eq!(node.media.records.read(&sent).await.unwrap().seqs, [seq]);

    node.state().silent.clear();
    assert_eq!(node.read(recalled).await, Err(Code::NotFound));
    node.wait_for_news().await;
    assert!(!node.path(recalled).exists());

    let expired = node.upload(3).await;
    let seq = node.post_unnoticed(expired);
    node.state().floor = seq;
    assert_eq!(node.read(expired).await, Err(Code::NotFound));
}

#[tokio::test]
async fn the_end_of_other_messages_leaves_an_unsent_file_readable() {
    let node = Node::start();
    let (draft, other) = (node.upload(1).await, node.upload(2).await);
    node.recall(node.post(other).await);
    let seq = node.post_texts(1);
    node.state().floor = seq;
    node.state().silent.insert(group());
    assert_eq!(node.read(draft).await, Ok(()));
}

#[tokio::test]
async fn under_older_rules_a_file_that_may_have_been_removed_is_refused_but_kept() {
    let node = Node::start();
    let recalled = node.upload_under(0, 1).await;
    let sent = node.upload_under(0, 2).await;
    node.recall(node.post_unnoticed(recalled));
    let seq = node.post_unnoticed(sent);
    node.state().rows.clear();
    assert_eq!(node.read(recalled).await, Err(Code::NotFound));
    node.state().silent.insert(group());
    assert_eq!(node.read(recalled).await, Err(Code::Unavailable));
    assert_eq!(node.read(sent).await, Ok(()));
    node.wait_for_news().await;
    assert_eq!(node.media.records.read(&sent).await.unwrap().seqs, [seq]);
    node.post_unnoticed(recalled);
    assert_eq!(node.read(recalled).await, Ok(()));

    node.state().silent.clear();
    let expired = node.upload_under(version::APPLY_16 - 1, 3).await;
    let seq = node.post_unnoticed(expired);
    node.state().rows.clear();
    node.state().floor = seq;
    assert_eq!(node.read(expired).await, Err(Code::NotFound));
}

#[tokio::test]
async fn a_file_ends_with_its_message_after_a_move_to_a_shard_with_older_rules() {
    let node = Node::start();
    let (recalled, sent) = (node.upload(1).await, node.upload(2).await);
    node.state().generation = 1;
    node.recall(node.post_unnoticed(recalled));
    node.post_unnoticed(sent);
    node.state().rows.clear();
    assert_eq!(node.read(recalled).await, Err(Code::NotFound));
    assert_eq!(node.read(sent).await, Ok(()));
}

#[tokio::test]
async fn only_an_export_reads_the_file_of_an_expired_message_before_the_cut() {
    let node = Node::start();
    let (expired, sent_again) = (node.upload(1).await, node.upload(2).await);
    let scheduled = node.upload(3).await;
    node.post(expired).await;
    node.post_unnoticed(scheduled);
    let seq = node.post(sent_again).await;
    node.state().expired = seq;
    node.post_unnoticed(sent_again);
    assert_eq!(node.read(expired).await, Err(Code::NotFound));
    assert_eq!(node.read(scheduled).await, Err(Code::NotFound));
    assert_eq!(node.read(sent_again).await, Ok(()));
    node.wait_for_news().await;
    node.search().await;
    assert!(node.media.download(group(), expired).await.is_ok());
}

#[tokio::test]
async fn a_file_cannot_be_sent_again_right_after_its_recall() {
    let node = Node::start();
    let file = node.upload(1).await;
    let attachment = [Attachment {
        object: file.to_bytes(),
        ..Attachment::default()
    }];
    node.media.check(group(), &attachment).await.unwrap();
    node.recall(node.post(file).await);
    let refusal = node.media.check(group(), &attachment).await.unwrap_err();
    assert_eq!(refusal.code, Code::Invalid);
}

#[tokio::test]
async fn a_message_that_was_on_its_way_brings_a_withdrawn_file_back() {
    let node = Node::start();
    let file = node.upload(1).await;
    node.set_awaited(group(), file, true);
    node.recall(node.post(file).await);
    node.search().await;
    assert_eq!(node.read(file).await, Err(Code::NotFound));
    node.media.named(node.post_unnoticed(file), vec![file]);
    node.wait_for_news().await;
    assert_eq!(node.read(file).await, Ok(()));
}

#[tokio::test]
async fn a_recalled_file_waits_for_a_message_that_is_on_its_way() {
    let node = Node::with_grace(1_000);
    let files = [
        node.upload(1).await,
        node.upload(2).await,
        node.upload(3).await,
    ];
    let [noticed, missed, ended] = files;
    for file in files {
        let seq = node.post(file).await;
        node.recall(seq);
        node.media.recalled(vec![seq], vec![file]);
        node.wait_for_news().await;
        assert_eq!(node.read(file).await, Err(Code::NotFound));
    }
    node.media
        .named(node.post_unnoticed(noticed), vec![noticed]);
    node.wait_for_news().await;
    assert_eq!(node.read(noticed).await, Ok(()));
    node.state().now_ms += 999;
    node.search().await;
    assert!(node.path(ended).exists());

    node.post_unnoticed(missed);
    node.state().now_ms += 1;
    node.search().await;
    assert_eq!(
        files.map(|file| node.path(file).exists()),
        [true, true, false]
    );
    assert_eq!(node.read(missed).await, Ok(()));
}

#[tokio::test]
async fn a_region_that_returns_has_time_to_hand_over_its_messages() {
    let node = Node::with_grace(1_000);
    let file = node.upload(1).await;
    node.recall(node.post(file).await);
    node.search().await;
    node.state().silent.insert(reports(2));
    node.state().now_ms += DAY_MS;
    node.search().await;

    let node = node.restart();
    node.state().silent.clear();
    node.search().await;
    assert!(node.path(file).exists());
    node.state().now_ms += 1_000;
    node.search().await;
    assert!(!node.path(file).exists());
}

#[tokio::test]
async fn an_erasure_does_not_wait_for_the_grace_period() {
    let node = Node::with_grace(1_000);
    let file = node.upload(1).await;
    node.recall(node.post(file).await);
    let erased = BTreeSet::from([uploader()]);
    node.media.delete_uploads_of(&erased).await.unwrap();
    assert!(!node.path(file).exists());
}

#[tokio::test]
async fn an_upload_that_outlasts_its_end_does_not_replace_the_record() {
    let node = Node::start();
    let file = node.upload(1).await;
    let seq = node.post(file).await;
    let upload = StoredUpload {
        group: group().to_bytes(),
        user: uploader().to_bytes(),
        ..StoredUpload::default()
    };
    node.media.uploads.create(&file, &upload).unwrap();
    let record = node.media.finish_upload(file, uploader()).await.unwrap();
    assert_eq!(record.seqs, [seq]);
    assert!(node.media.uploads.take(&file, uploader()).await.is_err());
}

#[tokio::test]
async fn the_recall_of_a_text_refuses_an_unsent_file_only_under_unknown_rules() {
    let node = Node::start();
    node.recall(node.post(node.upload(1).await).await);
    let (draft, of_unknown_rules) = (node.upload(2).await, node.upload_under(0, 3).await);
    node.recall(node.post_texts(1));
    assert_eq!(node.read(of_unknown_rules).await, Err(Code::NotFound));
    assert_eq!(node.read(draft).await, Ok(()));
}

#[tokio::test]
async fn a_file_stays_for_an_earlier_message_of_the_day_that_its_record_has_missed() {
    let node = Node::start();
    let file = node.upload(1).await;
    node.post_unnoticed(file);
    node.recall(node.post_unnoticed(file));
    assert_eq!(node.read(file).await, Ok(()));
}

#[tokio::test]
async fn a_reader_searches_a_long_log_to_its_end() {
    let node = Node::start();
    let (scheduled, recalled) = (node.upload(1).await, node.upload(2).await);
    let sent_again = node.upload(3).await;
    node.recall(node.post(sent_again).await);
    node.post_texts(100_000);
    node.state().now_ms += 2 * DAY_MS;
    node.post_unnoticed(scheduled);
    node.post_unnoticed(sent_again);
    node.recall(node.post_unnoticed(recalled));
    assert_eq!(node.read(scheduled).await, Ok(()));
    assert_eq!(node.read(sent_again).await, Ok(()));
    assert_eq!(node.read(recalled).await, Err(Code::NotFound));
}

#[tokio::test]
async fn the_hourly_search_reads_a_long_log_to_its_end() {
    let node = Node::start();
    let files = [node.upload(1).await, node.upload(2).await];
    for file in files {
        node.recall(node.post(file).await);
    }
    node.post_texts(100_000);
    node.post_unnoticed(files[0]);
    node.search().await;
    assert_eq!(files.map(|file| node.path(file).exists()), [true, false]);
    assert_eq!(node.read(files[0]).await, Ok(()));
}

#[tokio::test]
async fn the_file_of_a_tentative_message_outlasts_a_day_without_the_home() {
    let node = Node::start();
    let file = node.upload(1).await;
    node.post_unnoticed(file);
    let accepted = std::mem::take(&mut node.state().log);
    node.state().tentative = accepted;
    node.state().silent.insert(group());
    node.state().now_ms += 2 * DAY_MS;
    assert_eq!(node.read(file).await, Ok(()));
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn a_refused_withdrawal_ends_when_the_file_is_named_again_or_deleted_elsewhere() {
    let node = Node::start();
    let (named, deleted) = (node.upload(1).await, node.upload(2).await);
    node.recall(node.post(named).await);
    node.recall(node.post(deleted).await);
    let node = node.restart_with_unwritable_store(named);
    node.state().silent.insert(reports(2));
    node.search().await;
    let withdrawals = node.folder.path().join("withdrawn");
    assert_eq!(withdrawals.read_dir().unwrap().count(), 2);

    node.post_unnoticed(named);
    let objects = node.media.objects();
    objects.delete(&object_name(&deleted)).await.unwrap();
    objects
        .delete(&(object_name(&deleted) + RECORD))
        .await
        .unwrap();
    node.search().await;
    assert_eq!(node.read(named).await, Ok(()));
    assert_eq!(withdrawals.read_dir().unwrap().count(), 0);
}

#[tokio::test]
async fn a_file_waits_a_week_for_a_silent_region_and_longer_for_one_that_needs_it() {
    let node = Node::start();
    let (plain, reported) = (node.upload(1).await, node.upload(2).await);
    node.recall(node.post(plain).await);
    node.recall(node.post(reported).await);
    node.state().silent.insert(reports(1));
    node.set_awaited(reports(2), reported, true);
    let stored = |node: &Node| [plain, reported].map(|file| node.path(file).exists());
    node.search().await;
    node.state().now_ms += SILENT_REGION_MS - 1;
    node.search().await;
    assert_eq!(stored(&node), [true, true]);
    assert!(node.is_withdrawn(plain).await && node.is_withdrawn(reported).await);

    node.state().now_ms += 1;
    node.search().await;
    assert_eq!(stored(&node), [false, true]);

    let node = node.restart();
    node.state().silent.clear();
    node.set_awaited(reports(2), reported, false);
    node.search().await;
    assert_eq!(stored(&node), [false, false]);
}

#[tokio::test]
async fn a_restored_backup_brings_a_withdrawn_file_back_but_a_lagging_copy_does_not() {
    let node = Node::start();
    let file = node.upload(1).await;
    let seq = node.post(file).await;
    let before_recall = node.state().log.clone();
    node.recall(seq);
    node.set_awaited(group(), file, true);
    node.search().await;
    assert!(node.is_withdrawn(file).await);

    node.state().old_log = Some(before_recall.clone());
    node.search().await;
    assert_eq!(node.read(file).await, Err(Code::NotFound));

    node.state().log = before_recall;
    node.search().await;
    assert_eq!(node.read(file).await, Ok(()));
}

#[tokio::test]
async fn a_restore_that_undoes_a_recall_makes_the_file_readable_before_any_search() {
    let node = Node::start();
    let (mut files, mut seqs) = (Vec::new(), Vec::new());
    for number in 1..=3 {
        let file = node.upload(number).await;
        seqs.push(node.post(file).await);
        node.set_awaited(group(), file, true);
        files.push(file);
    }
    // At the restored time, the first file is recalled, the second is not, and the third is not
    // posted yet.
    node.recall(seqs[0]);
    let mut restored_log = node.state().log.clone();
    restored_log.truncate(2);
    node.recall(seqs[1]);
    node.recall(seqs[2]);
    node.search().await;
    for file in &files {
        assert!(node.is_withdrawn(*file).await);
    }

    node.state().log = restored_log;
    node.state().rows.clear();
    let restored_at = node.state().now_ms + 1;
    node.state().setting = Some(Setting {
        key: RESTORED_AT.to_owned(),
        value: restored_at.to_string(),
    });
    node.state().is_paused = true;
    let mut reads = Vec::new();
    for file in files {
        reads.push(node.read(file).await);
    }
    assert_eq!(reads, [Err(Code::NotFound), Ok(()), Err(Code::NotFound)]);
}

#[tokio::test]
async fn a_file_stays_if_a_restored_log_names_it_below_the_seq_of_its_upload() {
    let node = Node::start();
    let other = node.upload(1).await;
    node.post(other).await;
    let file = node.upload(2).await;

    node.state().log.clear();
    let restored_at = node.state().now_ms + 1;
    node.state().setting = Some(Setting {
        key: RESTORED_AT.to_owned(),
        value: restored_at.to_string(),
    });
    node.post_unnoticed(file);
    node.state().now_ms += 2 * DAY_MS;
    node.search().await;
    assert_eq!(node.read(file).await, Ok(()));
}

#[tokio::test]
async fn a_file_whose_message_a_restore_has_undone_ends_like_an_unposted_upload() {
    let node = Node::start();
    let mut files = Vec::new();
    for number in 1..=4 {
        let file = node.upload(number).await;
        node.post(file).await;
        files.push(file);
    }
    // The first message stays. The seq of the second goes to a text, and that of the third to the
    // second file, which is sent again. The seq of the fourth stays free.
    node.state().log.truncate(1);
    node.state().rows.clear();
    let restored_at = node.state().now_ms + 1;
    node.state().setting = Some(Setting {
        key: RESTORED_AT.to_owned(),
        value: restored_at.to_string(),
    });
    node.post_texts(1);
    node.search().await;
    for file in &files {
        assert_eq!(node.read(*file).await, Ok(()));
    }
    node.post_unnoticed(files[1]);

    node.state().now_ms += 2 * DAY_MS;
    node.search().await;
    let stored = Vec::from_iter(files.iter().map(|file| node.path(*file).exists()));
    assert_eq!(stored, [true, true, false, false]);
}

#[tokio::test]
async fn a_record_that_cannot_be_changed_does_not_stop_the_search() {
    let node = Node::start();
    let mut files = Vec::new();
    for number in 1..=3 {
        let file = node.upload(number).await;
        node.recall(node.post(file).await);
        files.push((file, node.media.records.read(&file).await.unwrap()));
    }
    let paths = Vec::from_iter(files.iter().map(|(file, _)| node.path(*file)));
    std::fs::write(format!("{}{RECORD}", paths[0].display()), [0xff]).unwrap();
    assert!(node.media.search_group(group(), files, 0).await.is_err());
    let stored = Vec::from_iter(paths.iter().map(|path| path.exists()));
    assert_eq!(stored, [true, false, false]);
}

#[tokio::test]
async fn a_slow_search_does_not_bring_back_what_a_later_one_has_withdrawn() {
    let node = Node::start();
    let file = node.upload(1).await;
    let (first, second) = (node.post(file).await, node.post(file).await);
    node.set_awaited(group(), file, true);
    node.recall(first);
    let read_by_slow_search = vec![(file, node.media.records.read(&file).await.unwrap())];
    node.recall(second);
    node.search().await;
    let recalled = BTreeSet::from([first]);
    let released = node.media.release(group(), read_by_slow_search, &recalled);
    released.await.unwrap();
    assert!(node.is_withdrawn(file).await);
}

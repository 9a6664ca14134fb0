//! Several nodes keep the files of one group, while nodes, disks and voters come and go.

use std::collections::BTreeSet;

use bytes::Bytes;
use folkmoot_ports::MediaService;
use folkmoot_ports::media::{NewFile, RECORD};
use folkmoot_wire::proto::{
    ContinueUpload, FinishUpload, ReadUpload, StoredObject, StoredUpload, media_request,
};
use folkmoot_wire::{Code, NodeId, ObjectId, limits};
use futures_util::stream::{self, StreamExt, TryStreamExt};

use super::node::{DAY_MS, Node, group, uploader};
use crate::replicas::COMPARED_MAX;

/// Nodes with the numbers from 1 on.
pub(super) fn cluster<const N: usize>(voters: &[u32]) -> [Node; N] {
    let first = Node::start();
    first.state().voters = voters.to_vec();
    let mut nodes: Vec<Node> = (2..).take(N - 1).map(|n| first.add_node(n)).collect();
    nodes.insert(0, first);
    nodes.try_into().ok().unwrap()
}

/// Three parts that differ.
pub(super) fn content() -> Vec<u8> {
    (0..=250).cycle().take(2 * limits::MEDIA_PART + 5).collect()
}

pub(super) async fn upload(node: &Node, bytes: &[u8]) -> ObjectId {
    let file = NewFile {
        name: "contract".into(),
        media_type: String::new(),
        size: bytes.len() as u64,
        bytes: stream::iter([Ok(Bytes::copy_from_slice(bytes))]).boxed(),
    };
    let attachment = node.media.store(group(), file).await.unwrap();
    ObjectId::from_slice(&attachment.object).unwrap()
}

/// Uploads and posts a file, and lets all nodes finish their work. Returns the file and its seq.
pub(super) async fn send(node: &Node, all: &[&Node]) -> (ObjectId, u64) {
    let file = upload(node, &content()).await;
    node.wait_for_news().await;
    let seq = node.post_unnoticed(file);
    node.media.named(seq, vec![file]);
    node.wait_for_news().await;
    node.state().now_ms += DAY_MS / 24;
    repair(all).await;
    (file, seq)
}

/// As after a start of each node.
pub(super) async fn repair(nodes: &[&Node]) {
    for node in nodes {
        node.media.scan().await.unwrap();
        node.media.repair().await;
        node.wait_for_news().await;
    }
}

pub(super) async fn download(node: &Node, file: ObjectId) -> Result<Vec<u8>, Code> {
    node.media.locations.invalidate_all();
    node.media.parts.clear().await.unwrap();
    let found = node.media.download(group(), file).await;
    let parts = found
        .map_err(|fault| fault.code)?
        .1
        .try_collect::<Vec<Bytes>>()
        .await;
    Ok(parts.map_err(|fault| fault.code)?.concat())
}

/// Which of these nodes have exactly the bytes of [`content`] on their disks.
pub(super) fn stored<const N: usize>(nodes: [&Node; N], file: ObjectId) -> [bool; N] {
    nodes.map(|node| std::fs::read(node.path(file)).is_ok_and(|bytes| bytes == content()))
}

pub(super) fn damage(node: &Node, file: ObjectId) {
    let mut bytes = content();
    bytes[limits::MEDIA_PART + 7] ^= 1;
    std::fs::write(node.path(file), bytes).unwrap();
}

fn on_one_node(node: &Node) -> usize {
    node.media.files_at_risk().on_one_node.values().sum()
}

#[tokio::test]
async fn a_finished_upload_outlives_its_node_at_once() {
    let [a, b, c] = cluster(&[1, 2, 3]);
    let file = upload(&a, &content()).await;
    a.state().down.insert(1);
    for node in [&b, &c] {
        assert!(download(node, file).await == Ok(content()));
        let attachment = node.media.describe(group(), file).await.unwrap();
        node.media.check(group(), &[attachment]).await.unwrap();
    }
    let copy = b.media.copy_into(group(), file, group()).await.unwrap();
    assert_eq!(stored([&b, &c], copy), [true; 2]);
}

#[tokio::test]
async fn an_upload_without_a_second_node_is_counted_and_copied_later() {
    let [a, b, c] = cluster(&[1, 2, 3]);
    a.state().down.extend([2, 3]);
    let (file, _) = send(&a, &[&a]).await;
    assert_eq!(
        (on_one_node(&a), a.media.files_to_hand_over()),
        (1, Some(1))
    );
    a.state().down = BTreeSet::from([1]);
    assert_eq!(download(&b, file).await, Err(Code::Unavailable));
    a.state().down.clear();
    a.media.repair().await;
    assert_eq!(stored([&a, &b, &c], file), [true; 3]);
    assert_eq!(
        (on_one_node(&a), a.media.files_to_hand_over()),
        (0, Some(0))
    );
    assert_eq!(a.media.files_at_risk().in_one_region["r1"], 1);
}

#[tokio::test]
async fn a_region_that_is_cut_off_from_the_voters_keeps_two_replicas_until_they_have_theirs() {
    let [a, b] = cluster(&[1, 2]);
    let (far, neighbour) = (a.add_node(10), a.add_node(11));
    let all = [&a, &b, &far, &neighbour];
    a.state().down.extend([1, 2]);
    let (file, _) = send(&far, &[&far, &neighbour]).await;
    assert_eq!(stored(all, file), [false, false, true, true]);
    a.state().down.remove(&1);
    repair(&[&far, &neighbour, &far]).await;
    assert_eq!(stored(all, file), [true, false, true, true]);
    a.state().down.clear();
    repair(&[&far, &neighbour, &far]).await;
    assert_eq!(stored(all, file), [true, true, false, false]);
    assert!(download(&far, file).await == Ok(content()));
    assert_eq!(far.media.lost_files(), 0);
}

#[tokio::test]
async fn files_follow_the_voters_and_a_surplus_replica_waits_for_intact_ones() {
    let [a, b, c, d] = cluster(&[1, 2]);
    let all = [&a, &b, &c, &d];
    let (file, _) = send(&a, &all).await;
    a.state().voters = vec![3, 4];
    a.state().down.insert(1);
    assert!(
        download(&c, file).await == Ok(content()),
        "from a former voter"
    );
    b.media.repair().await;
    damage(&c, file);
    repair(&[&b]).await;
    assert_eq!(stored(all, file), [true, true, false, true]);
    a.state().down.clear();
    repair(&[&c, &a, &b]).await;
    assert_eq!(stored(all, file), [false, false, true, true]);
}

#[tokio::test]
async fn former_voters_that_return_get_their_deleted_replicas_again_without_a_scan() {
    let [a, b, c] = cluster(&[1, 2, 3]);
    let all = [&a, &b, &c];
    let (file, _) = send(&a, &all).await;
    // The remaining voter runs no repair before the others return.
    a.state().voters = vec![1];
    b.media.repair().await;
    c.media.repair().await;
    assert_eq!(stored(all, file), [true, false, false]);
    assert_eq!(on_one_node(&a), 1);

    a.state().voters = vec![1, 2, 3];
    a.media.repair().await;
    assert_eq!(stored(all, file), [true; 3]);
    assert_eq!(on_one_node(&a), 0);
}

#[tokio::test]
async fn a_former_voter_that_learns_late_of_its_return_asks_for_a_comparison() {
    let [a, b] = cluster(&[1, 2]);
    let (file, _) = send(&a, &[&a, &b]).await;
    a.state().voters = vec![1];
    b.media.repair().await;
    assert!(!b.media.has_returned_to_a_group());
    // The voter had found the replica just before its deletion.
    a.media.inventory.update(&file, |entry| {
        entry.holders.insert(NodeId(2));
        entry.is_compared = true;
    });

    a.state().voters = vec![1, 2];
    assert!(b.media.has_returned_to_a_group() && !b.media.has_returned_to_a_group());
    assert_eq!(b.media.announce_start(vec![NodeId(1)]).await, []);
    a.media.repair().await;
    assert_eq!(stored([&a, &b], file), [true; 2]);
}

#[tokio::test]
async fn a_replica_that_a_voter_deletes_under_an_outdated_placement_is_replaced_without_a_scan() {
    let [a, b] = cluster(&[1, 2]);
    let (file, _) = send(&a, &[&a, &b]).await;
    b.media.delete_surplus(file, &[NodeId(1)]).await.unwrap();
    assert_eq!(stored([&a, &b], file), [true, false]);
    a.media.repair().await;
    assert_eq!(stored([&a, &b], file), [true; 2]);
}

#[tokio::test]
async fn a_node_that_is_deleting_its_replica_does_not_count_as_having_it() {
    let [a, b] = cluster(&[1, 2]);
    let (file, _) = send(&a, &[&a, &b]).await;
    let [first, second] = [1, 2].map(|node| [NodeId(node)]);
    let _ = tokio::join!(
        a.media.delete_surplus(file, &second),
        b.media.delete_surplus(file, &first)
    );
    assert!(stored([&a, &b], file).contains(&true));
}

#[tokio::test]
async fn a_full_disk_is_passed_over_and_gets_its_replica_later() {
    let [a, b, c] = cluster(&[1, 2, 3]);
    b.media.leave_free(u64::MAX / 2);
    let (file, _) = send(&a, &[&a, &b, &c]).await;
    assert_eq!(stored([&a, &b, &c], file), [true, false, true]);
    b.media.leave_free(0);
    repair(&[&c]).await;
    assert_eq!(stored([&b], file), [true]);
}

#[tokio::test]
async fn a_damaged_replica_is_never_served_and_is_replaced() {
    let [a, b] = cluster(&[1, 2]);
    let (file, _) = send(&a, &[&a, &b]).await;
    damage(&a, file);
    assert!(download(&a, file).await == Ok(content()));
    a.media.repair().await;
    assert_eq!(stored([&a], file), [true]);

    // Nobody reads this one.
    damage(&b, file);
    for hour in 0..30 * 24 {
        b.media.scrub(hour).await;
    }
    b.media.repair().await;
    assert_eq!(stored([&b], file), [true]);

    std::fs::write(format!("{}{RECORD}", b.path(file).display()), [0xff]).unwrap();
    repair(&[&b]).await;
    a.state().down.insert(1);
    assert!(download(&b, file).await == Ok(content()));
}

#[tokio::test]
async fn a_transfer_continues_from_another_replica_when_its_source_dies() {
    let [a, b, c] = cluster(&[1, 2]);
    let (file, _) = send(&a, &[&a, &b]).await;
    a.state().voters = vec![1, 2, 3];
    a.state().down.insert(2);
    a.state().dies_after = Some((1, 1));
    a.media.repair().await;
    assert!(!c.path(file).exists() && c.media.inventory.is_empty());
    let uploads = std::fs::read_dir(c.folder.path().join("media/uploads"));
    assert_eq!(uploads.unwrap().count(), 0);

    a.state().down.clear();
    a.state().dies_after = Some((1, 1));
    repair(&[&a]).await;
    assert_eq!(stored([&c], file), [true]);
}

#[tokio::test]
async fn a_transfer_reads_each_part_once_and_keeps_the_record() {
    let [a, b] = cluster(&[1, 2]);
    let file = upload(&a, &content()).await;
    assert_eq!(stored([&b], file), [true]);
    let is_read = |what: &&media_request::What| matches!(what, media_request::What::Read(_));
    assert_eq!(a.state().requests.iter().filter(is_read).count(), 3);
    let original = a.media.records.read(&file).await.unwrap();
    assert_eq!(b.media.records.read(&file).await.unwrap(), original);
}

#[tokio::test]
async fn a_node_with_an_empty_disk_gets_its_files_again() {
    let [a, b] = cluster(&[1, 2]);
    let (file, _) = send(&a, &[&a, &b]).await;
    let a = b.add_node(1);
    assert!(download(&a, file).await == Ok(content()));
    let others = vec![NodeId(2)];
    assert_eq!(a.media.announce_start(others).await, []);
    b.media.repair().await;
    assert_eq!(stored([&a], file), [true]);
}

#[tokio::test]
async fn a_file_is_lost_only_when_all_nodes_have_denied_it() {
    let [a, b] = cluster(&[1, 2]);
    let (file, _) = send(&a, &[&a, &b]).await;
    for node in [&a, &b] {
        std::fs::rename(
            node.folder.path().join("media/1"),
            node.folder.path().join("unmounted"),
        )
        .unwrap();
    }
    let (a, b) = (a.restart(), b.restart());
    a.state().down.insert(2);
    repair(&[&a]).await;
    assert_eq!(a.media.lost_files(), 0);
    a.state().down.clear();
    repair(&[&a]).await;
    let a = a.restart();
    assert_eq!(a.media.lost_files(), 1);
    assert_eq!(
        a.media.uploaders_of_lost_files(),
        BTreeSet::from([NodeId(1)])
    );

    std::fs::rename(
        b.folder.path().join("unmounted"),
        b.folder.path().join("media/1"),
    )
    .unwrap();
    repair(&[&b, &a]).await;
    assert_eq!((a.media.lost_files(), stored([&a], file)), (0, [true]));
}

#[tokio::test]
async fn a_folder_that_is_not_mounted_takes_no_file_that_would_have_one_replica() {
    let [a] = cluster(&[1]);
    let (folder, disk) = (a.folder.path().join("media"), a.folder.path().join("disk"));
    let accepts = |node: &Node| node.media.check_mounted(group()).is_ok();
    assert!(accepts(&a));
    std::fs::rename(&folder, &disk).unwrap();
    let a = a.restart().restart();
    assert!(!accepts(&a));
    a.state().voters = vec![1, 2];
    assert!(accepts(&a));
    a.state().voters = vec![1];

    std::fs::remove_dir_all(&folder).unwrap();
    std::fs::rename(&disk, &folder).unwrap();
    assert!(accepts(&a));

    std::fs::remove_dir_all(&folder).unwrap();
    let a = a.restart();
    a.media.accept_losses().await;
    upload(&a, b"after the loss").await;
    std::fs::remove_file(folder.join(".folkmoot")).unwrap();
    assert!(accepts(&a), "the folder has the node's files");
}

#[tokio::test]
async fn a_file_stays_where_it_was_uploaded_while_its_only_voter_is_not_mounted() {
    let [a, b] = cluster(&[1]);
    std::fs::remove_dir_all(a.folder.path().join("media")).unwrap();
    let a = a.restart();
    let (file, _) = send(&b, &[&a, &b]).await;
    assert_eq!(stored([&a, &b], file), [false, true]);
}

#[tokio::test]
async fn an_unneeded_file_that_disappears_is_not_lost() {
    let [a] = cluster(&[1]);
    let (file, _) = send(&a, &[&a]).await;
    let withdraw = |record: &mut StoredObject| {
        (record.withdrawn_ms, record.unneeded_ms) = (1, 1);
        true
    };
    a.media.records.change(&file, withdraw).await.unwrap();
    std::fs::remove_dir_all(a.folder.path().join("media/1")).unwrap();
    let a = a.restart();
    repair(&[&a]).await;
    assert_eq!(a.media.lost_files(), 0);
    assert!(a.media.inventory.is_empty());
}

#[tokio::test]
async fn a_recalled_file_that_a_report_awaits_gets_new_replicas_which_nobody_can_read() {
    let [a, b] = cluster(&[1, 2]);
    let (file, seq) = send(&a, &[&a, &b]).await;
    a.set_awaited(group(), file, true);
    a.recall(seq);
    a.media.recalled(vec![seq], vec![file]);
    a.wait_for_news().await;
    a.state().down.insert(2);
    assert_eq!(on_one_node(&a), 1);

    a.state().down.clear();
    let b = a.add_node(2);
    repair(&[&a]).await;
    assert_eq!(stored([&b], file), [true]);
    assert!(b.is_withdrawn(file).await);
    assert_eq!(download(&b, file).await, Err(Code::NotFound));
    std::fs::remove_file(a.path(file)).unwrap();
    repair(&[&a]).await;
    assert_eq!(stored([&a], file), [true]);

    a.set_awaited(group(), file, false);
    for node in [&a, &b] {
        node.search().await;
        assert!(!node.path(file).exists() && node.media.inventory.is_empty());
    }
}

#[tokio::test]
async fn a_recall_removes_all_replicas_also_one_that_was_away() {
    let [a, b, c, d] = cluster(&[1, 2, 3]);
    let all = [&a, &b, &c, &d];
    let (file, seq) = send(&a, &all).await;
    a.state().down.insert(3);
    a.recall(seq);
    d.media.recalled(vec![seq], vec![file]);
    d.wait_for_news().await;
    // The edge of the recall has not read the file, so it has found the voters through one of them.
    assert_eq!(stored(all, file), [false, false, true, false]);
    assert_eq!(download(&d, file).await, Err(Code::NotFound));

    a.state().down.clear();
    a.state().voters = vec![1, 3, 4];
    let c = c.restart();
    repair(&[&c]).await;
    assert_eq!(stored([&a, &b, &c, &d], file), [false; 4]);
    assert!(c.media.inventory.is_empty());
}

#[tokio::test]
async fn a_recalled_file_is_not_copied_although_no_node_remembers_its_deletion() {
    let [a, b] = cluster(&[1]);
    let (file, seq) = send(&a, &[&a]).await;
    a.recall(seq);
    a.state().voters = vec![1, 2];
    repair(&[&a]).await;
    assert_eq!(stored([&a, &b], file), [false; 2]);
}

#[tokio::test]
async fn an_erasure_deletes_the_replicas_of_uploads_from_other_nodes() {
    let [a, b] = cluster(&[1, 2]);
    let (file, seq) = send(&a, &[&a, &b]).await;
    let of_person = |record: &mut StoredObject| {
        record.user = uploader().to_bytes();
        true
    };
    b.media.records.change(&file, of_person).await.unwrap();
    a.recall(seq);
    b.media
        .delete_uploads_of(&BTreeSet::from([uploader()]))
        .await
        .unwrap();
    assert_eq!(stored([&b], file), [false]);
}

#[tokio::test]
async fn a_missing_file_that_is_erased_or_recalled_does_not_count_as_lost() {
    let [a] = cluster(&[1]);
    let mut files = Vec::new();
    for number in 1..=4 {
        let file = a.upload(number).await;
        files.push((file, a.post(file).await));
    }
    let [erased, reported, recalled, _] = files[..] else {
        unreachable!()
    };
    std::fs::remove_dir_all(a.folder.path().join("media/1")).unwrap();
    let a = a.restart();
    repair(&[&a]).await;
    assert_eq!(a.media.lost_files(), 4);

    a.recall(erased.1);
    a.recall(reported.1);
    a.set_awaited(group(), reported.0, true);
    let people = BTreeSet::from([uploader()]);
    a.media.delete_uploads_of(&people).await.unwrap();
    assert_eq!(a.media.lost_files(), 3);
    assert!(a.media.records.was_deleted(&erased.0).await);

    a.recall(recalled.1);
    let a = a.restart();
    a.state().now_ms += 2 * DAY_MS;
    a.search().await;
    assert_eq!(a.media.lost_files(), 2);
    assert!(a.media.inventory.get(&recalled.0).is_none());
}

#[tokio::test]
async fn older_files_get_replicas_in_batches_and_stay_at_their_node_until_the_upgrade_ends() {
    let [a, b] = cluster(&[1]);
    let mut files = Vec::new();
    for _ in 0..=COMPARED_MAX {
        let file = upload(&a, b"minutes").await;
        let without_checksums = |record: &mut StoredObject| {
            record.checksums.clear();
            true
        };
        a.media
            .records
            .change(&file, without_checksums)
            .await
            .unwrap();
        files.push(file);
    }
    std::fs::remove_file(a.folder.path().join("media.list")).unwrap();
    let a = a.restart();
    a.state().now_ms += DAY_MS / 24;
    a.state().voters = vec![2];
    a.state().is_upgrading = true;
    repair(&[&a]).await;
    let requests = std::mem::take(&mut a.state().requests);
    let is_comparison =
        |what: &&media_request::What| matches!(what, media_request::What::Compare(_));
    assert_eq!(requests.iter().filter(is_comparison).count(), 2);
    // For each file: the request to store it, its record before and after, and its one part.
    assert_eq!(requests.len(), 2 + 4 * files.len());
    for file in &files {
        assert!(a.path(*file).exists());
        assert_eq!(b.media.records.read(file).await.unwrap().checksums.len(), 1);
    }
    a.media.repair().await;
    assert_eq!(a.state().requests.len(), 0, "nothing is left to do");

    a.state().is_upgrading = false;
    a.media.repair().await;
    assert!(files.iter().all(|file| !a.path(*file).exists()));
}

#[tokio::test]
async fn files_follow_a_group_that_moves_and_are_served_meanwhile() {
    let [a, b] = cluster(&[1, 2]);
    let (far, neighbour) = (a.add_node(10), a.add_node(11));
    let all = [&a, &b, &far, &neighbour];
    let (file, seq) = send(&a, &all).await;
    a.state().voters = vec![10, 11];
    a.state().generation += 1;
    assert_eq!(stored(all, file), [true, true, false, false]);
    assert!(download(&far, file).await == Ok(content()));

    repair(&[&a, &b, &a]).await;
    a.state().now_ms += 2 * DAY_MS;
    far.search().await;
    assert_eq!(stored(all, file), [false, false, true, true]);
    assert!(download(&a, file).await == Ok(content()));

    a.recall(seq);
    far.media.recalled(vec![seq], vec![file]);
    far.wait_for_news().await;
    assert_eq!(stored(all, file), [false; 4]);
}

#[tokio::test]
async fn replicas_that_have_missed_a_second_message_keep_the_file_after_the_recall_of_the_first() {
    let [a, b] = cluster(&[1, 2]);
    let (file, first) = send(&a, &[&a, &b]).await;
    let second = a.post_unnoticed(file);
    a.recall(first);
    a.media.recalled(vec![first], vec![file]);
    a.wait_for_news().await;
    a.state().now_ms += 2 * DAY_MS;
    for node in [&a, &b] {
        node.search().await;
        assert_eq!(node.media.records.read(&file).await.unwrap().seqs, [second]);
    }
    repair(&[&a, &b]).await;
    assert_eq!(stored([&a, &b], file), [true; 2]);
}

#[tokio::test]
async fn replicas_outlast_a_recall_although_the_message_that_they_have_missed_is_far_away() {
    let [a, b] = cluster(&[1, 2]);
    let (file, first) = send(&a, &[&a, &b]).await;
    a.post_texts(100_000);
    let second = a.post_unnoticed(file);
    a.recall(first);
    a.media.recalled(vec![first], vec![file]);
    a.wait_for_news().await;
    assert_eq!(stored([&a, &b], file), [true; 2]);
    for node in [&a, &b] {
        assert_eq!(node.media.records.read(&file).await.unwrap().seqs, [second]);
        assert!(download(node, file).await == Ok(content()));
    }
}

#[tokio::test]
async fn an_upload_resumes_at_another_node_and_begins_again_while_its_own_is_down() {
    let [a, b] = cluster(&[1, 2]);
    let (file, user) = (ObjectId::new(NodeId(1), [7; 16]), uploader().to_bytes());
    let begun = StoredUpload {
        group: group().to_bytes(),
        user: user.clone(),
        size: 7,
        name: "minutes".into(),
        ..StoredUpload::default()
    };
    a.media.uploads.create(&file, &begun).unwrap();
    let append = |offset, bytes: &'static [u8]| {
        media_request::What::ContinueUpload(ContinueUpload {
            user: user.clone(),
            offset,
            bytes: Bytes::from_static(bytes),
        })
    };
    let read = media_request::What::ReadUpload(ReadUpload { user: user.clone() });
    let finish = media_request::What::FinishUpload(FinishUpload { user: user.clone() });
    let ask = |what: media_request::What| b.media.ask_about_upload(&file, what);
    ask(append(0, b"min")).await.unwrap();

    a.state().down.insert(1);
    for what in [read, append(3, b"utes"), finish.clone()] {
        assert_eq!(ask(what).await.unwrap_err().code, Code::TargetNotFound);
    }
    let gone = crate::uploads::missing;
    let unfinished = b.media.finished_upload(file, uploader(), gone()).await;
    assert_eq!(unfinished.unwrap_err().code, Code::TargetNotFound);

    a.state().down.clear();
    ask(append(3, b"utes")).await.unwrap();
    ask(finish).await.unwrap();
    // The client has missed that answer, and repeats its request.
    a.state().down.insert(1);
    let finished = b.media.finished_upload(file, uploader(), gone()).await;
    assert_eq!(finished.unwrap().attachment.unwrap().size, 7);
    assert_eq!(download(&b, file).await, Ok(b"minutes".to_vec()));
}

/// Three nodes that report the same file as lost, although the first has it on its disk again.
async fn restored_on_first() -> ([Node; 3], ObjectId) {
    let [a, b, c] = cluster(&[1, 2, 3]);
    let all = [&a, &b, &c];
    let (file, _) = send(&a, &all).await;
    let place = |node: &Node, name: &str| node.folder.path().join(name);
    for node in all {
        std::fs::rename(place(node, "media/1"), place(node, "backup")).unwrap();
    }
    repair(&all).await;
    assert_eq!(all.map(|node| node.media.lost_files()), [1; 3]);
    std::fs::rename(place(&a, "backup"), place(&a, "media/1")).unwrap();
    ([a, b, c], file)
}

#[tokio::test]
async fn a_file_that_one_node_has_again_is_neither_reported_nor_given_up() {
    let ([a, b, c], file) = restored_on_first().await;
    assert!(b.media.kept_elsewhere(&[file]).await.contains(&file));
    b.media.review_losses().await;
    c.media.accept_losses().await;
    assert_eq!([&a, &b, &c].map(|node| node.media.lost_files()), [0; 3]);
    b.media.repair().await;
    c.media.repair().await;
    assert_eq!(stored([&a, &b, &c], file), [true; 3]);
}

#[tokio::test]
async fn the_news_of_a_restore_ends_all_reports_before_any_file_is_copied() {
    let ([a, b, c], file) = restored_on_first().await;
    let mark = a.folder.path().join(folkmoot_ports::media::RESTORE_MARK);
    std::fs::write(mark, "").unwrap();
    assert!(a.media.inventory.take_restore_mark());
    assert!(!a.media.inventory.take_restore_mark());
    assert_eq!(a.media.announce_start(vec![NodeId(2), NodeId(3)]).await, []);
    b.media.repair_up_to(0).await;
    c.media.repair_up_to(0).await;
    assert_eq!([&a, &b, &c].map(|node| node.media.lost_files()), [0; 3]);
    a.media.repair().await;
    assert_eq!(stored([&a, &b, &c], file), [true; 3]);
}
